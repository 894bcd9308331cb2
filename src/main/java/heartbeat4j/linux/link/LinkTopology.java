package heartbeat4j.linux.link;

import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which members each of this node's links should reach. A direct cable reaches only one,
 * and must be reported as dead only for that one.
 *
 * @param links this node's ends; several can have the same name
 * @param witness whether this node is a witness
 */
public record LinkTopology(List<LinkEndpoint> links, boolean witness, List<Member> peers) {
  /**
   * Another member of the cluster.
   *
   * @param links its advertised ends; empty before its first heartbeat, and before version 4.3.0
   * @param receivedOn the local links on which its heartbeats have arrived
   */
  public record Member(
      String name, boolean witness, List<LinkEndpoint> links, Set<String> receivedOn) {}

  /** The names of the peers whose heartbeats should arrive on the link. */
  public Set<String> expectedPeers(String link) {
    List<LinkEndpoint> ends = links.stream().filter(it -> it.name().equals(link)).toList();
    List<Member> expected =
        peers.stream()
            .filter(peer ->
                peer.receivedOn().contains(link)
                    || ends.stream().anyMatch(it -> mayReach(it, peer)))
            .toList();
    // A link that leads nowhere is broken or misconfigured, unless it is in this node's ha.cf
    // only because all members share that file.
    if (expected.isEmpty() && !witness && ends.stream().noneMatch(this::connectsOtherMembers)) {
      expected = peers.stream().filter(peer -> !peer.witness()).toList();
    }
    return expected.stream().map(Member::name).collect(Collectors.toSet());
  }

  private boolean mayReach(LinkEndpoint own, Member peer) {
    if (peer.links().isEmpty()) {
      return !witness || !own.addresses().isEmpty();
    }
    return peer.links().stream()
        .anyMatch(it -> own.connectsTo(it) || mayBeUnknownTarget(own, peer, it));
  }

  /** A target that no member advertises is behind NAT, or a member has lost that address. */
  private boolean mayBeUnknownTarget(LinkEndpoint own, Member peer, LinkEndpoint end) {
    if (!end.name().equals(own.name())
        || own.targets().stream().allMatch(this::isAddressOfPeer)
        || peers.stream().anyMatch(it -> it.links().isEmpty())) {
      return false;
    }
    // A witness often lacks the interface, so a node without an address is the likelier one.
    LinkEndpoint missing = LinkEndpoint.withoutAddress(own.name());
    return !peer.witness()
        || peers.stream().noneMatch(it -> !it.witness() && it.links().contains(missing));
  }

  private boolean isAddressOfPeer(InetAddress address) {
    return peers.stream()
        .flatMap(peer -> peer.links().stream())
        .anyMatch(it -> it.hasAddress(address));
  }

  /** Whether peers have unicast links of that name, all of which lead to other peers. */
  private boolean connectsOtherMembers(LinkEndpoint own) {
    List<InetAddress> targets =
        peers.stream()
            .flatMap(peer -> peer.links().stream())
            .filter(it -> it.name().equals(own.name()))
            .flatMap(it -> it.targets().stream())
            .toList();
    return !targets.isEmpty() && targets.stream().allMatch(this::isAddressOfPeer);
  }
}
