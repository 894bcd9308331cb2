package heartbeat4j.tools.migrate;

import heartbeat4j.tools.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.tools.migrate.keepalived.VirtualAddress;
import heartbeat4j.tools.migrate.keepalived.VirtualRoute;
import heartbeat4j.tools.migrate.keepalived.VrrpInstance;
import heartbeat4j.tools.migrate.syntax.IpAddress;
import heartbeat4j.tools.migrate.syntax.Remarks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Determines which VRRP instances move together, and their preferred node. */
final class ImportedGroups {
  private final List<KeepalivedConfig> hosts;
  private final List<String> nodes;
  private final Set<IpAddress> nodeAddresses;
  private final ConntrackdResources conntrackd;
  private final Remarks remarks;
  private final List<Draft> drafts = new ArrayList<>();

  /** The draft of each instance, by its identity. */
  private final Map<Integer, Draft> draftsByIdentity = new HashMap<>();

  /** The first definition of each virtual IP that belongs to a group. */
  private final Map<IpAddress, Taken> firstDefinitions = new HashMap<>();

  /** Counts placeholder resources. Each needs a unique name: Delay::0, Delay::00 and so on. */
  private int placeholders;

  private ImportedGroups(
      List<KeepalivedConfig> hosts,
      List<String> nodes,
      Set<IpAddress> nodeAddresses,
      ConntrackdResources conntrackd,
      Remarks remarks) {
    this.hosts = hosts;
    this.nodes = nodes;
    this.nodeAddresses = nodeAddresses;
    this.conntrackd = conntrackd;
    this.remarks = remarks;
  }

  /** A virtual IP and the host whose file defines it. */
  private record Taken(VirtualAddress address, KeepalivedConfig host) {}

  /** A group that may still grow. */
  private record Draft(Optional<VrrpInstance> sync, List<VrrpInstance> members) {}

  /**
   * Builds the resource groups from the instances and sync groups of all hosts.
   *
   * @param nodes all cluster nodes; those after the hosts have no input file
   * @param nodeAddresses addresses that cannot be virtual IPs
   */
  static List<ImportedGroup> of(
      List<KeepalivedConfig> hosts,
      List<String> nodes,
      Set<IpAddress> nodeAddresses,
      ConntrackdResources conntrackd,
      Remarks remarks) {
    ImportedGroups found = new ImportedGroups(hosts, nodes, nodeAddresses, conntrackd, remarks);
    hosts.forEach(found::addInstancesOf);
    return found.drafts.stream().flatMap(draft -> found.buildGroup(draft).stream()).toList();
  }

  private void addInstancesOf(KeepalivedConfig host) {
    host.syncGroups.forEach(sync -> addSyncGroup(host, sync));
    for (VrrpInstance instance : host.instances) {
      if (draftContaining(instance).isEmpty()) {
        addMember(newDraft(Optional.empty()), instance);
      }
    }
  }

  private Optional<Draft> draftContaining(VrrpInstance instance) {
    return Optional.ofNullable(draftsByIdentity.get(instance.identity));
  }

  private Draft newDraft(Optional<VrrpInstance> sync) {
    drafts.add(new Draft(sync, new ArrayList<>()));
    return drafts.getLast();
  }

  private void addMember(Draft draft, VrrpInstance instance) {
    draft.members().add(instance);
    draftsByIdentity.put(instance.identity, draft);
  }

  private void addSyncGroup(KeepalivedConfig host, VrrpInstance sync) {
    List<VrrpInstance> members = sync.members;
    Optional<Draft> known =
        members.stream().map(this::draftContaining).flatMap(Optional::stream).findFirst();
    Draft draft = known.orElseGet(() -> newDraft(Optional.of(sync)));
    for (VrrpInstance member : members) {
      Optional<Draft> draftOf = draftContaining(member);
      if (draftOf.isEmpty()) {
        addMember(draft, member);
        if (known.isPresent()) {
          remarks.reportDifferent(
              member.place,
              "only %s has %s in sync group %s; it now moves with that group on all nodes",
              host.node,
              member.name,
              sync.name);
        }
      } else if (!draftOf.get().equals(draft)) {
        remarks.reportDifferent(
            sync.place,
            "%s groups %s with %s, but they are separate elsewhere in the input; they"
                + " stay separate",
            sync.name,
            members.getFirst().name,
            member.name);
      }
    }
  }

  private Optional<ImportedGroup> buildGroup(Draft draft) {
    List<VrrpInstance> members = draft.members();
    List<PerNode<VirtualRoute>> routes = RouteResources.of(members, hosts, nodes);
    List<String> resources = collectVirtualIps(draft);
    if (!resources.isEmpty()) {
      conntrackd.resourceFor(withSyncGroups(members)).ifPresent(resources::addFirst);
    }
    if (resources.isEmpty() && (!routes.isEmpty() || hasNotifyCommands(members))) {
      resources.add(nextPlaceholder(members.getFirst()));
    }
    routes.forEach(route -> resources.add(RouteResources.resourceText(route)));
    if (resources.isEmpty()) {
      members.forEach(member ->
          remarks.reportOmitted(
              member.place,
              "%s has no virtual_ipaddress and no notify command, so there"
                  + " is nothing to fail over",
              member.name));
      return Optional.empty();
    }
    NodeRanking rank = rankNodes(members.getFirst());
    for (VrrpInstance member : members) {
      String wanted = rankNodes(member).nodes().getFirst();
      if (!wanted.equals(rank.nodes().getFirst())) {
        remarks.reportDifferent(
            member.place,
            "%s prefers %s, unlike the rest of its sync group; a group has only one"
                + " preferred node",
            member.name,
            wanted);
      }
    }
    members.forEach(this::reportHostsWithoutInstance);
    boolean nopreempt = onAllHosts(members).anyMatch(instance -> !instance.preempts());
    return Optional.of(
        new ImportedGroup(draft.sync(), members, rank, resources, routes, nopreempt));
  }

