package heartbeat4j.sim.checks;

import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.World;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a healed cluster converges: each group runs completely on exactly one machine, and
 * all nodes agree on the owner. If only a majority is present, nothing runs outside it.
 */
final class Liveness {
  private final World world;

  Liveness(World world) {
    this.world = world;
  }

  /**
   * Returns the first unmet condition, or empty if the cluster has converged.
   *
   * @param present the machines that reach each other
   */
  Optional<String> unmetCondition(List<Machine> present) {
    for (Group group : world.groups()) {
      Optional<String> missing = unmetCondition(group, present);
      if (missing.isPresent()) {
        return missing;
      }
    }
    Optional<String> different =
        world.clusterSetup().isMultiNode() || world.movesGroupsAlone()
            ? differentOwner(present)
            : present.size() == 1 ? unsettled(present.getFirst()) : disagreementOfPair();
    return different.or(() -> openRequest(present));
  }

  private Optional<String> unmetCondition(Group group, List<Machine> present) {
    int due = hasNoEligibleNode(group, present) ? 0 : 1;
    long owners = world.machines().stream().filter(m -> m.scripts().runsAny(group.name())).count();
    long complete =
        world.machines().stream().filter(m -> m.scripts().runsAll(group.name())).count();
    return (owners == due && complete == due) || (owners == 0 && awaitsAbsentNode(group, present))
        ? Optional.empty()
        : Optional.of(
            "%s runs on %d machines, completely on %d".formatted(group.name(), owners, complete));
  }

  private boolean awaitsAbsentNode(Group group, List<Machine> present) {
    return present.size() < world.machines().size()
        && world.databaseOf(group).flatMap(it -> it.findObstacle(present, present)).isPresent();
  }

  /** Whether, with more than two nodes, every node that may own the group is absent. */
  private boolean hasNoEligibleNode(Group group, List<Machine> present) {
    return world.clusterSetup().isMultiNode()
        && world.eligibleOwners(group).stream().noneMatch(present::contains);
  }

  private static Optional<String> openRequest(List<Machine> present) {
    return present.stream()
        .filter(machine -> !machine.openRequests.isEmpty())
        .findFirst()
        .map(machine -> machine.name() + " owes an answer to an operator");
  }

  // ---- a pair ----

  private static Optional<String> unsettled(Machine survivor) {
    return survivor.view().filter(NodeProgram.View::settled).isPresent()
        ? Optional.empty()
        : Optional.of(survivor.name() + " has not settled alone");
  }

  private Optional<String> disagreementOfPair() {
    Optional<NodeProgram.View> alice = world.machines().get(0).view();
    Optional<NodeProgram.View> bob = world.machines().get(1).view();
    if (alice.isEmpty() || bob.isEmpty()) {
      return Optional.of("a daemon does not run");
    }
    if (!alice.get().settled() || !bob.get().settled()) {
      return Optional.of(
          "not settled: %s / %s".formatted(alice.get().description(), bob.get().description()));
    }
    Optional<Holdings> ours = alice.get().holdings();
    Optional<Holdings> theirs = bob.get().holdings();
    if (ours.isPresent() && theirs.isPresent() && !areComplementary(ours.get(), theirs.get())) {
      return Optional.of("views differ: %s / %s".formatted(ours.get(), theirs.get()));
    }
    return Optional.empty();
  }

  /** Whether each resource set has exactly one holder. */
  private static boolean areComplementary(Holdings alice, Holdings bob) {
    return alice.isDisjointFrom(bob.fromOtherViewpoint())
        && alice.plus(bob.fromOtherViewpoint()) == Holdings.ALL;
  }

  // ---- more than two ----

