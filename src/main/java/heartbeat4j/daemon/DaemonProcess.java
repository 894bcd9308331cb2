package heartbeat4j.daemon;

import static heartbeat4j.protocol.model.Notice.Level.CRIT;
import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.daemon.control.OpenResult;
import heartbeat4j.daemon.control.Readiness;
import heartbeat4j.daemon.runtime.DaemonOptions;
import heartbeat4j.daemon.runtime.SystemdNotifier;
import heartbeat4j.linux.Architecture;
import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.Signals;
import heartbeat4j.linux.log.Journal;
import heartbeat4j.linux.log.JournalProvider;
import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.state.PidFile;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Notice;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** The log and the open resources of a daemon or observer process, closed when it ends. */
public final class DaemonProcess {
  private final DaemonOptions options;
  private final SystemdNotifier systemd = SystemdNotifier.ofThisProcess();
  private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
  private final ClassPreloader preloader = ClassPreloader.start();
  private Journal journal;

  private DaemonProcess(DaemonOptions options) {
    this.options = options;
    journal = LogSetup.openStartupJournal(options);
    JournalProvider.install(journal);
  }

  /** The body of the process, run between opening the log and closing the resources. */
  @FunctionalInterface
  public interface Work {
    /** Returns the exit code. */
    int run(DaemonProcess process) throws StartRefusal, InterruptedException;
  }

  /** Runs the work, closes its resources in reverse order and returns the exit code. */
  public static int run(DaemonOptions options, Work work) {
    // Before the log is opened, which already makes native calls.
    Optional<String> unsupported = Architecture.unsupportedReason(System.getProperty("os.arch"));
    if (unsupported.isPresent()) {
      System.err.println("heartbeat: " + unsupported.get());
      return Daemon.EXIT_CONFIGURATION;
    }
    Threads.startTimer();
    DaemonProcess process = new DaemonProcess(options);
    Threads.setWarningListener(line -> process.log(WARN, line));
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, e) -> LogSetup.logCrash(thread.getName(), e));
    if (Signals.resetIgnored() instanceof Outcome.Failed(String reason)) {
      process.log(WARN, reason);
    }
    try {
      return work.run(process);
    } catch (StartRefusal refusal) {
      Log.write(refusal.notice());
      process.systemd.notifyStartRefused(refusal.notice().line());
      return refusal.exitCode();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Daemon.EXIT_FAILED;
    } catch (RuntimeException | Error e) {
      // The handler for uncaught exceptions would run after the log has been closed.
      LogSetup.logCrash(e);
      return Daemon.EXIT_INTERNAL_ERROR;
    } finally {
      process.close();
    }
  }

  SystemdNotifier systemd() {
    return systemd;
  }

  public Journal journal() {
    return journal;
  }

  /** Replaces the startup log with the configured one. */
  public void replaceJournal(Journal configured) {
    journal.close();
    journal = configured;
    JournalProvider.install(journal);
  }

  public void log(Notice.Level level, String line) {
    Log.write(LogSetup.notice(level, line));
  }

  /**
   * Claims the pid file, so that only one instance runs.
   *
   * @param message the message if another instance runs; its pid is appended
   * @param stopCommand the command that stops the other instance, suggested when running under
   *     systemd
   */
  public void claimPidFile(Path pidFile, String message, String stopCommand) throws StartRefusal {
    switch (PidFile.claim(pidFile, options.mainClass())) {
      case PidFile.Claim.Claimed(PidFile file) -> closeOnExit(file);
      case PidFile.Claim.AlreadyRunning(long pid) ->
          throw alreadyRunningRefusal(message + " [pid " + pid + "].", stopCommand);
      case PidFile.Claim.Failed(String reason) ->
          throw new StartRefusal(Daemon.EXIT_FAILED, ERROR, reason);
    }
  }

  private StartRefusal alreadyRunningRefusal(String message, String stopCommand) {
    if (!systemd.isRunningUnderSystemd()) {
      return new StartRefusal(0, INFO, message);
    }
    String advice = " systemd did not start it. Stop it with \"%s\", then start the unit.";
    return new StartRefusal(
        Daemon.EXIT_UNSUPERVISED, ERROR, message + advice.formatted(stopCommand));
  }

  /** Registers a required socket or pipe; refuses to start if it could not be opened. */
  public void requireOpenAndRegister(OpenResult<? extends AutoCloseable> socket)
      throws StartRefusal {
    switch (socket) {
      case OpenResult.Ready<? extends AutoCloseable>(AutoCloseable ready) -> closeOnExit(ready);
      case OpenResult.Failed<? extends AutoCloseable>(String reason) ->
          throw new StartRefusal(Daemon.EXIT_FAILED, ERROR, reason);
    }
  }

  /** Reports that startup is complete; from now on an upgrade may replace the jars. */
  public void reportReady() throws InterruptedException {
    preloader.await();
    Readiness.notifyLauncherAndDetach();
  }

  public void closeOnExit(AutoCloseable closeable) {
    closeables.push(closeable);
  }

  /** The JVM runs the handler on a new thread, so it may block. */
  public void installSignalHandler(Signals.Name signal, Runnable handler) {
    if (Signals.installHandler(signal, handler) instanceof Outcome.Failed(String reason)) {
      log(WARN, reason);
    }
  }

  private void close() {
    while (!closeables.isEmpty()) {
      try {
        closeables.pop().close();
      } catch (Exception e) {
        log(CRIT, "error during shutdown: " + e);
      }
    }
    journal.close();
  }
}
