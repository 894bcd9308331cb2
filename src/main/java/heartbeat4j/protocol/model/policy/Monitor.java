package heartbeat4j.protocol.model.policy;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A periodic check of running resources.
 *
 * @param resource the monitored resource; absent: all resources of the group, left to right
 * @param interval from the end of one status call to the start of the next
 * @param timeout of each script run; one that takes longer is killed and counts as failed
 * @param fall consecutive failures after which the resource counts as failed
 * @param rise consecutive successes after which this node is healthy for the group again
 * @param restarts how often the resource is restarted in place before the group is handed over
 * @param grace failures do not count for this long after a start of the resource, or until its
 *     first successful check; zero: they always count
 * @param method how it checks; in a rule for a whole group, the other resources than the first get
 *     only {@code status}
 */
public record Monitor(
    GroupName group,
    Optional<Resource> resource,
    Duration interval,
    Duration timeout,
    int fall,
    int rise,
    int restarts,
    Duration grace,
    Method method) {
  /**
   * What a check consists of. The URL or command itself is not part of the policy, which every user
   * may read, because it can hold a password.
   */
  public enum Method {
    STATUS("status"),
    /** {@code status}, then an HTTP request. */
    URL("url"),
    /** {@code status}, then the operator's command. */
    COMMAND("command");

    private final String word;

    Method(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }
  }

  public Monitor {
    // The JSON for ha plan omits the default.
    method = Objects.requireNonNullElse(method, Method.STATUS);
    check(interval.isPositive(), "%s: interval %s", group, interval);
    check(timeout.isPositive(), "%s: timeout %s", group, timeout);
    check(1 <= fall && fall <= Check.STREAK_MAX, "%s: fall %d", group, fall);
    check(1 <= rise && rise <= Check.STREAK_MAX, "%s: rise %d", group, rise);
    check(0 <= restarts && restarts <= Check.STREAK_MAX, "%s: %d restarts", group, restarts);
    check(!grace.isNegative(), "%s: grace %s", group, grace);
  }

  /** Calls only {@code status}, without a grace period. */
  public Monitor(
      GroupName group,
      Optional<Resource> resource,
      Duration interval,
      Duration timeout,
      int fall,
      int rise,
      int restarts) {
    this(group, resource, interval, timeout, fall, rise, restarts, Duration.ZERO, Method.STATUS);
  }

  /** A resource's own rule overrides that of its group. */
  public static Optional<Monitor> ruleFor(
      GroupName group, Resource resource, List<Monitor> monitors) {
    Optional<Monitor> forWholeGroup = Optional.empty();
    for (Monitor monitor : monitors) {
      if (!monitor.group().equals(group)) {
        continue;
      }
      if (monitor.resource().equals(Optional.of(resource))) {
        return Optional.of(monitor);
      }
      if (monitor.resource().isEmpty() && forWholeGroup.isEmpty()) {
        forWholeGroup = Optional.of(monitor);
      }
    }
    return forWholeGroup;
  }

  /** Whether the rule names this resource; a group is named by its first resource. */
  public boolean names(Resource candidate) {
    return resource.orElseGet(() -> Resource.parse(group.text())).isSameAs(candidate);
  }

  /** How one of the resources that the rule covers is checked. */
  public Method methodFor(Resource covered) {
    return method != Method.STATUS && names(covered) ? method : Method.STATUS;
  }
}
