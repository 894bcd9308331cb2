package heartbeat4j.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.core.NodeName;
import heartbeat4j.core.resource.Group;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Random;

/** A restarted node has no replay window, so it accepts the old packets of a silent peer. */
class ReplayedShutdownTest {
    private static final Group DISK = World.group("alice", "disk");

    @Test
    void shutdownNoticeOfAnEarlierGenerationDoesNotReplaceFencing() {
        EditedCluster cluster = replayShutdownOfHungOwner(3, Row.FENCING);

        assertFalse(cluster.machine("alice").daemonRuns(), "alice is fenced");
        assertEquals(List.of(cluster.machine("bob")), cluster.hosts(DISK));
    }

    /** A known fault: a node of a pair does not compare the notice with a stored generation. */
    @Test
    void pairAcceptsTheReplayedNoticeAndSharesTheDisk() {
        String message =
                assertThrows(Violation.class, () -> replayShutdownOfHungOwner(2, Row.FENCING))
                        .getMessage();

        assertTrue(message.matches("row FENCING: bob starts disk .* active on alice"), message);
    }

    /** The same fault: without a fence device, no generation is stored for the comparison. */
    @Test
    void selfFencingClusterAcceptsTheReplayedNoticeAndSharesTheDisk() {
        String message =
                assertThrows(Violation.class, () -> replayShutdownOfHungOwner(3, Row.WATCHDOG))
                        .getMessage();

        assertTrue(message.matches("row WATCHDOG: bob starts disk .* active on alice"), message);
    }

    private static EditedCluster replayShutdownOfHungOwner(int nodes, Row row) {
        var file =
                new ClusterFile(
                        ClusterSetup.all(nodes).stream().map(NodeName::of).toList(),
                        List.of(),
                        /* quorum= */ true,
                        row == Row.FENCING,
                        row == Row.WATCHDOG);
        var cluster =
                new EditedCluster(
                        new Random(1),
                        Faults.NONE,
                        file,
                        List.of(DISK),
                        Sabotage.NONE,
                        World.UNREAD);
        World world = cluster.world();
        Machine alice = cluster.machine("alice");
        List<Machine> peers = cluster.machines(file).subList(1, nodes);
        cluster.machines(file).forEach(Machine::start);
        cluster.run(2);
        alice.shutdown();
        cluster.run(5);
        List<Runnable> firstGeneration = world.network().captureReplays(alice.index());
        peers.forEach(Machine::powerCut);
        cluster.machines(file).forEach(Machine::start);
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
        return cluster;
    }
}