  private void reportHostsWithoutInstance(VrrpInstance member) {
    for (KeepalivedConfig host : hosts) {
      if (host.sameInstanceAs(member).isEmpty()) {
        remarks.reportDifferent(
            member.place,
            "%s has no instance like %s, but can now take its addresses;"
                + " add that node to the nodes= options of the group's checks,"
                + " commands and routes",
            host.node,
            member.name);
      }
    }
  }

  private Stream<VrrpInstance> onAllHosts(List<VrrpInstance> members) {
    return hosts.stream().flatMap(host -> instancesOn(members, host).stream());
  }

  /** Returns this host's definitions of the instances. */
  static List<VrrpInstance> instancesOn(List<VrrpInstance> members, KeepalivedConfig host) {
    return members.stream().flatMap(member -> host.sameInstanceAs(member).stream()).toList();
  }

  private boolean hasNotifyCommands(List<VrrpInstance> members) {
    return withSyncGroups(members).anyMatch(instance -> !instance.notifications.isEmpty());
  }

  /** The definitions of the instances and of their sync groups, on all hosts. */
  private Stream<VrrpInstance> withSyncGroups(List<VrrpInstance> members) {
    Stream<VrrpInstance> syncGroups =
        hosts.stream().flatMap(host -> syncGroupOn(members, host).stream());
    return Stream.concat(syncGroups, onAllHosts(members));
  }

  /** A group without a virtual IP needs another first resource, which names it. */
  private String nextPlaceholder(VrrpInstance first) {
    remarks.note(
        first.place,
        "%s has no virtual_ipaddress: it gets a placeholder resource (Delay), and its"
            + " notify commands run as before. For a cloud provider's floating IP,"
            + " use the floatip resource, which also verifies the assignment",
        first.name);
    placeholders++;
    return ImportedGroup.PLACEHOLDER + "0".repeat(placeholders);
  }

  /** Returns the group's virtual IPs from all hosts, without duplicates. */
  private List<String> collectVirtualIps(Draft draft) {
    List<String> resources = new ArrayList<>();
    for (VrrpInstance member : draft.members()) {
      for (KeepalivedConfig host : hosts) {
        for (VirtualAddress address :
            host.sameInstanceAs(member).map(i -> i.addresses).orElse(List.of())) {
          Taken own = new Taken(address, host);
          Taken earlier = firstDefinitions.putIfAbsent(address.address(), own);
          if (nodeAddresses.contains(address.address())) {
            reportNodeAddress(address);
          } else if (earlier == null) {
            resources.add(address.toResourceText());
            if (!host.sameInstanceAs(member).equals(Optional.of(member))) {
              remarks.reportDifferent(
                  address.place(),
                  "%s: only %s has this virtual IP in %s; it is now part of the"
                      + " group on all nodes",
                  address.address().text(),
                  host.node,
                  member.name);
            }
          } else {
            reportDuplicateAddress(own, earlier);
          }
        }
      }
    }
    return resources;
  }

  private void reportNodeAddress(VirtualAddress address) {
    remarks.reportOmitted(
        address.place(),
        "%s is also a node's own address, according to unicast_peer or unicast_src_ip, and"
            + " moving it would disconnect that node; use an unassigned address as the"
            + " virtual IP, or correct those lines, and import again",
        address.address().compressed());
  }

  private void reportDuplicateAddress(Taken own, Taken earlier) {
    VirtualAddress address = own.address();
    VirtualAddress first = earlier.address();
    boolean sameHost = own.host() == earlier.host();
    if (sameHost || !address.hasSameOptions(first)) {
      remarks.reportDifferent(
          address.place(),
          "%s: also defined on line %d%s, as %s; that definition is used",
          address.toResourceText(),
          first.place().line(),
          sameHost ? "" : " of " + first.place().file(),
          first.toResourceText());
    }
  }

  /** Returns the vrrp_sync_group that contains the group's instances on this host. */
  static Optional<VrrpInstance> syncGroupOn(List<VrrpInstance> members, KeepalivedConfig host) {
    return instancesOn(members, host).stream().flatMap(it -> it.syncGroup.stream()).findFirst();
  }

  private NodeRanking rankNodes(VrrpInstance instance) {
    record Candidate(String node, int priority, boolean master, int total) {}
    List<Candidate> known = new ArrayList<>();
    for (KeepalivedConfig host : hosts) {
      for (VrrpInstance own : instancesOn(List.of(instance), host)) {
        int total = own.healthyTotal();
        known.add(new Candidate(host.node, own.priorityAt(total), own.master, total));
      }
    }
    known.sort(
        Comparator.comparingInt(Candidate::priority)
            .thenComparing(Candidate::master)
            .thenComparingInt(Candidate::total)
            .reversed());
    List<String> order = new ArrayList<>(known.stream().map(Candidate::node).toList());
    nodes.stream().filter(node -> !order.contains(node)).forEach(order::add);
    if (known.size() > 1) {
      int priorityGap = known.get(0).priority() - known.get(1).priority();
      return new NodeRanking(order, Optional.of(priorityGap));
    }
    if (hosts.size() == 1 && instance.isProbablyBackup()) {
      order.addLast(order.removeFirst());
    }
    return new NodeRanking(order, Optional.empty());
  }
}
