package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.DefaultPolicy;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.members.EditedCluster;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests when the primary on alice gives up its replica bob, if it has no session or is about to
 * lose the group. The group has an application after the database.
 */
class LostReplicaTest {
  private static final long FOR_EVER = Long.MAX_VALUE / 2;
  private static final String APPLICATION = "shop";
  private static final CheckName CABLE = new CheckName("cable");

  private World world;
  private SimulatedDatabase database;
  private Machine alice;
  private Machine bob;

  @BeforeEach
  void startCluster() {
    world =
        new World(
            new Random(1),
            Faults.NONE,
            EditedCluster.TIMING,
            ClusterSetup.heartbeat4jOnly(Failback.OFF, 3, 1),
            List.of(
                World.group(
                    "alice", ReplicatedGroup.NAME.text(), SimulatedDatabase.RESOURCE, APPLICATION)),
            Sabotage.NONE,
            Method.SHA1,
            World.NO_TRANSCRIPT);
    var options = new SimulatedDatabase.Options(true, EditedCluster.TIMING.deadtime(), true);
    database = ReplicatedGroup.install(world, new Random(2), options).database();
    alice = world.machines().get(0);
    bob = world.machines().get(1);
    world.setLimits(DefaultPolicy.POLICY.limits());
    world.checks().monitor(List.of(ReplicatedGroup.MONITOR));
    world.checks().add(new Check(CABLE, 1, 1, OptionalInt.empty(), List.of()));
    world.machines().forEach(Machine::start);
    var members = world.clusterSetup().names();
    new DatabaseLiveness(database, members, members.subList(0, 2), 30 * SECOND).awaitProtection();
  }

  @ParameterizedTest
  @ValueSource(strings = {"power", "port", "server"})
  void lostReplicaIsGivenUpWithoutASession(String lost) {
    refuseSessions();

    switch (lost) {
      case "power" -> bob.powerCut();
      case "port" -> server(bob).blockPortUntil(FOR_EVER);
      default -> server(bob).hangUntil(FOR_EVER);
    }
    run(8);

    assertServes(alice);
  }

  @Test
  void replicaThatFollowsIsKeptWithoutASession() {
    refuseSessions();
    run(30);

    alice.powerCut();
    run(8);

    assertServes(bob);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unhealthyNodeKeepsTheReplicaWhileItsApplicationStops(boolean sessionsRefused) {
    if (sessionsRefused) {
      refuseSessions();
    }
    alice.scripts().delay(APPLICATION, Verb.STOP, 40 * SECOND);

    world.checks().set(alice, CABLE, false);
    server(alice).blockPortUntil(FOR_EVER);
    run(30);

    assertFalse(server(alice).isRunning(), "the application's commit still waits");
    assertEquals(Optional.of(bob.name()), database.record().replica());
    run(15);
    assertTrue(server(bob).isRunningAsPrimary());
    assertTrue(bob.scripts().runsAll(ReplicatedGroup.NAME));
  }

  @Test
  void nodeThatShutsDownKeepsTheReplicaToo() {
    alice.scripts().delay(APPLICATION, Verb.STOP, 15 * SECOND);

    server(alice).blockPortUntil(FOR_EVER);
    alice.shutdown();
    run(30);

    assertServes(bob);
  }

  @Test
  void unhealthyNodeGivesUpAReplicaThatIsNoBetter() {
    world.checks().set(bob, CABLE, false);
    run(3);

    world.checks().set(alice, CABLE, false);
    server(bob).blockPortUntil(FOR_EVER);
    run(6);

    assertServes(alice);
  }

  @Test
  void unhealthyNodeWhoseHandoverIsDeferredKeepsItsReplicaOnlyForAWhile() {
    bob.scripts().delay(APPLICATION, Verb.START, 60 * SECOND);
    world.recordManualMove();
    alice.submitCommand(
        new Event.OperatorCommand.Move(ReplicatedGroup.NAME, bob.name(), Duration.ZERO, ""));
    run(8);
    assertEquals(Optional.of(alice.name()), database.record().replica());

    world.checks().set(bob, CABLE, false);
    server(alice).blockPortUntil(FOR_EVER);
    run(25);
    assertEquals(Optional.of(alice.name()), database.record().replica());
    run(10);

    assertEquals(Optional.empty(), database.record().replica());
  }

  private void refuseSessions() {
    server(alice).host().sessionsRefusedUntil = FOR_EVER;
    server(bob).host().sessionsRefusedUntil = FOR_EVER;
    run(3);
  }

  private void assertServes(Machine primary) {
    long commits = database.commits();
    run(2);
    assertTrue(
        primary.scripts().runsAll(ReplicatedGroup.NAME),
        "the group does not run on " + primary.name());
    assertTrue(database.commits() > commits, "no commit succeeds");
  }

  private SimulatedServer server(Machine machine) {
    return database.server(machine.name());
  }

  private void run(int seconds) {
    database.runFor(seconds * SECOND);
  }
}
