package heartbeat4j.balancer.nft;

import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.nft.NftTransaction.Family;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates the nftables rules of one virtual service in one table. A new connection gets a slot
 * number, which maps to a server's mark, which maps to an address.
 *
 * <p>Direct routing comes first, in the table of the address family. Connections that it assigns to
 * NAT servers go on to the inet table, which distributes them among those.
 */
final class ServiceRules {
  /** The chain for clients on this node, where a service has direct routing servers. */
  static final String LOCAL = "_local";

  /** The limit on persistent clients; further ones are scheduled as if they were new. */
  private static final int CLIENTS_MAX = 65_536;

  /** The limit on direct routing flows; further ones fail. */
  private static final int FLOWS_MAX = 1 << 20;

  private static final String NOT_SYN = "tcp flags & syn == 0 ";

  private final NftService service;
  private final boolean gate;
  private final String name;

  /**
   * Creates the rules for either the direct routing servers or the NAT servers.
   *
   * @param gate direct routing: packets keep their destination address and bypass conntrack
   */
  ServiceRules(NftService service, boolean gate) {
    this.service = service;
    this.gate = gate;
    this.name = service.chainName();
  }

  Family family() {
    return gate ? service.family() : Family.INET;
  }

  private boolean isPersistent() {
    return service.service().persistentSeconds().isPresent();
  }

  /**
   * The name includes the address family, because the map of a removed service may remain while its
   * number is reused by a service of the other family.
   */
  private String persistenceMapName() {
    return name + (service.isIpv6() ? "_stay6" : "_stay");
  }

  /** The declarations of the maps that packets fill, by name. */
  Map<String, String> dynamicMapDeclarations() {
    Map<String, String> maps = new LinkedHashMap<>();
    service
        .service()
        .persistentSeconds()
        .ifPresent(seconds ->
            maps.put(
                persistenceMapName(),
                "type %s : mark; flags dynamic,timeout; timeout %ds; size %d;"
                    .formatted(
                        service.isIpv6() ? "ipv6_addr" : "ipv4_addr", seconds, CLIENTS_MAX)));
    if (gate) {
      String type =
          service.isIpv6()
              ? "typeof numgen inc mod 65536 : meta mark"
              : "type ipv4_addr . inet_service : mark";
      maps.put(
          name + "_flows",
          "%s; flags dynamic,timeout; timeout 15m; size %d;".formatted(type, FLOWS_MAX));
    }
    return maps;
  }

  /** The names of all its chains. */
  List<String> chainNames() {
    List<String> names = new ArrayList<>(List.of(name));
    if (isPersistent()) {
      names.add(name + "_stays");
    }
    if (gate) {
      names.add(name + "_gate");
    } else if (service.hasGateServers()) {
      names.add(name + LOCAL);
    }
    return names;
  }

  /**
   * Writes the chains for a traffic distribution.
   *
   * @param rotation see {@link NftScheduler#assignSlots}
   */
  void writeChains(NftTransaction transaction, TrafficDistribution distribution, int rotation) {
    List<Slots.Part> candidates = new ArrayList<>();
    Set<Integer> members = new LinkedHashSet<>();
    Set<Integer> ownMarks = new LinkedHashSet<>();
    for (TrafficDistribution.Member member : membersWithFallback(distribution)) {
      int mark = service.serverMark(member.endpoint());
      members.add(mark);
      if ((member.forward() == ForwardingMethod.GATE) == gate) {
        ownMarks.add(mark);
      }
      if (member.weight() > 0) {
        candidates.add(new Slots.Part(member.endpoint().toString(), mark, member.weight()));
      }
    }
    if (gate) {
      writeGateChains(transaction, candidates, members, ownMarks, rotation);
      return;
    }
    if (service.hasGateServers()) {
      writeLocalClientChain(transaction, candidates, rotation);
    }
    candidates.removeIf(part -> !ownMarks.contains(part.mark()));
    int[] slots = service.scheduler().assignSlots(candidates, service.slotCount(), rotation);
    transaction.replaceChain(
        family(), name, buildSchedulingRules(transaction, "ct", slots, ownMarks, "goto server\n"));
  }

  private static List<TrafficDistribution.Member> membersWithFallback(
      TrafficDistribution distribution) {
    List<TrafficDistribution.Member> all = new ArrayList<>(distribution.members());
    distribution
        .fallback()
        .ifPresent(it -> {
          ForwardingMethod method =
              NftService.isGateFallback(it) ? ForwardingMethod.GATE : ForwardingMethod.MASQ;
          all.add(new TrafficDistribution.Member(it.endpoint(), method, 1));
        });
    return all;
  }

