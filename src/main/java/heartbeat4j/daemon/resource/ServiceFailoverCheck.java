package heartbeat4j.daemon.resource;

import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Event;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** Makes a node unhealthy for a group while a service with {@code failover = yes} is down. */
final class ServiceFailoverCheck {
  private static final CheckName NAME = new CheckName("director.service");

  /** Whether the last sample was a failure, so that the core must learn of a recovery. */
  private boolean failing;

  /**
   * Returns what the core must learn from one sample. A failure is repeated, as in {@link
   * DataPlaneCheck}.
   *
   * @param groups the groups to which the failed services belong
   */
  Optional<Event.BuiltInCheck> recordSample(
      Collection<ServiceAddress> failed, List<GroupName> groups) {
    if (!failing && groups.isEmpty()) {
      return Optional.empty();
    }
    failing = !groups.isEmpty();
    String reason =
        failing
            ? failed.stream()
                .map(it -> "service " + it + " has too few available real servers")
                .collect(Collectors.joining("; "))
            : "no service with failover = yes is down";
    Check check = new Check(NAME, 1, 1, OptionalInt.empty(), groups);
    return Optional.of(new Event.BuiltInCheck(check, !failing, reason));
  }
}
