package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.AuthKeys;
import heartbeat4j.config.model.Directive;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.tools.agent.DaemonView;
import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeFiles;
import heartbeat4j.tools.agent.NodeNetwork;
import heartbeat4j.tools.remote.HaCommands;
import heartbeat4j.tools.remote.NodeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Removes a member: stops it, waits for the takeover, and only then changes the member list. */
public record NodeRemoval(Coordinator coordinator, String name, boolean force) {
  public void run() {
    List<String> names = coordinator.members().stream().filter(it -> !it.equals(name)).toList();
    if (names.isEmpty()) {
      throw new NodeException(name + " is the only member; stop heartbeat instead");
    }
    List<ClusterNode> nodes = coordinator.lockAll(names);
    ConfigSource.requireSameMembers(nodes, names, Set.of(name));
    boolean isLocal = coordinator.local().name.equals(name);
    if (isLocal || nodes.stream().anyMatch(this::listsDepartingNode)) {
      remove(nodes, reachDepartingNode(nodes));
    } else {
      retireFormerMember(names);
      coordinator.printNothingToDo(
          name + " is not a member; the members are " + String.join(", ", names));
    }
    if (nodes.stream().allMatch(it -> it.daemon.isPresent())) {
      new Convergence(coordinator, nodes).awaitNewMembers();
    }
  }

  /** A node that was removed as dead may only have been cut off, and still run the groups. */
  void retireFormerMember(List<String> members) {
    ClusterNode host;
    try {
      host = coordinator.connect(name);
    } catch (NodeException e) {
      coordinator.print(e.getMessage());
      coordinator.print(
          "warning: if " + name + " was a member, make sure that heartbeat is off there");
      return;
    }
    host.present.putAll(host.files.read(ClusterNode.THREE_FILES));
    if (!host.present.get(ConfigFiles.HA_CF).exists()) {
      discardRemainingState(host, members);
      return;
    }
    if (HaCfText.of(host.presentText(ConfigFiles.HA_CF)).members().stream()
        .noneMatch(members::contains)) {
      return;
    }
    if (keysOf(host).stream().noneMatch(keysOf(coordinator.local())::contains)) {
      coordinator.print(
          "warning: "
              + name
              + " lists these members, but has another key; if it was a member,"
              + " stop and disable heartbeat there");
      return;
    }
    coordinator.lock(host);
    coordinator.print(
        name + ": it has this cluster's files; heartbeat will be stopped and disabled");
    coordinator.confirm();
    stop(host);
    retireFiles(host);
    new ClusterState(host).discard(coordinator);
  }

  /** An interrupted removal, or one by version 4.2.0, has taken only its configuration. */
  private void discardRemainingState(ClusterNode host, List<String> members) {
    if (new ClusterState(host).formerPeers().stream().noneMatch(members::contains)) {
      return;
    }
    coordinator.lock(host);
    if (host.daemon.isEmpty()) {
      coordinator.print(name + ": its state from this cluster will be discarded");
      coordinator.confirm();
      new ClusterState(host).discard(coordinator);
    }
  }

  private static List<AuthKeys.Key> keysOf(ClusterNode node) {
    return KeyFile.parse(node.presentText(ConfigFiles.AUTHKEYS))
        .map(AuthKeys::keys)
        .orElse(List.of());
  }

  private void stop(ClusterNode departing) {
    departing.control.disableAndStop();
    coordinator.print(name + ": stopped heartbeat");
  }

  boolean listsDepartingNode(ClusterNode node) {
    return HaCfText.of(node.presentText(ConfigFiles.HA_CF)).members().contains(name)
        || node.daemon.filter(it -> it.members().contains(name)).isPresent();
  }

  /** Empty if it is dead, or no longer has this cluster's files. */
  Optional<ClusterNode> reachDepartingNode(List<ClusterNode> nodes) {
    ClusterNode departing;
    try {
      departing = coordinator.connect(name);
    } catch (NodeException e) {
      if (sendsHeartbeatsTo(nodes)) {
        throw new NodeException(
            e.getMessage()
                + "\n"
                + name
                + " still sends heartbeats; stop heartbeat there or power it"
                + " off, and run the command again\nnothing was changed");
      }
      Optional<String> doubt =
          force ? Optional.empty() : new DeathCheck(coordinator, nodes, name).findDoubt(e);
      if (doubt.isPresent()) {
        throw new NodeException(
            ("%s\n%s may still run groups: %s; repair the login or power it off, and"
                    + " run the command again; --force treats it as dead\nnothing was changed")
                .formatted(e.getMessage(), name, doubt.get()));
      }
      coordinator.print(e.getMessage());
      warnOfReturn();
      return Optional.empty();
    }
    coordinator.lock(departing);
    List<String> members = departing.membersInEffect();
    return Optional.of(departing)
        .filter(_ -> members.isEmpty() || nodes.stream().anyMatch(it -> members.contains(it.name)));
  }

