package heartbeat4j.daemon.history;

import heartbeat4j.linux.threads.Threads;
import heartbeat4j.linux.threads.WorkerPool;
import heartbeat4j.protocol.model.message.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Fetches history pages from peers and serves theirs, over the heartbeat links. The messages are
 * signed but unsequenced, so they never enter the retransmit buffer; the requester asks again for
 * lost parts. Each request is served once, so replaying it causes no work. The links are not
 * encrypted, so pages are always redacted.
 */
public final class PeerHistoryExchange {
  /** The message type. */
  public static final String TYPE = "NS_h4j_history";

  /** With header and signature a part fits an unfragmented datagram. */
  private static final int PART_CHARS = 600;

  /** More than the largest page has; a reply that claims more is ignored. */
  private static final int PARTS_MAX = 256;

  /** The pause after each part, which limits the load on links and event loops. */
  private static final Duration PART_INTERVAL = Duration.ofMillis(2);

  /** The request is repeated after this time without a part. */
  private static final long RETRY_MILLIS = 200;

  /** Further requests are dropped, and repeated by their senders. */
  private static final int REQUESTS_MAX = 16;

  private static final String TO = "hist_to";
  private static final String ID = "hist_id";
  private static final String ATTEMPT = "hist_attempt";
  private static final String SECONDS = "hist_seconds";
  private static final String BEFORE = "hist_before";

  /** In a request, a character for each part: 1 if it has arrived. Further parts are missing. */
  private static final String HAVE = "hist_have";

  private static final String INDEX = "hist_index";
  private static final String COUNT = "hist_count";
  private static final String DATA = "hist_data";

  private final String self;
  private final PageSource pages;
  private final Consumer<List<Message.Text>> sender;
  private final WorkerPool server = Threads.serial("history-server").prestarted();

  /** By peer, the last page served; confined to the server thread. */
  private final Map<String, Served> served = new HashMap<>();

  private volatile Optional<Fetch> fetch = Optional.empty();

  /** By peer, its newest request; confined to the thread that calls {@link #onMessage}. */
  private final Map<String, Request> newestRequests = new HashMap<>();

  /** Rises with each fetch. It begins at random, so that no earlier daemon's reply matches. */
  private final AtomicLong lastId = new AtomicLong(ThreadLocalRandom.current().nextLong(1L << 62));

  /** Builds this node's pages; see {@link History#encodeRedactedPage}. */
  @FunctionalInterface
  public interface PageSource {
    String page(long seconds, long before);
  }

  private record Request(MessageId id, long attempt) {
    boolean isNewerThan(Request other) {
      int order = id.compareTo(other.id);
      return order != 0 ? order > 0 : attempt > other.attempt;
    }
  }

  private record Served(long id, String page) {}

  private record Fetch(String peer, long id, BlockingQueue<List<Message.Text>> parts) {}

  /**
   * Creates the exchange and its thread, which the event loop therefore never has to start.
   *
   * @param sender sends a message of {@link #TYPE} with these fields; may block
   */
  public PeerHistoryExchange(String self, PageSource pages, Consumer<List<Message.Text>> sender) {
    this.self = self;
    this.pages = pages;
    this.sender = sender;
  }

  /** Handles an authenticated message from a cluster node; never blocks. */
  public void onMessage(String peer, long generation, List<Message.Text> fields) {
    if (!Message.findFieldValue(fields, TO).orElse("").equals(self)) {
      return;
    }
    if (Message.findFieldValue(fields, DATA).isEmpty()) {
      Request request =
          new Request(
              new MessageId(generation, readNumber(fields, ID)), readNumber(fields, ATTEMPT));
      // Anything else is a replay, or a duplicate from another link.
      if (!newestRequests.containsKey(peer) || request.isNewerThan(newestRequests.get(peer))) {
        newestRequests.put(peer, request);
        if (server.getQueue().size() < REQUESTS_MAX) {
          server.execute(() -> sendMissingParts(peer, fields));
        }
      }
    } else {
      fetch
          .filter(it -> it.peer().equals(peer) && it.id() == readNumber(fields, ID))
          .ifPresent(it -> it.parts().offer(fields));
    }
  }

