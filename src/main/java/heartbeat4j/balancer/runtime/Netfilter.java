package heartbeat4j.balancer.runtime;

import heartbeat4j.balancer.model.Endpoint;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The host's connection tracking and nftables notifications. Methods may block. */
public interface Netfilter {
  /** Deletes the conntrack entries whose marks match in the bits of the mask. */
  void deleteConnections(int mark, int mask);

  /** Deletes the UDP entries to these destinations whose marks do not match. */
  void deleteUnmarkedUdpFlows(Set<Endpoint> destinations, int mark, int mask);

  /** The number of open connections for each mark that matches in the bits of the mask. */
  Map<Integer, Integer> countConnections(int mark, int mask);

  /**
   * Reports state changes of new connections, on another thread.
   *
   * @param onTick is called on that thread many times a second
   * @return stops the reports; absent when they are not available
   */
  Optional<Runnable> listenForConntrackEvents(
      int mark, int mask, Listener listener, Runnable onTick);

  /** Starts to count nftables transactions, and those that change tables of this name. */
  Monitor openTransactionMonitor(String table) throws IOException;

  /** Receives conntrack events. */
  @FunctionalInterface
  interface Listener {
    /**
     * A connection has changed.
     *
     * @param answered a reply packet was seen
     * @param destroyed the entry was deleted
     */
    void onEvent(int mark, int id, boolean answered, boolean destroyed);
  }

  /** Counts nftables transactions. */
  interface Monitor extends AutoCloseable {
    /** Those committed since the previous call; does not wait. */
    Transactions poll() throws IOException;

    @Override
    void close();
  }

  /**
   * A count of nftables transactions.
   *
   * @param ofTable how many changed the monitored table, or may have
   * @param process the last known process that changed it
   */
  record Transactions(int all, int ofTable, Optional<String> process) {}
}
