package heartbeat4j.daemon.history;

/**
 * An event on a common time scale.
 *
 * @param node the node that recorded it
 * @param millis Unix time, according to the present clock of the node that shows it
 */
public record TimedEvent(String node, long millis, HistoryEvent event) {
  /** The last heartbeat before this {@link EventKind#NODE_DEAD} event. */
  TimedEvent lastHeartbeat() {
    HistoryEvent last = HistoryEvent.of(EventKind.LAST_HEARTBEAT).withPeer(event.peer());
    return new TimedEvent(node, millis - event.millis(), last);
  }

  /** The beginning of the outage that this release or acquisition has recorded. */
  TimedEvent outageStart() {
    HistoryEvent began = HistoryEvent.of(EventKind.OUTAGE_BEGAN).withGroup(event.group());
    return new TimedEvent(node, millis - event.millis(), began);
  }

  boolean hasLastHeartbeat() {
    return is(EventKind.NODE_DEAD) && event.millis() >= 0;
  }

  public boolean is(EventKind kind) {
    return event.kind() == kind;
  }

  TimedEvent shiftedBy(long offsetMillis) {
    return new TimedEvent(node, millis + offsetMillis, event);
  }
}
