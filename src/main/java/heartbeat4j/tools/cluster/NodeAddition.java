package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.Guarantee;
import heartbeat4j.tools.agent.NodeFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Adds a node or a witness, in the order that the ownership protocol requires. */
public record NodeAddition(Coordinator coordinator, String name, boolean witness, boolean force) {
  public void run() {
    List<String> names =
        Stream.concat(coordinator.members().stream(), Stream.of(name)).distinct().toList();
    List<ClusterNode> nodes = coordinator.lockAll(names);
    ClusterNode newcomer = coordinator.connect(name);
    List<ClusterNode> members = withoutNewcomer(nodes);
    ConfigSource.requireSameMembers(members, names, Set.of(name));
    requireReady(members, newcomer, names);
    List<String> risks =
        new ArrayList<>(new ReplicatedDatabases(coordinator, members).findRisks(names));
    ConfigSource source = ConfigSource.all(coordinator);
    source.offerTo(members);
    addToFiles(source, members, newcomer, risks);
    risks.addAll(
        new UnrelatedEdits(
                coordinator,
                List.of(newcomer.network),
                members.stream().map(it -> it.network).toList())
            .findRisks(newcomer.daemon.isPresent() ? nodes : members));
    Optional<ClusterState> obsolete = findObsoleteState(members, newcomer, risks);
    NodeFiles.Validation verdict = review(nodes, newcomer, risks);
    coordinator.refuseUnlessForced(risks, force);
    confirm(nodes);
    obsolete.ifPresent(it -> it.discard(coordinator));
    rollOut(nodes, newcomer, verdict);
    awaitResult(nodes, verdict);
  }

  private List<ClusterNode> withoutNewcomer(List<ClusterNode> nodes) {
    return nodes.stream().filter(it -> !it.name.equals(name)).toList();
  }

  private boolean isClusterRunning(List<ClusterNode> nodes) {
    return withoutNewcomer(nodes).stream().anyMatch(it -> it.daemon.isPresent());
  }

  /** Shows and validates the wanted files, and inspects the newcomer, which is one of the nodes. */
  NodeFiles.Validation review(List<ClusterNode> nodes, ClusterNode newcomer, List<String> risks) {
    List<ClusterNode> members = withoutNewcomer(nodes);
    new Rollout(coordinator, members).printDifferences();
    NodeFiles.Validation verdict = new Rollout(coordinator, nodes).validate(risks);
    Guarantee guarantee = verdict.guarantee().orElseThrow();
    if (lacksFenceDevice(members, guarantee)) {
      risks.add(
          name
              + ": it has no fence device, which the cluster needs to protect"
              + " storage; add the node and its device to ha.cf here,"
              + " and run the command again");
    }
    risks.addAll(new ChangeReview(coordinator, nodes).run());
    if (isClusterRunning(nodes)) {
      risks.addAll(StartCheck.risksOfJoining(newcomer));
      risks.addAll(new FirewallCheck(coordinator, nodes).findRisks());
    }
    return verdict;
  }

  void confirm(List<ClusterNode> nodes) {
    if (new Rollout(coordinator, nodes).isRunningEverywhere()) {
      coordinator.printNothingToDo(name + " is a member");
    }
    coordinator.confirm();
  }

  void rollOut(List<ClusterNode> nodes, ClusterNode newcomer, NodeFiles.Validation verdict) {
    if (!isClusterRunning(nodes)) {
      new Rollout(coordinator, nodes).run();
    } else if (verdict.needsMajority()) {
      new Rollout(coordinator, nodes).runWithStartOf(List.of(newcomer));
    } else {
      // The newcomer could fence members that do not list it. It gets its files only now,
      // because a reboot would start it.
      List<ClusterNode> members = withoutNewcomer(nodes);
      new Rollout(coordinator, members).run();
      if (!nodes.contains(coordinator.local())) {
        // A node that replaces itself has no record of this change to pass on.
        coordinator.setSource(members.getFirst(), false);
      }
      new Rollout(coordinator, List.of(newcomer)).runWithStartOf(List.of(newcomer));
    }
  }

  void awaitResult(List<ClusterNode> nodes, NodeFiles.Validation verdict) {
    if (!isClusterRunning(nodes)) {
      coordinator.print("The cluster is not running, so " + name + " was not started");
      return;
    }
    new Convergence(coordinator, nodes).awaitNewMembers();
    coordinator.print("\n" + verdict.guarantee().orElseThrow().describe(nodes.size()));
    new ReplicatedDatabases(coordinator, nodes).printNextStepFor(coordinator.connect(name));
  }

