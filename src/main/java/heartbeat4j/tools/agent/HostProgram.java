package heartbeat4j.tools.agent;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.HelperProcess;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.tools.remote.NodeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs the programs of this host that a cluster-wide command needs. */
final class HostProgram {
  /** As long as the systemd unit may take to stop; then the program is killed. */
  private static final Duration RUN_MAX = Duration.ofMinutes(30);

  /** A query is then killed, and its result is unknown. */
  private static final Duration QUERY_MAX = Duration.ofSeconds(30);

  private HostProgram() {}

  /** The installation directory of heartbeat4j. */
  static Path home() {
    return Path.of(System.getProperty("heartbeat.home", "/usr/lib/heartbeat4j")).toAbsolutePath();
  }

  /** False if one of them is missing. */
  static boolean isSameFile(Path one, Path other) {
    try {
      return Files.isSameFile(one, other);
    } catch (IOException _) {
      return false;
    }
  }

  static boolean succeeds(String... command) {
    return failureOf(command).isEmpty();
  }

  static void run(String... command) {
    Optional<String> failure = failureOf(command);
    if (failure.isPresent()) {
      throw new NodeException(String.join(" ", command) + " failed: " + failure.get());
    }
  }

  private static Optional<String> failureOf(String... command) {
    try {
      HelperProcess.Result result = HelperProcess.of(command).runLeavingDaemons(RUN_MAX);
      return result.succeeded() ? Optional.empty() : Optional.of(result.text().strip());
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** Runs a program that only reports a state, with these additional variables. */
  static ScriptResult query(Map<String, String> environment, List<String> command) {
    try {
      HelperProcess.Result result =
          HelperProcess.of(ByteText.toCommand(command)).withEnvironment(environment).run(QUERY_MAX);
      return new ScriptResult(result.exitCode(), false, result.text(), "");
    } catch (IOException e) {
      return ScriptResult.notRun(String.valueOf(e.getMessage()));
    }
  }
}
