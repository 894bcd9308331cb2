package heartbeat4j.tools;

import heartbeat4j.daemon.control.BuildInfo;
import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.tools.common.ExitCode;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code ha version}: which version is installed, and which one runs. */
@Command(
    name = "version",
    description = "Show the installed version, its commit, and the version of the daemon.",
    mixinStandardHelpOptions = true)
final class VersionCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    Path socket = RuntimePaths.of(System.getenv()).controlSocket();
    print(spec.commandLine().getOut(), BuildInfo.read(), ControlClient.endpointAt(socket));
    return ExitCode.OK.number();
  }

  /** Scripts parse the first three lines, so the build has lines of its own. */
  static void print(PrintWriter out, BuildInfo installed, DaemonEndpoint daemon) {
    ControlResult version = daemon.send(new ControlRequest.Version());
    out.println("installed: " + Version.text());
    out.println("running:   " + describeVersion(version));
    out.println("java:      " + Runtime.version() + " in " + System.getProperty("java.home"));
    out.println("build:     " + installed.describe());
    if (version instanceof ControlResult.Answered
        && daemon.send(new ControlRequest.Build())
            instanceof ControlResult.Answered(List<String> running)
        && !running.equals(List.of(installed.describe()))) {
      out.println("daemon:    " + String.join(" ", running) + "; run ha restart");
    }
    out.flush();
  }

  private static String describeVersion(ControlResult answer) {
    return switch (answer) {
      case ControlResult.Answered(List<String> lines) -> String.join(" ", lines);
      case ControlResult.NotRunning _ -> "nothing";
      case ControlResult.Denied(String reason) -> reason;
      case ControlResult.Refused(String reason, _) -> reason;
      case ControlResult.UnknownCommand(String reason) -> reason;
      case ControlResult.Failed(String reason) -> reason;
      case ControlResult.Hung _ -> "unknown (the daemon is not responding)";
    };
  }
}
