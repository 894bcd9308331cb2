package heartbeat4j.config.hacf;

import heartbeat4j.config.hacf.HealthDraft.Tracked;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Probe;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.util.List;
import java.util.Optional;

/**
 * Warns about a {@code track_} check that evidently tests a service of one of its groups. Such a
 * check also runs on the standby, so it cannot tell a broken owner from a healthy standby.
 */
final class TrackedServiceWarning {
  private TrackedServiceWarning() {}

  /**
   * Reports at most one service.
   *
   * @param affected the groups of the check; empty for all
   */
  static void report(Tracked line, List<GroupName> affected, List<Group> groups) {
    Optional<TrackedCommand> command = TrackedCommand.of(line);
    if (command.isEmpty()) {
      return;
    }
    for (Group group : groups) {
      boolean applies = affected.isEmpty() || affected.contains(group.name());
      if (applies && reportForGroup(line, command.get(), group, groups)) {
        return;
      }
    }
  }

  private static boolean reportForGroup(
      Tracked line, TrackedCommand command, Group group, List<Group> groups) {
    List<Resource> services =
        group.resources().stream().filter(ResourceIdentity::isService).toList();
    for (Resource service : services) {
      if (command.tests(ServiceTraits.of(service)) && isInOneLine(service, groups)) {
        warn(
            line,
            ("tests %s, which is stopped on the standby, so the check fails there and"
                    + " prevents a failover")
                .formatted(ConfigText.printable(service.text())),
            service.text() + command.monitorOption());
        return true;
      }
    }
    Optional<String> address =
        group.resources().stream()
            .flatMap(it -> AddressArgument.of(it).stream())
            .map(AddressArgument::address)
            .filter(command::connectsTo)
            .findFirst();
    // Without a service, as after an import from keepalived, a monitor has nothing to restart.
    if (address.isEmpty() || services.isEmpty()) {
      return false;
    }
    String target =
        services.stream()
            .filter(it -> command.speaksProtocolOf(ServiceTraits.of(it)))
            .findFirst()
            .orElse(services.getLast())
            .text();
    warn(
        line,
        ("connects to the virtual IP %s, so it tests the owner on every node and cannot"
                + " cause a failover")
            .formatted(address.get()),
        target + command.monitorOption());
    return true;
  }

  /** A service in several lines may run on the standby too. */
  private static boolean isInOneLine(Resource service, List<Group> groups) {
    return groups.stream().filter(it -> it.resources().stream().anyMatch(service::isSameAs)).count()
        == 1;
  }

  private static void warn(Tracked line, String problem, String monitorArguments) {
    line.place()
        .warn(
            "%s %s: %s; use monitor instead of this line: monitor %s",
            line.probe() instanceof Probe.Script ? "track_script" : "track_process",
            ConfigText.printable(line.name().text()),
            problem,
            ConfigText.printable(monitorArguments));
  }
}
