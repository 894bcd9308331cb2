package heartbeat4j.linux.link;

import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Sends and receives packets over one medium on one interface, and reopens its sockets after a
 * failure. It has three threads: a receiver, a sender, and a monitor of interface and sockets.
 */
public final class Link {
  /** Room for a burst of retransmissions; beyond it the oldest packet is dropped and counted. */
  static final int QUEUE_PACKETS_MAX = 128;

  /** How long close waits for queued packets to be sent; the rest are lost. */
  private static final long CLOSE_MILLIS_MAX = 1_000;

  private static final long MONITOR_INTERVAL_MILLIS = 1_000;

  /** The interval of a working link that is told of changes; routing changes are not among them. */
  private static final long NOTIFIED_INTERVAL_MILLIS = 10_000;

  /**
   * The interval of name lookups. It is short, because a peer that returns with another address
   * must get heartbeats before its initdead ends.
   */
  private static final long LOOKUP_NANOS = 2_000_000_000L;

  /** Larger than any datagram, so none is ever cut off unnoticed. */
  private static final int RECEIVE_BYTES = 65_536;

  /** A packet for all destinations, or for one host that is not among them. */
  @SuppressWarnings("ArrayRecordComponent") // only END is compared, which shares no array
  private record Outgoing(byte[] packet, Optional<InetAddress> unlisted) {}

  private static final Outgoing END = new Outgoing(new byte[0], Optional.empty());

  private final List<? extends Medium> media;
  private final Medium medium;
  private final Routing routing;
  private final Devices devices;
  private final LinkListener listener;
  private final LongSupplier clock;
  private volatile boolean awaitsPeerName;
  private final LinkStateTracker stateTracker;
  private final MembershipRefresher membership;
  private final LinkCounters counters = new LinkCounters();
  private final BackOff backOff = new BackOff();
  private final BlockingQueue<Outgoing> queue = new ArrayBlockingQueue<>(QUEUE_PACKETS_MAX);
  private final Semaphore monitorWakeup = new Semaphore(0);
  private final Semaphore receiverWakeup = new Semaphore(0);
  private final Thread receiver;
  private final Thread monitor;
  private final Thread sender;
  private long nextLookupNanos = Long.MIN_VALUE;
  private volatile LinkSockets sockets;
  private volatile LinkEndpoint endpoint;

  /** As of the last check, which sets it before it opens the sockets. */
  private volatile Device device;

  private volatile boolean closed;

  /** Set by the first {@link #onNetworkChanged}, which shows that changes are reported. */
  private volatile boolean notified;

  /** The media share interface, port and kind. Only ucast has several, which share the sockets. */
  Link(
      List<? extends Medium> media,
      List<InetAddress> storedPeers,
      Devices devices,
      LinkListener listener,
      LongSupplier clock) {
    this.media = List.copyOf(media);
    this.medium = media.getFirst();
    this.routing = new Routing(media, storedPeers, devices);
    this.endpoint = LinkEndpoint.withoutAddress(medium.interfaceName());
    this.devices = devices;
    this.listener = listener;
    this.clock = clock;
    this.membership = new MembershipRefresher(medium, devices);
    this.stateTracker =
        new LinkStateTracker(() -> listener.onOpened(this), f -> listener.onFailed(this, f));
    this.monitor = Threads.unstarted("watch " + this, Threads.restarting(this::runMonitor));
    this.sender = Threads.unstarted("send " + this, Threads.restarting(this::runSendLoop));
    this.receiver = Threads.unstarted("receive " + this, Threads.restarting(this::runReceiveLoop));
  }

  /** The interface, as in Heartbeat's "Link alice:eth0 up." */
  public String name() {
    return medium.interfaceName();
  }

  /** The lines of ha.cf that this link serves. */
  public List<Medium> media() {
    return List.copyOf(media);
  }

  /** This host's end of the link, as of the last check of its interface. */
  public LinkEndpoint endpoint() {
    return endpoint;
  }

  /** Whether the sockets are open on an interface that has a carrier. */
  public boolean isOperational() {
    return sockets != null && device.carrier();
  }

