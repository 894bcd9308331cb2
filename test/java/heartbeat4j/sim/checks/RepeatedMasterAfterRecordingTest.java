package heartbeat4j.sim.checks;

import static heartbeat4j.protocol.model.Fixture.THEIR_GENERATION;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Entry;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.checks.HeartbeatLog.Heartbeat;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests when a recorded heartbeat of bob explains that alice repeats the role MASTER. */
class RepeatedMasterAfterRecordingTest {
  private static final Group WEB = World.group("alice", "web");

  private final World world =
      new World(
          new Random(1),
          Faults.NONE,
          Fixture.TIMING,
          new ClusterSetup(
              Collections.nCopies(3, NodeProgram.Kind.PASSIVE),
              Collections.nCopies(3, Failback.ON),
              0,
              true,
              GroupMoves.TOGETHER),
          List.of(WEB),
          Sabotage.NONE,
          Method.CRC,
          World.NO_TRANSCRIPT);
  private final Machine alice = world.machines().getFirst();
  private final RepeatedMasterCheck check = new RepeatedMasterCheck(world, new Reception(world));

  @Test
  void recordingOfAnOwnerCountsBeforeTheFirstRealHeartbeatOfAGeneration() {
    receiveRealHeartbeat();
    beginGeneration();
    check.onOlderHeartbeatReceived(alice, heartbeat(1, Stance.OWNING));

    assertDoesNotThrow(() -> check.onRepeated(alice, WEB.name()));
  }

  @Test
  void recordingAfterARealHeartbeatDoesNotCount() {
    beginGeneration();
    receiveRealHeartbeat();
    check.onOlderHeartbeatReceived(alice, heartbeat(1, Stance.OWNING));

    assertThrows(Violation.class, () -> check.onRepeated(alice, WEB.name()));
  }

  @Test
  void recordingOfAnIdleNodeDoesNotCount() {
    receiveRealHeartbeat();
    beginGeneration();
    check.onOlderHeartbeatReceived(alice, heartbeat(1, Stance.IDLE));

    assertThrows(Violation.class, () -> check.onRepeated(alice, WEB.name()));
  }

  private void beginGeneration() {
    world.scheduler().runUntil(world.now() + Time.SECOND);
    alice.start();
  }

  private void receiveRealHeartbeat() {
    check.onHeartbeatReceived(alice, heartbeat(2, Stance.IDLE), Optional.empty());
  }

  private static Heartbeat heartbeat(long sequence, Stance stance) {
    Entry entry = new Entry(WEB.name(), stance, Optional.empty(), Optional.empty());
    var report = new OwnershipReport(true, true, Duration.ofSeconds(8), List.of(), List.of(entry));
    return new Heartbeat(
        Fixture.header(Fixture.BOB, THEIR_GENERATION, sequence, Optional.empty()),
        Fixture.status("active").withOwnership(report));
  }
}
