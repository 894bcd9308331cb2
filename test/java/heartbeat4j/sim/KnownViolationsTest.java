package heartbeat4j.sim;

import static org.junit.jupiter.api.Assertions.assertThrows;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.step.Event.OperatorCommand;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Reproduces the violations that new seeds still find, as listed on the manual's simulator page.
 * When one is resolved, turn its test into an ordinary scenario.
 */
@Tag("slow")
class KnownViolationsTest {
    @Test
    void removedNodeOfAPairThatNeverHearsItsPeerSharesTheDisk() {
        ClusterFile pair = withFencing(unfenced("alice", "bob"));
        EditedCluster cluster = start(pair);
        cluster.machine("bob").shutdown();
        cluster.run(10);
        reload(cluster, withFencing(unfenced("alice")), "alice");
        cluster.machine("alice").powerCut();
        cluster.machine("bob").start();
        cluster.run(40);
        Cuts.oneWay(cluster.world(), cluster.machine("bob"), cluster.machine("alice"));

        cluster.machine("alice").start();

        assertThrows(Violation.class, () -> cluster.run(10));
    }

    @Test
    void serviceStartedByHandCountsAsStoppedIfItsScriptFails() {
        List<String> prepared =
                List.of(
                        "group alice web",
                        "> start alice",
                        "> start bob",
                        "> run 3s",
                        "> ha alice maintenance - on",
                        "> run 1s",
                        "> die web on alice",
                        "> by-hand web on bob",
                        "> fail web on bob status 99",
                        "> fail web on bob stop 99",
                        "> ha alice maintenance - off");
        List<String> ended =
                Stream.concat(Scenario.play(prepared).stream(), Stream.of("> run 20s")).toList();

        assertThrows(Violation.class, () -> Scenario.play(ended));
    }

    @Test
    void modelCheckForgetsATimeoutThatPrecededSelfFencing() {
        ClusterFile three = unfenced("alice", "bob", "carol");
        EditedCluster cluster = start(three);
        ClusterFile changed = three.withWitnessToggled(NodeName.of("alice"));
        reload(cluster, changed, "bob", "carol");
        cluster.machine("alice").powerCut();
        cluster.run(30);
        reload(
                cluster,
                new ClusterFile(changed.nodes(), changed.witnesses(), true, false, true),
                "bob");

        cluster.machine("bob").order(new OperatorCommand.Standby(Holdings.ALL));

        assertThrows(Violation.class, () -> cluster.run(30));
    }

    private static ClusterFile unfenced(String... nodes) {
        return new ClusterFile(
                Stream.of(nodes).map(NodeName::of).toList(), List.of(), true, false, false);
    }

    private static ClusterFile withFencing(ClusterFile file) {
        return new ClusterFile(file.nodes(), file.witnesses(), file.quorum(), true, false);
    }

    private static EditedCluster start(ClusterFile file) {
        EditedCluster cluster =
                new EditedCluster(
                        new Random(1),
                        Faults.NONE,
                        file,
                        List.of(World.group("alice", "disk")),
                        Sabotage.NONE,
                        World.UNREAD);
        cluster.machines(file).forEach(Machine::start);
        cluster.run(30);
        return cluster;
    }

    private static void reload(EditedCluster cluster, ClusterFile file, String... nodes) {
        for (String node : nodes) {
            cluster.edit(cluster.machine(node), file);
            cluster.machine(node).reloadFiles();
            cluster.run(10);
        }
    }
}
