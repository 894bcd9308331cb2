package heartbeat4j.daemon.history;

import heartbeat4j.protocol.model.resource.Group;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads the newest events of several nodes inside the daemon. A node that no longer answers keeps
 * the events of the previous reading.
 */
public final class RecentHistory {
  /** For all nodes together, because the daemon's heap is small. Older events are left out. */
  private static final int PAGES_MAX = 8;

  private final Supplier<ClockReading> clock;
  private final Function<String, HistoryCollector.Pages> pagesOfNode;
  private Optional<HistoryCollector> previous = Optional.empty();

  public RecentHistory(
      Supplier<ClockReading> clock, Function<String, HistoryCollector.Pages> pagesOfNode) {
    this.clock = clock;
    this.pagesOfNode = pagesOfNode;
  }

  /** Blocks until each node has answered or timed out. */
  public synchronized HistoryReport read(List<String> nodes, List<Group> groups) {
    HistoryCollector collector = new HistoryCollector(clock, groups, nodes.size(), PAGES_MAX);
    nodes.forEach(node -> collector.fetch(node, Integer.MAX_VALUE, pagesOfNode.apply(node)));
    previous.ifPresent(collector::fillGapsFrom);
    previous = Optional.of(collector);
    return collector.buildReport();
  }
}