  private void sendMissingParts(String peer, List<Message.Text> request) {
    long id = readNumber(request, ID);
    Served last = served.get(peer);
    String page =
        last != null && last.id() == id
            ? last.page()
            : pages.page(readNumber(request, SECONDS), readNumber(request, BEFORE));
    served.put(peer, new Served(id, page));
    int count = Math.ceilDiv(page.length(), PART_CHARS);
    String receivedParts = Message.findFieldValue(request, HAVE).orElse("");
    try {
      for (int i = 0; i < count; i++) {
        if (receivedParts.startsWith("1", i)) {
          continue;
        }
        int end = Math.min(page.length(), (i + 1) * PART_CHARS);
        List<Message.Text> part = recipientAndIdFields(peer, id);
        part.add(numberField(INDEX, i));
        part.add(numberField(COUNT, count));
        part.add(new Message.Text(DATA, page.substring(i * PART_CHARS, end)));
        sender.accept(part);
        Thread.sleep(PART_INTERVAL);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Fetches one {@link History#encodePage} from a peer; only one thread may do so at a time.
   *
   * @return empty if the page has not arrived in time
   */
  public Optional<String> fetchPage(String peer, long seconds, long before, Duration timeout)
      throws InterruptedException {
    long id = lastId.incrementAndGet();
    Fetch current = new Fetch(peer, id, new ArrayBlockingQueue<>(PARTS_MAX));
    fetch = Optional.of(current);
    try {
      TreeMap<Long, String> parts = new TreeMap<>();
      long deadline = System.nanoTime() + timeout.toNanos();
      for (int attempt = 0; System.nanoTime() - deadline < 0; attempt++) {
        StringBuilder receivedParts = new StringBuilder();
        for (long i = 0; i == 0 || parts.ceilingKey(i) != null; i++) {
          receivedParts.append(parts.containsKey(i) ? '1' : '0');
        }
        List<Message.Text> request = recipientAndIdFields(peer, id);
        request.add(new Message.Text(HAVE, receivedParts.toString()));
        request.add(numberField(ATTEMPT, attempt));
        request.add(numberField(SECONDS, seconds));
        request.add(numberField(BEFORE, before));
        sender.accept(request);
        if (collectParts(current, parts, deadline)) {
          return Optional.of(String.join("", parts.values()));
        }
      }
      return Optional.empty();
    } finally {
      fetch = Optional.empty();
    }
  }

  /** Returns true when the page is complete, and false when parts have stopped arriving. */
  private static boolean collectParts(Fetch current, Map<Long, String> parts, long deadline)
      throws InterruptedException {
    while (System.nanoTime() - deadline < 0) {
      List<Message.Text> part = current.parts().poll(RETRY_MILLIS, TimeUnit.MILLISECONDS);
      if (part == null) {
        return false;
      }
      long index = readNumber(part, INDEX);
      long count = readNumber(part, COUNT);
      String data = Message.findFieldValue(part, DATA).orElse("");
      if (0 <= index && index < count && count <= PARTS_MAX && data.length() <= PART_CHARS) {
        parts.put(index, data);
        if (parts.size() == count) {
          return true;
        }
      }
    }
    return false;
  }

  private static List<Message.Text> recipientAndIdFields(String to, long id) {
    return new ArrayList<>(List.of(new Message.Text(TO, to), numberField(ID, id)));
  }

  private static Message.Text numberField(String name, long value) {
    return new Message.Text(name, Long.toString(value));
  }

  /** 0 if the field is missing or malformed. */
  private static long readNumber(List<Message.Text> fields, String name) {
    try {
      return Long.parseLong(Message.findFieldValue(fields, name).orElse(""));
    } catch (NumberFormatException _) {
      return 0;
    }
  }
}
