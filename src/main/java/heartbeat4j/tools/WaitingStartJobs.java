package heartbeat4j.tools;

import heartbeat4j.linux.threads.Threads;
import java.time.Duration;
import java.util.List;

/**
 * Releases the start jobs that wait only for the stop of the daemon's unit.
 *
 * <p>systemd runs a stop job before the start job of any unit that is ordered with it. The daemon
 * is ordered after Docker and libvirt, which start on demand. A stop script that connects to one of
 * them would wait for the daemon's stop, which waits for that script.
 */
final class WaitingStartJobs implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final String daemonUnit;
  private final Thread thread = Threads.unstarted("release start jobs", this::run);

  private WaitingStartJobs(String daemonUnit) {
    this.daemonUnit = daemonUnit;
  }

  /** Releases such jobs in the background, until the result is closed. */
  static WaitingStartJobs releaseFor(String daemonUnit) {
    WaitingStartJobs jobs = new WaitingStartJobs(daemonUnit);
    Threads.start(jobs.thread);
    return jobs;
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(POLL_INTERVAL);
        releaseBlockedJobs();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** A job that also waits for another one is released in a later round, to keep their order. */
  private void releaseBlockedJobs() {
    List<SystemdUnit.Job> jobs = SystemdUnit.listJobs();
    List<String> waiting =
        jobs.stream().filter(SystemdUnit.Job::isWaitingStart).map(SystemdUnit.Job::unit).toList();
    if (waiting.isEmpty()) {
      return;
    }
    List<String> beforeDaemon = SystemdUnit.predecessors(daemonUnit);
    for (String unit : waiting) {
      if (beforeDaemon.contains(unit) && !hasQueuedPredecessor(unit, jobs)) {
        SystemdUnit.startIgnoringOrder(unit);
      }
    }
  }

  private static boolean hasQueuedPredecessor(String unit, List<SystemdUnit.Job> jobs) {
    return jobs.stream()
        .map(SystemdUnit.Job::unit)
        .anyMatch(SystemdUnit.predecessors(unit)::contains);
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
