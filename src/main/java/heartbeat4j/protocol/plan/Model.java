package heartbeat4j.protocol.plan;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.FenceDevice;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.policy.VoteLease;
import heartbeat4j.protocol.model.policy.WatchdogTiming;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.AdminState;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.protocol.model.step.RequestId;
import heartbeat4j.protocol.ownership.ClusterSnapshot;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Claim;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Member;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Presence;
import heartbeat4j.protocol.ownership.OwnershipState;
import heartbeat4j.protocol.resources.GroupRunner;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Brings a {@link ModelCluster} into the state of a snapshot, and applies a change to it. All nodes
 * start as after a daemon restart, with their groups running; those that are down then fail.
 */
final class Model {
  private final ClusterSnapshot snapshot;
  private final ModelCluster cluster;
  private final ModelHost local;

  private Model(ClusterSnapshot snapshot, BooleanSupplier timedOut) {
    this.snapshot = snapshot;
    this.cluster = new ModelCluster(timedOut);
    snapshot.members().forEach(member -> cluster.add(newHost(member)));
    this.local = cluster.host(snapshot.policy().self());
  }

  /**
   * Builds a model. Groups that only a manual move or a delay holds in place move away in it,
   * unless they are listed; see {@link #bundlesWithChangedOwner}.
   *
   * @param manual selects the claims that result from a manual move
   */
  static Model of(ClusterSnapshot snapshot, Predicate<Claim> manual, BooleanSupplier timedOut)
      throws NoPlanException {
    Model model = new Model(snapshot, timedOut);
    model.runUntilSteady(snapshot.policy());
    model.assignEmptyResourceSets();
    model.stopAbsentNodes();
    model.requireSameAsSnapshot("owners", Model::ownersByBundle);
    model.restoreMovesAndFailedStarts(manual);
    return model;
  }

  private ModelHost newHost(Member member) {
    Policy policy = snapshot.policy();
    Set<GroupName> owned = new TreeSet<>();
    snapshot.claims().stream()
        .filter(it -> it.owner().equals(Optional.of(member.name())))
        .forEach(it -> owned.addAll(it.groups()));
    List<AdminSetting> settings =
        snapshot.settings().stream().map(it -> it.withTimeLeft(Optional.empty())).toList();
    List<NodeName> unreachable =
        policy.tiebreaker().addresses().stream()
            .skip(snapshot.tiebreakersReached())
            .filter(_ -> member.name().equals(policy.self()))
            .toList();
    ModelHost host =
        new ModelHost(
            cluster,
            ModelPolicy.of(snapshot, member, policy),
            policy.groups().stream().filter(it -> owned.contains(it.name())).toList(),
            new AdminState(settings, List.of()),
            unreachable);
    host.reportChecks(ModelPolicy.checkResults(member));
    host.post(ModelPolicy.BEGIN_HOLD);
    return host;
  }

  /** In a pair, a resource set without groups has an owner too, and fencing depends on it. */
  private void assignEmptyResourceSets() throws NoPlanException {
    for (Claim claim : snapshot.claims()) {
      if (claim.groups().isEmpty() && claim.owner().isPresent()) {
        Optional<NodeName> owner = ownersByBundle(cluster.snapshot(local)).get(claim.bundle());
        if (owner.isPresent() && !owner.equals(claim.owner())) {
          sendCommand(cluster.host(owner.get()), new OperatorCommand.Standby(Holdings.LOCAL));
          runUntilSteady(snapshot.policy());
        }
      }
    }
  }

  private void stopAbsentNodes() throws NoPlanException {
    if (snapshot.members().stream().allMatch(it -> it.presence() == Presence.UP)) {
      return;
    }
    for (Member member : snapshot.members()) {
      ModelHost host = cluster.host(member.name());
      switch (member.presence()) {
        case UP -> {}
        case OFF -> host.post(new Event.ShutdownRequested("it is down in the cluster"));
        case SILENT -> host.powerOff();
      }
    }
    runUntilSteady(snapshot.policy());
  }

  private void restoreMovesAndFailedStarts(Predicate<Claim> manual) throws NoPlanException {
    for (Claim claim : snapshot.claims()) {
      if (claim.owner().isPresent() && manual.test(claim)) {
        ownershipStateOf(cluster.host(claim.owner().get()))
            .restoreManualMove(cluster.now(), claim.bundle());
      }
      for (NodeName node : claim.failedOn()) {
        ownershipStateOf(cluster.host(node)).restoreFailedStart(cluster.now(), claim.bundle());
      }
    }
    if (hasFailedStart()) {
      // The peers must learn of them before groups may move.
      runUntilSteady(snapshot.policy());
    }
    cluster.liveHosts().forEach(host -> host.post(ModelPolicy.END_HOLD));
    runUntilSteady(snapshot.policy());
  }

  private static OwnershipState ownershipStateOf(ModelHost host) {
    return host.node().ownershipState().orElseThrow();
  }

  /** The bundles that have another owner in the model than in the snapshot. */
  Set<GroupName> bundlesWithChangedOwner() {
    Map<GroupName, Optional<NodeName>> owners = ownersByBundle(cluster.snapshot(local));
    Set<GroupName> displaced = new TreeSet<>();
    snapshot.claims().stream()
        .filter(it -> !it.owner().equals(owners.get(it.bundle())))
        .forEach(it -> displaced.add(it.bundle()));
    return displaced;
  }

