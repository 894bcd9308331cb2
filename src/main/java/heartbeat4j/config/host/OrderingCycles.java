package heartbeat4j.config.host;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds local unit files and drop-ins that order a unit after the daemon, although the daemon's own
 * unit starts after it. systemd breaks such a cycle at boot by not starting one of the two.
 */
public final class OrderingCycles {
  private static final String DAEMON = "heartbeat.service";

  private final HostFacts host;

  public OrderingCycles(HostFacts host) {
    this.host = host;
  }

  /** One warning for each setting that closes a cycle of two units. */
  public List<String> warnings() {
    List<String> earlierUnits =
        new SystemdUnits(host).unitPath(DAEMON).map(it -> readUnits(it, "After")).orElse(List.of());
    List<String> warnings = new ArrayList<>();
    for (String unit : earlierUnits) {
      localFilesOf(unit)
          .filter(file -> readUnits(file, "After").contains(DAEMON))
          .forEach(file -> warnings.add(describe(unit, "After=" + DAEMON, file)));
    }
    for (String file : localFilesOf(DAEMON).toList()) {
      readUnits(file, "Before").stream()
          .filter(earlierUnits::contains)
          .forEach(unit -> warnings.add(describe(unit, "Before=" + unit, file)));
    }
    return warnings;
  }

  private Stream<String> localFilesOf(String unit) {
    String file = SystemdUnits.LOCAL_DIRECTORY + "/" + unit;
    return Stream.concat(
        Stream.of(file), host.filesIn(file + ".d").stream().filter(it -> it.endsWith(".conf")));
  }

  private List<String> readUnits(String file, String setting) {
    return host.readText(file)
        .orElse("")
        .replace("\\\n", " ")
        .lines()
        .map(line -> line.split("=", 2))
        .filter(parts -> parts.length == 2 && parts[0].strip().equals(setting))
        .flatMap(parts -> Stream.of(parts[1].split("\\s")))
        .filter(unit -> !unit.isEmpty())
        .toList();
  }

  private static String describe(String unit, String setting, String file) {
    return ("%s and %s are each ordered after the other, so systemd may not start one of them at"
            + " boot; remove %s from %s")
        .formatted(
            ConfigText.printable(unit),
            DAEMON,
            ConfigText.printable(setting),
            ConfigText.printable(file));
  }
}
