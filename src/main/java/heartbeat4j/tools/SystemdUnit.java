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

  /** A queued or running job of systemd. */
  record Job(String unit, String type, String state) {
    /** Reads a line of {@code systemctl list-jobs}: job number, unit, type and state. */
    static Optional<Job> parse(String line) {
      String[] columns = line.strip().split("\\s+");
      return columns.length < 4
          ? Optional.empty()
          : Optional.of(new Job(columns[1], columns[2], columns[3]));
    }

    boolean isRestartOf(String name) {
      return unit.equals(name) && type.equals("restart");
    }

    boolean isWaitingStart() {
      return type.equals("start") && state.equals("waiting");
    }
  }

  /** Whether systemd is stopping the unit as part of a restart. */
  static boolean isRestarting(String unit) {
    return listJobs().stream().anyMatch(job -> job.isRestartOf(unit));
  }

  /** Empty if systemd does not answer. */
  static List<Job> listJobs() {
    return runSystemctl("list-jobs", "--no-legend", "--plain", "--full").stream()
        .flatMap(String::lines)
        .flatMap(line -> Job.parse(line).stream())
        .toList();
  }

  /** The units that this one is directly ordered after. systemctl quotes escaped names. */
  static List<String> predecessors(String unit) {
    String names = runSystemctl("show", "--value", "--property=After", "--", unit).orElse("");
    return List.of(names.replace("\"", "").replace("\\\\", "\\").strip().split(" "));
  }

  /** systemd merges this job with a waiting one, which then no longer waits for other jobs. */
  static void startIgnoringOrder(String unit) {
    runSystemctl("start", "--no-block", "--job-mode=ignore-dependencies", "--", unit);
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
