package heartbeat4j.protocol.model.policy;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Bounds on resource scripts; on reaching a time limit the script's process group is killed and the
 * run counts as failed.
 *
 * @param stopRetries how often a failed stop is tried again before the group is blocked
 * @param timeouts at most one for each resource and verb
 */
public record ScriptLimits(
    Duration start,
    Duration stop,
    Duration status,
    int stopRetries,
    Duration stopRetryDelay,
    List<ResourceTimeout> timeouts) {
  /** Heartbeat has no timeouts; these allow for a file system check. */
  public static final ScriptLimits DEFAULT =
      new ScriptLimits(
          Duration.ofMinutes(5),
          Duration.ofMinutes(5),
          Duration.ofMinutes(1),
          10,
          Duration.ofSeconds(1));

  public ScriptLimits {
    check(start.isPositive() && stop.isPositive() && status.isPositive(), "script limits");
    check(stopRetries >= 0, "stop retries %d", stopRetries);
    check(stopRetryDelay.isPositive(), "stop retry delay %s", stopRetryDelay);
    timeouts = List.copyOf(timeouts);
  }

  /** The same limits for all resources. */
  public ScriptLimits(
      Duration start, Duration stop, Duration status, int stopRetries, Duration stopRetryDelay) {
    this(start, stop, status, stopRetries, stopRetryDelay, List.of());
  }

  /** For resources without a timeout of their own. */
  public Duration timeoutFor(Verb verb) {
    return switch (verb) {
      case START -> start;
      case STOP -> stop;
      case STATUS -> status;
    };
  }

  public Duration timeoutFor(Resource resource, Verb verb) {
    return specificTimeout(resource, verb).orElse(timeoutFor(verb));
  }

  public Optional<Duration> specificTimeout(Resource resource, Verb verb) {
    for (ResourceTimeout timeout : timeouts) {
      if (timeout.verb() == verb && timeout.resource().isSameAs(resource)) {
        return Optional.of(timeout.limit());
      }
    }
    return Optional.empty();
  }

  /**
   * How long the scripts of a shutdown may take without retries: a start that is under way, then
   * each stop. Groups stop in parallel. Only groups with a limit above the default count, so this
   * is zero unless ha.cf raises one.
   */
  public Duration shutdownTimeIfAboveDefault(List<Group> groups) {
    Duration longest = Duration.ZERO;
    for (Group group : groups) {
      Duration starting = Duration.ZERO;
      Duration stopping = Duration.ZERO;
      boolean raised = false;
      for (Resource resource : group.resources()) {
        starting = Durations.longer(starting, timeoutFor(resource, Verb.START));
        stopping = stopping.plus(timeoutFor(resource, Verb.STOP));
        raised |=
            exceedsDefaultTimeout(resource, Verb.START)
                || exceedsDefaultTimeout(resource, Verb.STOP);
      }
      if (raised) {
        longest = Durations.longer(longest, starting.plus(stopping));
      }
    }
    return longest;
  }

  private boolean exceedsDefaultTimeout(Resource resource, Verb verb) {
    return timeoutFor(resource, verb).compareTo(DEFAULT.timeoutFor(verb)) > 0;
  }
}
