package heartbeat4j.daemon.vip;

import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.address.UdpSockets;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Moment;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Tells the core while ntpd has not bound a new address of this host. ntpd postpones its scan of
 * the addresses by two seconds at every netlink notification, so frequent lease renewals keep it
 * from ever scanning. An ntpd that starts later binds all addresses at once. Called on the event
 * loop's thread.
 */
final class NtpdBinding {
  private static final int NTP_PORT = 123;
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** After this time, ntpd is assumed to ignore the address on purpose. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(20);

  private final DaemonContext context;

  /** The end of the wait for each address; a poll is under way unless this is empty. */
  private final Map<InetAddress, Moment> unbound = new HashMap<>();

  private boolean reported;

  NtpdBinding(DaemonContext context) {
    this.context = context;
  }

  void onAddressAdded(InetAddress address) {
    if (unbound.isEmpty()) {
      Threads.start("ntpd sockets", this::poll);
    }
    unbound.put(address, context.now().plus(WAIT_MAX));
  }

  /** Has its own thread, because the kernel needs long to list many sockets. */
  private void poll() {
    try {
      Thread.sleep(POLL_INTERVAL);
      Set<InetAddress> bound = UdpSockets.addressesBoundTo(NTP_PORT);
      context.eventLoop().post(engine -> onPolled(engine, bound));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void onPolled(Engine engine, Set<InetAddress> bound) {
    Moment now = context.now();
    // ntpd has a socket for each address, including loopback; chronyd needs only the wildcard.
    boolean runs = bound.stream().anyMatch(InetAddress::isLoopbackAddress);
    unbound.keySet().removeAll(bound);
    unbound.values().removeIf(end -> !runs || now.hasReached(end));
    boolean pending = !unbound.isEmpty();
    // Repeated, because a node that rejoins the cluster forgets it.
    if (pending || reported) {
      engine.setAddressScanPending(now, pending);
    }
    reported = pending;
    if (pending) {
      Threads.start("ntpd sockets", this::poll);
    }
  }
}