  /** Verifies that the model's node reports the state that the real one has reported. */
  void verifyMatchesSnapshot() throws NoPlanException {
    requireSameAsSnapshot("owners", Model::ownersByBundle);
    requireSameAsSnapshot(
        "node states", it -> it.members().stream().map(Model::comparisonKey).toList());
    requireSameAsSnapshot("failed starts", Model::failedStarts);
    requireSameAsSnapshot("progress", ClusterSnapshot::obstacles);
  }

  private void requireSameAsSnapshot(String aspect, Function<ClusterSnapshot, Object> part)
      throws NoPlanException {
    if (!part.apply(snapshot).equals(part.apply(cluster.snapshot(local)))) {
      throw NoPlanException.ofModelFailure("the simulation cannot reproduce the present " + aspect);
    }
  }

  private static Map<GroupName, Optional<NodeName>> ownersByBundle(ClusterSnapshot view) {
    Map<GroupName, Optional<NodeName>> owners = new TreeMap<>();
    view.claims().forEach(it -> owners.put(it.bundle(), it.owner()));
    return owners;
  }

  private static Map<GroupName, List<NodeName>> failedStarts(ClusterSnapshot view) {
    Map<GroupName, List<NodeName>> failed = new TreeMap<>();
    view.claims().forEach(it -> failed.put(it.bundle(), it.failedOn()));
    return failed;
  }

  private static Object comparisonKey(Member member) {
    return member.presence() == Presence.UP ? member : member.presence();
  }

  /** Applies the change, and returns what the nodes do until they come to rest. */
  List<Plan.Step> simulateChange(Change change) throws NoPlanException {
    cluster.drainSteps();
    Policy policy = snapshot.policy();
    switch (change) {
      case Change.Kill(NodeName node) -> cluster.host(node).powerOff();
      case Change.Standby(NodeName node) ->
          sendCommand(
              local,
              new OperatorCommand.Administer(
                  AdminSetting.Kind.STANDBY,
                  node.text(),
                  /* on= */ true,
                  Optional.empty(),
                  "plan",
                  0));
      case Change.Reload(Policy changed) -> {
        policy = changed;
        for (ModelHost host : cluster.liveHosts()) {
          host.reload(ModelPolicy.of(snapshot, snapshot.member(host.name()), changed));
        }
      }
    }
    runUntilSteady(policy);
    return cluster.drainSteps();
  }

  private static void sendCommand(ModelHost host, OperatorCommand command) {
    host.post(new Event.CommandReceived(new RequestId(1), command));
  }

  private void runUntilSteady(Policy policy) throws NoPlanException {
    cluster.runUntilSteady(
        policy.timing().keepalive(),
        Durations.longer(
            longestGapBetweenActions(policy), longestGapBetweenActions(snapshot.policy())));
  }

  /** An upper bound for the time between one script or fencing operation and the next. */
  private Duration longestGapBetweenActions(Policy policy) {
    Timing timing = policy.timing();
    Duration wait = timing.deadtime().plus(Durations.multiply(VoteLease.timeoutOf(policy), 2));
    wait =
        wait.plus(
            AddressLease.worstCaseExpiryDelay(
                policy.lease().effectiveSeconds(timing, /* peersProbe= */ true).orElse(0)));
    wait = wait.plus(policy.fenceDevice().map(FenceDevice::delay).orElse(Duration.ZERO));
    if (policy.quorum().selfFence()) {
      wait = wait.plus(WatchdogTiming.of(timing).takeoverWait());
    }
    return hasFailedStart() ? wait.plus(GroupRunner.RETRY) : wait;
  }

  private boolean hasFailedStart() {
    return snapshot.claims().stream().anyMatch(it -> !it.failedOn().isEmpty());
  }

  /** The node of each running group. */
  Map<GroupName, NodeName> runningGroupLocations() {
    Map<GroupName, NodeName> locations = new TreeMap<>();
    for (ModelHost host : cluster.liveHosts()) {
      host.node().groups().stream()
          .filter(it -> it.state() == Status.GroupState.RUNNING)
          .forEach(it -> locations.put(it.name(), host.name()));
    }
    return locations;
  }

  /** The status of a surviving node, preferably the local one; absent if none survives. */
  Optional<Status> survivorStatus() {
    return survivor().map(it -> it.node().status(cluster.now()));
  }

  private Optional<ModelHost> survivor() {
    return local.isUp() ? Optional.of(local) : cluster.liveHosts().stream().findFirst();
  }

  /** Explains why a group runs nowhere. */
  Function<GroupName, String> notRunningReasons() {
    if (survivor().isEmpty()) {
      return _ -> "no node is left";
    }
    ModelHost host = survivor().get();
    List<String> obstacles = cluster.snapshot(host).obstacles();
    return group ->
        Stream.concat(
                ownershipStateOf(host).ineligibilityReasons(cluster.now(), group).stream(),
                obstacles.stream())
            .collect(Collectors.joining("; "));
  }
}
