package heartbeat4j.daemon.config;

import heartbeat4j.linux.HelperProcess;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Queries systemd for the units that pull in or trigger a unit. */
final class UnitStarters {
  private static final String PROPERTIES = "WantedBy,RequiredBy,BoundBy,UpheldBy,TriggeredBy";

  /** A query that takes longer is killed and has no result. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private UnitStarters() {}

  /** Empty if systemd does not answer. */
  static Optional<List<String>> query(String unit) {
    return HelperProcess.of("systemctl", "show", "--value", "-p", PROPERTIES, "--", unit)
        .query(TIMEOUT)
        // In a chroot, systemctl succeeds without printing even an empty line.
        .filter(text -> !text.isEmpty())
        .map(UnitStarters::parseUnitNames);
  }

  /** systemctl quotes a name that contains a backslash. */
  private static List<String> parseUnitNames(String text) {
    return text.replace("\"", "")
        .replace("\\\\", "\\")
        .replace(' ', '\n')
        .lines()
        .filter(name -> !name.isEmpty())
        .sorted()
        .toList();
  }
}
