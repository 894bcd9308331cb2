package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.DefaultPolicy;
import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Role;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.members.EditedCluster;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the notifications and the history report as a fault of a data node. */
class PlannedSwitchoverTest {
  private final List<String> alarms = new ArrayList<>();
  private World world;
  private SimulatedDatabase database;
  private Machine alice;
  private Machine bob;

  private void startCluster(Failback failback, int witnesses) {
    world =
        new World(
            new Random(1),
            Faults.NONE,
            EditedCluster.TIMING,
            ClusterSetup.heartbeat4jOnly(failback, 3, witnesses),
            List.of(World.group("alice", ReplicatedGroup.NAME.text(), SimulatedDatabase.RESOURCE)),
            Sabotage.NONE,
            Method.SHA1,
            World.NO_TRANSCRIPT);
    var options = new SimulatedDatabase.Options(true, EditedCluster.TIMING.deadtime(), true);
    database = ReplicatedGroup.install(world, new Random(2), options).database();
    alice = world.machines().get(0);
    bob = world.machines().get(1);
    world.setLimits(DefaultPolicy.POLICY.limits());
    world.checks().monitor(List.of(ReplicatedGroup.MONITOR));
    for (Machine machine : world.machines()) {
      machine.stepObserver = (_, _, changes, actions) -> observe(machine, changes, actions);
      database.server(machine.name()).host().logReadNanos = SECOND / 2;
      machine.start();
    }
    run(60);
  }

  private void observe(Machine machine, List<StateChange> changes, List<Action> actions) {
    for (StateChange change : changes) {
      if (change instanceof StateChange.CheckChanged check) {
        alarms.add(machine.name() + (check.good() ? " recovered" : " failing"));
      }
    }
    for (Action action : actions) {
      if (action instanceof Action.NotifyRole role && role.role() == Role.FAULT) {
        alarms.add(machine.name() + " FAULT");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void moveIsNoFault(int witnesses) {
    startCluster(Failback.OFF, witnesses);
    Machine replica = world.machine(database.record().replica().orElseThrow());

    moveTo(replica);

    assertQuietWithPrimary(replica);
  }

  @Test
  void standbyAndFailbackAreNoFault() {
    startCluster(Failback.ON, 1);

    administer(AdminSetting.Kind.STANDBY, "alice", true);
    assertQuietWithPrimary(bob);
    administer(AdminSetting.Kind.STANDBY, "alice", false);

    assertQuietWithPrimary(alice);
  }

  @Test
  void stopAndLaterStartOfHeartbeatAreNoFault() {
    startCluster(Failback.OFF, 1);

    alice.shutdown();
    assertQuietWithPrimary(bob);
    alice.start();

    assertQuietWithPrimary(bob);
  }

  @Test
  void restartOfTheReplicaAndThenOfThePrimaryInMaintenanceIsNoFault() {
    startCluster(Failback.OFF, 1);

    database.server(bob.name()).host().recoveryNanos = 5 * SECOND;
    database.server(bob.name()).shutDown();
    assertQuietWithPrimary(alice);
    administer(AdminSetting.Kind.MAINTENANCE, ReplicatedGroup.NAME.text(), true);
    run(2);
    database.server(alice.name()).shutDown();
    run(5);
    database.server(alice.name()).startByHand();
    run(5);
    administer(AdminSetting.Kind.MAINTENANCE, ReplicatedGroup.NAME.text(), false);

    assertQuietWithPrimary(alice);
  }

  @Test
  void formerPrimaryThatDoesNotBecomeAReplicaIsAFault() {
    startCluster(Failback.OFF, 1);
    database.server(alice.name()).blockPortUntil(database.now() + 60 * SECOND);

    moveTo(bob);
    run(35);
    assertEquals(List.of("alice failing", "alice FAULT"), alarms);

    run(60);
    assertEquals(List.of("alice failing", "alice FAULT", "alice recovered"), alarms);
  }

  @Test
  void lostDataIsAFaultAtOnce() {
    startCluster(Failback.OFF, 1);
    database.server(bob.name()).blockPortUntil(database.now() + 10 * SECOND);
    run(9);
    assertEquals(List.of(), alarms);

    database.server(bob.name()).emptyDirectory();
    run(2);

    assertEquals(List.of("bob failing", "bob FAULT"), alarms);
  }

  private void moveTo(Machine target) {
    world.recordManualMove();
    alice.submitCommand(
        new Event.OperatorCommand.Move(ReplicatedGroup.NAME, target.name(), Duration.ZERO, ""));
  }

  private void administer(AdminSetting.Kind kind, String target, boolean on) {
    world.recordManualMove();
    alice.submitCommand(
        new Event.OperatorCommand.Administer(kind, target, on, Optional.empty(), "root", 0));
  }

  private void assertQuietWithPrimary(Machine primary) {
    run(90);
    assertTrue(primary.scripts().runsAll(ReplicatedGroup.NAME));
    assertEquals(List.of(), alarms);
  }

  private void run(int seconds) {
    database.runFor(seconds * SECOND);
  }
}
