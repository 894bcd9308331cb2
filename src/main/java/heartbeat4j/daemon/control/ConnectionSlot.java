package heartbeat4j.daemon.control;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A client that occupies one of the limited connections of a socket that anyone may connect to. */
public interface ConnectionSlot {
  int ROOT = 0;

  /** The client's uid, from the socket's peer credentials. */
  int uid();

  /** The time of the client's last activity, by {@link System#nanoTime}. */
  long lastActiveNanos();

  /**
   * Selects the client to evict when all slots are taken: the longest idle client of the user with
   * the most connections, so that no user can lock others out. Root's clients are never evicted.
   */
  static <G extends ConnectionSlot> Optional<G> selectForEviction(Collection<G> clients) {
    Map<Integer, Integer> counts = new HashMap<>();
    clients.forEach(client -> counts.merge(client.uid(), 1, Integer::sum));
    long now = System.nanoTime();
    return clients.stream()
        .filter(client -> client.uid() != ROOT)
        .max(
            Comparator.comparingInt((G client) -> counts.get(client.uid()))
                .thenComparingLong(client -> now - client.lastActiveNanos()));
  }
}
