package heartbeat4j.linux.link;

import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.LongSupplier;

/**
 * Sends ICMP echo requests to one ping node on demand, and reopens its socket after a failure. It
 * has two threads: a sender and a receiver.
 */
public final class PingLink {
  /** A delayed ping is useless; beyond this limit the oldest is dropped and counted. */
  static final int QUEUE_PACKETS_MAX = 4;

  /** Names are resolved again at this interval, because their addresses may change. */
  private static final long LOOKUP_NANOS = 30_000_000_000L;

  /** The shorter interval while a name cannot be resolved. */
  private static final long RETRY_NANOS = BackOff.MAX.toNanos();

  private static final long CLOSE_MILLIS_MAX = 1_000;

  private static final byte[] END = new byte[0];

  private final PingTarget target;
  private final List<HostLookup> hosts;
  private final EchoSocket.Opener opener;
  private final PingListener listener;
  private final LongSupplier clock;
  private final LinkStateTracker stateTracker;
  private final IcmpEcho echo;
  private final LinkCounters counters = new LinkCounters();
  private final BlockingQueue<byte[]> queue = new ArrayBlockingQueue<>(QUEUE_PACKETS_MAX);
  private final Thread sender;
  private final Object socketLock = new Object();
  private Optional<Thread> receiver = Optional.empty();
  private Optional<EchoSocket> socket = Optional.empty();
  private long nextLookup;
  private volatile boolean closed;

  /**
   * Creates the link without opening it.
   *
   * @param identifier distinguishes this process's pings from others; only the low 16 bits are used
   */
  public PingLink(
      PingTarget target,
      long identifier,
      EchoSocket.Opener opener,
      PingListener listener,
      LongSupplier clock) {
    this.target = target;
    this.opener = opener;
    this.listener = listener;
    this.clock = clock;
    this.stateTracker =
        new LinkStateTracker(() -> listener.onOpened(this), f -> listener.onFailed(this, f));
    this.echo = new IcmpEcho(target.family(), identifier);
    this.hosts = target.hosts().stream().map(h -> new HostLookup(h, target.family())).toList();
    this.sender = Threads.unstarted("send " + target, Threads.restarting(this::runSendLoop));
  }

  /** The ping node's name. */
  public String name() {
    return target.name();
  }

  public LinkCounts packetCounts() {
    return counters.snapshot();
  }

  /** As in ha.cf. */
  @Override
  public String toString() {
    return target.toString();
  }

  /** Tries to open the socket once and starts the threads; returns the failure, if any. */
  public Optional<LinkFailure> start() {
    resolveHostNames();
    Optional<LinkFailure> failure = ensureOpen();
    Threads.start(sender);
    return failure;
  }

  /** Does not block. The array must not be modified afterwards. */
  public void send(byte[] packet) {
    while (!queue.offer(packet)) {
      if (queue.poll() != null) {
        counters.dropped.increment();
      }
    }
  }

  /** Ends the threads. */
  public void close() throws InterruptedException {
    closed = true;
    send(END);
    sender.join(CLOSE_MILLIS_MAX);
    sender.interrupt();
    if (receiver.isPresent()) {
      receiver.get().join(2 * CLOSE_MILLIS_MAX);
    }
  }

  private void resolveHostNames() {
    hosts.forEach(HostLookup::refresh);
    nextLookup = clock.getAsLong() + LOOKUP_NANOS;
  }

  /** Opens the socket if there is none. */
  private Optional<LinkFailure> ensureOpen() {
    Optional<LinkFailure> failure = Optional.empty();
    synchronized (socketLock) {
      if (socket.isEmpty()) {
        try {
          EchoSocket opened = opener.open(target.family());
          socket = Optional.of(opened);
          receiver = Optional.of(Threads.start("receive " + target, () -> runReceiveLoop(opened)));
        } catch (IOException | RuntimeException e) {
          failure = Optional.of(LinkFailures.fromPingSocketError(e, target));
        }
      }
    }
    stateTracker.recordMonitorResult(failure.isPresent() ? failure : nameResolutionFailure());
    return failure;
  }

  private Optional<LinkFailure> nameResolutionFailure() {
    for (HostLookup host : hosts) {
      if (host.latestAnswer() instanceof HostLookup.Answer.Unknown(String reason)) {
        return Optional.of(LinkFailures.unknownHost(target.toString(), reason));
      }
    }
    return Optional.empty();
  }

  @SuppressWarnings("ReferenceEquality") // The same object is meant.
  private void runSendLoop() {
    try {
      for (byte[] packet = queue.take(); packet != END; packet = queue.take()) {
        resolveHostNamesIfDue();
        ensureOpen();
        sendToAllHosts(echo.nextRequest(packet));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void resolveHostNamesIfDue() {
    long now = clock.getAsLong();
    boolean unknown = nameResolutionFailure().isPresent();
    if (now >= nextLookup - (unknown ? LOOKUP_NANOS - RETRY_NANOS : 0)) {
      resolveHostNames();
    }
  }

  private void sendToAllHosts(byte[] message) {
    Optional<LinkFailure> failure = Optional.empty();
    for (HostLookup host : hosts) {
      if (host.latestAnswer() instanceof HostLookup.Answer.Found(InetAddress address)) {
        try {
          send(address, message);
        } catch (IOException | RuntimeException e) {
          counters.sendErrors.increment();
          failure = Optional.of(LinkFailures.fromPingError(e, address.getHostAddress()));
        }
      } else {
        counters.dropped.increment();
      }
    }
    stateTracker.recordSendResult(failure);
  }

  private void send(InetAddress to, byte[] message) throws IOException {
    synchronized (socketLock) {
      if (socket.isEmpty()) {
        counters.dropped.increment();
        return;
      }
      socket.get().send(to, message);
    }
    counters.sent.increment();
  }

  private void runReceiveLoop(EchoSocket from) {
    try {
      while (!closed) {
        from.receive().ifPresent(this::onReply);
      }
    } catch (IOException | RuntimeException _) {
      // The next ping opens a new socket, and reports it if that fails.
    } finally {
      synchronized (socketLock) {
        socket = Optional.empty();
        from.close();
      }
    }
  }

  private void onReply(EchoSocket.Received reply) {
    if (hosts.stream().noneMatch(host -> resolvesTo(host, reply.from()))) {
      return; // The socket receives the replies to all pings from this host.
    }
    echo.matchReply(reply.message())
        .ifPresent(packet -> {
          counters.received.increment();
          listener.onReply(this, reply.from(), packet);
        });
  }

  private static boolean resolvesTo(HostLookup host, InetAddress address) {
    return host.latestAnswer() instanceof HostLookup.Answer.Found(InetAddress known)
        && known.equals(address);
  }
}
