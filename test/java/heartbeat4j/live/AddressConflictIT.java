package heartbeat4j.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** An address that another host has when it is to be taken. */
@LabTest
class AddressConflictIT {
    private static final String V6 = "2001:db8::100";
    private static final String WAITED = "waiting up to 2 s for its release";

    private static Cluster cluster(Pair pair, String address, String... lines) {
        Cluster cluster = Cluster.build(pair, "off", 1, lines);
        String resource = address.equals(V6) ? "IPv6addr::" + V6 + "/64/eth0" : address;
        for (LabHost host : cluster.lab.hosts()) {
            host.addIpv6();
            host.write(
                    "ha.d/haresources",
                    "rw-r--r--",
                    "primary %s Svc::p\nsecondary Svc::s\n".formatted(resource));
        }
        return cluster;
    }

    /** The client's seat stands for a host that has nothing to do with the cluster. */
    private static void stranger(Cluster cluster, String verb, String address) {
        String prefix = address.equals(V6) ? "/64" : "/24";
        cluster.lab.client().run("ip", "addr", verb, address + prefix, "dev", "br0").mustSucceed();
    }

    private static String mac(LabHost host) {
        return host.run("ip", "-br", "link", "show", "br0").line().split(" +", -1)[2];
    }

    private static String log(LabHost host) {
        return host.log("ha-log");
    }

    @ParameterizedTest
    @ValueSource(strings = {Cluster.FLOATING, V6})
    void aStrangersAddressIsNotTakenUntilItIsFree(String address) {
        try (Cluster cluster = cluster(Pair.JJ, address)) {
            cluster.lab.client().run("sysctl", "-w", "net.ipv6.conf.br0.dad_transmits=0");
            stranger(cluster, "add", address);
            String mac = mac(cluster.lab.client());
            String refusal =
                    "address %s is used by %s on eth0; not acquiring it".formatted(address, mac);
            cluster.primary.startDaemon();
            cluster.secondary.startDaemon();

            cluster.lab.await("it is said", () -> log(cluster.primary).contains(refusal));
            // It is offered to the other node, which finds the same, and stays there.
            cluster.lab.await(
                    "the group has failed on both",
                    () -> status(cluster.secondary).contains("failed: start"));
            assertTrue(status(cluster.secondary).contains(refusal), cluster.lab::diagnostics);
            Safety.check(() -> assertFalse(cluster.secondary.serves("p")));
            Safety.check(() -> assertFalse(cluster.primary.serves("p")));
            assertFalse(cluster.primary.run("ip", "addr").text().contains(address));

            stranger(cluster, "del", address);
            cluster.primary.command("hb_takeover", "local").mustSucceed();
            cluster.awaitOwner("p", cluster.primary);
            assertTrue(cluster.primary.run("ip", "addr").text().contains(address));
        }
    }

    private static String status(LabHost host) {
        return host.command("ha", "status", "--verbose").text();
    }

    @Test
    void aStrangersAddressIsTakenWhereThatIsWanted() {
        try (Cluster cluster = cluster(Pair.JJ, Cluster.FLOATING, "address_conflict take")) {
            stranger(cluster, "add", Cluster.FLOATING);
            cluster.started();

            cluster.assertAddressOn(cluster.primary);
            String said = "; acquiring it anyway (ha.cf: address_conflict take)";
            assertTrue(log(cluster.primary).contains(said), cluster.lab::diagnostics);
            cluster.lab.await(
                    "the conflict is shown",
                    () -> status(cluster.primary).matches("(?s).* also answers for it.*"));
        }
    }

    /** Adds the address as scripts of others do: the kernel asks whether another host has it. */
    private static final String ASKING_SCRIPT =
            """
            #!/bin/sh
            case $3 in
                start) ip -6 addr add 2001:db8::100/64 dev eth0 ;;
                stop) ip -6 addr del 2001:db8::100/64 dev eth0 2>/dev/null; exit 0 ;;
                status) [ -n "$(ip -6 addr show to 2001:db8::100)" ] && echo running || echo stopped
            esac
            """;

    @ParameterizedTest
    @ValueSource(strings = {"refuse", "take"})
    void whatTheKernelFindsOutOfAnIpv6AddressCountsAsAnAnswer(String conflict) {
        String[] lines = {"address_conflict " + conflict, "address_probe off"};
        try (Cluster cluster = cluster(Pair.JJ, V6, lines)) {
            for (LabHost host : cluster.lab.hosts()) {
                host.write("ha.d/resource.d/IPv6addr", "rwxr-xr-x", ASKING_SCRIPT);
            }
            cluster.lab.client().run("sysctl", "-w", "net.ipv6.conf.br0.dad_transmits=0");
            stranger(cluster, "add", V6);
            cluster.primary.startDaemon();
            cluster.secondary.startDaemon();

            String found = "another host uses " + V6 + " on eth0 (duplicate address detection); ";
            if (conflict.equals("take")) {
                cluster.awaitOwner("p", cluster.primary);
                assertTrue(log(cluster.primary).contains(found + "acquiring it anyway"));
                String shown = cluster.primary.run("ip", "-6", "addr").text();
                assertTrue(shown.contains(V6) && !shown.contains("dadfailed"), shown);
            } else {
                cluster.lab.await(
                        "the group has failed on both",
                        () -> status(cluster.secondary).contains(found + "not acquiring it"));
                assertTrue(log(cluster.primary).contains(found + "not acquiring it"));
                Safety.check(
                        () ->
                                assertFalse(
                                        cluster.primary.serves("p")
                                                || cluster.secondary.serves("p")));
            }
        }
    }

