package heartbeat4j.linux.log;

import heartbeat4j.protocol.model.Notice.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps repeated log lines from filling the disk: after the first few in a period the rest are
 * counted, and the count is logged when the period ends.
 */
final class RepeatSuppressor {
  static final int REPEATS_MAX = 10;
  static final Duration PERIOD = Duration.ofSeconds(60);

  /** Distinct lines tracked; beyond this the oldest is summarised and forgotten. */
  static final int LINES_MAX = 512;

  private record Key(Level level, String kind) {}

  private static final class Run {
    private final Instant begin;
    private int count;
    private int suppressed;

    private Run(Instant begin) {
      this.begin = begin;
    }
  }

  private final Map<Key, Run> runs = new LinkedHashMap<>();

  /** Returns the lines to write: any due summaries, then this line unless it is suppressed. */
  List<LogLine> filter(LogLine line) {
    List<LogLine> out = new ArrayList<>(takeExpiredSummaries(line.when()));
    Run run = runs.get(new Key(line.level(), line.kind()));
    if (run == null) {
      if (runs.size() == LINES_MAX) {
        evictOldest(line.when(), out);
      }
      run = new Run(line.when());
      runs.put(new Key(line.level(), line.kind()), run);
    }
    run.count++;
    if (run.count <= REPEATS_MAX) {
      out.add(line);
    } else {
      run.suppressed++;
    }
    return out;
  }

  /** The counts of all periods that are over; in the order in which they began. */
  List<LogLine> takeExpiredSummaries(Instant now) {
    List<LogLine> out = new ArrayList<>();
    Iterator<Map.Entry<Key, Run>> entries = runs.entrySet().iterator();
    while (entries.hasNext()) {
      Map.Entry<Key, Run> entry = entries.next();
      Duration age = Duration.between(entry.getValue().begin, now);
      // Negative: the wall clock was set back.
      if (!age.isNegative() && age.compareTo(PERIOD) < 0) {
        break;
      }
      entries.remove();
      addSummaryIfSuppressed(entry, now, out);
    }
    return out;
  }

  /** Whether a count is waiting for the end of its period. */
  boolean hasSuppressedLines() {
    return runs.values().stream().anyMatch(run -> run.suppressed > 0);
  }

  /** All counts, before the journal closes. */
  List<LogLine> takeAllSummaries(Instant now) {
    List<LogLine> out = new ArrayList<>();
    runs.entrySet().forEach(entry -> addSummaryIfSuppressed(entry, now, out));
    runs.clear();
    return out;
  }

  private void evictOldest(Instant now, List<LogLine> out) {
    Iterator<Map.Entry<Key, Run>> entries = runs.entrySet().iterator();
    addSummaryIfSuppressed(entries.next(), now, out);
    entries.remove();
  }

  private static void addSummaryIfSuppressed(
      Map.Entry<Key, Run> entry, Instant now, List<LogLine> out) {
    int suppressed = entry.getValue().suppressed;
    if (suppressed > 0) {
      Key key = entry.getKey();
      String text = "repeated " + suppressed + " more times, not logged: " + key.kind();
      out.add(LogLine.of(now, key.level(), text));
    }
  }
}
