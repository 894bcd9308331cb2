package heartbeat4j.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Notify commands across a reload. */
@LabTest
class NotifyIT {
    private static final String NOTIFY = "notify groups=Svc::p /etc/ha.d/record ";

    private static List<String> calls(LabHost host) {
        return host.log("notified").lines().toList();
    }

    @Test
    void aCommandThatAReloadAddsGetsTheCurrentRoleAndOthersAreNotCalledAgain() {
        try (Cluster cluster = Cluster.build("off", 1, NOTIFY + "old")) {
            for (LabHost host : cluster.lab.hosts()) {
                host.write(
                        "ha.d/record", "rwxr-xr-x", "#!/bin/sh\necho $1 $4 >>/var/log/notified\n");
            }
            cluster.started();

            assertCatchesUp(cluster, cluster.primary, "MASTER");
            assertCatchesUp(cluster, cluster.secondary, "BACKUP");
        }
    }

    private static void assertCatchesUp(Cluster cluster, LabHost host, String role) {
        cluster.lab.await("the old command knows", () -> calls(host).contains("old " + role));
        int before = calls(host).size();

        host.write("ha.d/ha.cf", "rw-r--r--", host.read("ha.d/ha.cf") + NOTIFY + "new\n");
        host.command("heartbeat", "-r").mustSucceed();

        cluster.lab.await("the new command knows", () -> calls(host).contains("new " + role));
        assertEquals(List.of("new " + role), calls(host).stream().skip(before).toList());
    }
}
