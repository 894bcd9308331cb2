package heartbeat4j.linux.log;

import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Notice.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * Writes to one log destination on its own thread, so that a blocked syslog or disk delays neither
 * the other destinations nor the daemon. Lines that overflow the queue are dropped and counted.
 */
final class AsyncSink {
  /** Queued lines; beyond this or {@link #CHARS_MAX}, new lines are dropped. */
  static final int LINES_MAX = 8_192;

  static final int CHARS_MAX = 2_000_000;

  /** Lines written in one go. */
  private static final int BATCH_LINES_MAX = 256;

  private sealed interface Entry {
    record Line(LogLine line) implements Entry {}

    record Flush(CountDownLatch done) implements Entry {}

    record End() implements Entry {}
  }

  private final Sink sink;
  private final InstantSource clock;
  private final BiConsumer<AsyncSink, LogLine> onFailure;
  private final BlockingQueue<Entry> queue = new ArrayBlockingQueue<>(LINES_MAX);
  private final AtomicLong charsWaiting = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();
  private final AtomicBoolean dropping = new AtomicBoolean();
  private final RepeatSuppressor suppressor = new RepeatSuppressor();
  private final Thread writer;
  private long droppedReported;
  private volatile long lost;

  /**
   * Starts the writer thread.
   *
   * @param onFailure receives reports about this destination, to be logged to the others
   */
  AsyncSink(Sink sink, InstantSource clock, BiConsumer<AsyncSink, LogLine> onFailure) {
    this.sink = sink;
    this.clock = clock;
    this.onFailure = onFailure;
    writer = Threads.unstarted("log", Threads.restarting(this::runWriteLoop));
    Threads.start(writer);
  }

  /** Queues a line without blocking. */
  void offer(LogLine line) {
    int chars = line.text().length();
    if (charsWaiting.get() + chars <= CHARS_MAX && queue.offer(new Entry.Line(line))) {
      charsWaiting.addAndGet(chars);
      return;
    }
    dropped.incrementAndGet();
    if (dropping.compareAndSet(false, true)) {
      String text = sink.name() + " is blocked; dropping and counting its lines";
      onFailure.accept(this, LogLine.of(clock.instant(), Level.WARN, text));
    }
  }

  /** Whether the destination is a file; files tend to fail together when a disk is full. */
  boolean isFile() {
    return sink instanceof FileSink;
  }

  long lostLines() {
    return dropped.get() + lost;
  }

  /**
   * Counts the latch down once all lines queued so far are written; returns false if the queue has
   * no room for the request within the limit.
   */
  boolean requestFlush(CountDownLatch done, Duration limit) throws InterruptedException {
    return queue.offer(new Entry.Flush(done), limit.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Closes the destination after the queued lines are written. */
  void beginClose() {
    while (!queue.offer(new Entry.End())) {
      // The writer is stalled or far behind; drop the queue rather than delay the exit.
      queue.clear();
    }
  }

  /** Waits for the destination to close, at most for the limit. */
  void awaitClosed(Duration limit) throws InterruptedException {
    Threads.join(writer, limit);
  }

  private void runWriteLoop() {
    boolean ended = false;
    try {
      while (!ended) {
        List<Entry> batch = nextBatch();
        List<LogLine> lines = new ArrayList<>(suppressor.takeExpiredSummaries(clock.instant()));
        addDroppedLinesWarning(lines);
        List<CountDownLatch> flushed = new ArrayList<>();
        for (Entry entry : batch) {
          switch (entry) {
            case Entry.Line(LogLine line) -> {
              charsWaiting.addAndGet(-line.text().length());
              lines.addAll(suppressor.filter(line));
            }
            case Entry.Flush(CountDownLatch done) -> flushed.add(done);
            case Entry.End() -> ended = true;
          }
        }
        if (ended) {
          lines.addAll(suppressor.takeAllSummaries(clock.instant()));
        }
        write(lines);
        flushed.forEach(CountDownLatch::countDown);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    sink.close();
  }

  private List<Entry> nextBatch() throws InterruptedException {
    List<Entry> batch = new ArrayList<>();
    // The counts of suppressed and dropped lines are logged even if no other line follows.
    boolean countsPending = suppressor.hasSuppressedLines() || dropping.get();
    Entry first = countsPending ? queue.poll(1, TimeUnit.SECONDS) : queue.take();
    if (first != null) {
      batch.add(first);
      queue.drainTo(batch, BATCH_LINES_MAX - 1);
    }
    return batch;
  }

  private void addDroppedLinesWarning(List<LogLine> lines) {
    long droppedTotal = dropped.get();
    if (droppedTotal > droppedReported) {
      String text =
          (droppedTotal - droppedReported) + " log lines were dropped: writing was too slow";
      lines.add(LogLine.of(clock.instant(), Level.WARN, text));
      droppedReported = droppedTotal;
      dropping.set(false);
    }
  }

  private void write(List<LogLine> lines) {
    if (!lines.isEmpty()) {
      sink.write(lines).ifPresent(line -> onFailure.accept(this, line));
      lost = sink.lostLines();
    }
  }
}
