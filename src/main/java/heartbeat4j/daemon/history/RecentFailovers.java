package heartbeat4j.daemon.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The last takeovers by this node. Their times are kept as uptime, so that a step of the wall clock
 * distorts none. Thread-safe.
 */
final class RecentFailovers {
  /** Older ones are dropped. */
  static final int FAILOVERS_MAX = 100;

  /** Only this many stored records are searched at startup. */
  private static final int LOADED_RECORDS_MAX = 2000;

  private final List<Failover> recent = new ArrayList<>();
  private final List<Failover> unreported = new ArrayList<>();
  private final FailoverAssembler assembler = new FailoverAssembler(this::onFailoverCompleted);

  /** Adds the takeovers of earlier daemons. */
  void loadFromRecords(String node, List<byte[]> records, ClockReading now) {
    List<StoredEvent> events = HistoryPage.decodeEvents(lastElements(records, LOADED_RECORDS_MAX));
    NodeEvents local = new NodeEvents(node, now, now.uptimeMillis(), events);
    List<Failover> earlier = FailoverAssembler.assemble(HistoryMerger.merge(List.of(local)));
    synchronized (this) {
      recent.addAll(0, lastElements(earlier, FAILOVERS_MAX - recent.size()));
    }
  }

  synchronized void addEvent(StoredEvent stored) {
    assembler.add(new TimedEvent(stored.node(), stored.at().uptimeMillis(), stored.event()));
  }

  private void onFailoverCompleted(Failover failover) {
    unreported.add(failover);
    recent.add(failover);
    if (recent.size() > FAILOVERS_MAX) {
      recent.removeFirst();
    }
  }

  /** Whether {@link #takeCompleted} is due again without a further event. */
  synchronized boolean hasPendingCompletions() {
    return assembler.hasPendingCompletions();
  }

  /** The takeovers that have been completed since the last call. */
  synchronized List<Failover> takeCompleted(ClockReading now) {
    assembler.completeExpiredTakeovers(now.uptimeMillis());
    List<Failover> taken = unreported.stream().map(it -> it.shiftedBy(now.bootMillis())).toList();
    unreported.clear();
    return taken;
  }

  /** Includes those in progress. */
  synchronized List<Failover> list(ClockReading now) {
    List<Failover> all =
        Stream.concat(recent.stream(), assembler.openFailovers().stream())
            .sorted(Comparator.comparingLong(Failover::acquiredMillis))
            .toList();
    return lastElements(all, FAILOVERS_MAX).stream()
        .map(it -> it.shiftedBy(now.bootMillis()))
        .toList();
  }

  private static <T> List<T> lastElements(List<T> all, int count) {
    return all.subList(Math.max(0, all.size() - count), all.size());
  }
}
