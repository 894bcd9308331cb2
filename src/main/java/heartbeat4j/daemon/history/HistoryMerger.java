package heartbeat4j.daemon.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Merges the events of several nodes into one order on the reader's clock.
 *
 * <p>An event of a node's current boot is dated by its age on the monotonic clock, which neither
 * skew nor a step affects. An earlier boot is dated as a whole by the wall clock at its last event,
 * and then shifted as far as the messages between the nodes require. Finally no event is placed
 * before one that its node had learned of, whatever the clocks say.
 */
final class HistoryMerger {
  /** The events of one node between two reboots. */
  private static final class Boot {
    /** The reader's time at uptime 0. */
    long origin;

    boolean anchored;
    final List<Constraint> constraints = new ArrayList<>();
  }

  private static final class Entry {
    final String node;
    final StoredEvent stored;
    final Boot boot;
    final List<Entry> causes = new ArrayList<>();
    boolean placed;

    Entry(String node, StoredEvent stored, Boot boot) {
      this.node = node;
      this.stored = stored;
      this.boot = boot;
    }

    long millis() {
      return boot.origin + stored.at().uptimeMillis();
    }

    boolean hasUnplacedCause() {
      return causes.stream().anyMatch(cause -> !cause.placed);
    }
  }

  private record Constraint(Entry cause, Entry effect) {}

  private HistoryMerger() {}

  /** The result is ordered by time too; it has a last heartbeat for each node declared dead. */
  static List<TimedEvent> merge(List<NodeEvents> nodes) {
    List<List<Entry>> logs = nodes.stream().map(HistoryMerger::toEntriesWithBootTimes).toList();
    linkAllCauses(logs);
    for (List<Entry> log : logs) {
      log.reversed().stream()
          .map(entry -> entry.boot)
          .forEach(HistoryMerger::adjustBootTimeToConstraints);
    }
    List<TimedEvent> merged = interleaveInCausalOrder(logs);
    merged.addAll(
        merged.stream()
            .filter(TimedEvent::hasLastHeartbeat)
            .map(TimedEvent::lastHeartbeat)
            .toList());
    merged.sort(Comparator.comparingLong(TimedEvent::millis));
    return merged;
  }

  private static List<Entry> toEntriesWithBootTimes(NodeEvents node) {
    List<Entry> entries = new ArrayList<>();
    long skew = node.readerMillis() - node.now().wallMillis();
    Boot boot = new Boot();
    boot.origin = node.readerMillis() - node.now().uptimeMillis();
    boot.anchored = true;
    ClockReading later = node.now();
    for (StoredEvent event : node.events().reversed()) {
      ClockReading at = event.at();
      // A restarted container keeps the boot ID, but its uptime may begin again.
      if (at.boot() != later.boot() || at.uptimeMillis() > later.uptimeMillis()) {
        long end = boot.origin + (at.boot() == later.boot() ? later.uptimeMillis() : 0);
        boot = new Boot();
        boot.origin = Math.min(at.wallMillis() + skew, end) - at.uptimeMillis();
      }
      entries.add(new Entry(node.node(), event, boot));
      later = at;
    }
    return entries.reversed();
  }

  /** Links each event to its predecessor, and to the last event before each received message. */
  private static void linkAllCauses(List<List<Entry>> logs) {
    Map<String, NavigableMap<MessageId, Entry>> bySender = new HashMap<>();
    for (List<Entry> log : logs) {
      for (int i = 0; i < log.size(); i++) {
        Entry entry = log.get(i);
        bySender.computeIfAbsent(entry.node, _ -> new TreeMap<>()).put(entry.stored.sent(), entry);
        if (i > 0 && log.get(i - 1).boot != entry.boot) {
          addOrderConstraint(log.get(i - 1), entry);
        }
      }
    }
    for (List<Entry> log : logs) {
      for (Entry effect : log) {
        effect
            .stored
            .received()
            .forEach((from, id) -> linkToSenderEvent(bySender, from, id, effect));
      }
    }
  }

  private static void linkToSenderEvent(
      Map<String, NavigableMap<MessageId, Entry>> bySender,
      String sender,
      MessageId message,
      Entry effect) {
    NavigableMap<MessageId, Entry> events = bySender.get(sender);
    Map.Entry<MessageId, Entry> cause = events == null ? null : events.lowerEntry(message);
    // Generations need not rise: a node may have been restored from a backup.
    if (cause != null && cause.getKey().generation() == message.generation()) {
      addOrderConstraint(cause.getValue(), effect);
    }
  }

  private static void addOrderConstraint(Entry cause, Entry effect) {
    effect.causes.add(cause);
    Constraint constraint = new Constraint(cause, effect);
    cause.boot.constraints.add(constraint);
    effect.boot.constraints.add(constraint);
  }

  /** Shifts an earlier boot between its causes and effects in the boots already dated. */
  private static void adjustBootTimeToConstraints(Boot boot) {
    if (boot.anchored) {
      return;
    }
    long minShift = Long.MIN_VALUE;
    long maxShift = Long.MAX_VALUE;
    for (Constraint it : boot.constraints) {
      long slack = it.effect().millis() - it.cause().millis();
      if (it.cause().boot.anchored) {
        minShift = Math.max(minShift, -slack);
      } else if (it.effect().boot.anchored) {
        maxShift = Math.min(maxShift, slack);
      }
    }
    boot.origin += Math.min(Math.max(0, minShift), maxShift);
    boot.anchored = true;
  }

  /** Repeatedly takes the earliest of the nodes' next events whose causes have been placed. */
  private static List<TimedEvent> interleaveInCausalOrder(List<List<Entry>> logs) {
    Comparator<Entry> order =
        Comparator.comparing(Entry::hasUnplacedCause).thenComparingLong(Entry::millis);
    int[] next = new int[logs.size()];
    int total = logs.stream().mapToInt(List::size).sum();
    List<TimedEvent> merged = new ArrayList<>();
    long millis = Long.MIN_VALUE;
    while (merged.size() < total) {
      Entry best = null;
      int bestLog = 0;
      for (int i = 0; i < next.length; i++) {
        Entry head = next[i] < logs.get(i).size() ? logs.get(i).get(next[i]) : null;
        if (head != null && (best == null || order.compare(head, best) < 0)) {
          best = head;
          bestLog = i;
        }
      }
      next[bestLog]++;
      best.placed = true;
      millis = Math.max(millis, best.millis());
      merged.add(new TimedEvent(best.node, millis, best.stored.event()));
    }
    return merged;
  }
}
