package heartbeat4j.engine;

import heartbeat4j.core.Moment;

import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The one thread that owns all state: links, scripts and control clients submit events to one
 * bounded queue, and it passes them to the engine one at a time.
 */
public final class EventLoop<E extends EventLoop.Driven> {
    /** What the loop drives: it says when it wants to be woken, and when it is over. */
    public interface Driven {
        void timePassed(Moment now);

        Moment wakeAt();

        boolean ended();

        /** It lives and has nothing to send. */
        boolean silent();
    }

    /** At the bound everything waits for room, but packets, which have bounds of their own. */
    static final int QUEUE_MAX = 10_000;

    /** The longest nap, so that a clock that jumps cannot keep us asleep. */
    private static final long NAP_NANOS_MAX = 500_000_000L;

    private final BlockingQueue<Consumer<E>> queue = new ArrayBlockingQueue<>(QUEUE_MAX);
    private final Supplier<Moment> clock;
    private final PacketQueueQuota packets = new PacketQueueQuota();

    public EventLoop(Supplier<Moment> clock) {
        this.clock = clock;
    }

    /** For packets: never waits; false when there is no room for it, and it is dropped. */
    public boolean offer(InetAddress sender, int length, Consumer<E> arrival) {
        if (!packets.admit(sender, length)) {
            return false;
        }
        boolean room =
                queue.offer(
                        engine -> {
                            packets.taken(sender, length);
                            arrival.accept(engine);
                        });
        if (!room) {
            packets.taken(sender, length);
        }
        return room;
    }

    /** For what must not be lost: waits while the queue is full. */
    public void post(Consumer<E> event) {
        try {
            queue.put(event);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * The same for threads that others wait for, the loop's own among them: what waits while the
     * queue is full is a thread of its own.
     */
    public void later(Consumer<E> event) {
        if (!queue.offer(event)) {
            Thread.ofPlatform().daemon().start(() -> post(event));
        }
    }

    /** The same when that time is over. */
    public void later(Duration delay, Consumer<E> event) {
        CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
                .execute(() -> later(event));
    }

    /**
     * Runs until the engine has ended.
     *
     * @param whileSilent called in every turn in which the node lives and has no heartbeat to send
     * @param turned called in every turn, twice a second at least
     */
    public void run(E engine, Runnable whileSilent, Runnable turned) throws InterruptedException {
        engine.timePassed(clock.get());
        while (!engine.ended()) {
            turned.run();
            if (engine.silent()) {
                whileSilent.run();
            }
            Consumer<E> first = queue.poll(nap(engine), TimeUnit.NANOSECONDS);
            // What is waiting now is heard before silence is judged; what a flood adds meanwhile
            // cannot put the judgement off for ever.
            int waiting = queue.size();
            if (first != null) {
                first.accept(engine);
            }
            for (int i = 0; i < waiting && !engine.ended(); i++) {
                queue.take().accept(engine);
            }
            if (!engine.ended() && clock.get().reached(engine.wakeAt())) {
                engine.timePassed(clock.get());
            }
        }
    }

    private long nap(E engine) {
        Moment wakeAt = engine.wakeAt();
        if (wakeAt.equals(Moment.NEVER)) {
            return NAP_NANOS_MAX;
        }
        long nanos = wakeAt.nanos() - clock.get().nanos();
        return Math.clamp(nanos, 0, NAP_NANOS_MAX);
    }
}
