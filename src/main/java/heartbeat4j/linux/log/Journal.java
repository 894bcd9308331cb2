package heartbeat4j.linux.log;

import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.Notice.Level;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The daemon's log: writes lines in Heartbeat's format to every configured destination. Each
 * destination has its own thread, so that none delays another or a heartbeat.
 */
public final class Journal implements AutoCloseable {
  static final int DEBUG_LEVEL_MAX = 255;

  /** The total time to close all destinations; lines still queued then are lost. */
  private static final Duration CLOSE_MAX = Duration.ofSeconds(3);

  private final InstantSource clock;

  /** Assigned before the first line is written. */
  private final List<AsyncSink> destinations;

  private volatile int debugLevel;

  public Journal(JournalSettings settings, InstantSource clock) {
    this(settings, clock, System.err);
  }

  Journal(JournalSettings settings, InstantSource clock, PrintStream stderr) {
    this.clock = clock;
    this.debugLevel = clampDebugLevel(settings.debugLevel());
    this.destinations =
        createSinks(settings, clock, stderr).stream()
            .map(sink -> new AsyncSink(sink, clock, this::reportFailureToOtherSinks))
            .toList();
  }

  private static List<Sink> createSinks(
      JournalSettings settings, InstantSource clock, PrintStream stderr) {
    LogIdentity identity = settings.identity();
    List<Sink> sinks = new ArrayList<>();
    settings
        .logfile()
        // If logfile and debugfile are the same file, only the debugfile sink is created,
        // so that no line is written twice.
        .filter(f -> !settings.debugfile().equals(Optional.of(f)))
        .map(f -> new FileSink(f, identity, l -> l.level() != Level.DEBUG, clock))
        .ifPresent(sinks::add);
    settings
        .debugfile()
        .map(f -> new FileSink(f, identity, _ -> true, clock))
        .ifPresent(sinks::add);
    settings.syslog().map(s -> new SyslogSink(s, identity)).ifPresent(sinks::add);
    if (settings.stderr()) {
      sinks.add(new StreamSink(stderr, identity));
    }
    return sinks;
  }

  /**
   * Writes the notice in Heartbeat's wording. The reason follows on a line of its own, so that
   * monitoring which matches Heartbeat's lines finds them unchanged.
   */
  void write(Notice notice) {
    boolean debug = notice.level() == Level.DEBUG;
    if (debug && debugLevel == 0) {
      return;
    }
    Instant now = clock.instant();
    enqueue(LogLine.of(now, notice.level(), notice.line()));
    if (!notice.reason().isEmpty()) {
      Level level = debug ? Level.DEBUG : Level.INFO;
      enqueue(LogLine.of(now, level, "why: " + notice.reason()));
    }
  }

  /** Writes a line whose repeats are recognised by their kind instead of their text. */
  void write(Notice notice, String kind) {
    enqueue(LogLine.of(clock.instant(), notice.level(), notice.line(), kind));
  }

  private void enqueue(LogLine line) {
    destinations.forEach(destination -> destination.offer(line));
  }

  /** From 0 (no debug lines) to 255. */
  public int debugLevel() {
    return debugLevel;
  }

  /** Sets the level, within 0 to 255; USR1 and USR2 move it by one. */
  public int setDebugLevel(int level) {
    debugLevel = clampDebugLevel(level);
    return debugLevel;
  }

  private static int clampDebugLevel(int level) {
    return Math.clamp(level, 0, DEBUG_LEVEL_MAX);
  }

  /** The lines lost to a full queue or disk, summed over all destinations. */
  public long lostLines() {
    return destinations.stream().mapToLong(AsyncSink::lostLines).sum();
  }

  /** Waits until everything written so far is out, but no longer than the limit. */
  public boolean flush(Duration limit) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + limit.toNanos();
    CountDownLatch done = new CountDownLatch(destinations.size());
    for (AsyncSink destination : destinations) {
      if (!destination.requestFlush(done, timeUntil(deadlineNanos))) {
        return false;
      }
    }
    return done.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  private static Duration timeUntil(long deadlineNanos) {
    return Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
  }

  /** Writes what is queued, waiting a few seconds at most, and closes the files. */
  @Override
  public void close() {
    long deadlineNanos = System.nanoTime() + CLOSE_MAX.toNanos();
    destinations.forEach(AsyncSink::beginClose);
    try {
      for (AsyncSink destination : destinations) {
        destination.awaitClosed(timeUntil(deadlineNanos));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reports a failing destination to the others; a file's failure is not sent to other files. */
  private void reportFailureToOtherSinks(AsyncSink failing, LogLine report) {
    destinations.stream()
        .filter(other -> other != failing && !(failing.isFile() && other.isFile()))
        .forEach(other -> other.offer(report));
  }
}
