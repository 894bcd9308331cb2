package heartbeat4j.sim.cases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.sim.faults.Cuts;
import heartbeat4j.sim.members.EditedCluster;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterFile;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restarted node has no replay window, so it accepts the old packets of a silent peer. */
class ReplayedShutdownTest {
  private static final Group DISK = World.group("alice", "disk");

  /** Too short for the recording to last a vote timeout. */
  private static final long BURST_INTERVAL = Time.SECOND / 100;

  @ParameterizedTest
  @CsvSource({"2, FENCING", "3, FENCING", "3, WATCHDOG"})
  void shutdownNoticeOfAnEarlierGenerationDoesNotReplaceFencing(int nodes, Row row) {
    assertOwnerIsFencedDespiteReplay(nodes, row, BURST_INTERVAL);
  }

  @ParameterizedTest
  @CsvSource({"2, FENCING", "3, FENCING", "3, WATCHDOG"})
  void replayLastingAFullVoteTimeoutDoesNotPreventFencing(int nodes, Row row) {
    assertOwnerIsFencedDespiteReplay(nodes, row, Time.SECOND / 5);
  }

  /** No stored generation helps here: the recording is the newest that bob has ever received. */
  @Test
  void replayDoesNotPreventFencingOfAnOwnerThatRestartedUnseen() {
    EditedCluster cluster = start(2, Row.FENCING);
    Machine alice = cluster.machine("alice");
    Machine bob = cluster.machine("bob");
    List<Runnable> recording = recordShutdown(cluster, alice);
    bob.powerCut();
    Cuts.partition(cluster.world(), List.of(alice), List.of(bob));
    alice.start();
    cluster.run(30);
    assertEquals(List.of(alice), cluster.hosts(DISK));
    alice.pause();
    cluster.world().network().heal();
    bob.start();

    replay(cluster, recording, BURST_INTERVAL);

    assertFalse(alice.daemonRuns(), "alice is fenced");
    assertEquals(List.of(bob), cluster.hosts(DISK));
  }

  private static void assertOwnerIsFencedDespiteReplay(int nodes, Row row, long interval) {
    EditedCluster cluster = start(nodes, row);
    Machine alice = cluster.machine("alice");
    List<Machine> peers = cluster.machines(file(nodes, row)).subList(1, nodes);
    List<Runnable> recording = recordShutdown(cluster, alice);
    peers.forEach(Machine::powerCut);
    alice.start();
    peers.forEach(Machine::start);
    cluster.run(30);
    assertEquals(List.of(alice), cluster.hosts(DISK));
    alice.pause();
    peers.forEach(Machine::crashDaemon);
    peers.forEach(Machine::start);

    replay(cluster, recording, interval);

    assertFalse(alice.daemonRuns(), "alice is fenced");
    assertEquals(List.of(cluster.machine("bob")), cluster.hosts(DISK));
  }

  private static ClusterFile file(int nodes, Row row) {
    return new ClusterFile(
        ClusterSetup.nodeNames(nodes).stream().map(NodeName::of).toList(),
        List.of(),
        /* quorum= */ true,
        row == Row.FENCING,
        row == Row.WATCHDOG);
  }

  private static EditedCluster start(int nodes, Row row) {
    ClusterFile file = file(nodes, row);
    var cluster =
        new EditedCluster(
            new Random(1), Faults.NONE, file, List.of(DISK), Sabotage.NONE, World.NO_TRANSCRIPT);
    cluster.machines(file).forEach(Machine::start);
    cluster.run(2);
    return cluster;
  }

  private static List<Runnable> recordShutdown(EditedCluster cluster, Machine machine) {
    machine.shutdown();
    cluster.run(5);
    return cluster.world().network().captureReplays(machine.index());
  }

  private static void replay(EditedCluster cluster, List<Runnable> recording, long interval) {
    World world = cluster.world();
    cluster.run(1);
    for (Runnable packet : recording) {
      packet.run();
      world.scheduler().runUntil(world.now() + interval);
    }
    cluster.run(30);
  }
}
