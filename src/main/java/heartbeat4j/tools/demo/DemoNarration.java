package heartbeat4j.tools.demo;

import heartbeat4j.daemon.history.EventKind;
import heartbeat4j.daemon.history.HistoryEvent;
import heartbeat4j.daemon.history.TimedEvent;
import heartbeat4j.protocol.model.step.OwnershipReason;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Selects the events of a node's history that explain a failover, and words them for a newcomer.
 */
final class DemoNarration {
  private static final Map<EventKind, Function<HistoryEvent, String>> SENTENCES =
      Map.of(
          EventKind.DAEMON_STARTED, _ -> "starts, and sends heartbeats",
          EventKind.LAST_HEARTBEAT, it -> "receives the last heartbeat from " + it.peer(),
          EventKind.NODE_DEAD,
              it -> "declares " + it.peer() + " dead, because its heartbeats are overdue",
          EventKind.GROUP_ACQUIRED, DemoNarration::describeAcquisition,
          EventKind.GROUP_RELEASED, DemoNarration::describeRelease,
          EventKind.ADDRESS_ANNOUNCED, _ -> "announces the virtual IP to the network",
          EventKind.CLIENTS_PROMPTED, _ -> "has prompted the TCP client with a tickle ACK");

  private DemoNarration() {}

  static Optional<String> describe(TimedEvent timed) {
    return Optional.ofNullable(SENTENCES.get(timed.event().kind()))
        .map(it -> timed.node() + ": " + it.apply(timed.event()));
  }

  private static String describeAcquisition(HistoryEvent event) {
    return event.reason().equals(OwnershipReason.NODE_FAILURE.code())
        ? "takes over the group (failover)"
        : "becomes the owner of the group";
  }

  private static String describeRelease(HistoryEvent event) {
    return event.reason().equals(OwnershipReason.FAILBACK.code())
        ? "hands the group back to its preferred node (failback)"
        : "gives up the group";
  }
}
