package heartbeat4j.protocol.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.DefaultPolicy;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.Tiebreaker;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.ownership.ClusterSnapshot;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Claim;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Member;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Presence;
import heartbeat4j.protocol.plan.Plan.Effect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The cases that the comparison with the simulator does not reach. */
class PlannerTest {
  private static final NodeName N0 = NodeName.of("n0");
  private static final NodeName N1 = NodeName.of("n1");
  private static final NodeName N2 = NodeName.of("n2");

  /** The nodes n0, n1 and so on prefer the groups in turn, with the default settings. */
  private static Policy policy(
      int size, int groups, int shift, Failback failback, Tiebreaker tiebreaker) {
    List<NodeName> nodes = IntStream.range(0, size).mapToObj(i -> NodeName.of("n" + i)).toList();
    List<Group> lines = new ArrayList<>();
    for (int i = 0; i < groups; i++) {
      List<Resource> resources = List.of(Resource.parse("disk::" + i), Resource.parse("db::" + i));
      lines.add(new Group(new GroupName("disk::" + i), nodes.get((i + shift) % size), resources));
    }
    return policy(nodes, lines, failback, tiebreaker);
  }

  private static Policy policy(
      List<NodeName> nodes, List<Group> lines, Failback failback, Tiebreaker tiebreaker) {
    return DefaultPolicy.POLICY.toBuilder()
        .self(N0)
        .nodes(nodes)
        .groups(lines)
        .failback(failback)
        .tiebreaker(tiebreaker)
        .probesAddresses(true)
        .moves(GroupMoves.ALONE)
        .build();
  }

  private static Policy policy(int size, int groups, int shift) {
    return policy(size, groups, shift, Failback.ON, Tiebreaker.NONE);
  }

  /** All nodes are healthy, and no tie-breaker answers. */
  private static ClusterSnapshot snapshot(Policy policy, Function<Group, NodeName> owner) {
    return new ClusterSnapshot(
        policy,
        policy.nodes().stream()
            .map(it -> new Member(it, Presence.UP, false, HealthPenalty.NONE, false))
            .toList(),
        policy.groups().stream()
            .map(it ->
                new Claim(
                    it.name(), List.of(it.name()), Optional.of(owner.apply(it)), List.of(), false))
            .toList(),
        List.of(),
        0,
        true,
        List.of());
  }

  private static Plan plan(ClusterSnapshot snapshot, Change change) throws NoPlanException {
    return Planner.plan(snapshot, change, () -> false);
  }

  @Test
  void reloadListsTheRestartOfTheResourcesToTheRightOfAChangedOne() throws NoPlanException {
    Policy before = policy(3, 1, 0);
    Group line = before.groups().getFirst();
    Resource disk = line.resources().getFirst();
    Resource db = line.resources().getLast();
    Resource changed = Resource.parse("disk::0::noatime");
    Group renamed = new Group(new GroupName(changed.text()), N0, List.of(changed, db));
    Policy after = policy(before.nodes(), List.of(renamed), Failback.ON, Tiebreaker.NONE);

    Plan plan = plan(snapshot(before, Group::preferredNode), new Change.Reload(after));

    assertEquals(
        List.of(
            new Plan.Scripts(N0, Verb.STOP, line.name(), List.of(db, disk)),
            new Plan.Scripts(N0, Verb.START, renamed.name(), List.of(changed, db))),
        plan.steps());
  }

  /** That is the state of an asynchronous replica. */
  @Test
  void barredNodePreventsAPlanOnlyIfTheRequiredChecksChange() throws NoPlanException {
    Policy unchecked = policy(3, 1, 0);
    Group line = unchecked.groups().getFirst();
    var check =
        new Check(
            new CheckName("replica:15/main"),
            1,
            1,
            OptionalInt.empty(),
            List.of(line.name()),
            /* required= */ true);
    var health = new HealthRules(List.of(check), List.of(), Duration.ZERO, Optional.empty());
    Policy before = unchecked.toBuilder().health(health).build();
    Resource added = Resource.parse("nginx");
    Group longer =
        new Group(
            line.name(), N0, Stream.concat(line.resources().stream(), Stream.of(added)).toList());
    Policy after = before.toBuilder().groups(List.of(longer)).build();
    ClusterSnapshot healthy = snapshot(before, Group::preferredNode);
    List<Member> members = new ArrayList<>(healthy.members());
    var barred = new HealthPenalty(0, new TreeMap<>(Map.of(line.name(), HealthPenalty.BARRED)));
    members.set(2, new Member(N2, Presence.UP, false, barred, false));
    var snapshot =
        new ClusterSnapshot(before, members, healthy.claims(), List.of(), 0, true, List.of());

    Plan plan = plan(snapshot, new Change.Reload(after));

    assertEquals(
        List.of(new Plan.Scripts(N0, Verb.START, line.name(), List.of(added))), plan.steps());
    assertThrows(NoPlanException.class, () -> plan(snapshot, new Change.Reload(unchecked)));
  }