  boolean sendsHeartbeatsTo(List<ClusterNode> nodes) {
    return nodes.stream()
        .flatMap(it -> it.control.status().stream())
        .anyMatch(it -> it.silentMillis().containsKey(name));
  }

  void warnOfReturn() {
    coordinator.print(
        "warning: "
            + name
            + " is treated as dead; make sure that it never starts heartbeat"
            + " again with its old ha.cf");
  }

  private void remove(List<ClusterNode> nodes, Optional<ClusterNode> departing) {
    requireAllOrNoneRunning(nodes, departing.flatMap(it -> it.daemon).isPresent());
    coordinator.refuseUnlessForced(findContactRisks(nodes, departing), force);
    ReplicatedDatabases databases = new ReplicatedDatabases(coordinator, nodes);
    coordinator.refuseUnlessForced(
        databases.findRisks(nodes.stream().map(it -> it.name).toList()), force);
    ConfigSource.all(coordinator).offerTo(nodes);
    NodeNetwork network = departing.map(it -> it.network).orElse(new NodeNetwork(name, List.of()));
    List<NodeNetwork> remaining = nodes.stream().map(it -> it.network).toList();
    nodes.forEach(node ->
        node.edit(
            ConfigFiles.HA_CF, text -> MemberEdits.remove(text, node.network, network, remaining)));
    ClusterNode first = nodes.getFirst();
    reassignGroups(nodes, first.daemon);
    Rollout rollout = new Rollout(coordinator, nodes);
    rollout.printDifferences();
    List<String> risks = new ArrayList<>();
    validate(rollout, risks)
        .guarantee()
        .filter(_ -> nodes.size() > 1)
        .ifPresent(it -> coordinator.print(it.describe(nodes.size())));
    risks.forEach(it -> coordinator.print("warning: " + it));
    List<String> refusals = new ArrayList<>(new ChangeReview(coordinator, nodes).run());
    refusals.addAll(new UnrelatedEdits(coordinator, List.of(network), remaining).findRisks(nodes));
    coordinator.refuseUnlessForced(refusals, force);
    confirmAndEvacuate(nodes, departing);
    if (first.daemon.isPresent()) {
      reassignGroups(nodes, first.control.status());
    }
    retireDuring(departing, rollout::run);
  }

  private NodeFiles.Validation validate(Rollout rollout, List<String> risks) {
    try {
      return rollout.validate(risks);
    } catch (NodeException e) {
      if (leavesEnoughMembers(coordinator.local(), name)) {
        throw e;
      }
      throw new NodeException(
          e.kind(),
          ("%s\n"
                  + "too few members would remain; run ha node replace %s NEW; the new host may"
                  + " have the same name")
              .formatted(e.getMessage(), name));
    }
  }

  /** Only selects advice; the validation of the files decides. */
  static boolean leavesEnoughMembers(ClusterNode node, String departing) {
    HaCfText file = HaCfText.of(node.presentText(ConfigFiles.HA_CF));
    long members = file.members().stream().filter(it -> !it.equals(departing)).count();
    long witnesses =
        file.namesOf(Directive.WITNESS).stream().filter(it -> !it.equals(departing)).count();
    return (witnesses == 0 || members - witnesses >= 2)
        && (members >= 3 || !file.namesOf(Directive.SELF_FENCE).contains("watchdog"));
  }

  /** Asks the operator, stops the departing node, and waits until its groups run on these nodes. */
  void confirmAndEvacuate(List<ClusterNode> nodes, Optional<ClusterNode> departing) {
    ReplicatedDatabases databases = new ReplicatedDatabases(coordinator, nodes);
    databases.requireCommitsElsewhere(name);
    departing.ifPresent(this::requireTakeoverPossible);
    boolean mayBeNeeded = departing.filter(this::canRunGroups).isPresent();
    departing.filter(_ -> mayBeNeeded).ifPresent(this::requireNoGroupDown);
    departing.ifPresent(_ -> coordinator.print(name + ": heartbeat will be stopped and disabled"));
    coordinator.confirm();
    // The operator may have taken minutes to answer.
    databases.requireCommitsElsewhere(name);
    if (!force) {
      coordinator.refuseUnlessForced(findContactRisks(nodes, departing), false);
    }
    if (departing.isEmpty() && sendsHeartbeatsTo(nodes)) {
      throw new NodeException(
          name + " sends heartbeats again\nnothing was changed; run the command again");
    }
    departing.ifPresent(this::stop);
    if (nodes.getFirst().daemon.isPresent()) {
      coordinator.print("Waiting until no group is left on " + name);
      Convergence takeover = new Convergence(coordinator, nodes);
      (mayBeNeeded && !force ? takeover : takeover.exceptGroupsThatDidNotRun())
          .awaitTakeoverFrom(name);
    }
    if (mayBeNeeded) {
      databases.printRemainsOn(name);
    }
  }

