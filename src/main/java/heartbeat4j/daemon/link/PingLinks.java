package heartbeat4j.daemon.link;

import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.engine.EventLoop;
import heartbeat4j.linux.link.EchoSocket;
import heartbeat4j.linux.link.LinkCounts;
import heartbeat4j.linux.link.LinkFailure;
import heartbeat4j.linux.link.PingLink;
import heartbeat4j.linux.link.PingListener;
import heartbeat4j.linux.link.PingTarget;
import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.packet.IcmpSocket;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ProtocolFamily;
import java.net.StandardProtocolFamily;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Sends the engine's echo requests to the ping nodes and returns the replies. */
public final class PingLinks implements AutoCloseable, PingListener {
  private final EventLoop<Engine> loop;
  private final Supplier<Moment> clock;
  private final Map<NodeName, PingLink> links = new LinkedHashMap<>();

  public PingLinks(List<PingTarget> targets, EventLoop<Engine> loop, Supplier<Moment> clock) {
    this.loop = loop;
    this.clock = clock;
    long identifier = ProcessHandle.current().pid();
    for (PingTarget target : targets) {
      PingLink link =
          new PingLink(
              target, identifier, PingLinks::openEchoSocket, this, () -> clock.get().nanos());
      links.putIfAbsent(NodeName.of(target.name()), link);
    }
  }

  /** Adapts an ICMP socket to the interface that the links use. */
  private static EchoSocket openEchoSocket(ProtocolFamily family) throws IOException {
    IcmpSocket socket = IcmpSocket.open(family == StandardProtocolFamily.INET6);
    return new EchoSocket() {
      @Override
      public void send(InetAddress to, byte[] message) throws IOException {
        socket.send(to, message);
      }

      @Override
      public Optional<Received> receive() throws IOException {
        return socket.receive().map(r -> new Received(r.from(), r.message()));
      }

      @Override
      public void close() {
        socket.close();
      }
    };
  }

  /** Opens each link, retrying in the background; returns the failures that prevent startup. */
  public List<LinkFailure> start() {
    List<LinkFailure> fatal = new ArrayList<>();
    for (PingLink link : links.values()) {
      link.start().filter(failure -> failure.kind().isFatalAtStart()).ifPresent(fatal::add);
    }
    return fatal;
  }

  public void send(NodeName node, byte[] packet) {
    PingLink link = links.get(node);
    if (link != null) {
      link.send(packet);
    }
  }

  public Map<String, LinkCounts> packetCountsByLink() {
    Map<String, LinkCounts> counts = new LinkedHashMap<>();
    links.values().forEach(link -> counts.put(link.toString(), link.packetCounts()));
    return counts;
  }

  @Override
  public void onReply(PingLink link, InetAddress from, byte[] packet) {
    NodeName node = NodeName.of(link.name());
    boolean queued =
        loop.offerPacket(
            from, packet.length, engine -> engine.onPingReply(clock.get(), node, packet));
    if (!queued) {
      Log.write(new Notice(Notice.Level.WARN, "queue full: dropped a ping reply from " + node, ""));
    }
  }

  @Override
  public void onOpened(PingLink link) {
    Log.write(new Notice(Notice.Level.INFO, "ping heartbeat started (" + link + ")", ""));
  }

  @Override
  public void onFailed(PingLink link, LinkFailure failure) {
    Log.write(new Notice(Notice.Level.ERROR, failure.cause(), failure.fix()));
  }

  @Override
  public void close() {
    for (PingLink link : links.values()) {
      try {
        link.close();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
