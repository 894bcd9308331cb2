package heartbeat4j.daemon.history;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The newest records in memory, so that no query waits for the disk. This daemon's records are
 * numbered from 0, and those of earlier daemons have negative numbers. Thread-safe.
 */
final class RecordBuffer {
  /** Beyond this the oldest records are dropped, even if they have not been written. */
  static final int BYTES_MAX = 2 * HistoryFiles.FILE_BYTES_MAX;

  private final NavigableMap<Long, byte[]> records = new TreeMap<>();
  private long next;
  private long bytes;

  /**
   * Consecutive records, oldest first.
   *
   * @param first the number of the first
   */
  record Slice(long first, List<byte[]> records) {}

  synchronized void add(byte[] record) {
    records.put(next++, record);
    bytes += record.length;
    while (bytes > BYTES_MAX) {
      bytes -= records.pollFirstEntry().getValue().length;
    }
  }

  /** Inserts the newest records of earlier daemons for which there is room; called once. */
  synchronized void prependEarlierRecords(List<byte[]> earlier) {
    long number = 0;
    boolean adjacent = next == 0 || records.containsKey(0L);
    for (byte[] record : earlier.reversed()) {
      if (!adjacent || bytes + record.length > BYTES_MAX) {
        return;
      }
      records.put(--number, record);
      bytes += record.length;
    }
  }

  /** The number of the next record. */
  synchronized long nextNumber() {
    return next;
  }

  /** The oldest records from that number on, up to about that size. */
  synchronized Slice sliceFrom(long number, int bytesMax) {
    NavigableMap<Long, byte[]> tail = records.tailMap(number, true);
    return new Slice(tail.isEmpty() ? number : tail.firstKey(), recordsUpToSize(tail, bytesMax));
  }

  /** The newest records before that number, up to about that size. */
  synchronized Slice sliceBefore(long number, int bytesMax) {
    NavigableMap<Long, byte[]> head = records.headMap(number, false);
    List<byte[]> taken = recordsUpToSize(head.descendingMap(), bytesMax).reversed();
    return new Slice(head.isEmpty() ? number : head.lastKey() + 1 - taken.size(), taken);
  }

  private static List<byte[]> recordsUpToSize(NavigableMap<Long, byte[]> source, int bytesMax) {
    List<byte[]> taken = new ArrayList<>();
    long total = 0;
    for (byte[] record : source.values()) {
      if (total >= bytesMax) {
        break;
      }
      taken.add(record);
      total += record.length;
    }
    return taken;
  }
}
