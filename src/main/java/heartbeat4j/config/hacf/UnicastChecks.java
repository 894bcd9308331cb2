package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.protocol.model.NodeName;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Warns if the unicast lines cannot reach every other member. The lines do not say whose address
 * they name, so the destinations are counted.
 */
final class UnicastChecks {
  private final ConfigDraft draft;
  private final Set<InetAddress> ownAddresses = new HashSet<>();

  /** By directive and interface, such as "ucast eth0". */
  private final Map<String, Destinations> links = new LinkedHashMap<>();

  /** The destinations of one link: this node, and the other hosts. */
  private record Destinations(Place place, Set<String> own, Set<String> others) {}

  private UnicastChecks(ConfigDraft draft) {
    this.draft = draft;
    if (draft.hostFacts.isValidatingOwnNode()) {
      draft.hostFacts.addresses().forEach(own -> ownAddresses.add(own.address()));
    }
  }

  static void run(ConfigDraft draft) {
    boolean unicast = draft.isSet(Directive.UCAST) || draft.isSet(Directive.UCAST6);
    // A line with an error is missing from the media, and is already reported.
    if (unicast && draft.nodes.size() > 1 && !draft.problems.hasErrors(draft.file)) {
      new UnicastChecks(draft).checkPeersAreReached();
    }
  }

  private void checkPeersAreReached() {
    boolean onlyUnicast = true;
    for (MediumConfig medium : draft.media) {
      if (medium instanceof MediumConfig.Ucast it) {
        addDestination(it, "ucast " + it.networkInterface(), it.host(), it.address());
      } else if (medium instanceof MediumConfig.Ucast6 it) {
        addDestination(it, "ucast6 " + it.networkInterface(), "", Optional.of(it.address()));
      } else if (medium.link().isPresent()) {
        onlyUnicast = false;
      }
    }
    links.forEach(UnicastChecks::warnIfSendsOnlyToSelf);
    int reached = reachablePeersMax();
    if (onlyUnicast && reached > 0 && reached < draft.nodes.size() - 1) {
      warnOfUnreachedMember(reached);
    }
  }

  private void addDestination(
      MediumConfig medium, String link, String host, Optional<? extends InetAddress> address) {
    Place place = draft.mediumPlaces.get(medium);
    Destinations destinations =
        links.computeIfAbsent(link, _ -> new Destinations(place, new HashSet<>(), new HashSet<>()));
    boolean own =
        host.equalsIgnoreCase(draft.self.text())
            || address
                .filter(it -> it.isLoopbackAddress() || ownAddresses.contains(it))
                .isPresent();
    (own ? destinations.own() : destinations.others())
        .add(address.map(InetAddress::getHostAddress).orElse(host));
  }

  private static void warnIfSendsOnlyToSelf(String link, Destinations destinations) {
    if (destinations.others().isEmpty()) {
      destinations
          .place()
          .warn(
              "%s sends heartbeats only to this node itself; add a line with the"
                  + " address of each other node",
              ConfigText.printable(link));
    }
  }

  /**
   * The largest number of peers that the links can reach. If every link also names this node, the
   * links are parallel networks that each list their members. Otherwise, each link may be a cable
   * to a different member.
   */
  private int reachablePeersMax() {
    boolean parallel = links.values().stream().noneMatch(link -> link.own().isEmpty());
    var counts = links.values().stream().mapToInt(link -> link.others().size());
    return parallel ? counts.max().orElse(0) : counts.sum();
  }

  private void warnOfUnreachedMember(int reached) {
    List<String> others =
        draft.nodes.stream().filter(node -> !node.equals(draft.self)).map(NodeName::text).toList();
    Directive directive = draft.isSet(Directive.UCAST) ? Directive.UCAST : Directive.UCAST6;
    draft
        .placeOf(directive)
        .warn(
            "heartbeats reach only %d of the %d other members (%s); add a %s line with"
                + " the address of each node and witness",
            reached, others.size(), ConfigText.printable(String.join(", ", others)), directive);
  }
}
