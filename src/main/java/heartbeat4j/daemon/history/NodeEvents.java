package heartbeat4j.daemon.history;

import java.util.List;

/**
 * The events of one node, in the order in which it recorded them.
 *
 * @param now the node's clocks when it was queried
 * @param readerMillis the reader's clock at the same instant
 */
record NodeEvents(String node, ClockReading now, long readerMillis, List<StoredEvent> events) {}
