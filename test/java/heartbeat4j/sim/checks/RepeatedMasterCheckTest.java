package heartbeat4j.sim.checks;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Role;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.members.EditedCluster;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Adds a repeated MASTER to the notifications of a pair in which alice owns the group. */
class RepeatedMasterCheckTest {
  private static final Group WEB = World.group("alice", "web");

  private final World world =
      new World(
          new Random(1),
          Faults.NONE,
          EditedCluster.TIMING,
          ClusterSetup.heartbeat4jOnly(Failback.ON),
          List.of(WEB),
          Sabotage.NONE,
          Method.CRC,
          World.NO_TRANSCRIPT);
  private final Machine alice = world.machines().getFirst();
  private final Machine bob = world.machines().getLast();

  @BeforeEach
  void start() {
    world.machines().forEach(Machine::start);
    run(30);
  }

  @Test
  void repetitionInAHealthyPairIsAViolation() {
    assertThrows(Violation.class, this::repeatMaster);
  }

  @Test
  void repetitionAfterAnOrdinaryRebootOfThePeerIsAViolation() {
    bob.powerCut();
    run(30);
    bob.start();
    run(30);

    assertThrows(Violation.class, this::repeatMaster);
  }

  /** alice repeats the notification once by herself. */
  @Test
  void stallOfThePeerAllowsOneRepetitionForEachMember() {
    bob.pause();
    run(30);
    bob.resume();
    run(30);

    assertDoesNotThrow(this::repeatMaster);
    assertThrows(Violation.class, this::repeatMaster);
  }

  private void repeatMaster() {
    world
        .verifier()
        .roles()
        .onRoleNotified(
            alice, new Action.NotifyRole(WEB.name(), Role.MASTER, Optional.of(Role.MASTER), ""));
  }

  private void run(long seconds) {
    world.scheduler().runUntil(world.now() + seconds * Time.SECOND);
  }
}
