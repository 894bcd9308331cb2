package heartbeat4j.daemon.clients;

import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.netlink.TcpSockets;
import heartbeat4j.linux.packet.TickleSocket;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Notice;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;

/**
 * Ends the connections of an address that has moved, on its own thread. The new owner prompts their
 * clients, and the previous owner resets its sockets.
 */
final class ClientPrompter implements AutoCloseable {
  private record Round(long delayMillis, TickleSocket.Kind kind) {}

  /**
   * Each delay counts from the end of the previous round. Linux answers a connection's prompts only
   * twice a second, and the last round follows the last of the first announcements.
   */
  private static final List<Round> ROUNDS =
      List.of(
          new Round(0, TickleSocket.Kind.ACK),
          new Round(30, TickleSocket.Kind.SYN_ACK),
          new Round(550, TickleSocket.Kind.ACK),
          new Round(550, TickleSocket.Kind.SYN_ACK),
          new Round(2000, TickleSocket.Kind.ACK),
          new Round(5500, TickleSocket.Kind.SYN_ACK));

  /** The longest wait for the announcement, which the daemon cannot send on every interface. */
  private static final int ANNOUNCEMENT_MILLIS_MAX = 100;

  /** Lets the new owner go first, if both share their CPUs or a link. */
  private static final Duration RESET_DELAY = Duration.ofMillis(1500);

  private final ListCopies copies;
  private final BiConsumer<Notice.Level, String> log;
  private final ScheduledExecutorService thread;
  private final Set<InetAddress> announced = ConcurrentHashMap.newKeySet();
  private final Set<InetAddress> awaitingReset = ConcurrentHashMap.newKeySet();

  /** By address, the series of rounds that is in progress. */
  private final Map<InetAddress, Series> current = new ConcurrentHashMap<>();

  ClientPrompter(ListCopies copies, ThreadFactory threads, BiConsumer<Notice.Level, String> log) {
    this.copies = copies;
    this.thread = Threads.scheduler(threads);
    this.log = log;
  }

  void onAnnounced(InetAddress address) {
    announced.add(address);
  }

  /**
   * Prompts the clients in the copy of this address's list, and then discards that copy.
   *
   * @param prompted receives their number once, if there are any
   */
  void prompt(InetAddress address, IntConsumer prompted) {
    Series series = new Series(address, prompted);
    current.put(address, series);
    thread.execute(() -> series.begin(0));
  }

  /** The address has left this node, and the copy of its list now belongs to the next owner. */
  void cancel(InetAddress address) {
    current.remove(address);
    announced.remove(address);
  }

  /** The rounds for one address. Each reads the copy again, since its last pages may be late. */
  private final class Series {
    private final InetAddress address;
    private final IntConsumer prompted;
    private int sent;
    private boolean reported;
    private Optional<IOException> failure = Optional.empty();

    Series(InetAddress address, IntConsumer prompted) {
      this.address = address;
      this.prompted = prompted;
    }

    /** A client that has not yet learnt the new MAC address would answer to the previous owner. */
    void begin(int waitedMillis) {
      if (announced.contains(address)
          || waitedMillis >= ANNOUNCEMENT_MILLIS_MAX
          || copies.pagesOf(address).isEmpty()) {
        run(0);
      } else {
        schedule(1, () -> begin(waitedMillis + 1));
      }
    }

    private void run(int round) {
      if (!equals(current.get(address))) {
        return;
      }
      send(ROUNDS.get(round).kind());
      if (sent > 0 && !reported) {
        reported = true;
        prompted.accept(sent);
      }
      if (round + 1 < ROUNDS.size()) {
        schedule(ROUNDS.get(round + 1).delayMillis(), () -> run(round + 1));
      } else if (current.remove(address, this)) {
        copies.removeIf(address::equals);
        failure.ifPresent(it ->
            log.accept(
                Notice.Level.WARN,
                "Cannot prompt all clients of %s to reconnect: %s"
                    .formatted(address.getHostAddress(), it.getMessage())));
      }
    }

    private void send(TickleSocket.Kind kind) {
      List<byte[]> pages = copies.pagesOf(address);
      failure = Optional.empty();
      if (pages.isEmpty()) {
        return;
      }
      try (TickleSocket socket = TickleSocket.open(address, scopeOf(address))) {
        for (byte[] page : pages) {
          Pages.forEachConnection(
              address,
              page,
              connection -> {
                try {
                  socket.send(connection, kind);
                  sent++;
                } catch (IOException e) {
                  failure = Optional.of(e);
                }
              });
        }
      } catch (IOException e) {
        failure = Optional.of(e);
      }
    }
  }

  private static int scopeOf(InetAddress address) throws IOException {
    return address.isLinkLocalAddress()
        ? readHostAddresses().stream()
            .filter(it -> it.address().equals(address))
            .mapToInt(InterfaceAddress::index)
            .findFirst()
            .orElse(0)
        : 0;
  }

  private void schedule(long delayMillis, Runnable work) {
    var _ = thread.schedule(work, delayMillis, TimeUnit.MILLISECONDS);
  }

  /** The addresses have moved to another node. */
  void scheduleReset(Set<InetAddress> moved) {
    awaitingReset.addAll(moved);
    schedule(RESET_DELAY.toMillis(), () -> reset(moved));
  }

  /**
   * Resets this host's connections of the addresses, unless it has them. A real server of the load
   * balancer keeps the virtual IP on its loopback interface, and its connections survive.
   */
  private void reset(Set<InetAddress> moved) {
    try {
      Set<InetAddress> gone = new HashSet<>(moved);
      readHostAddresses().forEach(own -> gone.remove(own.address()));
      int count = gone.isEmpty() ? 0 : TcpSockets.reset(gone);
      if (count > 0) {
        log.accept(Notice.Level.INFO, "Reset %d connections of moved addresses".formatted(count));
      }
    } catch (IOException e) {
      log.accept(
          Notice.Level.INFO, "Cannot reset the connections of moved addresses: " + e.getMessage());
    }
    awaitingReset.removeAll(moved);
  }

  private static List<InterfaceAddress> readHostAddresses() throws IOException {
    try (Netlink netlink = Netlink.open()) {
      return netlink.listAddresses().orThrow();
    }
  }

  /** Ends the prompts, and performs the scheduled resets at once. */
  @Override
  public void close() {
    thread.shutdownNow();
    if (!awaitingReset.isEmpty()) {
      reset(Set.copyOf(awaitingReset));
    }
  }
}
