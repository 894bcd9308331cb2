package heartbeat4j.live.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.protocol.model.status.StatusProblem;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A standby reports what it lacks for a takeover while the owner is still healthy. */
@LabTest
@Tag("long")
class TakeoverCheckIT {
  private static final int NEEDS_ATTENTION = 6;
  private static final String WITHOUT_NET_ADMIN = "--bounding-set=-net_admin";

  private static void assertReported(
      Cluster cluster, LabHost standby, String group, String finding) {
    String line = "of group " + group + " is at risk: " + finding;
    cluster.lab.await(
        "the log has it", () -> standby.log("ha-log").contains("WARN: Takeover " + line));
    Shell.Output status = standby.command("ha", "status", "--verbose");
    assertEquals(NEEDS_ATTENTION, status.exit(), status::text);
    assertTrue(status.text().contains(line), status::text);
    String check = standby.command("ha", "check").text();
    assertTrue(check.contains("running now: takeover " + line), check);
    cluster.awaitRscStatus("local", "local");
  }

  /** Each node is the standby for its peer's group, and lacks something else. */
  @Test
  void eachStandbyReportsWhatItLacks() {
    try (Cluster cluster = Cluster.build("off", 1)) {
      for (LabHost host : cluster.lab.hosts()) {
        host.write("ha.d/haresources", "rw-r--r--", Cluster.RESOURCES.replace("Svc::s", "App::s"));
        host.write("ha.d/resource.d/App", "rwxr-xr-x", Cluster.serviceScript());
      }
      aMissingCapabilityIsReportedBeforeAndAfterTheStart(cluster);
      aRemovedScriptIsReportedUntilItIsBack(cluster);
    }
  }

  private static void aMissingCapabilityIsReportedBeforeAndAfterTheStart(Cluster cluster) {
    LabHost standby = cluster.secondary;
    String daemon = standby.program().daemon();
    String ha = Path.of(daemon).resolveSibling("ha").toString();
    String finding = "without the capability CAP_NET_ADMIN";
    String check = standby.run("setpriv", WITHOUT_NET_ADMIN, "--inh-caps=-all", ha, "check").text();
    assertTrue(check.contains("haresources:1: warning: " + finding), check);

    standby.setDaemon(List.of("setpriv", WITHOUT_NET_ADMIN, "--inh-caps=-all", daemon, "-f"));
    cluster.startAndAwaitGroups();

    assertReported(cluster, standby, Cluster.FLOATING + "/24/eth0", finding);
  }

  private static void aRemovedScriptIsReportedUntilItIsBack(Cluster cluster) {
    LabHost standby = cluster.primary;

    standby.remove("ha.d/resource.d/App");

    assertReported(cluster, standby, "App::s", "there is no executable script \"App\"");
    cluster.lab.await(
        "the owner knows that it has no standby",
        () ->
            cluster
                .secondary
                .command("ha", "status", "--json")
                .text()
                .matches("(?s).*no_standby.*takeover_at_risk.*"));

    standby.write("ha.d/resource.d/App", "rwxr-xr-x", Cluster.serviceScript());
    standby.command("ha", "reload").mustSucceed();

    standby.awaitLog("Takeover is no longer at risk");
    cluster.lab.await(
        "the group is healthy", () -> standby.command("ha", "status", "App::s").exit() == 0);
    String status = standby.command("ha", "status", "--json").text();
    String atRisk = StatusProblem.Code.TAKEOVER_AT_RISK.id();
    assertFalse(status.contains("\"code\":\"" + atRisk + "\""), status);
    assertTrue(status.contains("\"code\":\"peer_problem\""), status);
  }
}