  /**
   * Whether it has only stored addresses to send to, or none, because a host name has not resolved.
   */
  public boolean awaitsPeerName() {
    return awaitsPeerName;
  }

  public LinkCounts packetCounts() {
    return counters.snapshot();
  }

  /** As in ha.cf. */
  @Override
  public String toString() {
    return media.stream().map(Medium::toString).collect(Collectors.joining(", "));
  }

  /** Tries to open the link once and starts its threads; returns the failure, if any. */
  Optional<LinkFailure> start() {
    Optional<LinkFailure> failure = checkAndReopenIfNeeded();
    Threads.start(receiver);
    Threads.start(monitor);
    Threads.start(sender);
    return failure;
  }

  /** Does not block. All links share the array, so it must not be modified. */
  void send(byte[] packet) {
    enqueue(new Outgoing(packet, Optional.empty()));
  }

  /** Does nothing if the host is a destination anyway, and never displaces another packet. */
  void sendToUnlisted(InetAddress host, byte[] packet) {
    LinkSockets current = sockets;
    if (current != null && current.canAnswer(host) && queue.size() < QUEUE_PACKETS_MAX / 2) {
      enqueue(new Outgoing(packet, Optional.of(host)));
    }
  }

  private void enqueue(Outgoing packet) {
    while (!queue.offer(packet)) {
      if (queue.poll() != null) {
        counters.dropped.increment();
      }
    }
  }

  /** Checks the interface now, on the monitor's thread. */
  void onNetworkChanged() {
    notified = true;
    monitorWakeup.release();
  }

  /** Asks the sender to exit after sending the queued packets. */
  void beginClose() {
    closed = true;
    enqueue(END);
    monitorWakeup.release();
  }

  /** Ends the threads, once {@link #beginClose} was called. */
  void close() throws InterruptedException {
    sender.join(CLOSE_MILLIS_MAX);
    sender.interrupt();
    monitor.join();
    closeSockets();
    receiverWakeup.release();
  }

