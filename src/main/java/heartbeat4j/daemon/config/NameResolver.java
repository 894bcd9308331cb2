package heartbeat4j.daemon.config;

import heartbeat4j.linux.threads.Threads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** Resolves host names with a short timeout. */
final class NameResolver {
  /** An unresponsive name server must not keep a node from starting. */
  private static final int ANSWER_SECONDS_MAX = 5;

  private NameResolver() {}

  /** The host's first address that matches {@code kind}; empty on failure or timeout. */
  static Optional<InetAddress> resolveWithTimeout(String host, Predicate<InetAddress> kind) {
    CompletableFuture<Optional<InetAddress>> answer = new CompletableFuture<>();
    if (Threads.tryStart("lookup " + host, () -> answer.complete(lookUp(host, kind))).isEmpty()) {
      return Optional.empty();
    }
    try {
      return answer.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException _) {
      return Optional.empty();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private static Optional<InetAddress> lookUp(String host, Predicate<InetAddress> kind) {
    try {
      return Arrays.stream(InetAddress.getAllByName(host)).filter(kind).findFirst();
    } catch (UnknownHostException _) {
      return Optional.empty();
    }
  }
}
