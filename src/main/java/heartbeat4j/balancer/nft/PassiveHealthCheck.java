package heartbeat4j.balancer.nft;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Detects failed real servers from client traffic: several connections in a row that are refused or
 * unanswered. The caller supplies the time.
 */
public final class PassiveHealthCheck {
  /** A single failure may only mean a full accept queue. */
  public static final int FAILURE_THRESHOLD = 3;

  /** The shortest reply timeout, for a local network. */
  private static final Duration TIMEOUT_MIN = Duration.ofMillis(50);

  /** The longest reply timeout, for slow servers and before the first reply. */
  private static final Duration TIMEOUT_MAX = Duration.ofSeconds(1);

  /** The timeout is this multiple of the observed reply time. */
  private static final int TIMEOUT_FACTOR = 5;

  /** Unanswered connections tracked per server; further ones are ignored. */
  private static final int WAITING_MAX = 64;

  private static final class Server {
    /** The start times of unanswered connections, oldest first. */
    final Map<Integer, Moment> waiting = new LinkedHashMap<>();

    Duration timeout = TIMEOUT_MAX;
    int refused;
  }

  private final BiConsumer<Integer, String> onFailure;
  private final Map<Integer, Server> servers = new HashMap<>();

  /**
   * Tracks all servers by their marks.
   *
   * @param onFailure receives the mark of a failed server and the reason
   */
  PassiveHealthCheck(BiConsumer<Integer, String> onFailure) {
    this.onFailure = onFailure;
  }

  /** Handles a conntrack event. */
  void onConntrackEvent(Moment now, int mark, int id, boolean answered, boolean destroyed) {
    Server server = servers.computeIfAbsent(mark, _ -> new Server());
    if (answered) {
      // Only the first reply counts: later events may be caused by the client.
      Optional.ofNullable(server.waiting.get(id))
          .ifPresent(since -> recordReply(server, since, now.since(since)));
    } else if (!destroyed) {
      if (server.waiting.size() < WAITING_MAX) {
        server.waiting.putIfAbsent(id, now);
      }
    } else if (server.waiting.remove(id) != null && ++server.refused >= FAILURE_THRESHOLD) {
      reportFailure(mark, FAILURE_THRESHOLD + " consecutive client connections were refused");
    }
  }

  /** Older connections count as answered too, in case their events were missed. */
  private static void recordReply(Server server, Moment since, Duration replyTime) {
    server.timeout = adaptedReplyTimeout(replyTime, server.timeout);
    server.waiting.values().removeIf(since::hasReached);
    server.refused = 0;
  }

  /** The timeout grows at once after a slow reply and shrinks gradually after fast ones. */
  private static Duration adaptedReplyTimeout(Duration replyTime, Duration before) {
    Duration wanted = Durations.multiply(replyTime, TIMEOUT_FACTOR);
    Duration decayed = Durations.divide(Durations.multiply(before, 7), 8);
    Duration next = wanted.compareTo(decayed) > 0 ? wanted : decayed;
    return next.compareTo(TIMEOUT_MIN) < 0
        ? TIMEOUT_MIN
        : next.compareTo(TIMEOUT_MAX) > 0 ? TIMEOUT_MAX : next;
  }

  /** Called periodically to detect timeouts. */
  void checkTimeouts(Moment now) {
    servers.entrySet().stream()
        .filter(server -> hasTimedOut(now, server.getValue()))
        .map(Map.Entry::getKey)
        .toList()
        .forEach(mark ->
            reportFailure(mark, FAILURE_THRESHOLD + " consecutive client connections timed out"));
  }

  private static boolean hasTimedOut(Moment now, Server server) {
    return server.waiting.size() >= FAILURE_THRESHOLD
        && server.waiting.values().stream()
            .skip(FAILURE_THRESHOLD - 1L)
            .findFirst()
            .filter(since -> now.since(since).compareTo(server.timeout) >= 0)
            .isPresent();
  }

  private void reportFailure(int mark, String reason) {
    servers.remove(mark);
    onFailure.accept(mark, reason);
  }
}
