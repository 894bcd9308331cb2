package heartbeat4j.live.commands;

import static heartbeat4j.tools.report.ReportFiles.assertHas;
import static heartbeat4j.tools.report.ReportFiles.assertNowhere;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabSsh;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.tools.report.ReportFiles;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code ha report} through a real sshd, in a working cluster and in a broken one. */
@LabTest
@Tag("long")
class ReportIT {
  /** Every planted secret contains this. */
  private static final String SECRET = "Zq7x";

  private static final String TALKATIVE =
      """
      #!/bin/sh
      echo "login with $1 rejected" >&2
      exit 1
      """;

  @Test
  void reportHasEveryReachableNodeAndNoSecret() throws IOException {
    LabSsh.need();
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1)) {
      LabSsh.install(cluster.lab);
      cluster.lab.hosts().forEach(ReportIT::plantSecrets);
      cluster.lab.hosts().forEach(LabHost::startDaemon);
      for (LabHost host : cluster.lab.hosts()) {
        cluster.lab.await(
            "the check's secret is in the log of " + host.name(),
            () -> host.log("ha-log").contains("login with " + SECRET));
      }
      cluster.lab.await(
          "the group runs",
          () -> cluster.lab.hosts().stream().anyMatch(it -> it.holds(Cluster.FLOATING)));

      reportWorkingCluster(cluster);
      reportBrokenCluster(cluster);
    }
  }

  /** Each host's health check has a secret that the other host does not know. */
  private static void plantSecrets(LabHost host) {
    host.write("ha.d/talkative", "rwxr-xr-x", TALKATIVE);
    appendToHaCf(
        host,
        "track_script db interval=1m fall=1 weight=-1 /etc/ha.d/talkative " + SECRET + host.name());
    host.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 " + SECRET + "key\n");
    host.write(
        "ha.d/haresources",
        "rw-r--r--",
        "primary Svc::%sargument %s/24/eth0\n".formatted(SECRET, Cluster.FLOATING));
  }

  private static void appendToHaCf(LabHost host, String line) {
    host.write("ha.d/ha.cf", "rw-r--r--", host.read("ha.d/ha.cf") + line + "\n");
  }

  private static void reportWorkingCluster(Cluster cluster) throws IOException {
    Map<String, String> files = report(cluster.primary, LabSsh.OPERATOR, 0);

    for (String node : List.of("primary", "secondary")) {
      assertHas(files, node + "/config/authkeys", "1 sha1 ***");
      assertHas(files, node + "/version.txt", "installed: ");
      assertHas(files, node + "/check.txt", "/etc/ha.d: valid");
      assertHas(files, node + "/status.txt", "Svc::***1");
      assertHas(files, node + "/history.txt", "daemon started");
      assertHas(files, node + "/logs/ha-log", "login with *** rejected");
      assertTrue(JsonParser.parseString(files.get(node + "/status.json")).isJsonObject());
    }
  }

  private static void reportBrokenCluster(Cluster cluster) throws IOException {
    String withoutSshd = cluster.lab.client().address();
    cluster.secondary.kill();
    cluster.primary.pause();
    appendToHaCf(cluster.primary, "node " + withoutSshd + "\n" + SECRET + "wrapped");
    // The report runs uptime after the history, so this ends the session in the middle.
    cluster.secondary.write("etc/ssh/lab/uptime", "rwxr-xr-x", "#!/bin/sh\nkill -9 $PPID\n");

    Map<String, String> files = report(cluster.primary, "root", 6);

    assertHas(files, "primary/status.txt", "[exit code 12]");
    assertHas(files, "primary/check.txt", "INVALID");
    assertHas(files, "primary/logs/ha-log", "login with *** rejected");
    assertHas(files, "secondary/history.txt", "daemon started");
    assertHas(files, "summary.txt", "secondary: no status");
    assertHas(files, "summary.txt", "secondary: INCOMPLETE");
    assertHas(files, "summary.txt", withoutSshd + ": MISSING");
  }

  private static Map<String, String> report(LabHost host, String login, int exit)
      throws IOException {
    String archive = "etc/report-" + login + ".tar.gz";
    Shell.Output output =
        host.command("ha", "report", "--ssh-user", login, "--output", "/" + archive);
    assertEquals(exit, output.exit(), output.text());
    Map<String, String> files = ReportFiles.unpack(host.bytes(archive));
    files.put("output", output.text());
    assertNowhere(files, SECRET);
    return files;
  }
}
