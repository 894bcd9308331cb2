package heartbeat4j.live;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What worked with the first release goes on working: its files, its peers, what it stored. */
@LabTest
class ReleaseIT {
    private static final Path RELEASE = Path.of("target/release/target/heartbeat").toAbsolutePath();
    private static final Path TODAY = Program.HOME.toAbsolutePath();

    /** A busy machine may take long to start a daemon. */
    private static final String PATIENT = "initdead 120\ndeadtime 10";

    /** Those of primary move alone between two of today's nodes. */
    private static final String GROUPS =
            """
            primary 198.51.100.100/24/eth0 Svc::p
            primary 198.51.100.101/24/eth0 Svc::q
            secondary 198.51.100.102/24/eth0 Svc::s
            """;

    private final Map<String, Path> installed = new TreeMap<>();

    @BeforeEach
    void releaseIsBuilt() {
        assumeTrue(Files.isDirectory(RELEASE), "test/lab/release.sh builds the first release");
    }

    @Test
    void aPairChangesNodeByNodeThereAndBackAndOnlyOrdersMoveAnything() {
        try (Cluster cluster = released()) {
            LabHost primary = cluster.primary;
            LabHost secondary = cluster.secondary;
            byte[] uuid = primary.bytes("lib/hb_uuid");
            long generation = generation(primary);
            Set<String> keys = statusKeys(primary);
            List<String> started = SvcLog.of(cluster.lab).done();

            for (Path program : List.of(TODAY, RELEASE)) {
                for (LabHost host : cluster.lab.hosts()) {
                    change(host, program);
                    cluster.awaitHoldings("local", "local");
                }
                Set<String> missing = new TreeSet<>(keys);
                missing.removeAll(statusKeys(primary));
                assertEquals(Set.of(), missing, "keys of ha status --json");
            }

            assertEquals(started, SvcLog.of(cluster.lab).done(), cluster.lab::diagnostics);
            assertArrayEquals(uuid, primary.bytes("lib/hb_uuid"));
            assertEquals(generation + 2, generation(primary));
            cluster.assertAddressOn(primary);
            assertFalse(secondary.log("ha-log").contains(": is dead"), cluster.lab::diagnostics);
        }
    }

    @Test
    void aMixedPairHandsOverAndTakesOverAndAnOrderOutlivesTheChange() {
        try (Cluster cluster = released()) {
            change(cluster.secondary, TODAY);
            cluster.awaitHoldings("local", "local");
            command(cluster.primary, "hb_standby", "all");
            cluster.awaitHoldings("none", "all");

            for (Path program : List.of(TODAY, RELEASE)) {
                change(cluster.primary, program);
                cluster.awaitHoldings("none", "all");
            }
            assertEquals(0, SvcLog.of(cluster.lab).count("secondary", "p", "stop"));

            command(cluster.secondary, "hb_standby", "all");
            cluster.awaitHoldings("all", "none");
            SvcLog.of(cluster.lab).assertNeverOnTwoHosts();
            cluster.primary.powerCut();
            cluster.awaitOwner("p", cluster.secondary);
            cluster.assertAddressOn(cluster.secondary);
        }
    }

    private Cluster released() {
        Cluster cluster = Cluster.build(Pair.JJ, "on", 1, PATIENT);
        for (LabHost host : cluster.lab.hosts()) {
            host.write("ha.d/haresources", "rw-r--r--", GROUPS);
            install(host, RELEASE);
        }
        return cluster.started();
    }

    private void install(LabHost host, Path program) {
        installed.put(host.name(), program);
        host.run("cp", "-R", program + "/etc/ha.d/resource.d", "/etc/ha.d").mustSucceed();
        host.setDaemon(List.of(program + "/bin/heartbeat", "-f"));
    }

    private void change(LabHost host, Path program) {
        command(host, "ha", "restart", "--stop", "--within", "90");
        install(host, program);
        host.startDaemon();
    }

    private String command(LabHost host, String... words) {
        words[0] = installed.get(host.name()) + "/bin/" + words[0];
        return host.run(words).mustSucceed().text();
    }

    private static long generation(LabHost host) {
        return Long.parseLong(host.read("lib/hb_generation").strip());
    }

    private Set<String> statusKeys(LabHost host) {
        Set<String> keys = new TreeSet<>();
        addKeys("", JsonParser.parseString(command(host, "ha", "status", "--json")), keys);
        // Counters are named once they have counted.
        keys.removeIf(key -> key.startsWith(".ignored.") || key.startsWith(".dropped."));
        return keys;
    }

    private static void addKeys(String path, JsonElement json, Set<String> keys) {
        keys.add(path);
        if (json.isJsonArray()) {
            json.getAsJsonArray().forEach(each -> addKeys(path, each, keys));
        } else if (json.isJsonObject()) {
            json.getAsJsonObject()
                    .asMap()
                    .forEach((key, value) -> addKeys(path + "." + key, value, keys));
        }
    }
}
