package heartbeat4j.live.keepalived;

import heartbeat4j.live.keepalived.VrrpSetup.Instance;
import heartbeat4j.live.keepalived.VrrpSetup.Track;
import heartbeat4j.live.keepalived.VrrpSetup.Unit;
import heartbeat4j.tools.migrate.syntax.Remark;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Compares the hosts that run keepalived with those that run the imported files.
 *
 * <p>If the import's report says that a unit's weights or preemption behave differently, the unit
 * may have another master once that setting has come into play. It must still have exactly one,
 * with the addresses and routes, and the same hosts must be in FAULT.
 */
final class VrrpComparison {
  private final VrrpSetup setup;
  private final List<Remark> remarks;
  private final List<VrrpHost> original;
  private final List<VrrpHost> imported;
  private final Set<Unit> excused = new HashSet<>();

  VrrpComparison(
      VrrpSetup setup, List<Remark> remarks, List<VrrpHost> original, List<VrrpHost> imported) {
    this.setup = setup;
    this.remarks = remarks;
    this.original = original;
    this.imported = imported;
  }

  /** Call after each event; returns the number of units that must still be identical. */
  int excuseReportedUnits() {
    for (Unit unit : setup.units()) {
      List<VrrpHost> able = ableHosts(original, unit);
      if (able.size() < 2) {
        continue;
      }
      List<Track> tracks = setup.defined(unit.tracks());
      boolean weightApplies =
          tracks.stream().anyMatch(it -> able.getFirst().fails(it) != able.getLast().fails(it));
      boolean bothLosePriority = tracks.stream().anyMatch(able.getFirst()::fails);
      if ((weightApplies && isReported(unit, "weight"))
          || (bothLosePriority && isReported(unit, "for some combinations"))
          || isReported(unit, "auto_failback")) {
        excused.add(unit);
      }
    }
    return setup.units().size() - excused.size();
  }

  /** Whether a step about a change of behaviour mentions the subject at a line of the unit. */
  private boolean isReported(Unit unit, String subject) {
    return remarks.stream()
        .filter(it -> it.kind() == Remark.Kind.DIFFERENT && it.text().contains(subject))
        .anyMatch(it -> setup.isLineOf(unit, it.place().file(), it.place().line()));
  }

  /** The network is read last, because that starts processes. */
  Optional<String> findDifference() {
    return setup.units().stream()
        .flatMap(it -> compareRoles(it).stream())
        .findFirst()
        .or(() -> compare("the network", this::networkWithoutExcusedUnits))
        .or(() -> excused.stream().flatMap(this::findMisplacedResources).findFirst());
  }

  private Optional<String> compareRoles(Unit unit) {
    if (!hasValidRoles(original, unit) || isPreemptionDue(unit)) {
      return Optional.of("keepalived has not settled " + unit.name());
    }
    if (excused.contains(unit)) {
      return Optional.of("wrong roles for " + unit.name())
          .filter(_ -> !hasValidRoles(imported, unit));
    }
    return compare("the notifications", it -> notificationsToCompare(it, unit));
  }

  /** If the report says so, an imported command may begin with one more call than keepalived's. */
  private Map<String, List<String>> notificationsToCompare(VrrpHost host, Unit unit) {
    Map<String, List<String>> calls =
        host.notifications(unit, !isReported(unit, "the last argument"));
    if (imported.contains(host)) {
      Map<String, List<String>> expected =
          notificationsToCompare(original.get(imported.indexOf(host)), unit);
      calls.replaceAll((command, roles) ->
          roles.size() > expected.getOrDefault(command, List.of()).size()
                  && isReportedFirstCall(host, unit, command, roles.getFirst())
              ? roles.subList(1, roles.size())
              : roles);
      calls.values().removeIf(List::isEmpty);
    }
    return calls;
  }

