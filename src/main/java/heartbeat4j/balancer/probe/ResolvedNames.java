package heartbeat4j.balancer.probe;

import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Resolves the host names of health checks. It keeps the last addresses of each name, so that
 * checks continue while the name servers fail or hang.
 */
final class ResolvedNames {
  /** Redirects can name any host. Beyond this, the least recently used name is dropped. */
  private static final int NAMES_MAX = 4096;

  /** Longer than the 5 s after which glibc asks the next name server. */
  private static final Duration FIRST_WAIT_MAX = Duration.ofSeconds(6);

  /** After this time the last addresses are used, and the lookup continues for the next check. */
  private static final Duration REFRESH_WAIT_MAX = Duration.ofMillis(250);

  /** The system's resolver, which cannot be interrupted. */
  @FunctionalInterface
  interface Resolver {
    InetAddress[] lookUp(String name) throws UnknownHostException;
  }

  private final Resolver resolver;
  private final Map<String, Name> names = new LinkedHashMap<>();

  ResolvedNames(Resolver resolver) {
    this.resolver = resolver;
  }

  /** The addresses of a name or literal. The lookup does not count against the check's timeout. */
  List<InetAddress> resolve(String host, ProbeSockets sockets) throws IOException {
    try {
      return List.of(InetAddress.ofLiteral(host));
    } catch (IllegalArgumentException _) {
      return resolveName(host.toLowerCase(Locale.ROOT), sockets);
    }
  }

  private List<InetAddress> resolveName(String host, ProbeSockets sockets) throws IOException {
    Name name = entryOf(host);
    Duration waitMax = name.addresses.isEmpty() ? FIRST_WAIT_MAX : REFRESH_WAIT_MAX;
    long start = System.nanoTime();
    sockets.extendTimeout(waitMax);
    try {
      boolean ended = name.refresh().await(waitMax.toNanos(), TimeUnit.NANOSECONDS);
      if (name.addresses.isEmpty()) {
        throw new CheckNotRunException(
            "the DNS lookup " + (ended ? "has failed" : "gets no answer"));
      }
      return name.addresses;
    } catch (InterruptedException _) {
      throw new InterruptedIOException("no answer");
    } finally {
      sockets.extendTimeout(Duration.ofNanos(System.nanoTime() - start).minus(waitMax));
    }
  }

  private synchronized Name entryOf(String host) {
    Name name = Optional.ofNullable(names.remove(host)).orElseGet(() -> new Name(host));
    names.put(host, name);
    if (names.size() > NAMES_MAX) {
      names.remove(names.keySet().iterator().next());
    }
    return name;
  }

  /** One name, with at most one running lookup. */
  private final class Name {
    private final String host;
    private volatile List<InetAddress> addresses;
    private CountDownLatch lookup = new CountDownLatch(0);

    /** RFC 6761 reserves the names below localhost for the loopback addresses. */
    Name(String host) {
      this.host = host;
      addresses =
          host.matches("(.*\\.)?localhost\\.?")
              ? List.of(InetAddress.ofLiteral("127.0.0.1"), InetAddress.ofLiteral("::1"))
              : List.of();
    }

    /** Returns a latch that opens when the lookup has ended. */
    synchronized CountDownLatch refresh() {
      if (lookup.getCount() == 0) {
        CountDownLatch ended = new CountDownLatch(1);
        if (Threads.tryStart("name lookup", () -> lookUp(ended)).isPresent()) {
          lookup = ended;
        }
      }
      return lookup;
    }

    private void lookUp(CountDownLatch ended) {
      try {
        addresses = List.of(resolver.lookUp(host));
      } catch (UnknownHostException _) {
        // The last addresses stay in use.
      } finally {
        ended.countDown();
      }
    }
  }
}