  /** A server could not reply to this node's virtual IP, so local clients always get NAT. */
  private void writeLocalClientChain(
      NftTransaction transaction, List<Slots.Part> candidates, int rotation) {
    int[] slots =
        isPersistent()
            ? Slots.assignByRendezvousHash(candidates, 1)
            : service.scheduler().assignSlots(candidates, service.slotCount(), rotation);
    transaction.replaceChain(
        family(),
        name + LOCAL,
        serverSelectionRule("ct", slots, "goto server\n") + "goto refuse\n");
  }

  private void writeGateChains(
      NftTransaction transaction,
      List<Slots.Part> candidates,
      Set<Integer> members,
      Set<Integer> ownMarks,
      int rotation) {
    // nft 1.0.6 fails on an update keyed by IPv6 address and port; a 32-bit hash is enough.
    String flow =
        service.isIpv6()
            ? "jhash ip6 saddr . th sport mod 4294967295 seed 0x5eed"
            : "ip saddr . th sport";
    String element = "@%s_flows { %s : meta mark }\n".formatted(name, flow);
    transaction.replaceChain(family(), name + "_gate", "update " + element + "goto route\n");
    String forward = "goto " + name + "_gate\n";
    String known = "meta mark set " + flow + " map @" + name + "_flows meta mark ";
    Set<Integer> idle = new LinkedHashSet<>(ownMarks);
    candidates.forEach(part -> idle.remove(part.mark()));
    Set<Integer> busy = new LinkedHashSet<>(ownMarks);
    busy.removeAll(idle);
    // A SYN from a reused port is a new connection, which a drained server must not get.
    String rules =
        matchMarksRule(known, busy, forward)
            + matchMarksRule(NOT_SYN + known, idle, forward)
            + matchMarksRule("meta l4proto != tcp " + known, idle, forward);
    if (!service.scheduler().isDeterministic()) {
      rules += NOT_SYN + returnRule();
    }
    rules += "delete " + element;
    int[] slots = service.scheduler().assignSlots(candidates, service.slotCount(), rotation);
    if (isPersistent()) {
      // Clients of NAT servers are remembered too, or they would be assigned again here.
      rules +=
          buildSchedulingRules(
              transaction,
              "meta",
              slots,
              members,
              matchMarksRule("meta mark ", ownMarks, forward) + returnRule());
    } else {
      rules +=
          serverSelectionRule(
              "meta",
              IntStream.of(slots).map(it -> ownMarks.contains(it) ? it : 0).toArray(),
              forward);
    }
    transaction.replaceChain(family(), name, rules + returnRule());
  }

  /**
   * The rules that assign a server, and then go on with {@code next}.
   *
   * @param markKind "ct" or "meta": which mark is set
   * @param members servers that keep their persistent clients
   */
  private String buildSchedulingRules(
      NftTransaction transaction, String markKind, int[] slots, Set<Integer> members, String next) {
    if (!isPersistent()) {
      return serverSelectionRule(markKind, slots, next);
    }
    String element =
        "@%s { %s : %s mark }\n"
            .formatted(persistenceMapName(), persistenceKeyExpression(), markKind);
    transaction.replaceChain(family(), name + "_stays", "update " + element + next);
    String remember = "goto " + name + "_stays\n";
    String known =
        "%1$s mark set %2$s map @%3$s %1$s mark "
            .formatted(markKind, persistenceKeyExpression(), persistenceMapName());
    // An update renews the timeout of an element, but never changes its value.
    return matchMarksRule(known, members, remember)
        + "delete "
        + element
        + serverSelectionRule(markKind, slots, remember);
  }

  /** A rule that matches these marks; none for no marks. */
  private static String matchMarksRule(String start, Set<Integer> marks, String end) {
    return marks.isEmpty()
        ? ""
        : marks.stream()
            .map(NftTable::formatMark)
            .collect(Collectors.joining(", ", start + "{ ", " } " + end));
  }

  private String serverSelectionRule(String markKind, int[] slots, String end) {
    return IntStream.of(slots).allMatch(mark -> mark == 0)
        ? ""
        : markKind
            + " mark set "
            + service.scheduler().markExpression(service.isIpv6(), slots)
            + " "
            + end;
  }

  /** Leaves the table with the packet's own mark, by which the inet table finds the service. */
  private String returnRule() {
    return service.service().virtual() instanceof ServiceAddress.Mark m
        ? "meta mark set " + m.number() + " return\n"
        : "return\n";
  }

  private String persistenceKeyExpression() {
    String address = service.isIpv6() ? "ip6 saddr" : "ip saddr";
    return service
        .service()
        .netmask()
        .map(mask -> address + " & " + NftTable.formatAddress(mask))
        .orElse(address);
  }
}
