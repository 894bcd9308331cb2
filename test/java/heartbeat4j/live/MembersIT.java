package heartbeat4j.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Follows the manual's procedures for adding and removing a node, with real daemons. */
@LabTest
class MembersIT {
    private static final String PAIR = "node alpha beta\n";
    private static final String WITH_WITNESS = PAIR + "witness gamma\n";
    private static final String ADDRESS = "198.51.100.100";

    @Test
    void pairGainsAWitnessAndDropsItWhenItIsDead() {
        try (Lab lab =
                ThreeNodesIT.build(
                        "node alpha beta", "off", "alpha " + ADDRESS + "/24/eth0 Svc::a\n")) {
            LabHost alpha = lab.host("alpha");
            LabHost beta = lab.host("beta");
            LabHost gamma = lab.host("gamma");
            alpha.startDaemon();
            beta.startDaemon();
            ThreeNodesIT.awaitOwner(lab, "a", "alpha");
            awaitStatus(lab, beta, "OK: 2 of 2 nodes online, 1 of 1 group started");

            edit(gamma, PAIR, WITH_WITNESS);
            gamma.startDaemon();
            edit(beta, PAIR, WITH_WITNESS);
            reload(lab, beta);
            awaitStatus(lab, beta, "alpha has \"node alpha beta\"");
            awaitStatus(lab, beta, "1 of 1 group started");
            edit(alpha, PAIR, WITH_WITNESS);
            reload(lab, alpha);
            awaitStatus(lab, alpha, "OK: 3 of 3 nodes online, 1 of 1 group started");

            gamma.powerCut();
            for (LabHost host : new LabHost[] {beta, alpha}) {
                edit(host, WITH_WITNESS, PAIR);
                reload(lab, host);
            }
            awaitStatus(lab, beta, "OK: 2 of 2 nodes online, 1 of 1 group started");

            assertTrue(alpha.serves("a") && alpha.holds(ADDRESS));
            assertEquals(-1, alpha.log("ha-log").indexOf("Releasing resource group"));
            SvcLog.of(lab).assertNotStarted("beta", "a");
            assertTrue(beta.command("ha", "accept-members").text().contains("remembers no other"));
            alpha.powerCut();
            ThreeNodesIT.awaitOwner(lab, "a", "beta");
        }
    }

    private static void edit(LabHost host, String before, String after) {
        host.write("ha.d/ha.cf", "rw-r--r--", host.read("ha.d/ha.cf").replace(before, after));
    }

    /** A reload of the nodes is refused while a group is being probed. */
    private static void reload(Lab lab, LabHost host) {
        lab.await(host.name() + " reloads", () -> host.command("ha", "reload").exit() == 0);
    }

    private static void awaitStatus(Lab lab, LabHost host, String text) {
        lab.await(
                host.name() + " reports " + text,
                () -> host.command("ha", "status").text().contains(text));
    }
}
