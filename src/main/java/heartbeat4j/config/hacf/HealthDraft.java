package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.Probe;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.step.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** The health check directives parsed so far, with their group names still unresolved. */
final class HealthDraft {
  final List<Tracked> tracked = new ArrayList<>();
  final List<Monitored> monitored = new ArrayList<>();
  final List<NotifyLine> notifies = new ArrayList<>();
  final List<NodeLimit> nodeLimits = new ArrayList<>();

  /** The checks of this node whose lines have the option {@code nodes}. */
  final Set<CheckName> nodeSpecificChecks = new HashSet<>();

  /** Whether the interfaces of virtual IPs are tracked implicitly. */
  boolean trackAddressInterfaces = true;

  /** The value of {@code preempt_delay}; {@code auto_failback after} overrides it. */
  Optional<Duration> preemptDelay = Optional.empty();

  Optional<Duration> failbackAfter = Optional.empty();
  Optional<HealthConfig.Window> failbackWindow = Optional.empty();

  /** A line that begins with {@code track_}. */
  record Tracked(
      Place place,
      Probe probe,
      CheckName name,
      int fall,
      int rise,
      OptionalInt weight,
      List<String> groups,
      boolean required) {}

  /**
   * A {@code monitor} line.
   *
   * @param options validated further once it is known whether this node may run the group
   */
  record Monitored(
      Place place,
      String target,
      Duration interval,
      Duration timeout,
      int fall,
      int rise,
      int restarts,
      Duration grace,
      Monitor.Method method,
      DirectiveOptions options) {}

  /** A {@code notify} line. */
  record NotifyLine(
      Place place,
      Optional<Role> role,
      List<String> groups,
      String command,
      String user,
      Duration timeout) {}

  /** A line with the option {@code nodes}, whether or not it applies to this node. */
  record NodeLimit(Place place, List<String> nodes) {}
}
