package heartbeat4j.tools;

import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.observer.ObserverDaemon;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.Getopt;
import heartbeat4j.tools.common.HaLog;
import java.io.PrintStream;
import java.util.List;
import java.util.OptionalLong;

/**
 * {@code heartbeat --observe}: starts, stops or queries an observer, which monitors the cluster
 * without joining it.
 */
final class ObserveCommand {
  static final String OPTION = "--observe";
  private static final String OPTIONS = "dfksl";
  private static final String USAGE = "Usage: heartbeat --observe [-d] [-f] | -k | -s";

  private final RuntimePaths paths;
  private final DaemonStarter starter;
  private final PrintStream out;
  private final HaLog log;

  ObserveCommand(RuntimePaths paths, DaemonStarter starter, PrintStream out, HaLog log) {
    this.paths = paths;
    this.starter = starter;
    this.out = out;
    this.log = log;
  }

  int run(List<String> arguments) {
    List<String> otherArguments =
        arguments.stream().filter(argument -> !argument.equals(OPTION)).toList();
    if (Getopt.isHelpRequested(otherArguments)) {
      out.println(USAGE);
      return ExitCode.OK.number();
    }
    Getopt options = Getopt.parse("heartbeat " + OPTION, OPTIONS, otherArguments);
    if (options.firstError().isPresent() || !options.operands().isEmpty()) {
      options.firstError().ifPresent(log.err()::println);
      log.err().println(USAGE);
      return ExitCode.USAGE.number();
    }
    OptionalLong pid = ObserverDaemon.runningPid(paths, Heartbeat.MAIN_CLASS);
    if (options.has('s')) {
      return printStatus(pid).number();
    }
    if (options.has('k')) {
      return stop(pid).number();
    }
    if (pid.isPresent()) {
      log.info("an observer is already running [pid " + pid.getAsLong() + "].");
      return ExitCode.OK.number();
    }
    return starter.run(new DaemonArguments(options.count('d'), false, false, false, paths));
  }

  private ExitCode printStatus(OptionalLong pid) {
    out.println(
        pid.isPresent()
            ? "an observer is running [pid %d]".formatted(pid.getAsLong())
            : "no observer is running");
    return pid.isPresent() ? ExitCode.OK : ExitCode.NEVER_STARTED;
  }

  private ExitCode stop(OptionalLong pid) {
    if (pid.isEmpty()) {
      log.err().println("INFO: no observer is running.");
      return ExitCode.OK;
    }
    return DaemonStopper.stop(pid.getAsLong(), log);
  }
}
