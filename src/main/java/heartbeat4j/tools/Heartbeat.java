package heartbeat4j.tools;

import heartbeat4j.daemon.Daemon;
import heartbeat4j.daemon.config.HostName;
import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.daemon.observer.ObserverDaemon;
import heartbeat4j.daemon.resource.GroupMarkerFiles;
import heartbeat4j.daemon.runtime.DaemonOptions;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.Getopt;
import heartbeat4j.tools.common.HaLog;
import heartbeat4j.tools.common.RequestFailure;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;

/**
 * {@code heartbeat}: starts, stops, reloads and queries the daemon, with Heartbeat's options,
 * output and exit codes. This process becomes the daemon; the launcher puts it in the background.
 */
public final class Heartbeat {
  /** The entry point that the launcher names; it identifies the daemon of every release. */
  static final String MAIN_CLASS = "heartbeat4j.cli.Heartbeat";

  static final String OPTIONS = "dDkMrRsvWlVfC:";

  private final RuntimePaths paths;
  private final DaemonStarter starter;
  private final PrintStream out;
  private final HaLog log;

  Heartbeat(RuntimePaths paths, DaemonStarter starter, PrintStream out, PrintStream err) {
    this.paths = paths;
    this.starter = starter;
    this.out = out;
    log = new HaLog("heartbeat", err);
  }

  public static void main(String[] arguments) {
    RuntimePaths paths = RuntimePaths.of(System.getenv());
    List<String> argumentList = Arrays.asList(arguments);
    if (argumentList.contains(ObserveCommand.OPTION)) {
      HaLog log = new HaLog("heartbeat", System.err);
      System.exit(
          new ObserveCommand(paths, Heartbeat::startObserver, System.out, log).run(argumentList));
    }
    Heartbeat command = new Heartbeat(paths, Heartbeat::startDaemon, System.out, System.err);
    System.exit(command.run(argumentList));
  }

  /** The one place where the daemon is bound to its command. */
  private static int startDaemon(DaemonArguments arguments) {
    // The JVM would hide a peer's new address for 30 s, and a new name for 10 s.
    System.setProperty("sun.net.inetaddr.ttl", "1");
    System.setProperty("sun.net.inetaddr.negative.ttl", "1");
    setProcessName();
    return Daemon.run(toDaemonOptions(arguments));
  }

  /**
   * Names the process "heartbeat" for pgrep and killall. An observer keeps the JVM's name, so that
   * it is not mistaken for a daemon.
   */
  private static void setProcessName() {
    try {
      // Unlike prctl, this names the process's first thread instead of the calling one.
      Files.writeString(Path.of("/proc/self/comm"), "heartbeat");
    } catch (IOException e) {
      System.err.println("heartbeat: cannot set the process name: " + e);
    }
  }

  private static int startObserver(DaemonArguments arguments) {
    return ObserverDaemon.run(toDaemonOptions(arguments));
  }

  private static DaemonOptions toDaemonOptions(DaemonArguments arguments) {
    return new DaemonOptions(
        MAIN_CLASS,
        arguments.debug(),
        arguments.verbose(),
        arguments.manageResources(),
        arguments.realtime(),
        arguments.paths(),
        new DaemonCommands());
  }

  int run(List<String> arguments) {
    if (Getopt.isHelpRequested(arguments)) {
      out.print(CommandSpecs.helpText(CommandSpecs.heartbeatCommand()));
      return ExitCode.OK.number();
    }
    String program = System.getProperty("heartbeat.command", "heartbeat");
    Getopt options = Getopt.parse(program, OPTIONS, arguments);
    if (options.firstError().isPresent()) {
      log.err().println(options.firstError().get());
      return printUsage().number();
    }
    boolean restart = options.has('R');
    if ((options.has('C') && !restart) || (options.has('r') && restart)) {
      return printUsage().number();
    }
    if (options.has('V')) {
      out.println(Version.text());
      return ExitCode.OK.number();
    }
    if (options.has('D') || options.has('W')) {
      out.print(DefaultsTable.TEXT);
      return ExitCode.OK.number();
    }
    if (options.has('s')) {
      return printStatus().number();
    }
    if (options.has('k')) {
      return stop().number();
    }
    if (restart) {
      return refuseManualRestart().number();
    }
    return options.has('r') ? reload().number() : start(options);
  }

  private OptionalLong runningPid() {
    return Daemon.runningPid(paths, MAIN_CLASS);
  }

  private static boolean isHeartbeat3(long pid) {
    return Daemon.isHeartbeat3(pid, MAIN_CLASS);
  }

  private ExitCode printUsage() {
    log.err().println();
    log.err().println("Usage: heartbeat [-dDkMrRsvWlVf] [-C Current-resource-state]");
    log.err().println("\t-C only valid with -R");
    log.err().println("\t-r is mutually exclusive with -R");
    return ExitCode.USAGE;
  }

