package heartbeat4j.balancer.nft;

import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Tracks which files have their virtual IPs on this node, and flushes the connections of the
 * others: when the addresses return, a new connection could match a stale entry.
 */
final class FileOwnership {
  /**
   * The delay before the first flush. It is short, because most neighbours learn of a move at once.
   */
  private static final Duration FIRST_FLUSH = Duration.ofSeconds(1);

  /**
   * The delay before the final flush, which is needed because packets keep arriving until all
   * neighbours have learned of the move.
   */
  private static final Duration LAST_FLUSH = Duration.ofSeconds(5);

  /** The virtual IPs of one file, which move together. */
  private static final class Addresses {
    Set<ServiceAddress> services = Set.of();
    boolean active;
    Moment nextFlush;

    /** The first flush is done; only a few stray packets can have come since. */
    boolean flushed;

    Addresses(Moment nextFlush) {
      this.nextFlush = nextFlush;
    }
  }

  private final Map<String, Addresses> files = new HashMap<>();
  private final Consumer<Set<ServiceAddress>> flush;

  /** Starts without files; {@code flush} deletes the connections of services. */
  FileOwnership(Consumer<Set<ServiceAddress>> flush) {
    this.flush = flush;
  }

  void configure(Moment now, Map<String, DirectorFile> next) {
    files.keySet().retainAll(next.keySet());
    next.forEach((name, file) -> {
      Addresses addresses = files.computeIfAbsent(name, _ -> new Addresses(now.plus(FIRST_FLUSH)));
      addresses.services =
          file.services().stream().map(VirtualService::virtual).collect(Collectors.toSet());
    });
  }

  boolean isServiceActive(ServiceAddress service) {
    return files.values().stream().anyMatch(it -> it.active && it.services.contains(service));
  }

  boolean isAnyActive() {
    return files.values().stream().anyMatch(it -> it.active);
  }

  void flushConnectionsIfDue(Moment now) {
    for (Addresses addresses : files.values()) {
      if (!addresses.active && now.hasReached(addresses.nextFlush)) {
        flushConnections(now, addresses);
      }
    }
  }

  /** Keeps the connections, which an earlier daemon balanced. */
  void activateWithoutFlush(String file) {
    files.get(file).active = true;
    files.get(file).nextFlush = Moment.NEVER;
  }

  /** Flushes now, since after the move a flush would hit connections that have just begun. */
  void prepareForTakeover(Moment now) {
    for (Addresses addresses : files.values()) {
      if (!addresses.active && !addresses.nextFlush.equals(Moment.NEVER)) {
        if (!addresses.flushed) {
          flushConnections(now, addresses);
        }
        addresses.nextFlush = now.plus(LAST_FLUSH);
      }
    }
  }

  void activate(Moment now, String file) {
    Addresses addresses = files.get(file);
    if (!addresses.flushed && !addresses.nextFlush.equals(Moment.NEVER)) {
      flushConnections(now, addresses);
    }
    activateWithoutFlush(file);
  }

  void deactivate(Moment now, String file) {
    Addresses addresses = files.get(file);
    addresses.active = false;
    addresses.flushed = false;
    addresses.nextFlush = now.plus(FIRST_FLUSH);
  }

  private void flushConnections(Moment now, Addresses addresses) {
    addresses.nextFlush = addresses.flushed ? Moment.NEVER : now.plus(LAST_FLUSH);
    addresses.flushed = true;
    flush.accept(addresses.services);
  }
}
