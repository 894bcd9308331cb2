package heartbeat4j.config.explain;

import static heartbeat4j.config.model.ConfigText.formatDuration;

import heartbeat4j.config.model.AgentTimeouts;
import heartbeat4j.config.model.ApplicationCheck;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.HealthConfig.Notify;
import heartbeat4j.config.model.HealthConfig.Watch;
import heartbeat4j.config.model.Probe;
import heartbeat4j.config.secrets.MessageMasker;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes the health checks, how soon they detect a failure, and what follows. */
public final class HealthExplanation {
  private HealthExplanation() {}

  static List<String> of(Configuration configuration, AgentTimeouts agents) {
    HealthConfig health = configuration.health();
    List<String> lines = new ArrayList<>();
    health
        .monitors()
        .forEach(monitor ->
            lines.add(
                describeMonitor(
                    monitor, health, hangDetectionTime(monitor, configuration, agents))));
    if (health.monitors().isEmpty() && !configuration.groups().isEmpty()) {
      lines.add(
          "no monitor: a service that crashes stays down; add \"monitor %s\""
                  .formatted(printable(configuration.groups().getFirst().name().text()))
              + " to check that group");
    } else if (!unmonitoredServices(configuration).isEmpty()) {
      lines.add(
          "not monitored, and so not restarted after a crash: "
              + String.join(" ", unmonitoredServices(configuration)));
    }
    health.watches().forEach(watch -> lines.add(describeTrackedCheck(watch)));
    health.notifies().forEach(notify -> lines.add(describeNotify(notify)));
    return lines;
  }

  /** Describes the implicit link check of virtual IP interfaces; empty if it cannot matter. */
  static Optional<String> describeLinkTracking(Configuration configuration) {
    boolean hasVirtualIps =
        configuration.groups().stream()
            .flatMap(group -> group.resources().stream())
            .anyMatch(resource -> AddressArgument.of(resource).isPresent());
    if (!hasVirtualIps || configuration.nodes().size() == 1) {
      return Optional.empty();
    }
    String linkDown = "whose interface is down or has no carrier";
    return Optional.of(
        configuration.health().trackAddressInterfaces()
            ? "link tracking: a virtual IP %s moves to a node with a working link"
                .formatted(linkDown)
            : "link tracking: a virtual IP %s does not move (track_interface off)"
                .formatted(linkDown));
  }

  /** The services that no monitor covers. */
  static List<String> unmonitoredServices(Configuration configuration) {
    List<Monitor> monitors = configuration.health().monitors();
    List<String> services = new ArrayList<>();
    for (Group group : configuration.groups()) {
      for (Resource resource : group.resources()) {
        if (ResourceIdentity.needsMonitor(resource)
            && Monitor.ruleFor(group.name(), resource, monitors).isEmpty()) {
          services.add(printable(resource.text()));
        }
      }
    }
    return services.stream().distinct().toList();
  }

  /** The monitor's URL or command, abbreviated; empty if it calls only {@code status}. */
  static Optional<String> applicationOption(Monitor monitor, HealthConfig health) {
    if (monitor.method() == Monitor.Method.STATUS) {
      return Optional.empty();
    }
    ApplicationCheck check = health.applicationChecks().get(monitor);
    return Optional.of(check == null ? monitor.method().word() + "=..." : check.abbreviated());
  }

  private static Duration longestTimeout(
      Monitor monitor, Configuration configuration, AgentTimeouts agents) {
    HealthConfig health = configuration.health();
    return configuration.groups().stream()
        .filter(group -> group.name().equals(monitor.group()))
        .flatMap(group -> group.resources().stream())
        .filter(resource ->
            Monitor.ruleFor(monitor.group(), resource, health.monitors())
                .equals(Optional.of(monitor)))
        .map(resource -> agents.monitorLimit(health, monitor, resource))
        .reduce(monitor.timeout(), Durations::longer);
  }

  /** The checks of a replicated database succeed until its stall has lasted for the limit. */
  private static Duration hangDetectionTime(
      Monitor monitor, Configuration configuration, AgentTimeouts agents) {
    Duration timeouts =
        Durations.multiply(longestTimeout(monitor, configuration, agents), monitor.fall());
    return configuration.databases().stream()
        .filter(it -> it.monitor(configuration).equals(Optional.of(monitor)))
        .map(it -> it.stallTime(configuration))
        .reduce(timeouts, Durations::longer)
        .plus(Durations.multiply(monitor.interval(), monitor.fall()));
  }

