package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.AddressFault;
import heartbeat4j.config.model.Configuration.ApiPermission;
import heartbeat4j.config.model.Configuration.Client;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.FenceMethod;
import heartbeat4j.config.model.Guarantee;
import heartbeat4j.config.model.Hazard;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.model.ListenAddress;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.FlapLimit;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The mutable state of parsing ha.cf. */
public final class ConfigDraft {
  /** Ping nodes and ping groups count too. */
  static final int NODES_MAX = 100;

  /** Heartbeat crashes at 64. */
  static final int MEDIA_MAX = 63;

  final String file;
  public final HostFacts hostFacts;
  public final Problems problems;
  public final NodeName self;

  public final ScalarValues scalars = new ScalarValues();

  /** The last occurrence of each directive, valid or not. */
  private final Map<Directive, Place> places = new EnumMap<>(Directive.class);

  public final Set<NodeName> nodes = new LinkedHashSet<>();

  /** For each ping node, the number of cluster nodes that precede it in the file. */
  public final Map<String, Integer> pingNodes = new LinkedHashMap<>();

  /** Members that vote but run no resources. */
  public final Set<NodeName> witnesses = new LinkedHashSet<>();

  /** The links whose device is missing, with a description; reported once the roles are known. */
  final List<Map.Entry<Place, String>> missingLinkDevices = new ArrayList<>();

  public final Set<String> stonithHosts = new LinkedHashSet<>();

  int nodeCount;

  public final List<MediumConfig> media = new ArrayList<>();
  final Map<MediumConfig, Place> mediumPlaces = new HashMap<>();
  int mediaCount;

  /** The udpport in effect at the first use of each medium type; the type keeps that port. */
  final Map<Directive, Integer> portOfType = new EnumMap<>(Directive.class);

  public Failback failback = Failback.LEGACY;
  boolean failbackChosen;
  public final List<Client> clients = new ArrayList<>();
  public final Map<String, ApiPermission> apiauth = new LinkedHashMap<>();
  public Optional<FenceMethod> fence = Optional.empty();
  final FenceAgentParser fenceAgents = new FenceAgentParser(this);
  public AddressLease lease = new AddressLease.Auto();
  public FlapLimit flaps = FlapLimit.DEFAULT;
  public Optional<ListenAddress> metrics = Optional.empty();
  final HealthDraft health = new HealthDraft();
  public final ResourceTimeoutParser timeouts = new ResourceTimeoutParser();
  public final ExclusiveParser exclusive = new ExclusiveParser();
  public final ReplicationParser replication = new ReplicationParser(this);
  public final GroupNameParser groupNames = new GroupNameParser(this);

  /** In file order. */
  public final Set<NodeName> tiebreakers = new LinkedHashSet<>();

  public final Map<String, String> env = new LinkedHashMap<>();

  public final List<AddressFault> addressFaults = new ArrayList<>();
  public final List<Hazard> hazards = new ArrayList<>();

  /** The line of each group in haresources. */
  public final Map<GroupName, Place> groupPlaces = new HashMap<>();

  public ConfigDraft(String file, HostFacts hostFacts, Problems problems, NodeName self) {
    this.file = file;
    this.hostFacts = hostFacts;
    this.problems = problems;
    this.self = self;
  }

  void recordOccurrence(Directive directive, Place place) {
    places.put(directive, place);
  }

  /** The directives that occur in the file, with aliases resolved. */
  public Set<Directive> explicitDirectives() {
    return Collections.unmodifiableSet(places.keySet());
  }

  public boolean isSet(Directive directive) {
    return places.containsKey(directive);
  }

  /** The place of a directive; the file as a whole when it does not occur. */
  Place placeOf(Directive directive) {
    return places.getOrDefault(directive, wholeFilePlace());
  }

  Place wholeFilePlace() {
    return problems.at(file, 0);
  }

  int udpport() {
    return scalars
        .number(Directive.UDPPORT)
        .orElse(hostFacts.servicePort("ha-cluster").orElse(MediumConfig.UDPPORT_DEFAULT));
  }

  public boolean hasNode(NodeName node) {
    return nodes.contains(node);
  }

  /** Counts a node or ping node; false at the limit. */
  boolean countNodeAgainstLimit(Place place) {
    nodeCount++;
    if (nodeCount == NODES_MAX + 1) {
      place.error("more than %d nodes, ping nodes included", NODES_MAX);
    }
    return nodeCount <= NODES_MAX;
  }

  void addMedium(Place place, MediumConfig medium) {
    mediaCount++;
    if (mediaCount == MEDIA_MAX + 1) {
      place.error("more than %d media", MEDIA_MAX);
    } else if (media.contains(medium)) {
      place.note("duplicate medium; this line is ignored");
    } else if (mediaCount <= MEDIA_MAX) {
      media.add(medium);
      mediumPlaces.put(medium, place);
    }
  }

  public Guarantee exclusionGuarantee() {
    if (nodesWithoutFenceDevice().isEmpty()) {
      return Guarantee.FENCING;
    }
    if (nodes.size() <= 2) {
      return tiebreakers.isEmpty() ? Guarantee.PLAIN_PAIR : Guarantee.QUORUM;
    }
    if (scalars.isSetTo(Directive.QUORUM, "off")) {
      return Guarantee.PLAIN_PAIR;
    }
    return scalars.isSetTo(Directive.SELF_FENCE, "watchdog")
        ? Guarantee.SELF_FENCING
        : Guarantee.QUORUM;
  }

  /** Other nodes, such as a witness, need nothing that runs or tests the group. */
  public boolean mayRunHere(Group group) {
    return !witnesses.contains(self) && (group.order().size() == 1 || group.order().contains(self));
  }

  /** The nodes that may take over groups but cannot fence. */
  public List<NodeName> nodesWithoutFenceDevice() {
    boolean hasDeviceForAllNodes =
        Directive.all().stream()
            .anyMatch(it -> it.isFenceDevice() && it != Directive.STONITH_HOST && isSet(it));
    if (hasDeviceForAllNodes || stonithHosts.contains("*")) {
      return List.of();
    }
    return nodes.stream()
        .filter(node -> !witnesses.contains(node))
        .filter(node -> !stonithHosts.contains(node.text()))
        .toList();
  }
}