  private Optional<String> differentOwner(List<Machine> present) {
    for (Group group : world.groups()) {
      Optional<Machine> owner = owner(group);
      Optional<Machine> due = expectedOwner(group, present);
      if (due.isPresent() && owner.isPresent() && !due.equals(owner)) {
        return Optional.of(
            "%s runs on %s, but %s comes first"
                .formatted(group.name(), owner.get().name(), due.get().name()));
      }
      boolean may = owner.filter(o -> mayRun(o, group, present)).isPresent();
      if (owner.isPresent() && !may) {
        return Optional.of(
            "%s runs on %s, which may not".formatted(group.name(), owner.get().name()));
      }
    }
    // A witness that is left alone fences nobody, and cannot know that the owners are off.
    if (world.fences().isPresent()
        && present.stream().allMatch(it -> world.clusterSetup().isWitness(it.index()))) {
      return Optional.empty();
    }
    for (Machine machine : present) {
      Optional<String> different = differentView(machine, present);
      if (different.isPresent()) {
        return different;
      }
    }
    return Optional.empty();
  }

  private boolean mayRun(Machine machine, Group group, List<Machine> present) {
    return present.contains(machine) && world.eligibleOwners(group).contains(machine);
  }

  private Optional<Machine> owner(Group group) {
    return world.machines().stream().filter(m -> m.scripts().runsAny(group.name())).findFirst();
  }

  /** A database cannot start without a majority of its record, and its last owner keeps trying. */
  private Optional<Machine> retryingOwner(Group group, List<Machine> present) {
    return present.stream()
        .filter(_ -> awaitsAbsentNode(group, present))
        .filter(m -> world.databaseOf(group).orElseThrow().database().mayBePrimary(m.name()))
        .filter(m -> m.status().filter(it -> claims(it, group.name())).isPresent())
        .findFirst();
  }

  /** The expected owner; empty if any may own the group, for example after operator moves. */
  private Optional<Machine> expectedOwner(Group group, List<Machine> present) {
    boolean spread = world.clusterSetup().isMultiNode() && world.movesGroupsAlone();
    boolean counted = !world.clusterSetup().isMultiNode() && !world.pings().areAllReachable();
    return world.failback() == Failback.OFF || world.mayHaveManualMoves() || counted
        ? Optional.empty()
        : world.eligibleOwners(group).stream()
            .filter(present::contains)
            .filter(m -> !world.checks().isUnhealthy(m, group))
            .filter(m ->
                world.databaseOf(group).stream()
                    .allMatch(it -> it.database().mayBePrimary(m.name())))
            .min(Comparator.comparingInt(m -> world.checks().penalty(m, group)))
            .filter(m -> !spread || m.name().equals(group.preferredNode()));
  }

  private Optional<String> differentView(Machine machine, List<Machine> present) {
    Optional<Status> status = machine.status();
    if (status.isEmpty()) {
      return Optional.of("no daemon runs on " + machine.name());
    }
    String description = machine.view().orElseThrow().description();
    if (!status.get().settled()) {
      return Optional.of(machine.name() + " is not settled: " + description);
    }
    for (Machine other : world.others(machine)) {
      if (seesActive(status.get(), other.name()) != present.contains(other)) {
        return Optional.of(
            "%s is wrong about %s: %s".formatted(machine.name(), other.name(), description));
      }
    }
    for (Group group : world.groups()) {
      List<NodeName> owners =
          owner(group).or(() -> retryingOwner(group, present)).map(Machine::name).stream().toList();
      boolean claims = owners.contains(machine.name());
      if (claims(status.get(), group.name()) != claims
          || !owners(status.get(), group.name()).equals(owners)) {
        return Optional.of(
            "%s is wrong about who owns %s: %s"
                .formatted(machine.name(), group.name(), description));
      }
    }
    return Optional.empty();
  }

  private static boolean seesActive(Status status, NodeName name) {
    return status.nodes().stream()
        .anyMatch(node -> node.name().equals(name.text()) && node.state().is(NodeStatus.ACTIVE));
  }

  private static List<NodeName> owners(Status status, GroupName name) {
    return status.groups().stream()
        .filter(group -> group.name().equals(name))
        .flatMap(group -> group.ownership().stream())
        .flatMap(ownership -> ownership.owners().stream())
        .toList();
  }

  private static boolean claims(Status status, GroupName name) {
    return status.groups().stream().anyMatch(group -> group.name().equals(name) && group.claimed());
  }
}