  /**
   * The newcomer's state, if it belongs to another cluster, or to a membership that has ended. A
   * node that is still a member keeps it: its ledger may have promises that the others rely on.
   */
  Optional<ClusterState> findObsoleteState(
      List<ClusterNode> members, ClusterNode newcomer, List<String> risks) {
    if (newcomer.daemon.isPresent() || members.isEmpty()) {
      return Optional.empty();
    }
    ClusterState state = new ClusterState(newcomer);
    List<String> peers = state.formerPeers();
    List<String> unknown = new ArrayList<>(peers);
    members.forEach(it -> unknown.remove(it.name));
    boolean hasKey = hasClusterKey(newcomer);
    boolean foreign = unknown.equals(peers) && !(hasKey && peers.isEmpty());
    if (!state.isEmpty() && (foreign || members.stream().allMatch(this::runsWithoutNewcomer))) {
      coordinator.print(name + ": its state from a former cluster will be discarded");
      return Optional.of(state);
    }
    if (!hasKey && !unknown.isEmpty()) {
      risks.add(
          ("%s: it remembers a cluster with %s, which may prevent all starts; if that"
                  + " was another cluster, delete %s there")
              .formatted(name, String.join(", ", unknown), state.ledgerPath()));
    }
    return Optional.empty();
  }

  /** Whether the member has completed the change to a list without the newcomer. */
  private boolean runsWithoutNewcomer(ClusterNode member) {
    return member
        .daemon
        .filter(it -> !it.members().contains(name) && it.differences().isEmpty())
        .isPresent();
  }

  private boolean hasClusterKey(ClusterNode newcomer) {
    return newcomer
        .presentText(ConfigFiles.AUTHKEYS)
        .equals(coordinator.local().presentText(ConfigFiles.AUTHKEYS));
  }

  private boolean lacksFenceDevice(List<ClusterNode> members, Guarantee guarantee) {
    if (!guarantee.protectsStorage()) {
      return members.stream()
          .flatMap(it -> it.files.validate(Map.of()).guarantee().stream())
          .anyMatch(Guarantee::protectsStorage);
    }
    return !witness
        && members.stream()
            .map(it ->
                HaCfText.of(it.wanted.get(ConfigFiles.HA_CF).text()).namesOf(Directive.FENCE_AGENT))
            .anyMatch(words -> !words.isEmpty() && !words.contains(name));
  }

  void requireReady(List<ClusterNode> members, ClusterNode newcomer, List<String> names) {
    NodeRemoval.requireAllOrNoneRunning(members, newcomer.daemon.isPresent());
    if (newcomer
        .daemon
        .filter(it -> !Set.copyOf(it.members()).equals(Set.copyOf(names)))
        .isPresent()) {
      throw newcomer.failure(
          "heartbeat runs there with other members; remove the host from that cluster first");
    }
    HaCfText file = HaCfText.of(coordinator.local().presentText(ConfigFiles.HA_CF));
    if (file.members().contains(name)
        && witness != file.namesOf(Directive.WITNESS).contains(name)) {
      throw newcomer.failure(
          witness
              ? "ha.cf lists it as a node; to change its role, edit ha.cf and run ha apply"
              : "ha.cf lists it as a witness; add --witness, or to change its role,"
                  + " edit ha.cf and run ha apply");
    }
  }

  /** Edits the files that the source has offered to the members, and derives the newcomer's. */
  void addToFiles(
      ConfigSource source, List<ClusterNode> members, ClusterNode newcomer, List<String> risks) {
    members.forEach(node ->
        node.edit(
            ConfigFiles.HA_CF,
            text -> MemberEdits.add(text, node.network, newcomer.network, witness)));
    if (newcomer.equals(coordinator.local())) {
      return;
    }
    boolean hasClusterKey = hasClusterKey(newcomer);
    source.offerTo(
        newcomer, HaCfText.of(hasClusterKey ? newcomer.presentText(ConfigFiles.HA_CF) : ""));
    List<String> overwritten = newcomer.overwrittenFiles();
    if (!hasClusterKey && !overwritten.isEmpty()) {
      risks.add(name + ": its own " + String.join(", ", overwritten) + " would be replaced");
    }
    if (!newcomer.changedFiles().isEmpty()) {
      coordinator.print(
          name + ": gets " + ConfigText.printable(String.join(", ", newcomer.changedFiles())));
    }
  }
}
