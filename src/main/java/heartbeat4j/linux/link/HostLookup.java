package heartbeat4j.linux.link;

import heartbeat4j.linux.threads.Threads;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.ProtocolFamily;
import java.net.StandardProtocolFamily;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Resolves one host name without blocking the caller. Lookups run on their own thread, one at a
 * time, because an unreachable name server causes long delays.
 */
final class HostLookup {
  /** The current result of the lookup. */
  sealed interface Answer {
    record Pending() implements Answer {}

    record Found(InetAddress address) implements Answer {}

    record Unknown(String reason) implements Answer {}
  }

  private record Query(String host, ProtocolFamily family) {}

  /**
   * Keeps the addresses when a reload replaces the links while the name service is down. Bounded by
   * the names that ha.cf has contained.
   */
  private static final Map<Query, Answer> LAST_ANSWERS = new ConcurrentHashMap<>();

  private final String host;
  private final ProtocolFamily family;
  private volatile Answer answer;
  private boolean resolving;

  HostLookup(String host, ProtocolFamily family) {
    this.host = host;
    this.family = family;
    this.answer = LAST_ANSWERS.getOrDefault(new Query(host, family), new Answer.Pending());
  }

  Answer latestAnswer() {
    return answer;
  }

  boolean isLiteral() {
    return parseLiteral().isPresent();
  }

  /** Starts a new lookup; the previous result stays until it finishes. */
  synchronized void refresh() {
    Optional<InetAddress> literal = parseLiteral();
    if (literal.isPresent()) {
      answer = new Answer.Found(literal.get());
    } else if (!resolving) {
      resolving = true;
      Threads.start("lookup " + host, Threads.restarting(this::runLookup));
    }
  }

  private Optional<InetAddress> parseLiteral() {
    try {
      return Optional.of(
          family == StandardProtocolFamily.INET6
              ? Inet6Address.ofLiteral(host)
              : Inet4Address.ofPosixLiteral(host));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private void runLookup() {
    Answer result = resolve();
    synchronized (this) {
      // A failed lookup does not discard an address that was resolved earlier.
      if (!(result instanceof Answer.Unknown && answer instanceof Answer.Found)) {
        answer = result;
      }
      if (answer instanceof Answer.Found) {
        LAST_ANSWERS.put(new Query(host, family), answer);
      }
      resolving = false;
    }
  }

  private Answer resolve() {
    Class<? extends InetAddress> wanted =
        family == StandardProtocolFamily.INET6 ? Inet6Address.class : Inet4Address.class;
    try {
      return Arrays.stream(InetAddress.getAllByName(host))
          .filter(wanted::isInstance)
          // Keep the current address if the name server rotates several.
          .reduce((first, next) -> answer.equals(new Answer.Found(next)) ? next : first)
          .<Answer>map(Answer.Found::new)
          .orElseGet(() ->
              new Answer.Unknown(
                  "no " + (wanted == Inet6Address.class ? "IPv6" : "IPv4") + " address"));
    } catch (UnknownHostException e) {
      return new Answer.Unknown("" + e.getMessage());
    }
  }
}
