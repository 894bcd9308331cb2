package heartbeat4j.config.model;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.step.Role;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The ha.cf settings for health checks, failback and notify commands.
 *
 * @param trackAddressInterfaces whether the interface of each virtual IP is tracked too
 * @param applicationChecks the URL or command of each monitor that has one; empty on a node that
 *     may not run the monitor's group
 * @param monitorsWithTimeout those whose line sets {@code timeout}; for the others, an OCF agent
 *     may raise it
 * @param failbackWindow the hours of the day to which automatic failback is restricted
 * @param nodeSpecificChecks the checks that other nodes need not have
 */
public record HealthConfig(
    List<Watch> watches,
    boolean trackAddressInterfaces,
    List<Monitor> monitors,
    Map<Monitor, ApplicationCheck> applicationChecks,
    Set<Monitor> monitorsWithTimeout,
    Duration preemptDelay,
    Optional<Window> failbackWindow,
    List<Notify> notifies,
    List<CheckName> nodeSpecificChecks) {
  /** The settings of an ha.cf without health directives. */
  public static final HealthConfig NONE =
      new HealthConfig(
          List.of(),
          true,
          List.of(),
          Map.of(),
          Set.of(),
          Duration.ZERO,
          Optional.empty(),
          List.of(),
          List.of());

  public HealthConfig {
    watches = List.copyOf(watches);
    monitors = List.copyOf(monitors);
    applicationChecks = Map.copyOf(applicationChecks);
    monitorsWithTimeout = Set.copyOf(monitorsWithTimeout);
    notifies = List.copyOf(notifies);
    nodeSpecificChecks = List.copyOf(nodeSpecificChecks);
  }

  /** A health check: its probe, and how the results are evaluated. */
  public record Watch(Probe probe, Check check) {}

  /** A daily period in local time; it may span midnight, but never the whole day. */
  public record Window(LocalTime from, LocalTime to) {
    /** The text that follows "between", such as "02:00 and 04:00". */
    public String description() {
      return from + " and " + to;
    }

    /** The start is inclusive and the end is exclusive. */
    public boolean contains(LocalTime time) {
      boolean started = !time.isBefore(from);
      boolean beforeEnd = time.isBefore(to);
      return from.isBefore(to) ? started && beforeEnd : started || beforeEnd;
    }
  }

  /**
   * A command that runs when this node's role for a group changes.
   *
   * @param role the new role that triggers it; empty for every change
   * @param group the group that triggers it; empty for all groups
   * @param command path and arguments, for {@code sh -c "exec ..."}
   * @param user the user who runs it
   */
  public record Notify(
      Optional<Role> role,
      Optional<GroupName> group,
      String command,
      String user,
      Duration timeout) {}

  /** The URL or command for a resource of that group. */
  public Optional<ApplicationCheck> applicationCheckOf(GroupName group, Resource resource) {
    return Monitor.ruleFor(group, resource, monitors)
        .filter(it -> it.names(resource))
        .map(applicationChecks::get);
  }

  /** The checks that keep their name but test something else than before, whatever the times. */
  public List<CheckName> checksReplacedSince(HealthConfig before) {
    return watches.stream()
        .filter(watch ->
            before.watches.stream()
                .anyMatch(old ->
                    old.check().name().equals(watch.check().name())
                        && !old.probe().testsSameAs(watch.probe())))
        .map(it -> it.check().name())
        .toList();
  }

  /** The monitors of which only the URL or command has changed, which the core cannot see. */
  public List<Monitor> monitorsReplacedSince(HealthConfig before) {
    return monitors.stream()
        .filter(before.applicationChecks::containsKey)
        .filter(it -> !before.applicationChecks.get(it).equals(applicationChecks.get(it)))
        .toList();
  }

  /** Adds a check that other nodes need not have. */
  public HealthConfig withNodeSpecificCheck(Watch watch) {
    return new HealthConfig(
        Stream.concat(watches.stream(), Stream.of(watch)).toList(),
        trackAddressInterfaces,
        monitors,
        applicationChecks,
        monitorsWithTimeout,
        preemptDelay,
        failbackWindow,
        notifies,
        Stream.concat(nodeSpecificChecks.stream(), Stream.of(watch.check().name()))
            .sorted()
            .toList());
  }

  public HealthRules rules() {
    return new HealthRules(
        watches.stream().map(Watch::check).toList(),
        monitors,
        preemptDelay,
        failbackWindow.map(Window::description),
        nodeSpecificChecks);
  }
}
