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
 * Repeats one health check on its own thread until it is stopped. Runs never overlap: a slow one
 * delays the next.
 */
final class HealthCheckLoop {
    /** Receives the results, on any thread. */
    @FunctionalInterface
    interface Listener {
        void answered(CheckName name, HealthProbe.Result answer);
    }

    private static final long NOW = -1;

    private final HealthProbe probe;
    private final Duration interval;
    private final Listener listener;
    private final AtomicReference<List<CheckName>> names;
    private final AtomicReference<Optional<HealthProbe.Result>> last =
            new AtomicReference<>(Optional.empty());
    // When the next run is due, in nanoseconds since start; NOW while one is running.
    private final AtomicLong next = new AtomicLong(NOW);
    private final long start = System.nanoTime();
    private final Semaphore trigger = new Semaphore(0);
    private final Thread thread;

    /**
     * Starts the first run immediately.
     *
     * @param interval from the start of one run to the start of the next
     * @param names the health checks that share this probe
     */
    HealthCheckLoop(
            HealthProbe probe, Duration interval, List<CheckName> names, Listener listener) {
        this.probe = probe;
        this.interval = interval;
        this.listener = listener;
        this.names = new AtomicReference<>(List.copyOf(names));
        this.thread = Thread.ofPlatform().daemon().name("watch " + names).unstarted(this::run);
        thread.start();
    }

    private void run() {
        try {
            while (true) {
                long begun = System.nanoTime();
                next.set(NOW);
                HealthProbe.Result answer = answer();
                last.set(Optional.of(answer));
                names.get().forEach(name -> listener.answered(name, answer));
                long rest = Math.max(0, interval.toNanos() - (System.nanoTime() - begun));
                next.set(System.nanoTime() - start + rest);
                boolean unused = trigger.tryAcquire(rest, TimeUnit.NANOSECONDS);
                trigger.drainPermits();
            }
        } catch (InterruptedException _) {
            // Stopped by end().
            Thread.currentThread().interrupt();
        }
    }

    /** An unexpected exception fails this run without ending the loop. */
    private HealthProbe.Result answer() throws InterruptedException {
        try {
            return probe.run();
        } catch (RuntimeException e) {
            return new HealthProbe.Result(false, "cannot run the health check: " + e);
        }
    }

    /** Triggers the next run now, or as soon as the current one ends. */
    void trigger() {
        trigger.release();
    }

    /** Replaces the checks that share this probe; new ones get the last result immediately. */
    void serve(List<CheckName> changed) {
        List<CheckName> before = names.getAndSet(List.copyOf(changed));
        repeat(changed.stream().filter(name -> !before.contains(name)).toList());
    }

    /** Reports the last result again for all checks, after the core has lost its state. */
    void repeat() {
        repeat(names.get());
    }

    /** Uses a new thread, because the listener may block. */
    private void repeat(List<CheckName> checks) {
        last.get()
                .filter(_ -> !checks.isEmpty())
                .ifPresent(
                        answer ->
                                Thread.ofPlatform()
                                        .daemon()
                                        .start(
                                                () ->
                                                        checks.forEach(
                                                                name ->
                                                                        listener.answered(
                                                                                name, answer))));
    }

    boolean serves(CheckName name) {
        return names.get().contains(name);
    }

    /** The time until the next run; empty while one is running. */
    OptionalLong nextMillis() {
        long at = next.get();
        return at == NOW
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, (at - (System.nanoTime() - start)) / 1_000_000));
    }

    /** Stops the loop and kills a running script. */
    void end() {
        thread.interrupt();
    }
}