    /** What a killed Heartbeat 3 has left goes on answering: its host is alive. */
    @Test
    void aDeadHeartbeat3ThatStillAnswersIsWaitedForAndThenPassedOver() {
        RowCluster.play(
                () -> RowCluster.build(Pair.CJ, "off"),
                rows -> {
                    rows.resources(Cluster.RESOURCES);
                    rows.start();
                    rows.awaitHoldings("local", "local");
                    rows.assertAddressOn(rows.primary);

                    killAndLeaveTheAddress(rows.primary);

                    rows.await("p runs on secondary", () -> rows.secondary.serves("p"));
                    String log = log(rows.secondary);
                    assertTrue(log.contains(WAITED), rows.lab::diagnostics);
                    assertTrue(
                            log.contains(" although 02:00:00:00:00:01") && log.contains("primary"),
                            rows.lab::diagnostics);
                });
    }

    /** Where the address would go by itself, it is made to stay. */
    private static void killAndLeaveTheAddress(LabHost host) {
        host.kill();
        host.run(
                        "ip",
                        "addr",
                        "change",
                        Cluster.FLOATING + "/24",
                        "dev",
                        "eth0",
                        "valid_lft",
                        "forever",
                        "preferred_lft",
                        "forever")
                .mustSucceed();
    }

    /** Heartbeat 3 tells no hardware addresses; heartbeats may go over another network. */
    @ParameterizedTest
    @ValueSource(strings = {"eth0", "eth1"})
    void aLiveHeartbeat3IsNoStranger(String link) {
        try (Cluster cluster = Cluster.build(Pair.JC, "off", 2)) {
            for (LabHost host : cluster.lab.hosts()) {
                String config = host.read("ha.d/ha.cf").replace("bcast eth0 eth1", "bcast " + link);
                host.write("ha.d/ha.cf", "rw-r--r--", config);
            }
            ownScripts(cluster.primary);
            // As Linux does by itself: it answers for all its addresses on each interface.
            cluster.secondary.run("sysctl", "-w", "net.ipv4.conf.all.arp_ignore=0").mustSucceed();
            cluster.started();
            String place = Cluster.FLOATING + "/24";

            cluster.secondary.run("ip", "addr", "add", place, "dev", "eth0").mustSucceed();
            cluster.primary.run("ip", "addr", "del", place, "dev", "eth0").mustSucceed();

            String who = " still used by 02:00:00:00:00:02, secondary on eth0; ";
            cluster.lab.await("it is known", () -> log(cluster.primary).contains(who + WAITED));
            cluster.secondary.run("ip", "addr", "del", place, "dev", "eth0").mustSucceed();
            cluster.awaitOwner("p", cluster.primary);
        }
    }

    /** Beside a Heartbeat 3 its scripts are in use, whose addresses nobody puts back. */
    private static void ownScripts(LabHost host) {
        for (String script : List.of("IPaddr", "IPaddr2", "address-functions.sh")) {
            Path file = Program.JAVA.etc().resolve("resource.d").resolve(script);
            try {
                host.write("ha.d/resource.d/" + script, "rwxr-xr-x", Files.readString(file));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Test
    void aDeadMemberThatLetsGoIsWaitedForNoLonger() {
        try (Cluster cluster = cluster(Pair.JJ, Cluster.FLOATING)) {
            cluster.started();
            killAndLeaveTheAddress(cluster.primary);
            cluster.lab.await("secondary waits", () -> log(cluster.secondary).contains(WAITED));
            cluster.primary
                    .run("ip", "addr", "del", Cluster.FLOATING + "/24", "dev", "eth0")
                    .mustSucceed();

            cluster.lab.await("p runs on secondary", () -> cluster.secondary.serves("p"));
            assertFalse(
                    log(cluster.secondary).contains("still answers for it"),
                    cluster.lab::diagnostics);
            assertEquals(1, count(log(cluster.secondary), WAITED));
        }
    }

    @Test
    void anAddressThatIsWaitedForIsNotTakenOnceItsOwnerIsHeardAgain() {
        try (Cluster cluster =
                Cluster.build(Pair.JJ, "off", 2, "initdead 120", "address_lease 60")) {
            for (LabHost host : cluster.lab.hosts()) {
                host.write(
                        "ha.d/ha.cf",
                        "rw-r--r--",
                        host.read("ha.d/ha.cf").replace("eth0 eth1", "eth1"));
            }
            cluster.started();
            cluster.primary.silence("eth1");
            cluster.lab.await(
                    "secondary waits", () -> log(cluster.secondary).contains("for its release"));

            cluster.primary.heal("eth1");

            cluster.lab.await(
                    "it gives up", () -> log(cluster.secondary).contains("was released meanwhile"));
            cluster.awaitHoldings("local", "local");
            assertFalse(
                    log(cluster.secondary).contains("still answers for it"),
                    cluster.lab::diagnostics);
            cluster.assertAddressOn(cluster.primary);
        }
    }

    private static long count(String text, String part) {
        return text.lines().filter(line -> line.contains(part)).count();
    }
}
