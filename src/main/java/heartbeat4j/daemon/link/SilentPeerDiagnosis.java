package heartbeat4j.daemon.link;

import heartbeat4j.daemon.config.ConfigMapper;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.daemon.vip.VipManager;
import heartbeat4j.linux.link.Medium;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.step.HostEvidence;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;

/**
 * Probes the host of a peer whose heartbeats are missing, so that a firewall or a wrong key is not
 * reported as a dead node. Called on the event loop's thread; the probes run on their own thread.
 */
public final class SilentPeerDiagnosis implements AutoCloseable {
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);

  /** Rejected packets are reported at most this often. */
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

  /** The number of missed heartbeats after which a host is probed. */
  private static final int MISSED_HEARTBEATS = 3;

  private static final int ANSWER_MILLIS = 1000;

  private final DaemonContext context;
  private final Map<InetAddress, NodeName> hosts = new ConcurrentHashMap<>();
  private final ExecutorService executor = Threads.serial("silent-hosts");
  private Moment nextProbeAt = new Moment(0);
  private Moment nextReportAt = new Moment(0);
  private byte[] lastPacket = {};

  public SilentPeerDiagnosis(DaemonContext context) {
    this.context = context;
  }

  /** Records the last packet sent, which the port probe repeats. */
  public void onPacketSent(byte[] packet) {
    lastPacket = packet;
  }

  /** Probes the silent peers if that is due; called with each heartbeat. */
  public void probeIfDue(List<Peer> peers) {
    Moment now = context.now();
    Duration threshold = context.configuration().timing().keepaliveIntervals(MISSED_HEARTBEATS);
    Map<NodeName, List<String>> silent = new TreeMap<>();
    for (Peer peer : peers) {
      if (peer.isSilentFor(now, threshold)) {
        silent.put(peer.name(), peer.endpoints().sources());
      }
    }
    if (silent.isEmpty() || !now.hasReached(nextProbeAt)) {
      return;
    }
    nextProbeAt = now.plus(PROBE_INTERVAL);
    byte[] last = lastPacket;
    List<Medium> media = ConfigMapper.udpMedia(context.configuration());
    List<NodeName> others = context.configuration().peers();
    executor.execute(() ->
        silent.forEach((node, sources) ->
            probeAddresses(node, candidateAddresses(node, sources, others, media), media, last)));
  }

  /** Reports a packet whose signature matches no key of authkeys. */
  public void onBadSignature(InetAddress from) {
    Moment now = context.now();
    NodeName node = hosts.get(from);
    if (node != null && now.hasReached(nextReportAt)) {
      nextReportAt = now.plus(REPORT_INTERVAL);
      executor.execute(() -> reportHostEvidence(node, HostEvidence.OTHER_KEY, ""));
    }
  }

  /** Reports a correctly signed message, which may name a node that is not in ha.cf. */
  public void onMessage(Message message, InetAddress from) {
    NodeName source = message.header().source();
    NodeName node = hosts.get(from);
    boolean unknownNode = !context.configuration().nodes().contains(source);
    if (unknownNode && node != null && context.now().hasReached(nextReportAt)) {
      nextReportAt = context.now().plus(REPORT_INTERVAL);
      executor.execute(() -> reportHostEvidence(node, HostEvidence.OTHER_NAME, source.text()));
    }
  }

  // ---- on the probe thread ----

  private void probeAddresses(
      NodeName node, Set<InetAddress> candidates, List<Medium> media, byte[] packet) {
    String port = media.isEmpty() ? "694" : String.valueOf(media.getFirst().port());
    for (InetAddress host : candidates) {
      hosts.put(host, node);
      boolean unicast = media.stream().anyMatch(Medium.Ucast.class::isInstance);
      if (unicast && isPortClosed(new InetSocketAddress(host, Integer.parseInt(port)), packet)) {
        reportHostEvidence(node, HostEvidence.PORT_CLOSED, port);
      } else if (isReachable(host)) {
        reportHostEvidence(node, HostEvidence.ANSWERS, port);
      }
    }
  }

  private void reportHostEvidence(NodeName node, HostEvidence evidence, String detail) {
    context.eventLoop().post(engine -> engine.onHostSeen(context.now(), node, evidence, detail));
  }

  /** The node's earlier source addresses; else its ucast targets; else its resolved name. */
  private Set<InetAddress> candidateAddresses(
      NodeName node, List<String> sources, List<NodeName> others, List<Medium> media) {
    Set<InetAddress> known = new LinkedHashSet<>(VipManager.parseSourceAddresses(sources));
    if (!known.isEmpty()) {
      return known;
    }
    List<InetAddress> named = resolveNonLocalAddresses(node.text());
    Set<InetAddress> found = new LinkedHashSet<>();
    for (Medium medium : media) {
      if (medium instanceof Medium.Ucast ucast) {
        resolveNonLocalAddresses(ucast.host()).stream()
            .filter(host -> others.size() == 1 || named.contains(host))
            .forEach(found::add);
      }
    }
    found.addAll(found.isEmpty() ? named : List.of());
    return found;
  }

  /** Resolves a name, leaving out the addresses of this host. */
  private static List<InetAddress> resolveNonLocalAddresses(String name) {
    List<InetAddress> remote = new ArrayList<>();
    try {
      for (InetAddress address : InetAddress.getAllByName(name)) {
        if (!address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) == null) {
          remote.add(address);
        }
      }
    } catch (IOException _) {
      // The name does not resolve, so there is nothing to probe.
    }
    return remote;
  }

  private static boolean isReachable(InetAddress host) {
    try {
      return host.isReachable(ANSWER_MILLIS);
    } catch (IOException _) {
      return false;
    }
  }

  /**
   * Sends the last packet again from a connected socket, which reports "port unreachable". A peer
   * ignores the duplicate, as it does one from a second link.
   */
  private static boolean isPortClosed(InetSocketAddress target, byte[] packet) {
    try (DatagramChannel channel = DatagramChannel.open()) {
      channel.connect(target);
      channel.write(ByteBuffer.wrap(packet));
      channel.socket().setSoTimeout(ANSWER_MILLIS / 4);
      channel.socket().receive(new DatagramPacket(new byte[1], 1));
      return false;
    } catch (PortUnreachableException _) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
