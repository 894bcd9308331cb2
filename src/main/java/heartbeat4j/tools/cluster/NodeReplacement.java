package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.Directive;
import heartbeat4j.tools.agent.NodeFiles;
import heartbeat4j.tools.agent.NodeNetwork;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Gives the place of a member to another host, with the checks and steps of {@link NodeRemoval} and
 * {@link NodeAddition}. The old node stops first, and the member list then changes once. A list in
 * between would either be too short for a witness or {@code self_fence}, or need the vote of the
 * untried host to keep the groups running.
 */
public final class NodeReplacement {
  private final Coordinator coordinator;
  private final String oldName;
  private final String newName;
  private final boolean force;
  private final NodeRemoval removal;

  /**
   * The hosts that take part.
   *
   * @param staying the members of both lists that were reached
   * @param offline the members of both lists that are dead
   */
  private record Hosts(List<ClusterNode> staying, ClusterNode newcomer, List<String> offline) {
    List<ClusterNode> all() {
      return Stream.concat(staying.stream(), Stream.of(newcomer)).toList();
    }

    List<NodeNetwork> networks() {
      return Stream.concat(
              all().stream().map(it -> it.network),
              offline.stream().map(it -> new NodeNetwork(it, List.of())))
          .toList();
    }
  }

  public NodeReplacement(Coordinator coordinator, String oldName, String newName, boolean force) {
    this.coordinator = coordinator;
    this.oldName = oldName;
    this.newName = newName;
    this.force = force;
    removal = new NodeRemoval(coordinator, oldName, force);
  }

  public void run() {
    List<String> names = futureMembers();
    List<String> witnesses =
        HaCfText.of(coordinator.local().presentText(ConfigFiles.HA_CF)).namesOf(Directive.WITNESS);
    boolean witness = witnesses.contains(oldName) || witnesses.contains(newName);
    NodeAddition addition = new NodeAddition(coordinator, newName, witness, force);
    Hosts hosts = lockHosts(names);
    // False for a host with the same name, and if an interrupted command has changed the list.
    boolean departs =
        !oldName.equals(newName)
            && Stream.concat(Stream.of(coordinator.local()), hosts.staying.stream())
                .anyMatch(removal::listsDepartingNode);
    if (departs) {
      requireNewcomerIsNoMember(hosts);
    } else if (!oldName.equals(newName)) {
      coordinator.print("%s is not a member, and %s already is one".formatted(oldName, newName));
      removal.retireFormerMember(names);
    }
    ConfigSource.requireSameMembers(hosts.staying, names, Set.copyOf(List.of(oldName, newName)));
    addition.requireReady(hosts.staying, hosts.newcomer, names);
    Optional<ClusterNode> departing = departs ? reachOldNode(hosts) : Optional.empty();
    replace(addition, hosts, departing, departs);
  }

  private List<String> futureMembers() {
    List<String> members = coordinator.members();
    if (!members.contains(oldName) && !members.contains(newName)) {
      throw new NodeException(
          ("%s is not a member; the members are %s\n"
                  + "nothing was changed; to add a host, run ha node add %s")
              .formatted(oldName, String.join(", ", members), newName));
    }
    List<String> names =
        members.stream().map(it -> it.equals(oldName) ? newName : it).distinct().toList();
    if (names.size() == 1) {
      throw new NodeException(
          "no other member would stay to run the groups\n"
              + "nothing was changed; use ha node add and ha node remove");
    }
    return names;
  }

  /** Further dead members are left behind, or none of them could be replaced first. */
  private Hosts lockHosts(List<String> names) {
    ReachedMembers reached = new ReachedMembers(coordinator);
    reached.connect(names);
    Map<String, NodeException> failures = reached.failuresAmong(names);
    List<ClusterNode> staying =
        reached.all().stream().filter(it -> !it.name.equals(newName)).toList();
    if (!failures.isEmpty()) {
      if (failures.containsKey(newName) || 2 * staying.size() <= names.size()) {
        throw new AbsentMembers(coordinator, failures).refusal();
      }
      new OfflineMembers(coordinator, reached.all(), failures).requireOff(force);
    }
    return new Hosts(staying, coordinator.connect(newName), List.copyOf(failures.keySet()));
  }

  /** This node's ha.cf may list both, because the operator has added a fence device to it. */
  private void requireNewcomerIsNoMember(Hosts hosts) {
    Predicate<ClusterNode> listsBoth =
        it -> it.membersInEffect().containsAll(List.of(oldName, newName));
    if (hosts.staying.stream()
        .filter(listsBoth)
        .anyMatch(it -> it.daemon.isPresent() || listsBoth.test(hosts.newcomer))) {
      throw new NodeException(
          "%s is already a member\nnothing was changed; name another host, or run ha node remove %s"
              .formatted(newName, oldName));
    }
  }

  private Optional<ClusterNode> reachOldNode(Hosts hosts) {
    if (hosts.staying.stream().anyMatch(it -> hasNewcomerAtOldAddresses(it, hosts))
        && !removal.sendsHeartbeatsTo(hosts.staying)) {
      coordinator.print("%s has the address of %s".formatted(newName, oldName));
      removal.warnOfReturn();
      return Optional.empty();
    }
    return removal.reachDepartingNode(hosts.all());
  }