  @Test
  void reloadWarnsThatAResourceOfANewGroupMayChangeItsNode() throws NoPlanException {
    Policy before = policy(3, 1, 0, Failback.OFF, Tiebreaker.NONE);
    Group line = before.groups().getFirst();
    Resource address = Resource.parse("192.0.2.77");
    List<Group> split =
        List.of(
            new Group(line.name(), N0, List.of(line.resources().getFirst())),
            new Group(
                new GroupName(address.text()), N1, List.of(address, line.resources().getLast())));
    Policy after = policy(before.nodes(), split, Failback.OFF, Tiebreaker.NONE);

    Plan plan = plan(snapshot(before, Group::preferredNode), new Change.Reload(after));

    assertTrue(
        plan.assumptions()
            .contains(
                "The owners reload first. Otherwise the resources that move to 192.0.2.77 from"
                    + " another group may stop, and start on another node."),
        plan::toString);
  }

  @Test
  void nodeFailureInALargeClusterMovesOnlyItsGroups() throws NoPlanException {
    int nodes = Integer.getInteger("plan.nodes", 4);
    Policy policy = policy(nodes, 500, 0);

    Plan plan = plan(snapshot(policy, Group::preferredNode), new Change.Kill(N1));

    assertEquals(
        policy.groups().stream()
            .filter(it -> it.preferredNode().equals(N1))
            .map(Group::name)
            .toList(),
        plan.groups().stream()
            .filter(it -> it.effect() == Effect.MOVES)
            .map(Plan.Outcome::group)
            .toList());
  }

  @Test
  void aNodeThatReachesNoTiebreakerStopsItsGroupsWhenItsPeerFails() throws NoPlanException {
    Tiebreaker tiebreaker = new Tiebreaker(List.of(NodeName.of("192.0.2.251")));
    Policy policy = policy(2, 2, 0, Failback.ON, tiebreaker);

    Plan plan = plan(snapshot(policy, Group::preferredNode), new Change.Kill(N1));

    Group own = policy.groups().getFirst();
    assertEquals(
        List.of(new Plan.Scripts(N0, Verb.STOP, own.name(), own.resources().reversed())),
        plan.steps());
    assertEquals(
        List.of(Effect.NOWHERE, Effect.NOWHERE),
        plan.groups().stream().map(Plan.Outcome::effect).toList());
  }

  @Test
  void reassignedGroupOfAPeerListsItsCurrentOwnerAsAnAlternative() throws NoPlanException {
    Plan plan =
        plan(snapshot(policy(3, 2, 0), Group::preferredNode), new Change.Reload(policy(3, 2, 1)));

    assertEquals(List.of(N1, N2), plan.groups().stream().map(it -> it.to().orElseThrow()).toList());
    assertEquals(
        List.of(Optional.empty(), Optional.of(N1)),
        plan.groups().stream().map(Plan.Outcome::alternative).toList());
  }

  @Test
  void switchingAutoFailbackOnMovesAGroupBack() throws NoPlanException {
    ClusterSnapshot snapshot = snapshot(policy(3, 1, 1, Failback.OFF, Tiebreaker.NONE), _ -> N0);

    Plan plan = plan(snapshot, new Change.Reload(policy(3, 1, 1)));

    assertEquals(List.of(N0, N1), plan.steps().stream().map(Plan.Step::node).toList());
    assertEquals(Effect.MOVES, plan.groups().getFirst().effect());
  }

  @Test
  void unreproducibleClusterStateYieldsNoPlan() {
    ClusterSnapshot real = snapshot(policy(3, 1, 0), Group::preferredNode);
    Claim owned = real.claims().getFirst();
    Claim unowned = new Claim(owned.bundle(), owned.groups(), Optional.empty(), List.of(), false);
    ClusterSnapshot snapshot =
        new ClusterSnapshot(
            real.policy(), real.members(), List.of(unowned), List.of(), 0, true, List.of());

    var refusal = assertThrows(NoPlanException.class, () -> plan(snapshot, new Change.Kill(N1)));

    assertEquals("the simulation cannot reproduce the present owners", refusal.getMessage());
  }

  @Test
  void planningEndsAtItsTimeLimit() {
    ClusterSnapshot snapshot = snapshot(policy(3, 1, 0), Group::preferredNode);

    var refusal =
        assertThrows(
            NoPlanException.class, () -> Planner.plan(snapshot, new Change.Kill(N1), () -> true));

    assertTrue(refusal.getMessage().contains("limits"), refusal::getMessage);
  }
}
