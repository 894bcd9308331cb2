package heartbeat4j.live;

import org.junit.jupiter.api.Test;

/**
 * A node that is there and not heard is not only called dead: what keeps its words away is said.
 */
@LabTest
class SilentHostIT {
    private static final String RULES =
            "add table inet closed;"
                    + " add chain inet closed in { type filter hook input priority 0; };"
                    + " add rule inet closed in udp dport 694 drop";

    @Test
    void closedFirewallIsSuspected() {
        try (Cluster cluster = Cluster.running("off")) {
            cluster.lab.hosts().forEach(host -> host.run("nft", RULES).mustSucceed());

            for (LabHost host : cluster.lab.hosts()) {
                awaitSaid(cluster, host, "replies to ping but its heartbeats do not arrive");
                awaitSaid(cluster, host, "UDP port 694");
            }
        }
    }

    /** Whoever starts behind a closed firewall leaves the address to the one that serves. */
    @Test
    void addressOfANodeThatWasNeverHeardIsLeftToIt() {
        try (Cluster cluster = Cluster.build("off", 1)) {
            cluster.lab.hosts().forEach(host -> host.run("nft", RULES).mustSucceed());
            cluster.primary.startDaemon();
            cluster.lab.await(
                    "primary has the address", () -> cluster.primary.holds(Cluster.FLOATING));

            cluster.secondary.startDaemon();
            awaitSaid(cluster, cluster.secondary, "possibly primary, from which no heartbeat");
            cluster.assertAddressOn(cluster.primary);

            cluster.primary.powerCut();
            cluster.lab.await("secondary has it", () -> cluster.secondary.holds(Cluster.FLOATING));
        }
    }

    @Test
    void otherKeyIsNamed() {
        try (Cluster cluster = Cluster.running("off")) {
            cluster.secondary.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 another\n");
            cluster.secondary.command("heartbeat", "-r").mustSucceed();

            for (LabHost host : cluster.lab.hosts()) {
                awaitSaid(cluster, host, "its packets are signed with a different key");
            }
        }
    }

    private static void awaitSaid(Cluster cluster, LabHost host, String words) {
        cluster.lab.await(
                host.name() + " says: " + words,
                () ->
                        host.log("ha-log").contains(words)
                                && host.command("ha", "status", "--verbose").text().contains(words)
                                && host.command("ha", "status", "--json").text().contains(words));
    }
}