  /** A login to the old node would then reach the new host, and make the old one seem alive. */
  private boolean hasNewcomerAtOldAddresses(ClusterNode member, Hosts hosts) {
    if (member.loaded.isEmpty() || !member.membersInEffect().contains(oldName)) {
      return false;
    }
    List<String> addresses =
        HaCfText.of(member.loaded.get(ConfigFiles.HA_CF).text())
            .unicastDestinationsExcept(hosts.staying.stream().map(it -> it.network).toList());
    return !addresses.isEmpty() && addresses.stream().allMatch(hosts.newcomer.network::isNamedBy);
  }

  private void replace(
      NodeAddition addition, Hosts hosts, Optional<ClusterNode> departing, boolean departs) {
    NodeRemoval.requireAllOrNoneRunning(
        hosts.staying, departing.flatMap(it -> it.daemon).isPresent());
    List<String> risks = new ArrayList<>(removal.findContactRisks(hosts.staying, departing));
    risks.addAll(
        new ReplicatedDatabases(coordinator, hosts.staying)
            .findRisks(hosts.networks().stream().map(NodeNetwork::name).toList()));
    NodeNetwork old = departing.map(it -> it.network).orElse(new NodeNetwork(oldName, List.of()));
    prepareFiles(addition, hosts, old, risks);
    risks.addAll(
        new UnrelatedEdits(coordinator, List.of(old, hosts.newcomer.network), hosts.networks())
            .findRisks(hosts.newcomer.daemon.isPresent() ? hosts.all() : hosts.staying));
    Optional<ClusterState> obsolete =
        addition.findObsoleteState(hosts.staying, hosts.newcomer, risks);
    NodeFiles.Validation verdict = addition.review(hosts.all(), hosts.newcomer, risks);
    reviewOfflineMembers(hosts, verdict, departs);
    if (departs) {
      reviewLinesOfOldNode(hosts, addition.witness(), risks);
    }
    coordinator.refuseUnlessForced(risks, force);
    if (departs) {
      removal.confirmAndEvacuate(hosts.staying, departing);
    } else {
      addition.confirm(hosts.all());
    }
    obsolete.ifPresent(it -> it.discard(coordinator));
    try {
      removal.retireDuring(departing, () -> addition.rollOut(hosts.all(), hosts.newcomer, verdict));
    } catch (NodeException e) {
      throw new NodeException(
          e.kind(),
          "%s\n%s stays stopped; to complete the change, run ha node replace %2$s %s again"
              .formatted(e.getMessage(), oldName, newName));
    }
    addition.awaitResult(hosts.all(), verdict);
  }

  /** The old node's links go last, because the new node's are derived from them. */
  private void prepareFiles(
      NodeAddition addition, Hosts hosts, NodeNetwork old, List<String> risks) {
    ConfigSource source = ConfigSource.all(coordinator);
    source.offerTo(hosts.staying);
    // This node is the source of the newcomer's files, even if it is the old node.
    List<ClusterNode> edited =
        Stream.concat(Stream.of(coordinator.local()), hosts.staying.stream())
            .filter(it -> !it.equals(hosts.newcomer))
            .distinct()
            .toList();
    for (ClusterNode node : edited) {
      node.edit(ConfigFiles.HA_CF, text -> MemberEdits.listAlongside(text, oldName, newName));
      node.edit(ConfigFiles.HARESOURCES, text -> MemberEdits.renameOwner(text, oldName, newName));
    }
    addition.addToFiles(source, edited, hosts.newcomer, risks);
    if (!oldName.equals(newName)) {
      for (ClusterNode node : hosts.all()) {
        node.edit(
            ConfigFiles.HA_CF,
            text -> MemberEdits.remove(text, node.network, old, hosts.networks()));
      }
    }
  }

  private void reviewOfflineMembers(Hosts hosts, NodeFiles.Validation verdict, boolean departs) {
    if (hosts.offline.isEmpty() || !departs) {
      return;
    }
    String names = String.join(", ", hosts.offline);
    if (!verdict.needsMajority()) {
      throw new NodeException(
          ("with quorum off, all members that stay must agree\n"
                  + "nothing was changed; start %s, or see \"Change the members by hand\" in the"
                  + " manual")
              .formatted(names));
    }
    coordinator.print(
        ("warning: the old member list stays on the offline %s; once heartbeat starts"
                + " there, no group starts or fails over until you run ha apply")
            .formatted(names));
  }

  private void reviewLinesOfOldNode(Hosts hosts, boolean witness, List<String> risks) {
    SuccessorFencing fencing = new SuccessorFencing(oldName, newName);
    for (ClusterNode node : hosts.staying) {
      HaCfText file = HaCfText.of(node.wanted.get(ConfigFiles.HA_CF).text());
      if (!witness) {
        var before = node.loaded.isEmpty() ? node.present : node.loaded;
        fencing
            .findRisks(HaCfText.of(before.get(ConfigFiles.HA_CF).text()), file)
            .forEach(it -> risks.add(node.name + ": " + it));
        fencing
            .findWarnings(file)
            .forEach(it -> coordinator.print("warning: " + node.name + ": " + it));
      }
      List<String> unknown = file.unicastDestinationsExcept(hosts.networks());
      if (!unknown.isEmpty()) {
        coordinator.print(
            "%s: keeps the ucast lines for %s; delete any of %s later, and run ha apply"
                .formatted(node.name, String.join(", ", unknown), oldName));
      }
    }
  }
}
