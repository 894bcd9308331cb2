package heartbeat4j.daemon.resource;

import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.runtime.Netfilter;
import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.netlink.ConnectionMonitor;
import heartbeat4j.linux.netlink.NftablesMonitor;
import heartbeat4j.linux.netlink.TrackedConnections;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Gives the load balancer access to this host's netfilter, through netlink. */
final class HostNetfilter implements Netfilter {
  private final Consumer<String> warnings;

  HostNetfilter(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  @Override
  public void deleteConnections(int mark, int mask) {
    if (TrackedConnections.deleteByMark(mark, mask) instanceof Outcome.Failed(String reason)) {
      warnings.accept(reason);
    }
  }

  @Override
  public void deleteUnmarkedUdpFlows(Set<Endpoint> destinations, int mark, int mask) {
    try {
      TrackedConnections.deleteUdpFlows((to, flowMark) ->
          (flowMark & mask) != mark
              && destinations.contains(new Endpoint(to.getAddress(), to.getPort())));
    } catch (IOException e) {
      warnings.accept("cannot delete stale UDP flows: " + e.getMessage());
    }
  }

  @Override
  public Map<Integer, Integer> countConnections(int mark, int mask) {
    try {
      return TrackedConnections.countOpenByMark(mark, mask);
    } catch (IOException e) {
      warnings.accept("cannot count connections: " + e.getMessage());
      return Map.of();
    }
  }

  @Override
  public Optional<Runnable> listenForConntrackEvents(
      int mark, int mask, Listener listener, Runnable round) {
    try {
      return Optional.of(ConnectionMonitor.start(mark, mask, listener::onEvent, round)::close);
    } catch (IOException e) {
      warnings.accept("cannot monitor connections: " + e.getMessage());
      return Optional.empty();
    }
  }

  @Override
  public Monitor openTransactionMonitor(String table) throws IOException {
    NftablesMonitor monitor = new NftablesMonitor(table);
    return new Monitor() {
      @Override
      public Transactions poll() throws IOException {
        NftablesMonitor.Transactions seen = monitor.pollTransactions();
        return new Transactions(seen.all(), seen.ofTable(), seen.process());
      }

      @Override
      public void close() {
        monitor.close();
      }
    };
  }
}
