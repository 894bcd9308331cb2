package heartbeat4j.protocol.model.status;

import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.resource.GroupName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The state of one local health check.
 *
 * @param passing whether the check is passing; absent before the first result
 * @param sinceMillis how long it has been in that state
 * @param streak the number of consecutive results that contradict the state, which changes at
 *     {@code fall} or {@code rise}
 * @param weight the node's penalty while the check fails; if absent, the node is unhealthy then
 * @param required whether the groups stop here while the check fails
 * @param groups the groups that depend on the check; empty means all
 * @param lastResult the last result as text; may be empty
 * @param resultAgeMillis the age of the last result
 * @param nextMillis the time until the next run; absent while it is running or if unknown
 */
public record HealthCheckStatus(
    String name,
    Optional<Boolean> passing,
    OptionalLong sinceMillis,
    int streak,
    int fall,
    int rise,
    OptionalInt weight,
    boolean required,
    List<String> groups,
    String lastResult,
    OptionalLong resultAgeMillis,
    OptionalLong nextMillis) {
  /** Whether a check passes; unknown before its first result. */
  public enum State {
    PASSING,
    FAILING,
    UNKNOWN
  }

  public HealthCheckStatus {
    groups = List.copyOf(groups);
  }

  /**
   * Without the time of the next run, which only the daemon knows. A monitor has a derived check.
   */
  public static HealthCheckStatus of(
      Check check,
      Optional<Boolean> passing,
      Optional<Duration> since,
      int streak,
      String lastResult,
      Optional<Duration> resultAge) {
    return new HealthCheckStatus(
        check.name().text(),
        passing,
        toMillis(since),
        streak,
        check.fall(),
        check.rise(),
        check.weight(),
        check.required(),
        check.groups().stream().map(GroupName::text).toList(),
        lastResult,
        toMillis(resultAge),
        OptionalLong.empty());
  }

  public HealthCheckStatus withNextMillis(OptionalLong next) {
    return new HealthCheckStatus(
        name,
        passing,
        sinceMillis,
        streak,
        fall,
        rise,
        weight,
        required,
        groups,
        lastResult,
        resultAgeMillis,
        next);
  }

  private static OptionalLong toMillis(Optional<Duration> duration) {
    return duration.stream().mapToLong(it -> it.toMillis()).findFirst();
  }

  public boolean appliesTo(String group) {
    return groups.isEmpty() || groups.contains(group);
  }

  /** A monitor is named after a resource of its one group, with long arguments truncated. */
  public boolean isMonitorOf(String group, String resource) {
    return groups.equals(List.of(group))
        && (name.contains("::") ? resource.startsWith(name) : resource.equals(name));
  }

  public boolean isFailing() {
    return passing.equals(Optional.of(false));
  }

  /** The state as {@code ha status} shows it. */
  public State state() {
    return passing.map(it -> it ? State.PASSING : State.FAILING).orElse(State.UNKNOWN);
  }

  /** The last result, and the progress towards a state change. */
  public String describeLastResult() {
    String resultText =
        lastResult.isEmpty() ? (resultAgeMillis.isEmpty() ? "none yet" : "-") : lastResult;
    boolean changePending = streak > 0 && passing.isPresent();
    return changePending
        ? "%s (%s %d of %d times)"
            .formatted(
                resultText, isFailing() ? "passed" : "failed", streak, isFailing() ? rise : fall)
        : resultText;
  }
}