  private void runMonitor() {
    try {
      boolean working = false;
      while (!closed) {
        if (monitorWakeup.tryAcquire(monitorPauseMillis(working), TimeUnit.MILLISECONDS)) {
          monitorWakeup.drainPermits();
        }
        if (!closed) {
          working = checkAndReopenIfNeeded().isEmpty();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private long monitorPauseMillis(boolean working) {
    if (sockets == null) {
      return backOff.nextDelay().toMillis();
    }
    return working && notified && !routing.hasHostNames()
        ? NOTIFIED_INTERVAL_MILLIS
        : MONITOR_INTERVAL_MILLIS;
  }

  private Optional<LinkFailure> checkAndReopenIfNeeded() {
    resolveHostNamesIfDue();
    Optional<LinkFailure> failure;
    try {
      Routing.View view = routing.resolveCurrentRoute();
      endpoint = routing.endpointOf(view);
      device = view.device();
      awaitsPeerName = view.awaitsPeerName();
      LinkSockets current = sockets;
      if (current == null
          || !current.areOpen()
          || current.route().interfaceIndex() != view.route().interfaceIndex()) {
        reopen(view);
      } else if (!current.route().equals(view.route())) {
        // In this order, the sender always finds open sockets.
        sockets = current.withRoute(view.device(), view.route());
        current.closeSendChannels();
      }
      backOff.reset();
      failure = view.partialFailure();
    } catch (IOException | RuntimeException e) {
      if (e instanceof InterruptedIOException && sockets != null && sockets.areOpen()) {
        return Optional.empty(); // Other interfaces came and went during the lookup.
      }
      // Open sockets stay in use if only the inspection has failed, as it does while the
      // host is short of descriptors.
      if (e instanceof LinkException || sockets == null || !sockets.areOpen()) {
        closeSockets();
        endpoint = LinkEndpoint.withoutAddress(name());
      }
      failure = Optional.of(LinkFailures.fromOpenError(e, medium));
    }
    stateTracker.recordMonitorResult(failure);
    return failure;
  }

  private void resolveHostNamesIfDue() {
    long now = clock.getAsLong();
    if (now >= nextLookupNanos) {
      nextLookupNanos = now + LOOKUP_NANOS;
      routing.resolvePeerNames();
    }
  }

  private void reopen(Routing.View view) throws IOException {
    closeSockets();
    sockets = LinkSockets.open(medium, view.device(), view.route(), devices);
    receiverWakeup.release();
  }

  private void closeSockets() {
    LinkSockets old = sockets;
    sockets = null;
    if (old != null) {
      try {
        old.close();
      } catch (IOException _) {
        // The sockets are no longer needed.
      }
    }
  }

  /** One thread serves all sockets in turn, so that reopening needs no new one. */
  private void runReceiveLoop() {
    listener.onThreadStart();
    ByteBuffer buffer = ByteBuffer.allocateDirect(RECEIVE_BYTES);
    while (true) {
      LinkSockets current = sockets;
      if (current != null && current.receiveChannel().isOpen()) {
        receiveUntilClosed(current, buffer);
      } else if (closed) {
        return;
      } else {
        receiverWakeup.acquireUninterruptibly();
      }
    }
  }

  private void receiveUntilClosed(LinkSockets from, ByteBuffer buffer) {
    try {
      while (true) {
        buffer.clear();
        SocketAddress sender = from.receiveChannel().receive(buffer);
        long arrived = clock.getAsLong();
        counters.received.increment();
        buffer.flip();
        if (buffer.hasRemaining() && sender instanceof InetSocketAddress source) {
          byte[] bytes = new byte[buffer.remaining()];
          buffer.get(bytes);
          listener.onPacket(new Datagram(bytes, name(), source.getAddress(), arrived));
        }
      }
    } catch (ClosedChannelException _) {
      // The monitor closed the socket.
    } catch (IOException | RuntimeException _) {
      closeAfterError(from);
    }
  }

  /** Makes the monitor open new sockets. */
  private void closeAfterError(LinkSockets broken) {
    try {
      broken.close();
    } catch (IOException _) {
      // It is broken already.
    }
    monitorWakeup.release();
  }

  private void runSendLoop() {
    listener.onThreadStart();
    try {
      for (Outgoing next = queue.take(); !next.equals(END); next = queue.take()) {
        byte[] packet = next.packet();
        next.unlisted().ifPresentOrElse(it -> answer(it, packet), () -> sendOrDrop(packet));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void answer(InetAddress host, byte[] packet) {
    LinkSockets current = sockets;
    try {
      if (current != null) {
        current.answer(packet, host);
      }
    } catch (IOException | RuntimeException _) {
      // The address may be forged, so this says nothing about the link.
    }
  }

  /** Repeats the packet if the monitor replaces the sockets meanwhile. Peers ignore duplicates. */
  private void sendOrDrop(byte[] packet) {
    LinkSockets tried = null;
    for (LinkSockets current = sockets;
        current != null && !current.equals(tried);
        current = sockets) {
      if (sendToAllDestinations(packet, current)) {
        membership.reportIfDue(device, clock.getAsLong());
        return;
      }
      tried = current;
    }
    counters.dropped.increment();
  }

  /** Returns false if the sockets have been closed. */
  private boolean sendToAllDestinations(byte[] packet, LinkSockets currentSockets) {
    Optional<LinkFailure> failure = Optional.empty();
    for (LinkDestinations.Destination destination : currentSockets.route().destinations()) {
      try {
        currentSockets.send(packet, destination);
        counters.sent.increment();
      } catch (ClosedChannelException _) {
        return false;
      } catch (IOException | RuntimeException e) {
        counters.sendErrors.increment();
        String address = destination.to().getAddress().getHostAddress();
        failure = Optional.of(LinkFailures.fromSendError(e, medium, address));
      }
    }
    if (failure.isPresent()) {
      // The interface may be gone: check it now instead of at the next interval.
      monitorWakeup.release();
    }
    stateTracker.recordSendResult(failure);
    return true;
  }
}
