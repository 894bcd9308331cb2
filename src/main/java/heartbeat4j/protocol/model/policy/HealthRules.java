package heartbeat4j.protocol.model.policy;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.CheckName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The health checks and monitors of this node, and when a group fails back to a recovered node.
 *
 * @param monitors at most one for a group as a whole, and one for each of its resources
 * @param preemptDelay how long a returned or recovered node must be healthy before groups fail back
 *     to it; zero for no delay
 * @param failbackHours the failback window, as in "02:00 and 04:00"; {@code Event.FailbackWindow}
 *     reports when it opens and closes
 * @param nodeSpecificChecks the checks that are not compared with those of the peers
 */
public record HealthRules(
    List<Check> checks,
    List<Monitor> monitors,
    Duration preemptDelay,
    Optional<String> failbackHours,
    List<CheckName> nodeSpecificChecks) {
  /** No checks or monitors, and immediate failback. */
  public static final HealthRules NONE =
      new HealthRules(List.of(), List.of(), Duration.ZERO, Optional.empty());

  public HealthRules {
    checks = List.copyOf(checks);
    monitors = List.copyOf(monitors);
    nodeSpecificChecks = List.copyOf(nodeSpecificChecks);
    check(
        checks.stream().map(Check::name).distinct().count() == checks.size(),
        "duplicate check name in %s",
        checks);
    check(!preemptDelay.isNegative(), "preempt delay %s", preemptDelay);
  }

  /** Rules whose checks are the same on all nodes. */
  public HealthRules(
      List<Check> checks,
      List<Monitor> monitors,
      Duration preemptDelay,
      Optional<String> failbackHours) {
    this(checks, monitors, preemptDelay, failbackHours, List.of());
  }

  /** The checks that all nodes should have. */
  public List<Check> commonChecks() {
    return checks.stream().filter(it -> !nodeSpecificChecks.contains(it.name())).toList();
  }
}
