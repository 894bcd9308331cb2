package heartbeat4j.daemon.history;

import java.util.Map;

/**
 * An event with what is needed to order it among those of other nodes. It happened before an event
 * of another node if that node had received a later message than {@code sent}.
 *
 * @param sent the last message that the node had sent
 * @param received the newest message of each peer that has sent one since the previous event
 */
record StoredEvent(
    String node,
    ClockReading at,
    MessageId sent,
    Map<String, MessageId> received,
    HistoryEvent event) {
  StoredEvent withEvent(HistoryEvent changed) {
    return new StoredEvent(node, at, sent, received, changed);
  }
}
