package heartbeat4j.protocol.model.step;

import heartbeat4j.protocol.model.NodeName;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How long a node's next daemon must wait for peers that send no heartbeat.
 *
 * @param longest the longest wait that the node has promised to a peer, or requested for itself
 * @param shorter the peers to which it has promised less, such as those that are not restarting
 */
public record TakeoverWaits(Duration longest, SortedMap<NodeName, Duration> shorter) {
  public static final TakeoverWaits NONE = new TakeoverWaits(Duration.ZERO, new TreeMap<>());

  public TakeoverWaits {
    SortedMap<NodeName, Duration> copy = new TreeMap<>(shorter);
    copy.values().removeIf(it -> it.toMillis() >= longest.toMillis());
    shorter = Collections.unmodifiableSortedMap(copy);
  }

  public Duration forPeer(NodeName peer) {
    return shorter.getOrDefault(peer, longest);
  }
}
