package heartbeat4j.linux.database.cluster;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.data.IncompleteRecord;
import heartbeat4j.protocol.replication.model.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the end of the write-ahead log in a cluster's pg_wal. */
public final class WalDirectory {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Pattern SEGMENT_NAME = Pattern.compile("[0-9A-F]{24}");
  private static final Pattern RANGE = Pattern.compile("WAL statistics between \\S+ and (\\S+):");

  private static final int PAGE_HEADER_BYTES = 24;
  private static final int SEGMENT_HEADER_BYTES = 40;

  private final PostgresqlCluster cluster;

  /**
   * A file whose first page has the address that its name implies. A recycled or preallocated file
   * does not.
   *
   * @param pageTimeline the timeline on which its first page was written
   */
  private record Segment(Path file, long timeline, long pageTimeline, long start, long end) {}

  public WalDirectory(PostgresqlCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Returns the end of the last complete record, on the newest timeline that has one, and flushes
   * it: a killed server may have left it in the page cache.
   */
  public Optional<LogPosition> findEnd() throws IOException {
    NavigableMap<Long, List<Segment>> timelines = listSegments();
    for (long timeline : timelines.descendingKeySet()) {
      long begin = history(timeline).begin();
      if (begin == 0
          && timeline > timelines.firstKey()
          && PathStamp.exists(cluster.standbySignal())) {
        // A rewind keeps some segments of the timeline that it discards, but not its history file.
        continue;
      }
      // A promotion recycles the parent's files beyond the fork, possibly under the same number.
      List<Segment> segments =
          timelines.get(timeline).stream()
              .filter(it -> it.end > begin && (it.start < begin || it.pageTimeline == timeline))
              .toList();
      Optional<Long> end = findEnd(segments, begin);
      if (end.isPresent()) {
        return Optional.of(new LogPosition(timeline, end.get()));
      }
    }
    return Optional.empty();
  }

  /** The end of the timeline's last segment, if the last page of that file has been written. */
  public Optional<Long> findEndOfFullSegment(long timeline, int pageBytes) throws IOException {
    List<Segment> segments = listSegments().getOrDefault(timeline, List.of());
    if (segments.isEmpty()) {
      return Optional.empty();
    }
    Segment last = segments.getLast();
    long page = last.end - pageBytes;
    ByteBuffer header =
        ByteBuffer.wrap(cluster.files().readPart(last.file, page - last.start, PAGE_HEADER_BYTES))
            .order(ByteOrder.nativeOrder());
    return Optional.of(last.end)
        .filter(_ -> header.remaining() == PAGE_HEADER_BYTES && header.getLong(8) == page);
  }

  public TimelineHistory history(long timeline) throws IOException {
    Path file = cluster.walDirectory().resolve(TimelineHistory.fileName(timeline));
    return TimelineHistory.parse(cluster.read(file).orElse(""));
  }

  private NavigableMap<Long, List<Segment>> listSegments() throws IOException {
    NavigableMap<Long, List<Segment>> timelines = new TreeMap<>();
    for (Path file : cluster.files().list(cluster.walDirectory())) {
      readHeader(file)
          .ifPresent(it -> timelines.computeIfAbsent(it.timeline, _ -> new ArrayList<>()).add(it));
    }
    return timelines;
  }

  private Optional<Segment> readHeader(Path file) throws IOException {
    String name = String.valueOf(file.getFileName());
    if (!SEGMENT_NAME.matcher(name).matches()) {
      return Optional.empty();
    }
    // A running server may have recycled it.
    ByteBuffer header = ByteBuffer.wrap(cluster.files().readPart(file, 0, SEGMENT_HEADER_BYTES));
    if (header.order(ByteOrder.nativeOrder()).remaining() < SEGMENT_HEADER_BYTES) {
      return Optional.empty();
    }
    // The fields xlp_tli, xlp_pageaddr and xlp_seg_size of XLogLongPageHeaderData.
    long pageTimeline = Integer.toUnsignedLong(header.getInt(4));
    long address = header.getLong(8);
    long size = header.getInt(32);
    if (size <= 0 || address != startOf(name, size)) {
      return Optional.empty();
    }
    long timeline = Long.parseLong(name, 0, 8, 16);
    return Optional.of(new Segment(file, timeline, pageTimeline, address, address + size));
  }

  /** Reads backwards in doubling steps, because one record can span many segments. */
  private Optional<Long> findEnd(List<Segment> segments, long begin) throws IOException {
    if (segments.isEmpty()) {
      return Optional.empty();
    }
    int last = segments.size() - 1;
    int afterGap = last;
    while (afterGap > 0 && segments.get(afterGap - 1).end == segments.get(afterGap).start) {
      afterGap--;
    }
    long gap = afterGap == 0 ? begin : segments.get(afterGap - 1).end;
    if (gap > 0 && gap < segments.get(afterGap).start && mustReplay(gap)) {
      return findEnd(segments.subList(0, afterGap), begin);
    }
    int first = last + 1;
    for (int step = 1; first > afterGap; step *= 2) {
      first = Math.max(afterGap, first - step);
      Optional<Long> end = readRecords(segments.get(first), segments.get(last), begin);
      if (end.isPresent()) {
        // The server has flushed every earlier segment when it left it.
        cluster.files().sync(segments.get(last).file);
        return end;
      }
    }
    return findEnd(segments.subList(0, afterGap), begin);
  }

  /** A replica can have received segments beyond a gap; see {@link IncompleteRecord}. */
  private boolean mustReplay(long offset) throws IOException {
    return ControlData.read(cluster, cluster.dataDirectory())
        .filter(it -> offset >= startOf(it.redoSegment(), it.segmentBytes()))
        .isPresent();
  }

  /**
   * Without the name of the first file, pg_waldump could take the segment size from a preallocated
   * one; without that of the last, it would wait five seconds for a missing one. It fails at the
   * end of the log, after it has printed the statistics.
   */
  private Optional<Long> readRecords(Segment first, Segment last, long begin) throws IOException {
    String start = "--start=" + formatOffset(Math.max(first.start, begin));
    HelperProcess.Result result =
        cluster
            .program("pg_waldump", "--stats", start, first.file.toString(), last.file.toString())
            .run(TIMEOUT);
    Matcher range = RANGE.matcher(result.output());
    if (range.find()) {
      return Optional.of(parseOffset(range.group(1)));
    }
    if (result.succeeded() || result.errors().contains("could not find a valid record")) {
      return Optional.empty();
    }
    throw new IOException(ProgramErrors.describe("pg_waldump", result));
  }

  /** The offset of the first byte of the segment with this file name. */
  public static long startOf(String name, long segmentBytes) {
    return (Long.parseLong(name, 8, 16, 16) << 32)
        + Long.parseLong(name, 16, 24, 16) * segmentBytes;
  }

  /**
   * Converts the start of a record to the end of its predecessor. They differ if a page header lies
   * between them.
   */
  public static long endOfPreviousRecord(long start, long segmentBytes, long pageBytes) {
    if (start % segmentBytes == SEGMENT_HEADER_BYTES) {
      return start - SEGMENT_HEADER_BYTES;
    }
    return start % pageBytes == PAGE_HEADER_BYTES ? start - PAGE_HEADER_BYTES : start;
  }

  /** Parses an LSN such as {@code 1/6B374D8}; the empty text of a null value is 0. */
  public static long parseOffset(String text) {
    int slash = text.indexOf('/');
    return text.isEmpty()
        ? 0
        : (Long.parseLong(text, 0, slash, 16) << 32)
            | Long.parseLong(text, slash + 1, text.length(), 16);
  }

  public static String formatOffset(long offset) {
    return "%X/%X".formatted(offset >>> 32, offset & 0xFFFF_FFFFL);
  }
}
