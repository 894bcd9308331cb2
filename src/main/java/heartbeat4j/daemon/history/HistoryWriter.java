package heartbeat4j.daemon.history;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Loads the history files and copies new records from memory to them, on the only thread that may
 * wait for the disk. After an error it retries, so records are lost only if the buffer overflows.
 */
final class HistoryWriter {
  private static final int BATCH_BYTES = 64 * 1024;
  private static final long SYNC_NANOS = Duration.ofSeconds(1).toNanos();

  /** An operation that takes longer is reported as a hung disk. */
  private static final long HUNG_NANOS = Duration.ofSeconds(2).toNanos();

  private final HistoryFiles files;
  private final RecordBuffer buffer;
  private final Duration retryDelay;
  private final Consumer<String> warnings;
  private final Semaphore wakeups = new Semaphore(0);

  /** The number of the first record that has not been written. */
  private volatile long written;

  private volatile String error = "";
  private volatile boolean busy;
  private volatile long busySince;
  private volatile boolean closing;
  private volatile boolean stopped;
  private volatile boolean loaded;
  private boolean unsynced;
  private long syncedAt = System.nanoTime();

  HistoryWriter(
      HistoryFiles files, RecordBuffer buffer, Duration retryDelay, Consumer<String> warnings) {
    this.files = files;
    this.buffer = buffer;
    this.retryDelay = retryDelay;
    this.warnings = warnings;
  }

  void run() {
    try {
      while (!stopped) {
        wakeups.drainPermits();
        if (!tryFlush()) {
          Thread.sleep(retryDelay);
        } else if (written == buffer.nextNumber()) {
          var _ = wakeups.tryAcquire(unsynced ? SYNC_NANOS : Long.MAX_VALUE, TimeUnit.NANOSECONDS);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean tryFlush() {
    busySince = System.nanoTime();
    busy = true;
    try {
      loadEarlierRecordsOnce();
      writeNextBatch();
      syncIfDue();
      error = "";
    } catch (IOException e) {
      boolean first = error.isEmpty();
      error = "events are kept in memory only: " + describeError(e);
      if (first) {
        warnings.accept("Cannot write the history; " + error);
      }
    }
    busy = false;
    return error.isEmpty();
  }

  /** The message of a subclass is often only the file name. */
  static String describeError(IOException e) {
    return e.getClass() == IOException.class ? String.valueOf(e.getMessage()) : e.toString();
  }

  private void loadEarlierRecordsOnce() throws IOException {
    if (!loaded) {
      List<byte[]> earlier = files.read();
      buffer.prependEarlierRecords(earlier);
      loaded = true;
    }
  }

  private void writeNextBatch() throws IOException {
    RecordBuffer.Slice slice = buffer.sliceFrom(written, BATCH_BYTES);
    if (slice.records().isEmpty() || stopped) {
      return;
    }
    List<byte[]> records = new ArrayList<>(slice.records());
    if (slice.first() > written) {
      HistoryEvent gap = History.gapEvent(slice.first() - written, "disk_unavailable");
      RecordFormat.decode(records.getFirst())
          .ifPresent(next -> records.addFirst(RecordFormat.encode(next.withEvent(gap))));
    }
    files.append(records);
    written = slice.first() + slice.records().size();
    unsynced = true;
  }

  /**
   * Syncs the file at most once a second. It is skipped at shutdown, because a process cannot exit
   * while one of its threads waits for the disk.
   */
  private void syncIfDue() throws IOException {
    if (unsynced && !closing && System.nanoTime() - syncedAt >= SYNC_NANOS) {
      files.sync();
      unsynced = false;
      syncedAt = System.nanoTime();
    }
  }

  void wake() {
    if (wakeups.availablePermits() == 0) {
      wakeups.release();
    }
  }

  /** Why the history in memory or on disk is incomplete; empty if it is not. */
  String incompleteHistoryReason() {
    if (isDiskHung()) {
      return "events are kept in memory only: the disk does not respond";
    }
    return loaded || !error.isEmpty() ? error : "earlier events have not been loaded yet";
  }

  private boolean isDiskHung() {
    return busy && System.nanoTime() - busySince > HUNG_NANOS;
  }

  /** Waits for the remaining records to be written, unless the disk is known to be unusable. */
  void close(Duration timeout) throws InterruptedException {
    closing = true;
    long deadline = System.nanoTime() + timeout.toNanos();
    while (written < buffer.nextNumber()
        && error.isEmpty()
        && !isDiskHung()
        && System.nanoTime() - deadline < 0) {
      Thread.sleep(1);
    }
    stopped = true;
    wakeups.release();
  }
}
