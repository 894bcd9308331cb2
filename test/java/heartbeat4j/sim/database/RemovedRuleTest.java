package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.sim.checks.Exemptions;
import heartbeat4j.sim.checks.Violation;
import heartbeat4j.sim.database.RulesCluster.Host;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Removes one rule of replication at a time, and requires the checks to find a commit at risk. The
 * same run must pass with the rule. Rules that random runs rarely need have a fixed sequence.
 */
class RemovedRuleTest {
  /** How many seeds a search tries before it fails. */
  private static final int SEARCHED_MAX = 2_000;

  private RulesCluster cluster;
  private SimulatedDatabase database;
  private Host alice;
  private Host bob;
  private Host carol;

  /** The search begins with the seed that last found the sabotage. */
  @ParameterizedTest
  @CsvSource({
    "UNNAMED_NODE_STARTS, 2",
    "RESTART_REQUIRES_NOBODY, 92",
    "DROP_BEFORE_RECORD, 2",
    "DROP_WITHOUT_MAJORITY, 6",
    "ONLY_WAITING_COMMITS_COUNT, 6",
    "ADD_WITHOUT_CHECKPOINT, 111",
    "ADD_WITHOUT_CATCHING_UP, 20",
    "ANSWER_BEFORE_FSYNC, 444"
  })
  void randomRunFindsTheRemovedRule(ReplicationSabotage sabotage, long first) {
    Optional<RulesTrial.Result> found =
        LongStream.range(first, first + SEARCHED_MAX)
            .mapToObj(seed -> RulesTrial.run(seed, sabotage, World.NO_TRANSCRIPT))
            .filter(it -> it.failure().filter(Violation.class::isInstance).isPresent())
            .findFirst();

    assertTrue(found.isPresent(), sabotage + " was not found");
    long seed = found.get().seed();
    System.out.printf("%s is found by seed %d%n", sabotage, seed);
    assertEquals(
        Optional.empty(),
        RulesTrial.run(seed, ReplicationSabotage.NONE, World.NO_TRANSCRIPT).failure());
  }

  @Test
  void reinstalledWitnessMustNotConfirmAStaleReplica() {
    requireRule(
        ReplicationSabotage.COPY_ID_SURVIVES_WIPE,
        3,
        2,
        () -> {
          bob.powerCut();
          run(5);
          alice.powerCut();
          carol.powerCut();
          database.file(carol.name).wipe();
          carol.start();
          bob.start();
          startPrimary(bob);
        });
  }

  @Test
  void divergedReplicaThatIsAheadMustNotBeEntered() {
    requireRule(
        ReplicationSabotage.ADD_WITHOUT_SENT,
        5,
        3,
        () -> {
          database.server(bob.name).blockPortUntil(database.now() + SECOND);
          database.server(alice.name).commit(1_000_000);
          run(1);
          alice.powerCut();
          // Without its daemon, carol is not rewound.
          carol.crashDaemon();
          database.server(carol.name).crash();
          database.server(carol.name).directory().upstream = database.server(bob.name).address();
          database.server(carol.name).startByHand();
          startPrimary(bob);
          run(20);
        });
  }

  @Test
  void namedReplicaWithAnOldCopyOfTheRecordMustNotRewindFromTheFormerPrimary() {
    requireRule(
        ReplicationSabotage.REWIND_WITHOUT_READING,
        5,
        3,
        () -> {
          database.server(carol.name).host().comparesHistories = false;
          carol.fullUntil = Long.MAX_VALUE;
          isolate(alice);
          startPrimary(bob);
          assertEquals(Optional.of(carol.name), database.record().replica());
          carol.powerCut();
          isolate(carol);
          alice.cutUntil.remove(carol.name);
          carol.cutUntil.remove(alice.name);
          carol.start();
          run(10);
        });
  }

  /** The failures begin with the primary on alice and its replica on bob. */
  private void requireRule(ReplicationSabotage sabotage, int members, int data, Runnable failures) {
    startCluster(members, data);
    failures.run();

    startCluster(members, data);
    database.setSabotage(sabotage);
    assertThrows(Violation.class, failures::run);
  }

  private void startCluster(int members, int dataNodes) {
    List<NodeName> names = RulesCluster.HOSTS;
    cluster =
        new RulesCluster(
            new Random(1),
            new SimulatedDatabase.Options(true, Duration.ofSeconds(3), true),
            new RulesCluster.Layout(names.subList(0, members), names.subList(0, dataNodes)),
            new Exemptions(),
            World.NO_TRANSCRIPT);
    database = cluster.database();
    alice = cluster.hosts().get(0);
    bob = cluster.hosts().get(1);
    carol = cluster.hosts().get(2);
    cluster.hosts().forEach(Host::start);
    database.server(carol.name).blockPortUntil(4 * SECOND);
    startPrimary(alice);
    assertEquals(Optional.of(bob.name), database.record().replica());
  }

  private void startPrimary(Host host) {
    host.member().orElseThrow().submit(new ReplicationRequest.Start(), 5 * SECOND);
    run(8);
  }

  private void isolate(Host host) {
    for (Host peer : cluster.hosts()) {
      host.cutUntil.put(peer.name, Long.MAX_VALUE);
      peer.cutUntil.put(host.name, Long.MAX_VALUE);
    }
  }

  private void run(int seconds) {
    database.runFor(seconds * SECOND);
  }
}
