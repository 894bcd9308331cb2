package heartbeat4j.health;

import heartbeat4j.core.CheckName;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Repeats one health check on its own thread until it is stopped. One look is over before the next
 * begins: a late one delays it.
 */
final class HealthCheckLoop {
    /** Takes the answers, on any thread. */
    @FunctionalInterface
    interface Listener {
        void answered(CheckName name, HealthProbe.Answer answer);
    }

    private static final long NOW = -1;

    private final HealthProbe look;
    private final Duration interval;
    private final Listener listener;
    private final AtomicReference<List<CheckName>> names;
    private final AtomicReference<Optional<HealthProbe.Answer>> last =
            new AtomicReference<>(Optional.empty());
    // By System.nanoTime, less the start; or that it is under way.
    private final AtomicLong next = new AtomicLong(NOW);
    private final long start = System.nanoTime();
    private final Semaphore hurry = new Semaphore(0);
    private final Thread thread;

    /**
     * Begins at once.
     *
     * @param interval from the beginning of one look to that of the next
     * @param names of the checks that go by it
     */
    HealthCheckLoop(HealthProbe look, Duration interval, List<CheckName> names, Listener listener) {
        this.look = look;
        this.interval = interval;
        this.listener = listener;
        this.names = new AtomicReference<>(List.copyOf(names));
        this.thread = Thread.ofPlatform().daemon().name("watch " + names).unstarted(this::watch);
        thread.start();
    }

    private void watch() {
        try {
            while (true) {
                long begun = System.nanoTime();
                next.set(NOW);
                HealthProbe.Answer answer = answer();
                last.set(Optional.of(answer));
                names.get().forEach(name -> listener.answered(name, answer));
                long rest = Math.max(0, interval.toNanos() - (System.nanoTime() - begun));
                next.set(System.nanoTime() - start + rest);
                boolean unused = hurry.tryAcquire(rest, TimeUnit.NANOSECONDS);
                hurry.drainPermits();
            }
        } catch (InterruptedException _) {
            // It has been ended.
            Thread.currentThread().interrupt();
        }
    }

    /** A look that fails for a reason that nobody thought of does not end all later ones. */
    private HealthProbe.Answer answer() throws InterruptedException {
        try {
            return look.now();
        } catch (RuntimeException e) {
            return new HealthProbe.Answer(false, "it cannot be looked at: " + e);
        }
    }

    /** Something has changed: the next look begins now, or when the present one is over. */
    void hurry() {
        hurry.release();
    }

    /** From now on these checks go by it; a further one learns at once what was seen last. */
    void serve(List<CheckName> changed) {
        List<CheckName> before = names.getAndSet(List.copyOf(changed));
        repeat(changed.stream().filter(name -> !before.contains(name)).toList());
    }

    /** All learn again what was seen last: they have forgotten. */
    void repeat() {
        repeat(names.get());
    }

    /** On a thread of its own, as the listener may wait. */
    private void repeat(List<CheckName> forgetful) {
        last.get()
                .filter(_ -> !forgetful.isEmpty())
                .ifPresent(
                        answer ->
                                Thread.ofPlatform()
                                        .daemon()
                                        .start(
                                                () ->
                                                        forgetful.forEach(
                                                                name ->
                                                                        listener.answered(
                                                                                name, answer))));
    }

    boolean serves(CheckName name) {
        return names.get().contains(name);
    }

    /** Until the next look begins; absent while one is under way. */
    OptionalLong nextMillis() {
        long at = next.get();
        return at == NOW
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, (at - (System.nanoTime() - start)) / 1_000_000));
    }

    /** What runs for it is killed; nothing more is told. */
    void end() {
        thread.interrupt();
    }
}