  private ExitCode printStatus() {
    OptionalLong pid = runningPid();
    if (pid.isPresent()) {
      String host = HostName.read();
      out.printf(
          "heartbeat OK [pid %d et al] is running on %s [%s]...%n",
          pid.getAsLong(), host, host.toLowerCase(Locale.ROOT));
      if (isHeartbeat3(pid.getAsLong())) {
        log.err().println("INFO: it is the daemon of Heartbeat 3, not of heartbeat4j.");
      }
      return ExitCode.OK;
    }
    out.println("heartbeat is stopped. No process");
    return Files.exists(paths.pidFile()) ? ExitCode.FAILURE : ExitCode.NEVER_STARTED;
  }

  private ExitCode stop() {
    OptionalLong pid = runningPid();
    if (pid.isEmpty()) {
      log.err().println("INFO: Heartbeat already stopped.");
      return ExitCode.OK;
    }
    if (isHeartbeat3(pid.getAsLong())) {
      log.err().println("INFO: stopping the daemon of Heartbeat 3, not of heartbeat4j.");
    }
    return DaemonStopper.stop(pid.getAsLong(), log);
  }

  /** Refuses -R, with which Heartbeat's daemon re-executes itself; operators must not use it. */
  private ExitCode refuseManualRestart() {
    if (runningPid().isEmpty()) {
      log.err().println("ERROR: heartbeat is not running.");
      return ExitCode.NOT_CONFIGURED;
    }
    log.error("-R is for internal use; reload with heartbeat -r, or restart with ha restart");
    return ExitCode.FAILURE;
  }

  private ExitCode reload() {
    OptionalLong runningPid = runningPid();
    if (runningPid.isEmpty()) {
      return ExitCode.START_WANTED;
    }
    long pid = runningPid.getAsLong();
    if (isHeartbeat3(pid)) {
      return reportReloadFailure(
          pid,
          RequestFailure.withReason(
              "it is the daemon of Heartbeat 3; reload it with its own command"
                  + " (/usr/libexec/heartbeat/heartbeat -r)"));
    }
    log.info("Signalling heartbeat pid " + pid + " to reread config files");
    return switch (ControlClient.send(paths.controlSocket(), new ControlRequest.Reload())) {
      case ControlResult.Answered(List<String> lines) -> {
        lines.stream().skip(1).forEach(log::info);
        yield ExitCode.OK;
      }
      case ControlResult.Refused(String reason, _) ->
          reportReloadFailure(pid, RequestFailure.withReason(reason));
      case ControlResult.NotRunning _ ->
          reportReloadFailure(
              pid,
              RequestFailure.withReason(
                  "no daemon is listening on "
                      + paths.controlSocket()
                      + "; check that HA_RUN_DIR matches the daemon's"));
      case ControlResult.Hung hung -> {
        RequestFailure timeout = RequestFailure.of(hung);
        log.error(timeout.reason());
        log.info(
            "The reload is cancelled unless it has already begun; see the log of"
                + " heartbeat pid "
                + pid);
        yield timeout.code();
      }
      case ControlResult.Unanswered other -> reportReloadFailure(pid, RequestFailure.of(other));
    };
  }

  private ExitCode reportReloadFailure(long pid, RequestFailure failure) {
    log.error(failure.reason());
    log.info("Config errors: Heartbeat pid " + pid + " NOT restarted");
    return failure.code();
  }

  private int start(Getopt options) {
    OptionalLong runningPid = runningPid();
    // Under systemd this is an error, which the daemon itself reports with the remedy.
    if (runningPid.isPresent() && !SystemdUnit.hasStartedThisProcess()) {
      log.info("heartbeat: already running [pid " + runningPid.getAsLong() + "].");
      return ExitCode.OK.number();
    }
    int code =
        starter.run(
            new DaemonArguments(
                options.count('d'), options.has('v'), !options.has('M'), !options.has('l'), paths));
    return SystemdUnit.hasStartedThisProcess() ? exitCodeForSystemd(code) : code;
  }

  /**
   * systemd does not restart the daemon after a configuration error. But the error may be
   * temporary, and only a daemon can stop the groups that an earlier one has left running.
   */
  private int exitCodeForSystemd(int code) {
    boolean preventsRestart =
        code == Daemon.EXIT_CONFIGURATION || code == Daemon.EXIT_NOT_PERMITTED;
    if (preventsRestart && !new GroupMarkerFiles(paths.groupMarkers()).isKnownToBeEmpty()) {
      log.error(
          "groups of the previous daemon may still be running; systemd repeats the start"
              + " until the configuration is corrected");
      return Daemon.EXIT_FAILED;
    }
    return code;
  }
}