  /** Changes the member list with the rollout, and takes the departing node's files and state. */
  void retireDuring(Optional<ClusterNode> departing, Runnable rollout) {
    // This node keeps its files to the end, because a repeated command needs them.
    departing.filter(it -> !it.equals(coordinator.local())).ifPresent(this::retireFiles);
    rollout.run();
    departing.filter(coordinator.local()::equals).ifPresent(this::retireFiles);
    // Only now, because the node needs its state for as long as it may return as a member.
    departing.ifPresent(it -> new ClusterState(it).discard(coordinator));
  }

  /** A change of the members needs their agreement, and no group starts until it is complete. */
  static void requireAllOrNoneRunning(List<ClusterNode> nodes, boolean anotherRuns) {
    if (anotherRuns || nodes.stream().anyMatch(it -> it.daemon.isPresent())) {
      for (ClusterNode node : nodes) {
        if (node.daemon.isEmpty()) {
          throw node.failure(
              "heartbeat is not running; start it before you change the members\n"
                  + "nothing was changed");
        }
      }
    }
  }

  /**
   * The departing node may be the deciding voter. Even if it is not, or is dead, the remaining
   * nodes can agree on the new list only if they all exchange heartbeats.
   */
  List<String> findContactRisks(List<ClusterNode> nodes, Optional<ClusterNode> departing) {
    Optional<String> obstacle =
        departing.filter(it -> it.daemon.isPresent()).flatMap(it -> it.control.removalObstacle());
    if (obstacle.isPresent()) {
      return List.of("if %s stopped, %s".formatted(name, obstacle.get()));
    }
    String risk =
        "%s receives no heartbeats from %s, so they could not run the cluster without %s;"
            + " repair that link first";
    List<String> risks = new ArrayList<>();
    for (ClusterNode node : nodes) {
      Optional<DaemonView> view = node.control.status();
      for (ClusterNode peer : nodes) {
        if (!peer.equals(node)
            && view.filter(it -> !it.silentMillis().containsKey(peer.name)).isPresent()) {
          risks.add(risk.formatted(node.name, peer.name, name));
        }
      }
    }
    return List.copyOf(risks);
  }

  private boolean canRunGroups(ClusterNode departing) {
    HaCfText file = HaCfText.of(departing.presentText(ConfigFiles.HA_CF));
    return file.members().contains(name) && !file.namesOf(Directive.WITNESS).contains(name);
  }

  private void requireNoGroupDown(ClusterNode departing) {
    String risk = "%s: group %s is down, and may need this node; repair or disable the group";
    coordinator.refuseUnlessForced(
        departing.daemon.stream()
            .flatMap(it -> it.groups().stream())
            .filter(it -> it.state() == GroupStatus.STOPPED || it.state() == GroupStatus.FAILED)
            .map(it -> risk.formatted(name, it.name()))
            .toList(),
        force);
  }

  private void requireTakeoverPossible(ClusterNode departing) {
    List<DaemonView.Placed> groups =
        departing.daemon.stream()
            .flatMap(it -> it.groups().stream())
            .filter(it -> it.nodes().contains(name))
            .toList();
    for (DaemonView.Placed group : groups) {
      if (group.state() == GroupStatus.MAINTENANCE || group.state() == GroupStatus.BLOCKED) {
        throw departing.failure(
            "group %s cannot move in the state %s; see ha status"
                .formatted(group.name(), OpenEnum.textOf(group.state())));
      }
    }
    if (!groups.isEmpty()) {
      HaCommands.Output plan = departing.ha("plan", "--standby", name);
      coordinator.print(plan.text());
      if (plan.exit() != 0) {
        throw departing.failure(
            "its groups may have nowhere to run; move them with ha move, or stop"
                + " them with ha disable");
      }
    }
  }

  /** Assigns the departing node's lines to the nodes that run them, so that they move only once. */
  private void reassignGroups(List<ClusterNode> nodes, Optional<DaemonView> status) {
    HaCfText file = HaCfText.of(nodes.getFirst().wanted.get(ConfigFiles.HA_CF).text());
    String fallback =
        file.members().stream()
            .filter(it -> !file.namesOf(Directive.WITNESS).contains(it))
            .findFirst()
            .orElse(name);
    Function<String, Optional<String>> owner =
        group ->
            status.stream()
                .flatMap(it -> it.groups().stream())
                .filter(it -> it.name().equals(group))
                .flatMap(it -> it.nodes().stream())
                .filter(it -> !it.equals(name))
                .findFirst();
    String text =
        MemberEdits.reassign(
            coordinator.local().presentText(ConfigFiles.HARESOURCES),
            name,
            owner,
            fallback,
            nodes.size() > 2);
    nodes.forEach(it -> it.edit(ConfigFiles.HARESOURCES, _ -> text));
  }

  /** With its old files, the host could take the groups if anything started heartbeat there. */
  private void retireFiles(ClusterNode departing) {
    departing.files.install(
        departing.present,
        ClusterNode.THREE_FILES.stream()
            .collect(Collectors.toMap(it -> it, _ -> NodeFile.MISSING)));
    coordinator.print(name + ": moved ha.cf, haresources and authkeys to its backup directory");
  }
}
