package heartbeat4j.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.core.NodeName;
import heartbeat4j.core.resource.Group;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Random;

/** A restarted node has no replay window, so it accepts the old packets of a silent peer. */
class ReplayedShutdownTest {
    private static final Group DISK = World.group("alice", "disk");
    private static final ClusterFile FENCED =
            new ClusterFile(
                    ClusterSetup.all(3).stream().map(NodeName::of).toList(),
                    List.of(),
                    /* quorum= */ true,
                    /* fenceDevice= */ true,
                    /* selfFence= */ false);

    private final EditedCluster cluster =
            new EditedCluster(
                    new Random(1), Faults.NONE, FENCED, List.of(DISK), Sabotage.NONE, World.UNREAD);
    private final World world = cluster.world();
    private final Machine alice = cluster.machine("alice");
    private final List<Machine> peers = List.of(cluster.machine("bob"), cluster.machine("carol"));

    @Test
    void shutdownNoticeOfAnEarlierGenerationDoesNotReplaceFencing() {
        cluster.machines(FENCED).forEach(Machine::start);
        cluster.run(2);
        alice.shutdown();
        cluster.run(5);
        List<Runnable> firstGeneration = world.network().captureReplays(alice.index());
        peers.forEach(Machine::powerCut);
        cluster.machines(FENCED).forEach(Machine::start);
        cluster.run(30);
        assertEquals(List.of(alice), cluster.hosts(DISK));
        alice.pause();
        peers.forEach(Machine::crashDaemon);
        peers.forEach(Machine::start);
        cluster.run(1);

        for (Runnable replay : firstGeneration) {
            replay.run();
            world.agenda().runUntil(world.now() + Time.SECOND / 100);
        }
        cluster.run(30);

        assertFalse(alice.daemonRuns(), "alice is fenced");
        assertEquals(List.of(peers.getFirst()), cluster.hosts(DISK));
    }
}
