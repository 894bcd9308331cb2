package heartbeat4j.daemon.history;

import heartbeat4j.protocol.model.resource.Group;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Collects the events of nodes from pages or from the local files, and merges them. */
public final class HistoryCollector {
  /** For all nodes together: two full histories, which fit in the heap of a command. */
  private static final int PAGES_MAX = 2 * (RecordBuffer.BYTES_MAX / HistoryPage.RECORD_BYTES + 1);

  /** A number after all records: requests the newest page. */
  private static final long NEWEST = Long.MAX_VALUE;

  private final Supplier<ClockReading> clock;
  private final List<Group> groups;
  private final int pagesPerNode;
  private final UnaryOperator<String> names;
  private final List<NodeEvents> nodes = new ArrayList<>();
  private final List<HistoryReport.Source> sources = new ArrayList<>();

  /** The pages of one node. */
  @FunctionalInterface
  public interface Pages {
    /**
     * Returns a {@link History#encodePage}.
     *
     * @throws IOException with the reason, if the page is unavailable
     */
    String get(long seconds, long before) throws IOException;
  }

  /**
   * Creates a collector without events.
   *
   * @param groups the configured groups, by which redacted names are restored
   * @param nodeCount how many nodes share the limit on events
   */
  public HistoryCollector(Supplier<ClockReading> clock, List<Group> groups, int nodeCount) {
    this(clock, groups, nodeCount, PAGES_MAX);
  }

  HistoryCollector(Supplier<ClockReading> clock, List<Group> groups, int nodeCount, int pagesMax) {
    this.pagesPerNode = Math.ceilDiv(pagesMax, Math.max(1, nodeCount));
    this.clock = clock;
    this.groups = groups;
    this.names = ResourceLabels.labelResolver(groups);
  }

  /** Adds at least the events of the last seconds, or why they are missing. */
  public void fetch(String node, long seconds, Pages pages) {
    List<HistoryPage> received = new ArrayList<>();
    String problem;
    try {
      ClockSample sample = sampleClocks(pages);
      try {
        problem = fetch(pages, seconds, received);
      } catch (IOException e) {
        problem = "older events are missing: " + e.getMessage();
      }
      List<StoredEvent> events =
          received.reversed().stream()
              .flatMap(page -> page.events().stream())
              .map(it -> it.withEvent(it.event().withMappedNames(names)))
              .toList();
      nodes.add(sample.toNodeEvents(node, received, events));
    } catch (IOException e) {
      problem = String.valueOf(e.getMessage());
    }
    sources.add(new HistoryReport.Source(node, !received.isEmpty(), problem));
  }

  /** A node's clocks and the reader's at the same instant, within half the round trip. */
  private record ClockSample(ClockReading node, long readerMillis, long roundTripMillis) {
    /** Advances the sample to the newest page, which no event is later than. */
    NodeEvents toNodeEvents(String name, List<HistoryPage> pages, List<StoredEvent> events) {
      ClockReading now = pages.isEmpty() ? node : pages.getFirst().now();
      long elapsed = now.uptimeMillis() - node.uptimeMillis();
      return new NodeEvents(name, now, readerMillis + elapsed, events);
    }
  }

  /**
   * Samples the clocks with up to four requests for an empty page, and keeps the fastest. The first
   * requests are slow because the code is not warmed up.
   */
  private ClockSample sampleClocks(Pages pages) throws IOException {
    ClockSample best = sampleClocksOnce(pages);
    for (int i = 0; i < 3 && best.roundTripMillis() > 2; i++) {
      ClockSample next = sampleClocksOnce(pages);
      best = next.roundTripMillis() < best.roundTripMillis() ? next : best;
    }
    return best;
  }

  private ClockSample sampleClocksOnce(Pages pages) throws IOException {
    ClockReading before = clock.get();
    String text = pages.get(0, Long.MIN_VALUE);
    ClockReading after = clock.get();
    ClockReading node = decodePage(text).now();
    long roundTripMillis = after.uptimeMillis() - before.uptimeMillis();
    // The local daemon shares the reader's monotonic clock, so its events are dated exactly.
    boolean sameClock =
        node.boot() == after.boot()
            && before.uptimeMillis() <= node.uptimeMillis()
            && node.uptimeMillis() <= after.uptimeMillis();
    return sameClock
        ? new ClockSample(node, after.bootMillis() + node.uptimeMillis(), 0)
        : new ClockSample(node, after.wallMillis() - roundTripMillis / 2, roundTripMillis);
  }

  /** Returns the node's own problem, if any. */
  private String fetch(Pages pages, long seconds, List<HistoryPage> received) throws IOException {
    received.add(decodePage(pages.get(seconds, NEWEST)));
    while (received.getLast().hasMore()) {
      if (received.size() == pagesPerNode) {
        throw new IOException("the cluster has more events than one command reads");
      }
      HistoryPage page = decodePage(pages.get(seconds, received.getLast().first()));
      if (page.daemonId() != received.getFirst().daemonId()) {
        throw new IOException("its daemon has restarted; run the command again");
      }
      received.add(page);
    }
    return received.getFirst().problem();
  }

  private static HistoryPage decodePage(String text) throws IOException {
    Optional<HistoryPage> page = HistoryPage.decode(text);
    if (page.isEmpty()) {
      throw new IOException("its history has an unknown format; upgrade this node");
    }
    return page.get();
  }

  /**
   * Adds the events in the files of this node.
   *
   * @throws IOException with a message for the operator
   */
  public void readFiles(Path directory) throws IOException {
    List<StoredEvent> events;
    try {
      events = HistoryPage.decodeEvents(new HistoryFiles(directory).read());
    } catch (AccessDeniedException e) {
      throw new IOException("permission denied on " + e.getFile() + "; use sudo", e);
    } catch (IOException e) {
      throw new IOException(HistoryWriter.describeError(e), e);
    }
    if (!events.isEmpty()) {
      ClockReading now = clock.get();
      String node = events.getLast().node();
      nodes.add(new NodeEvents(node, now, now.wallMillis(), events));
      sources.add(new HistoryReport.Source(node, true, ""));
    }
  }

  /** For each node that has not answered, uses the events that an earlier collector has of it. */
  void fillGapsFrom(HistoryCollector earlier) {
    for (HistoryReport.Source source : sources) {
      if (!source.included()) {
        nodes.removeIf(it -> it.node().equals(source.node()));
        earlier.nodes.stream().filter(it -> it.node().equals(source.node())).forEach(nodes::add);
      }
    }
  }

  public HistoryReport buildReport() {
    List<TimedEvent> events = HistoryMerger.merge(nodes);
    return new HistoryReport(sources, groups, events, FailoverAssembler.assemble(events));
  }
}
