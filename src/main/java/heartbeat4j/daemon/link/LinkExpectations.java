package heartbeat4j.daemon.link;

import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.link.Link;
import heartbeat4j.linux.link.LinkEndpoint;
import heartbeat4j.linux.link.LinkSet;
import heartbeat4j.linux.link.LinkTopology;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Advertises this node's link ends, and removes from the status the links that cannot reach a
 * member. It has no effect on failure detection. Used on the event loop's thread.
 *
 * <p>The heartbeat field holds a checksum of the configured links, followed by each {@link
 * LinkEndpoint}, separated by spaces.
 */
public final class LinkExpectations {
  /**
   * A peer's generation and configured links. Reception before a change of either does not show
   * that a link should still reach it.
   */
  private record Setup(Generation generation, String checksum, Moment since) {}

  private final DaemonContext context;
  private final Supplier<LinkSet> udpLinks;
  private final Map<NodeName, Setup> setups = new HashMap<>();

  // The field is rebuilt only after a change, because every heartbeat carries it.
  private List<LinkEndpoint> advertised = List.of();
  private Message.Text field = new Message.Text(Peer.LINKS_FIELD, "0");

  public LinkExpectations(DaemonContext context, Supplier<LinkSet> udpLinks) {
    this.context = context;
    this.udpLinks = udpLinks;
  }

  public Message.Text heartbeatField() {
    List<LinkEndpoint> ends = localEnds();
    if (!ends.equals(advertised)) {
      advertised = ends;
      List<String> words = new ArrayList<>();
      words.add(Integer.toHexString(udpLinks.get().links().toString().hashCode()));
      ends.forEach(it -> words.add(it.format()));
      field = new Message.Text(Peer.LINKS_FIELD, String.join(" ", words));
    }
    return field;
  }

  private List<LinkEndpoint> localEnds() {
    List<LinkEndpoint> ends = new ArrayList<>();
    udpLinks.get().links().forEach(link -> ends.add(link.endpoint()));
    for (MediumConfig medium : context.configuration().media()) {
      if (medium instanceof MediumConfig.Serial serial) {
        ends.add(LinkEndpoint.withoutAddress(serial.device()));
      }
    }
    return ends;
  }

  /** Notes restarts of the peers and changes of their links; called with each heartbeat. */
  public void observe(List<Peer> peers) {
    for (Peer peer : peers) {
      String checksum = peer.advertisedLinks().split(" ", 2)[0];
      Setup known = setups.get(peer.name());
      if (known == null
          || !known.generation().equals(peer.generation())
          || !known.checksum().equals(checksum)) {
        setups.put(peer.name(), new Setup(peer.generation(), checksum, context.now()));
      }
    }
  }

  /** The status in which each member has only the links that should reach it. */
  public Status applyTo(Status status, List<Peer> peers) {
    observe(peers);
    List<LinkEndpoint> ends = localEnds();
    LinkTopology topology =
        new LinkTopology(
            ends, isWitness(status.self()), peers.stream().map(this::toMember).toList());
    Map<String, Set<String>> expected = new HashMap<>();
    ends.forEach(it -> expected.computeIfAbsent(it.name(), topology::expectedPeers));
    return status.withNodes(
        status.nodes().stream()
            .map(node -> withExpectedLinks(node, expected, peers.isEmpty()))
            .toList());
  }

  private boolean isWitness(NodeName node) {
    return context.configuration().quorum().isWitness(node);
  }

  private LinkTopology.Member toMember(Peer peer) {
    Moment now = context.now();
    Moment since = setups.get(peer.name()).since();
    Set<String> receivedOn =
        peer.links().entrySet().stream()
            .filter(it -> it.getValue().isUp() || !it.getValue().isSilentFor(now, now.since(since)))
            .map(it -> it.getKey().text())
            .collect(Collectors.toSet());
    List<LinkEndpoint> ends =
        Stream.of(peer.advertisedLinks().split(" "))
            .skip(1)
            .flatMap(it -> LinkEndpoint.parse(it).stream())
            .toList();
    return new LinkTopology.Member(peer.name().text(), isWitness(peer.name()), ends, receivedOn);
  }

  private StatusDocument.Node withExpectedLinks(
      StatusDocument.Node node, Map<String, Set<String>> expected, boolean alone) {
    if (node.isPingNode()) {
      return node;
    }
    List<StatusDocument.Link> links = new ArrayList<>();
    for (StatusDocument.Link link : node.links()) {
      Set<String> peers = expected.getOrDefault(link.name(), Set.of());
      if (node.self() && (alone || !peers.isEmpty())) {
        links.add(isInterfaceDown(link) ? new StatusDocument.Link(link.name(), false) : link);
      } else if (peers.contains(node.name())) {
        links.add(link);
      }
    }
    return node.withLinks(links);
  }

  private boolean isInterfaceDown(StatusDocument.Link link) {
    List<Link> onInterface =
        udpLinks.get().links().stream().filter(it -> it.name().equals(link.name())).toList();
    return !onInterface.isEmpty() && onInterface.stream().noneMatch(Link::isOperational);
  }
}
