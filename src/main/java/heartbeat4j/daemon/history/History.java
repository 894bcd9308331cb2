package heartbeat4j.daemon.history;

import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.resource.Group;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * This node's event history. All methods are thread-safe and none waits for the disk: events pass
 * through a bounded queue to one thread that keeps them in memory, and another writes them.
 */
public final class History implements AutoCloseable {
  /** When the queue is full, events are dropped and a gap is recorded. */
  static final int QUEUE_MAX = 8192;

  /** Further senders are not used for ordering. */
  private static final int PEERS_MAX = 256;

  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(250);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
  private static final long POLL_MILLIS = 250;

  /** Receives this daemon's events on the history thread; must not block. */
  public interface Listener {
    /** Called for every event, such as {@link EventKind#GROUP_RELEASED} with its reason. */
    default void onEventRecorded(HistoryEvent event) {}

    /** Called about a second after a group that this node acquired has started or failed. */
    default void onFailoverCompleted(Failover failover) {}
  }

  private final String node;
  private final Supplier<ClockReading> clock;
  private final long startedAt;
  private final BlockingQueue<StoredEvent> queue = new ArrayBlockingQueue<>(QUEUE_MAX);
  private final RecordBuffer buffer = new RecordBuffer();
  private final OwnFailovers failovers = new OwnFailovers();
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final HistoryWriter writer;
  private final Consumer<String> warnings;
  private final AtomicBoolean errorReported = new AtomicBoolean();

  // Guarded by this.
  private final Map<String, MessageId> newestByPeer = new HashMap<>();
  private Map<String, MessageId> received = new TreeMap<>();
  private MessageId lastSent = MessageId.NONE;
  private long droppedCount;
  private long queuedCount;

  private volatile boolean closed;

  /**
   * Creates a history that queues events until {@link #start}.
   *
   * @param directory the state directory
   * @param warnings receives a log line when the files become unusable, or recording fails
   */
  public History(String node, Path directory, Consumer<String> warnings) {
    this(node, new HistoryFiles(directory), ClockReading.system(), RETRY_DELAY, warnings);
  }

  History(
      String node,
      HistoryFiles files,
      Supplier<ClockReading> clock,
      Duration retryDelay,
      Consumer<String> warnings) {
    this.node = node;
    this.clock = clock;
    this.warnings = warnings;
    this.startedAt = clock.get().uptimeMillis();
    this.writer = new HistoryWriter(files, buffer, retryDelay, warnings);
  }

  public void start() {
    Threads.start("history", Threads.restarting(this::processQueue));
    Threads.start("history-files", Threads.restarting(writer::run));
  }

  public void addListener(Listener listener) {
    listeners.add(listener);
  }

  /** Runs code that only feeds the history, so that a bug in it cannot end the calling thread. */
  public void runCatchingErrors(Runnable recording) {
    try {
      recording.run();
    } catch (RuntimeException e) {
      if (!errorReported.getAndSet(true)) {
        List<StackTraceElement> frames = Stream.of(e.getStackTrace()).limit(5).toList();
        warnings.accept(
            "The history is incomplete after an internal error; please report it: "
                + HistoryEvent.boundedLine(e + " at " + frames));
      }
    }
  }

  public synchronized void record(HistoryEvent event) {
    recordGapIfEventsDropped();
    if (droppedCount > 0 || !enqueue(event)) {
      droppedCount++;
    }
  }

  private synchronized void recordGapIfEventsDropped() {
    if (droppedCount > 0 && enqueue(gapEvent(droppedCount, "queue_full"))) {
      droppedCount = 0;
    }
  }

  private boolean enqueue(HistoryEvent event) {
    boolean accepted = queue.offer(new StoredEvent(node, clock.get(), lastSent, received, event));
    if (accepted) {
      received = new TreeMap<>();
      queuedCount++;
    }
    return accepted;
  }

  static HistoryEvent gapEvent(long count, String reason) {
    return HistoryEvent.of(EventKind.GAP).withSubject(Long.toString(count)).withReason(reason);
  }

  synchronized void onMessageSent(MessageId id) {
    lastSent = id;
  }

  synchronized void onMessageReceived(String from, MessageId id) {
    MessageId before = newestByPeer.get(from);
    if (before == null ? newestByPeer.size() < PEERS_MAX : before.compareTo(id) < 0) {
      newestByPeer.put(from, id);
      received.put(from, id);
    }
  }

  private void processQueue() {
    try {
      while (!closed) {
        long wait = failovers.hasPendingCompletions() ? POLL_MILLIS : Long.MAX_VALUE;
        StoredEvent next = queue.poll(wait, TimeUnit.MILLISECONDS);
        if (next != null) {
          runCatchingErrors(() -> storeAndNotify(next.withEvent(next.event().sanitized())));
        }
        if (queue.isEmpty()) {
          recordGapIfEventsDropped();
          for (Failover failover : failovers.takeCompleted(clock.get())) {
            listeners.forEach(it -> runCatchingErrors(() -> it.onFailoverCompleted(failover)));
          }
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void storeAndNotify(StoredEvent stored) {
    failovers.addEvent(stored);
    buffer.add(RecordFormat.encode(stored));
    writer.wake();
    listeners.forEach(it -> runCatchingErrors(() -> it.onEventRecorded(stored.event())));
  }

  /**
   * One encoded page of events, for {@link HistoryReport}.
   *
   * @param seconds how far back events are wanted; the page may hold older ones
   * @param before the first record number of the previous page, or {@link Long#MAX_VALUE}
   */
  public String encodePage(long seconds, long before) {
    return encodePage(seconds, before, UnaryOperator.identity());
  }

  /**
   * As {@link #encodePage}, without resource arguments and free text.
   *
   * @param groups the configured groups
   */
  public String encodeRedactedPage(long seconds, long before, List<Group> groups) {
    UnaryOperator<String> labels = ResourceLabels.hashSuffixLabeler(groups);
    return encodePage(seconds, before, event -> event.redacted(labels));
  }

  private String encodePage(long seconds, long before, UnaryOperator<HistoryEvent> filter) {
    RecordBuffer.Slice slice = buffer.sliceBefore(before, HistoryPage.RECORD_BYTES);
    List<StoredEvent> events = new ArrayList<>(HistoryPage.decodeEvents(slice.records()));
    events.replaceAll(it -> it.withEvent(filter.apply(it.event())));
    ClockReading now = clock.get();
    boolean more =
        !buffer.sliceBefore(slice.first(), 1).records().isEmpty()
            && (events.isEmpty() || minimumAgeSeconds(events.getFirst(), now) <= seconds);
    return new HistoryPage(
            now, startedAt, slice.first(), more, writer.incompleteHistoryReason(), events)
        .encode();
  }

  /**
   * A lower bound on the event's age that does not depend on the wall clock. An event of an earlier
   * boot is at least as old as the current boot.
   */
  private static long minimumAgeSeconds(StoredEvent event, ClockReading now) {
    long uptime = event.at().boot() == now.boot() ? event.at().uptimeMillis() : 0;
    return (now.uptimeMillis() - uptime) / 1000;
  }

  private synchronized long queuedCount() {
    return queuedCount;
  }

  /** Waits briefly for the last events to be written. */
  @Override
  public void close() {
    long deadline = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
    try {
      while (buffer.nextNumber() < queuedCount() && System.nanoTime() - deadline < 0) {
        Thread.sleep(1);
      }
      writer.close(Duration.ofNanos(deadline - System.nanoTime()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    closed = true;
  }
}