  private static String describeMonitor(
      Monitor monitor, HealthConfig health, Duration hangDetectionTime) {
    String group = "group " + printable(monitor.group().text());
    String subject =
        monitor
            .resource()
            .map(resource -> printable(resource.text()) + " is")
            .orElse("all of " + group + " is");
    String moves = monitor.resource().isPresent() ? group + " moves" : "the group moves";
    return "%s checked every %s%s; after %s %s%s"
        .formatted(
            subject,
            formatDuration(monitor.interval()),
            applicationOption(monitor, health)
                .map(it -> " with status and " + printable(it))
                .orElse(""),
            describeDetectionTime(monitor.fall(), monitor.interval(), hangDetectionTime),
            switch (monitor.restarts()) {
              case 0 -> moves;
              case 1 -> "it is restarted once, then " + moves;
              default ->
                  "it is restarted, %d times at most, then %s".formatted(monitor.restarts(), moves);
            },
            describeGrace(monitor));
  }

  private static String describeGrace(Monitor monitor) {
    return monitor.grace().isZero()
        ? ""
        : "; after a start, failures do not count for %s or until the first success"
            .formatted(ValueParser.formatDuration(monitor.grace()));
  }

  /** The detection time: for a failure just before a check, just after one, and for a hang. */
  private static String describeDetectionTime(
      int fall, Duration interval, Duration hangDetectionTime) {
    return "%s (%s, %s if the check hangs)"
        .formatted(
            fall == 1 ? "one failure" : fall + " failures in a row",
            ConfigText.formatRange(
                Durations.multiply(interval, fall - 1L).toMillis(),
                Durations.multiply(interval, fall).toMillis()),
            formatDuration(hangDetectionTime));
  }

  private static String describeTrackedCheck(Watch watch) {
    Check check = watch.check();
    String failureCondition =
        describeFailureCondition(watch.probe(), printable(check.name().text()), check.fall());
    boolean all = check.groups().isEmpty();
    String groups = all ? "all groups" : formatGroups(check.groups());
    if (check.required()) {
      return "%s this node stops %s, even if no other node can take over"
          .formatted(failureCondition, groups);
    }
    return check.weight().isPresent()
        ? "%s this node loses %s for %s; a healthier node takes over"
            .formatted(failureCondition, formatPoints(check.weight().getAsInt()), groups)
        : "%s this node is unhealthy for %s; a healthy node takes over"
            .formatted(failureCondition, groups);
  }

  public static String formatPoints(int points) {
    return points == 1 ? "1 point" : points + " points";
  }

  private static String describeFailureCondition(Probe probe, String name, int fall) {
    return switch (probe) {
      case Probe.Script script ->
          "%s runs every %s; after %s"
              .formatted(
                  name,
                  formatDuration(script.interval()),
                  describeDetectionTime(fall, script.interval(), hangDetectionTime(script, fall)));
      case Probe.Interface _ -> "while interface %s is down".formatted(name);
      case Probe.Program(_, int quorum, _) ->
          quorum == 1
              ? "while no process %s runs".formatted(name)
              : "while fewer than %d processes %s run".formatted(quorum, name);
      case Probe.Replica replica ->
          "while its data of %s may lack commits".formatted(replica.database().name());
      case Probe.File _ -> "while the file %s contains anything but 0".formatted(name);
    };
  }

  /** The detection time for a script that hangs; each such run delays the next one. */
  private static Duration hangDetectionTime(Probe.Script script, int fall) {
    Duration longer =
        script.interval().compareTo(script.timeout()) > 0 ? script.interval() : script.timeout();
    return script.interval().plus(Durations.multiply(longer, fall - 1L)).plus(script.timeout());
  }

  private static String formatGroups(List<GroupName> groups) {
    List<String> names = groups.stream().map(group -> printable(group.text())).toList();
    return "group " + String.join(" and ", names);
  }

  private static String describeNotify(Notify notify) {
    String group = notify.group().map(name -> formatGroups(List.of(name))).orElse("a group");
    String when =
        notify
            .role()
            .map(role ->
                switch (role) {
                  case MASTER -> "when %s has started here";
                  case BACKUP -> "when %s does not run here but could";
                  case FAULT -> "when this node is unhealthy for %s";
                  case STOP -> "when heartbeat stops, for %s";
                })
            .orElse("when this node's role changes for %s");
    return "%s, user %s runs %s"
        .formatted(
            when.formatted(group),
            notify.user(),
            printable(MessageMasker.maskCommand(notify.command())));
  }

  /** Describes when a group fails back to its preferred node. */
  static String describeFailbackCondition(HealthConfig health) {
    String when =
        health.preemptDelay().isPositive()
            ? "once its preferred node has been healthy for "
                + formatDuration(health.preemptDelay())
            : "as soon as its preferred node is back";
    return when
        + health.failbackWindow().map(hours -> ", between " + hours.description()).orElse("");
  }

  private static String printable(String text) {
    return ConfigText.printable(text);
  }
}
