package heartbeat4j.tools;

import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.HaLog;
import java.util.List;

/**
 * The AOT training run of {@code make-archives}: runs all commands in one JVM against a training
 * daemon, so that their classes enter the shared AOT cache. Their results are ignored.
 */
public final class Rehearsal {
  private Rehearsal() {}

  public static void main(String[] arguments) {
    RuntimePaths paths = RuntimePaths.of(System.getenv());
    for (String command : List.of("status", "explain", "history", "check", "director", "version")) {
      Ha.execute(command);
    }
    Ha.execute("--version"); // Loads every subcommand.
    Ha.execute("status", "--verbose");
    Ha.execute("status", "--nagios");
    Ha.execute("move", "no-such-group", "no-such-node", "--for", "1h");
    Ha.execute("clear", "no-such-group");
    Ha.execute("fence", "no-such-node", "--dry-run");
    Ha.execute("fence-confirm", "no-such-node");
    ClStatus status = new ClStatus(paths.clientSocket(), System.out, System.err);
    for (String subcommand : List.of("hbstatus", "rscstatus", "listnodes")) {
      status.run(List.of(subcommand));
    }
    List<String> all = List.of("all");
    HbTakeover.run(HandOverCommand.forThisProcess("hb_takeover"), all);
    HbStandby.run(HandOverCommand.forThisProcess("hb_standby"), all, HaLog.currentTimestamp());
    DaemonStarter failingStarter = daemonArguments -> ExitCode.FAILURE.number();
    Heartbeat heartbeat = new Heartbeat(paths, failingStarter, System.out, System.err);
    heartbeat.run(List.of("-s"));
    System.exit(heartbeat.run(List.of("-k")));
  }
}
