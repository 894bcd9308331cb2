package heartbeat4j.tools;

import heartbeat4j.linux.HelperProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Queries systemd about a unit. ExecStop cannot distinguish a restart from a stop by itself, but
 * the unit's job has the type restart until the unit has stopped.
 */
final class SystemdUnit {
  static final String NAME = "heartbeat.service";

  /** After this timeout, systemd is assumed not to manage this host. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private SystemdUnit() {}

  /** Whether systemd is stopping the unit as part of a restart. */
  static boolean isRestarting(String unit) {
    return runSystemctl("list-jobs", "--no-legend", "--plain", "--full").stream()
        .flatMap(String::lines)
        .anyMatch(line -> isRestartJob(line, unit));
  }

  /**
   * Whether a line of {@code systemctl list-jobs} is a restart job of the unit. Its columns are job
   * number, unit, type and state.
   */
  static boolean isRestartJob(String line, String unit) {
    List<String> columns = List.of(line.strip().split("\\s+"));
    return columns.size() >= 3 && columns.get(1).equals(unit) && columns.get(2).equals("restart");
  }

  /** Whether that process is the unit's main process. */
  static boolean isMainProcess(long pid) {
    return runSystemctl("show", "--property=MainPID", NAME)
        .filter(output -> output.strip().equals("MainPID=" + pid))
        .isPresent();
  }

  /** Whether systemd started this process and waits for its readiness notification. */
  static boolean hasStartedThisProcess() {
    return !System.getenv().getOrDefault("NOTIFY_SOCKET", "").isEmpty();
  }

  /** Returns the output of systemctl; empty if it fails or times out. */
  private static Optional<String> runSystemctl(String... arguments) {
    return HelperProcess.of(Stream.concat(Stream.of("systemctl"), Stream.of(arguments)).toList())
        .withEnvironment(Map.of("LC_ALL", "C"))
        .query(TIMEOUT);
  }
}
