package heartbeat4j.daemon.engine;

import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The one thread that owns all state: links, scripts and control clients submit events to one
 * bounded queue, and it passes them to the engine one at a time.
 */
public final class EventLoop<E extends EventLoop.Driven> {
  /** The engine that the loop drives; it reports its next deadline and whether it has ended. */
  public interface Driven {
    void onTimePassed(Moment now);

    Moment wakeAt();

    boolean hasEnded();

    /** Whether the engine is running but sends no heartbeats. */
    boolean areHeartbeatsSuspended();
  }

  /** When the queue is full, producers block; packets are dropped and have their own quota. */
  static final int QUEUE_MAX = 10_000;

  /** The longest sleep, so that a clock jump cannot delay the loop for long. */
  private static final long SLEEP_NANOS_MAX = 500_000_000L;

  private final BlockingQueue<Consumer<E>> queue = new ArrayBlockingQueue<>(QUEUE_MAX);
  private final Supplier<Moment> clock;
  private final PacketQueueQuota packetQuota = new PacketQueueQuota();
  private volatile Consumer<Duration> timerDelays = _ -> {};

  public EventLoop(Supplier<Moment> clock) {
    this.clock = clock;
  }

  /** Queues a packet without blocking; returns false if it was dropped for lack of room. */
  public boolean offerPacket(Object sender, int length, Consumer<E> arrival) {
    if (!packetQuota.tryAcquire(sender, length)) {
      return false;
    }
    boolean queued =
        queue.offer(engine -> {
          packetQuota.release(sender, length);
          arrival.accept(engine);
        });
    if (!queued) {
      packetQuota.release(sender, length);
    }
    return queued;
  }

  /** Queues an event that must not be lost; blocks while the queue is full. */
  public void post(Consumer<E> event) {
    try {
      queue.put(event);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Like {@link #post}, for threads that must not block, including the loop's own: if the queue is
   * full, a new thread waits instead.
   */
  public void postWithoutBlocking(Consumer<E> event) {
    if (!queue.offer(event)) {
      Threads.start("event queue overflow", () -> post(event));
    }
  }

  /** Queues the event after a delay. */
  public void schedule(Duration delay, Consumer<E> event) {
    Threads.runAfter(delay, () -> postWithoutBlocking(event));
  }

  /** Sets the observer of each timer's delay; it is called on the loop's thread. */
  public void setTimerDelayObserver(Consumer<Duration> observer) {
    timerDelays = observer;
  }

  /**
   * Runs until the engine has ended.
   *
   * @param whileSilent called in every iteration in which the engine is {@link
   *     Driven#areHeartbeatsSuspended}
   * @param eachIteration called in every iteration, at least twice a second
   */
  public void run(E engine, Runnable whileSilent, Runnable eachIteration)
      throws InterruptedException {
    Moment checkedAt = clock.get();
    engine.onTimePassed(checkedAt);
    while (!engine.hasEnded()) {
      eachIteration.run();
      if (engine.areHeartbeatsSuspended()) {
        whileSilent.run();
      }
      // A deadline that the last iteration set in the past has been due only since then.
      Moment due = Moment.later(engine.wakeAt(), checkedAt);
      Consumer<E> first = queue.poll(sleepNanos(due), TimeUnit.NANOSECONDS);
      // Handle the events queued so far before checking timeouts, but no later ones, so that
      // a flood cannot postpone the check indefinitely.
      int waiting = queue.size();
      if (first != null) {
        first.accept(engine);
      }
      for (int i = 0; i < waiting && !engine.hasEnded(); i++) {
        queue.take().accept(engine);
      }
      checkedAt = clock.get();
      if (checkedAt.hasReached(due)) {
        timerDelays.accept(checkedAt.since(due));
      }
      if (!engine.hasEnded() && checkedAt.hasReached(engine.wakeAt())) {
        engine.onTimePassed(clock.get());
      }
    }
  }

  private long sleepNanos(Moment wakeAt) {
    if (wakeAt.equals(Moment.NEVER)) {
      return SLEEP_NANOS_MAX;
    }
    long nanos = wakeAt.nanos() - clock.get().nanos();
    return Math.clamp(nanos, 0, SLEEP_NANOS_MAX);
  }
}
