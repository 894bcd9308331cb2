package heartbeat4j.tools;

import heartbeat4j.daemon.Daemon;
import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.tools.admin.ProgressReporter;
import heartbeat4j.tools.admin.WaitReasons;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.HaLog;
import java.time.Duration;

/** Stops a daemon or an observer and waits for its process to exit. */
final class DaemonStopper {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private DaemonStopper() {}

  /**
   * Waits without a timeout, like Heartbeat, because stop scripts can take any time. The signal is
   * repeated, because a JVM loses it while it cannot start a thread.
   */
  static ExitCode stop(long pid, HaLog log) {
    ProcessHandle process = ProcessHandle.of(pid).orElse(null);
    if (process != null && !process.destroy() && process.isAlive()) {
      log.error("Could not signal pid " + pid + "; run it as root (sudo)");
      return ExitCode.FAILURE;
    }
    return awaitExit(pid, () -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroy));
  }

  /** Blocks until the process has exited, and reports what delays it. */
  static ExitCode awaitExit(long pid) {
    return awaitExit(pid, () -> {});
  }

  private static ExitCode awaitExit(long pid, Runnable reminder) {
    long remindAt = System.nanoTime() + ProgressReporter.FIRST_REMINDER.toNanos();
    while (Daemon.isAlive(pid, Heartbeat.MAIN_CLASS)) {
      if (System.nanoTime() - remindAt >= 0) {
        reminder.run();
        printWaitReason(pid);
        remindAt = System.nanoTime() + ProgressReporter.REMINDER_INTERVAL.toNanos();
      }
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return ExitCode.FAILURE;
      }
    }
    return ExitCode.OK;
  }

  /** Whether the process has exited by the deadline, a value of {@link System#nanoTime}. */
  static boolean exitsBefore(long pid, long deadline) throws InterruptedException {
    while (Daemon.isAlive(pid, Heartbeat.MAIN_CLASS)) {
      if (System.nanoTime() - deadline >= 0) {
        return false;
      }
      Thread.sleep(POLL_INTERVAL);
    }
    return true;
  }

  private static void printWaitReason(long pid) {
    WaitReasons.queryStatus(
            ControlClient.endpointAt(RuntimePaths.of(System.getenv()).controlSocket()))
        .filter(status -> status.pid() == pid)
        .flatMap(WaitReasons::of)
        .ifPresent(reason -> System.err.println("INFO: waiting for heartbeat to exit: " + reason));
  }
}
