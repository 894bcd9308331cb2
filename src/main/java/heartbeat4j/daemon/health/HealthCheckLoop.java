package heartbeat4j.daemon.health;

import heartbeat4j.linux.Descriptors;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.CheckName;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    void onResult(CheckName name, HealthProbe.Result result);
  }

  private static final long RUNNING = -1;

  private final HealthProbe probe;
  private final Duration interval;
  private final Listener listener;
  private final AtomicReference<List<CheckName>> names;
  private final AtomicReference<Optional<HealthProbe.Result>> lastResult =
      new AtomicReference<>(Optional.empty());
  // When the next run is due, in nanoseconds since start; NOW while one is running.
  private final AtomicLong nextRunNanos = new AtomicLong(RUNNING);
  private final long start = System.nanoTime();
  private final Semaphore trigger = new Semaphore(0);
  private final Thread thread;

  /**
   * Starts the first run immediately.
   *
   * @param interval from the start of one run to the start of the next
   * @param names the health checks that share this probe
   */
  HealthCheckLoop(HealthProbe probe, Duration interval, List<CheckName> names, Listener listener) {
    this.probe = probe;
    this.interval = interval;
    this.listener = listener;
    this.names = new AtomicReference<>(List.copyOf(names));
    this.thread = Threads.start("watch " + names, Threads.restarting(this::run));
  }

  private void run() {
    try {
      while (true) {
        long runStartNanos = System.nanoTime();
        nextRunNanos.set(RUNNING);
        HealthProbe.Result result = runProbe();
        lastResult.set(Optional.of(result));
        names.get().forEach(name -> listener.onResult(name, result));
        long remainingNanos = Math.max(0, interval.toNanos() - (System.nanoTime() - runStartNanos));
        nextRunNanos.set(System.nanoTime() - start + remainingNanos);
        var _ = trigger.tryAcquire(remainingNanos, TimeUnit.NANOSECONDS);
        trigger.drainPermits();
      }
    } catch (InterruptedException _) {
      // The thread was interrupted by stop().
      Thread.currentThread().interrupt();
    }
  }

  /** An unexpected exception does not end the loop. */
  private HealthProbe.Result runProbe() throws InterruptedException {
    try {
      HealthProbe.Result result = probe.run();
      // Without a free descriptor, the daemon sees no file and no process.
      while (!result.healthy() && !Descriptors.areAvailable()) {
        Thread.sleep(interval);
        result = probe.run();
      }
      return result;
    } catch (RuntimeException e) {
      return HealthProbe.Result.unknown("cannot run the health check: " + e);
    }
  }

  /** Triggers the next run now, or as soon as the current one ends. */
  void triggerNextRun() {
    trigger.release();
  }

  /** Replaces the checks that share this probe; new ones get the last result immediately. */
  void setCheckNames(List<CheckName> changed) {
    List<CheckName> before = names.getAndSet(List.copyOf(changed));
    reportLastResult(changed.stream().filter(name -> !before.contains(name)).toList());
  }

  /** Reports the last result again for all checks, after the core has lost its state. */
  void reportLastResult() {
    reportLastResult(names.get());
  }

  /** Uses a new thread, because the listener may block. */
  private void reportLastResult(List<CheckName> checks) {
    if (!checks.isEmpty() && lastResult.get().isPresent()) {
      Threads.start("last result", () -> checks.forEach(this::reportLastResult));
    }
  }

  private void reportLastResult(CheckName name) {
    listener.onResult(name, lastResult.get().orElseThrow());
  }

  /** The checks that share this probe, each with the reason, if its last run had no result. */
  Map<CheckName, String> unknownResults() {
    Map<CheckName, String> reasons = new LinkedHashMap<>();
    lastResult
        .get()
        .filter(it -> !it.known())
        .ifPresent(result -> names.get().forEach(name -> reasons.put(name, result.detail())));
    return reasons;
  }

  boolean runsCheck(CheckName name) {
    return names.get().contains(name);
  }

  /** The time until the next run; empty while one is running. */
  OptionalLong millisUntilNextRun() {
    long at = nextRunNanos.get();
    return at == RUNNING
        ? OptionalLong.empty()
        : OptionalLong.of(Math.max(0, (at - (System.nanoTime() - start)) / 1_000_000));
  }

  /** Stops the loop and kills a running script. */
  void stop() {
    thread.interrupt();
  }
}
