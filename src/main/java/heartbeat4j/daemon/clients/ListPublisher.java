package heartbeat4j.daemon.clients;

import heartbeat4j.linux.Libc;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.netlink.TcpSockets;
import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Reads the connections of this node's addresses and sends their lists, on its own thread. */
final class ListPublisher implements AutoCloseable {
  /** With the time to send 20,000 new connections, the peers know each one within 2 s. */
  private static final Duration INTERVAL = Duration.ofMillis(1250);

  /** On a host with very many sockets, the interval grows to this multiple of a read's CPU time. */
  private static final int INTERVAL_PER_CPU_TIME = 20;

  /** The pause after each message, which limits the load on the links and the event loops. */
  private static final Duration MESSAGE_INTERVAL = Duration.ofMillis(2);

  /** Further requests are dropped, and repeated after the next summary. */
  private static final int TASKS_MAX = 1024;

  /** The same in every network namespace. */
  private static final int LOOPBACK_INDEX = 1;

  private final Consumer<ListMessage> sender;
  private final Set<InetAddress> addresses = ConcurrentHashMap.newKeySet();
  private final Set<InetAddress> releasing = ConcurrentHashMap.newKeySet();
  private final BlockingQueue<Runnable> tasks = new ArrayBlockingQueue<>(TASKS_MAX);
  private final OwnLists lists;
  private final Thread thread =
      Threads.unstarted("connection lists", Threads.restarting(this::run));
  private long nextReadNanos = System.nanoTime();
  private volatile Optional<String> gap = Optional.empty();

  /**
   * Creates the publisher.
   *
   * @param sender returns when the message has been sent, so that messages never pile up
   */
  ListPublisher(Consumer<ListMessage> sender, ListCopies copies) {
    this.sender = sender;
    this.lists = new OwnLists(address -> !copies.pagesOf(address).isEmpty());
  }

  void start() {
    Threads.start(thread);
  }

  /** The first read follows within the interval, and so does not compete with the takeover. */
  void add(InetAddress owned) {
    addresses.add(owned);
    releasing.remove(owned);
  }

  void remove(InetAddress released) {
    addresses.remove(released);
  }

  /**
   * Reads at once, so that the next owner also learns of the newest connections. These lists then
   * only grow: a stopping service closes its sockets even if the clients cannot be reached.
   */
  void beginRelease(Set<InetAddress> released) {
    if (releasing.addAll(released)) {
      Set<InetAddress> owned = Set.copyOf(addresses);
      tasks.offer(() -> read(owned));
    }
  }

  void onRequest(ListMessage request) {
    tasks.offer(() -> lists.onRequest(request));
  }

  /** Why some connections are not listed. */
  Optional<String> gap() {
    return gap;
  }

  private void run() {
    try {
      while (true) {
        if (System.nanoTime() - nextReadNanos >= 0) {
          read(Set.copyOf(addresses));
        }
        Optional<ListMessage> message = lists.takeMessage();
        if (message.isPresent()) {
          sender.accept(message.get());
          Thread.sleep(MESSAGE_INTERVAL);
        }
        long waitNanos = message.isPresent() ? 0 : nextReadNanos - System.nanoTime();
        Runnable task = tasks.poll(waitNanos, TimeUnit.NANOSECONDS);
        if (task != null) {
          task.run();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void read(Set<InetAddress> owned) {
    long began = System.nanoTime();
    long cpuNanos = Libc.threadCpuNanos();
    lists.beginUpdate(owned);
    gap = owned.isEmpty() ? Optional.empty() : updateLists(owned);
    long costNanos = Libc.threadCpuNanos() - cpuNanos;
    nextReadNanos = began + Math.max(INTERVAL.toNanos(), costNanos * INTERVAL_PER_CPU_TIME);
  }

  private Optional<String> updateLists(Set<InetAddress> owned) {
    boolean hasSockets = false;
    try {
      Set<InetAddress> permanent = readLoopbackAddresses();
      TcpSockets.forEachOpen(connection -> {
        if (!permanent.contains(connection.local().getAddress())) {
          lists.onOpen(connection);
        }
      });
      hasSockets = true;
      TranslatedConnections.forEachEndingHere(owned, lists::onOpen);
    } catch (IOException e) {
      String source = hasSockets ? "the connections that NAT forwards" : "the TCP sockets";
      return Optional.of("cannot list %s: %s".formatted(source, e.getMessage()));
    } finally {
      lists.finishUpdate(hasSockets ? Set.copyOf(releasing) : owned);
    }
    return Optional.of(lists.unlistedCount())
        .filter(count -> count > 0)
        .map(count ->
            "%d connections exceed the limit of %d".formatted(count, Pages.CONNECTIONS_MAX));
  }

  /**
   * A real server of a load balancer with direct routing keeps the virtual IP on its loopback
   * interface. Its connections can survive a move, and a prompt would end them.
   */
  private static Set<InetAddress> readLoopbackAddresses() throws IOException {
    try (Netlink netlink = Netlink.open()) {
      return netlink.listAddresses().orThrow().stream()
          .filter(it -> it.index() == LOOPBACK_INDEX)
          .map(InterfaceAddress::address)
          .collect(Collectors.toUnmodifiableSet());
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