  private boolean isReportedFirstCall(VrrpHost host, Unit unit, String command, String role) {
    if (command.startsWith("GROUP") && role.startsWith("MASTER")) {
      return unit.isOwner(host.name()) && isReported(unit, "MASTER at startup");
    }
    return command.startsWith("INSTANCE")
        && role.startsWith("FAULT")
        && isReported(unit, "FAULT at startup");
  }

  private Optional<String> compare(String subject, Function<VrrpHost, Object> aspect) {
    for (int i = 0; i < original.size(); i++) {
      Object expected = aspect.apply(original.get(i));
      Object actual = aspect.apply(imported.get(i));
      if (!expected.equals(actual)) {
        return Optional.of(
            "%s of %s:%n  keepalived: %s%n  imported:   %s"
                .formatted(subject, original.get(i).name(), expected, actual));
      }
    }
    return Optional.empty();
  }

  private boolean hasValidRoles(List<VrrpHost> hosts, Unit unit) {
    List<VrrpHost> able = ableHosts(hosts, unit);
    long masters = able.stream().filter(it -> it.hasRole(unit, "MASTER")).count();
    long backups = able.stream().filter(it -> it.hasRole(unit, "BACKUP")).count();
    return masters == Math.min(1, able.size())
        && masters + backups == able.size()
        && hosts.stream()
            .filter(it -> it.isRunning() && !able.contains(it))
            .allMatch(it -> it.hasRole(unit, "FAULT"));
  }

  private List<VrrpHost> ableHosts(List<VrrpHost> hosts, Unit unit) {
    List<Track> unweighted =
        setup.defined(unit.tracks()).stream().filter(it -> it.weight() == 0).toList();
    return hosts.stream()
        .filter(it -> it.isRunning() && unweighted.stream().noneMatch(it::fails))
        .toList();
  }

  /** A keepalived backup with the higher priority waits for three advertisements. */
  private boolean isPreemptionDue(Unit unit) {
    List<VrrpHost> able = ableHosts(original, unit);
    if (able.size() < 2) {
      return false;
    }
    List<VrrpHost> order = able.getFirst().hasRole(unit, "MASTER") ? able : able.reversed();
    if (unit.nopreempt() && !unit.isOwner(order.getLast().name())) {
      return false;
    }
    return unit.instances().stream()
        .allMatch(it -> rank(order.getLast(), unit, it) > rank(order.getFirst(), unit, it));
  }

  /** In a sync group, keepalived ignores the weights of scripts, but not those of interfaces. */
  private int rank(VrrpHost host, Unit unit, Instance instance) {
    int adjustment =
        setup.defined(instance.tracks()).stream()
            .filter(it -> !unit.isSyncGroup() || it.name().equals(VrrpSetup.LINK))
            .filter(it -> host.fails(it) == it.weight() < 0)
            .mapToInt(Track::weight)
            .sum();
    int priority = unit.priority(host.name());
    return unit.isOwner(host.name()) ? priority : Math.clamp(priority + adjustment, 1, 254);
  }

  private List<String> networkWithoutExcusedUnits(VrrpHost host) {
    return host.network().stream()
        .filter(line -> excused.stream().noneMatch(it -> belongsTo(it, line)))
        .toList();
  }

  private Stream<String> findMisplacedResources(Unit unit) {
    return imported.stream()
        .filter(it -> !hasResourcesOfItsRole(it, unit))
        .map(it -> "%s on %s: %s".formatted(unit.name(), it.name(), it.network()));
  }

  private static boolean hasResourcesOfItsRole(VrrpHost host, Unit unit) {
    int all = unit.instances().stream().mapToInt(it -> it.route().isPresent() ? 2 : 1).sum();
    long present = host.network().stream().filter(it -> belongsTo(unit, it)).count();
    return present == (host.isRunning() && host.hasRole(unit, "MASTER") ? all : 0);
  }

  private static boolean belongsTo(Unit unit, String line) {
    return unit.instances().stream()
        .anyMatch(it -> line.contains(it.address()) || line.contains(it.gateway()));
  }
}
