package heartbeat4j.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Between two nodes an order or a check moves one group, and the others of its node stay. */
@LabTest
class GroupsMoveIT {
    private static final String MOVED = "198.51.100.101/24/eth0";
    private static final String GROUPS =
            Cluster.RESOURCES.replace("secondary", "secondary 198.51.100.102/24/eth0")
                    + "primary "
                    + MOVED
                    + " Svc::q\n";
    private static final String CHECK =
            "track_script look interval=1s fall=1 rise=1 groups=" + MOVED + " /etc/ha.d/look";

    private static Cluster cluster(String... lines) {
        Cluster cluster = Cluster.build(Pair.JJ, "on", 1, lines);
        for (LabHost host : cluster.lab.hosts()) {
            host.write("ha.d/haresources", "rw-r--r--", GROUPS);
            host.write("ha.d/look", "rwxr-xr-x", "#!/bin/sh\n! test -e /etc/ha.d/broken\n");
        }
        cluster.started();
        cluster.awaitOwner("q", cluster.primary);
        return cluster;
    }

    @Test
    void anOrderAndACheckMoveOneGroup() {
        try (Cluster cluster = cluster(CHECK)) {
            cluster.secondary.command("ha", "move", MOVED, "secondary").mustSucceed();
            cluster.awaitOwner("q", cluster.secondary);
            assertEquals(List.of("primary"), cluster.owners("p"), cluster.lab::diagnostics);

            cluster.secondary.command("ha", "move", MOVED, "primary").mustSucceed();
            cluster.awaitOwner("q", cluster.primary);
            cluster.primary.write("ha.d/broken", "rw-r--r--", "");
            cluster.awaitOwner("q", cluster.secondary);
            cluster.awaitHoldings("local", "all");
            assertEquals(List.of("primary"), cluster.owners("p"), cluster.lab::diagnostics);

            String why = cluster.secondary.command("ha", "explain", MOVED).text();
            assertTrue(why.contains("wanted on     secondary: primary is unfit for it"), why);

            cluster.primary.run("rm", "/etc/ha.d/broken").mustSucceed();
            cluster.awaitOwner("q", cluster.primary);
            cluster.awaitHoldings("local", "local");
        }
    }

    @Test
    void whereGroupsMoveTogetherOneIsRefused() {
        try (Cluster cluster = cluster("groups_move together")) {
            Shell.Output refused = cluster.primary.command("ha", "move", MOVED, "secondary");

            assertEquals(1, refused.exit(), refused::text);
            assertTrue(
                    refused.text().contains("the groups of a node move together"), refused::text);
            cluster.primary.command("hb_standby", "all").mustSucceed();
            cluster.awaitHoldings("none", "all");
            cluster.awaitOwner("p", cluster.secondary);
            cluster.awaitOwner("q", cluster.secondary);
        }
    }
}
