package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.MILLISECOND;
import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.CommonReplica;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.sim.checks.Exemptions;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two databases of one group on three data nodes, whose primaries are on alice. */
class CommonReplicaTest {
  private static final List<NodeName> NODES = RulesCluster.HOSTS.subList(0, 3);
  private static final NodeName ALICE = NODES.get(0);
  private static final NodeName BOB = NODES.get(1);
  private static final NodeName CAROL = NODES.get(2);

  private final SimulatedDatabase first = start(1, /* late= */ CAROL);
  private final SimulatedDatabase second = start(2, /* late= */ BOB);
  private final List<SimulatedDatabase> both = List.of(first, second);

  @BeforeEach
  void eachHasChosenAnotherReplica() {
    assertEquals(List.of(BOB, CAROL), replicas());
  }

  @Test
  void secondDatabaseFollowsTheFirstAndBothStayThere() {
    run(10);
    assertEquals(List.of(BOB, BOB), replicas());
    List<Long> versions = versions();

    run(60);

    assertEquals(versions, versions());
  }

  @Test
  void firstDatabaseGivesWayIfItsReplicaDoesNotSuitTheSecond() {
    second.server(BOB).host().libraryMissingUntil = Long.MAX_VALUE;
    second.runFor(5 * SECOND);

    run(10);

    assertEquals(List.of(CAROL, CAROL), replicas());
  }

  @Test
  void bothLeaveANodeOnWhichOneReplicaFailsAndDoNotReturn() {
    run(10);

    second.server(BOB).blockPortUntil(second.now() + 20 * SECOND);
    run(15);
    assertEquals(List.of(CAROL, CAROL), replicas());
    run(30);

    assertEquals(List.of(CAROL, CAROL), replicas());
  }

  @Test
  void eachKeepsItsReplicaWhileNoNodeSuitsBoth() {
    first.server(CAROL).blockPortUntil(Long.MAX_VALUE);
    second.server(BOB).blockPortUntil(Long.MAX_VALUE);
    both.forEach(it -> it.runFor(10 * SECOND));
    List<Long> versions = versions();

    run(30);

    assertEquals(versions, versions());
  }

  private static SimulatedDatabase start(int seed, NodeName late) {
    RulesCluster cluster =
        new RulesCluster(
            new Random(seed),
            new SimulatedDatabase.Options(true, Duration.ofSeconds(3), true),
            new RulesCluster.Layout(NODES, NODES),
            new Exemptions(),
            World.NO_TRANSCRIPT);
    SimulatedDatabase database = cluster.database();
    cluster.hosts().forEach(RulesCluster.Host::start);
    database.server(late).blockPortUntil(4 * SECOND);
    database.member(ALICE).orElseThrow().submit(new ReplicationRequest.Start(), 5 * SECOND);
    database.runFor(10 * SECOND);
    return database;
  }

  /** Runs both databases in step, and connects them as the daemon does. */
  private void run(int seconds) {
    List<SimulatedMember> primaries =
        both.stream().map(it -> it.member(ALICE).orElseThrow()).toList();
    for (int step = 0; step < seconds * 50; step++) {
      Optional<NodeName> common =
          CommonReplica.choose(primaries.stream().map(SimulatedMember::view).toList(), Set.of());
      primaries.forEach(it -> it.setCommonReplica(common));
      both.forEach(it -> it.runFor(20 * MILLISECOND));
    }
  }

  private List<NodeName> replicas() {
    return both.stream().map(it -> it.record().replica().orElseThrow()).toList();
  }

  private List<Long> versions() {
    return both.stream().map(it -> it.record().version()).toList();
  }
}
