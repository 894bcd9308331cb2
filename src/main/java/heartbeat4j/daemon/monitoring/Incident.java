package heartbeat4j.daemon.monitoring;

import heartbeat4j.daemon.history.EventKind;
import heartbeat4j.daemon.history.Failover;
import heartbeat4j.protocol.model.step.OwnershipReason;
import java.util.ArrayList;
import java.util.List;

/** The failovers of different groups that have one cause, such as the failure of a node. */
record Incident(List<Failover> failovers) {
  /** Planned moves that are further apart than this are separate incidents. */
  private static final long GAP_MILLIS_MAX = 1000;

  Incident {
    failovers = List.copyOf(failovers);
  }

  /** Groups failovers into incidents. Both the argument and the result are ordered oldest first. */
  static List<Incident> of(List<Failover> all) {
    List<List<Failover>> incidents = new ArrayList<>();
    for (Failover next : all) {
      incidents.reversed().stream()
          .filter(it -> isSameIncident(it, next))
          .findFirst()
          .ifPresentOrElse(it -> it.add(next), () -> incidents.add(new ArrayList<>(List.of(next))));
    }
    return incidents.stream().map(Incident::new).toList();
  }

  private static boolean isSameIncident(List<Failover> incident, Failover next) {
    return incident.stream().noneMatch(it -> it.group().equals(next.group()))
        && incident.stream().anyMatch(it -> haveSameCause(it, next));
  }

  private static boolean haveSameCause(Failover earlier, Failover later) {
    if (!earlier.from().equals(later.from())
        || !earlier.to().equals(later.to())
        || !earlier.reason().equals(later.reason())) {
      return false;
    }
    if (later.reason().equals(OwnershipReason.NODE_FAILURE.code())) {
      return earlier.steps().stream()
          .filter(it -> it.is(EventKind.NODE_DEAD) || it.is(EventKind.FENCED))
          .anyMatch(later.steps()::contains);
    }
    return later.startMillis() - earlier.steps().getLast().millis() <= GAP_MILLIS_MAX;
  }
}
