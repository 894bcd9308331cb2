package heartbeat4j.tools.cluster;

import heartbeat4j.config.model.Directive;
import heartbeat4j.tools.agent.NodeNetwork;
import heartbeat4j.tools.agent.NodeNetwork.Address;
import heartbeat4j.tools.cluster.HaCfText.Line;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Derives a peer's ha.cf from this node's. Where a line would be wrong on the peer, the peer keeps
 * its own lines of that kind. If it has none, interfaces and addresses are translated.
 */
final class PeerHaCf {
  private final NodeNetwork source;
  private final NodeNetwork peer;
  private final HaCfText own;
  private final Set<String> kept = new TreeSet<>();
  private HaCfText result;

  /**
   * Derives the file.
   *
   * @param own the peer's present file
   */
  PeerHaCf(HaCfText file, NodeNetwork source, HaCfText own, NodeNetwork peer) {
    this.source = source;
    this.peer = peer;
    this.own = own;
    result = file;
    adapt(Line::isUnicast, file.unicastLinks().stream().flatMap(this::translateLink).toList());
    adaptEach(it -> it.is(DirectiveKinds.SUBNET_LINKS), this::translateDevices);
    adaptEach(it -> it.is(Directive.TRACK_INTERFACE), this::translateDevices);
    adaptEach(it -> it.is(Directive.METRICS), this::translateListener);
    // Nothing shows whether this node's device would be right there.
    keepOwn(it -> it.is(DirectiveKinds.CABLE_LINKS));
    keepFenceDevices();
  }

  HaCfText result() {
    return result;
  }

  /** The directives in which the peer keeps lines that differ from this node's. */
  Set<String> keptDirectives() {
    return kept;
  }

  private void adaptEach(Predicate<Line> kind, UnaryOperator<Line> translation) {
    adapt(kind, result.select(kind).stream().map(translation).toList());
  }

  private void adapt(Predicate<Line> kind, List<Line> translated) {
    if (Set.copyOf(translated).equals(Set.copyOf(result.select(kind)))) {
      return;
    }
    if (own.select(kind).isEmpty()) {
      result = result.replace(kind, translated);
    } else {
      keepOwn(kind);
    }
  }

  private void keepOwn(Predicate<Line> kind) {
    List<Line> lines = own.select(kind);
    HaCfText changed = result.replace(kind, lines);
    if (!lines.isEmpty() && !changed.equals(result)) {
      result = changed;
      kept.add(lines.getFirst().word(0));
    }
  }

  private Stream<Line> translateLink(List<Line> link) {
    String device = link.getFirst().word(1);
    boolean ipv6 = link.getFirst().is(Directive.UCAST6);
    Optional<String> peerDevice =
        link.stream()
            .flatMap(it -> peer.addressOf(it.word(2)).stream())
            .map(Address::device)
            .findFirst()
            .filter(_ -> hasDevice(source, device))
            .or(() -> deviceOnPeer(device));
    boolean reachesSource = link.stream().anyMatch(it -> source.isNamedBy(it.word(2)));
    Optional<Address> back = source.onDevice(device, ipv6);
    if (peerDevice.isEmpty() || (!reachesSource && back.isEmpty())) {
      return Stream.empty();
    }
    Stream<Line> lines =
        reachesSource
            ? link.stream()
            : Stream.concat(
                Stream.of(new Line(link.getFirst().link() + " " + back.get().ip())),
                link.stream().filter(it -> !peer.isNamedBy(it.word(2))));
    return lines.map(it -> it.withWord(1, peerDevice.get()));
  }

  /** The interface in the same subnet, or else the one with the same name. */
  private Optional<String> deviceOnPeer(String device) {
    boolean exists = hasDevice(peer, device) || !own.select(it -> it.mentions(device)).isEmpty();
    return source.addresses().stream()
        .filter(it -> it.device().equals(device))
        .flatMap(it -> peer.inSubnetOf(it.parsed()).stream())
        .map(Address::device)
        .findFirst()
        .or(() -> Optional.of(device).filter(_ -> exists));
  }

  private static boolean hasDevice(NodeNetwork node, String device) {
    return node.find(it -> it.device().equals(device)).isPresent();
  }

  private Line translateDevices(Line line) {
    return line.withWords(line.words().stream().map(it -> deviceOnPeer(it).orElse(it)).toList());
  }

  private Line translateListener(Line line) {
    int colon = line.word(1).lastIndexOf(':');
    if (colon < 1) {
      return line;
    }
    return source
        .addressOf(line.word(1).substring(0, colon))
        .flatMap(it -> peer.inSubnetOf(it.parsed()).or(() -> peer.routedAddress(it.isIpv6())))
        .map(it ->
            line.withWord(
                1, (it.isIpv6() ? "[" + it.ip() + "]" : it.ip()) + line.word(1).substring(colon)))
        .orElse(line);
  }

  /** A node's file often describes only the device that fences the other node. */
  private void keepFenceDevices() {
    List<Line> agents = result.select(it -> it.is(Directive.FENCE_AGENT));
    if (!agents.isEmpty() && agents.stream().noneMatch(it -> it.mentions(source.name()))) {
      for (Line line :
          own.select(it -> it.is(Directive.FENCE_AGENT) && it.mentions(source.name())).reversed()) {
        result = result.insertAfter(agents.getLast(), line);
        kept.add(line.word(0));
      }
    }
    if (result.select(this::isStonithDeviceOfPeer).isEmpty()) {
      keepOwn(it -> it.is(DirectiveKinds.STONITH_PLUGINS));
    }
  }

  private boolean isStonithDeviceOfPeer(Line line) {
    return line.is(Directive.STONITH_HOST)
        && (line.word(1).equalsIgnoreCase(peer.name())
            || (line.word(1).equals("*")
                && (line.mentions(source.name()) || !line.mentions(peer.name()))));
  }
}
