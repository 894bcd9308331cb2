package heartbeat4j.daemon.resource;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Event;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Makes a node unhealthy for its load balancer groups while their data plane keeps failing. */
final class DataPlaneCheck {
  static final CheckName NAME = new CheckName("director.dataplane");

  /** Samples are a second apart, so the data plane has retried before the groups move. */
  private static final int FAILURES_MAX = 3;

  private int failures;

  /**
   * Returns what the core must learn from one sample. A failure is repeated, because a node that
   * rejoins the cluster starts without check results.
   *
   * @param groups that have a load balancer resource
   */
  Optional<Event.BuiltInCheck> recordSample(Optional<String> error, List<GroupName> groups) {
    boolean reported = failures == FAILURES_MAX;
    boolean good = error.isEmpty() || groups.isEmpty();
    failures = good ? 0 : Math.min(failures + 1, FAILURES_MAX);
    if (!reported && failures < FAILURES_MAX) {
      return Optional.empty();
    }
    Check check = new Check(NAME, 1, 1, OptionalInt.empty(), groups);
    String reason = good ? "the data plane works" : error.orElseThrow();
    return Optional.of(new Event.BuiltInCheck(check, good, reason));
  }
}
