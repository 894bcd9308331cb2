package heartbeat4j.live.manual;

import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.replication.DatabaseLab;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the example playbook with the machine's Ansible, as the manual shows it. */
@LabTest
@Tag("services")
@Isolated("Ansible needs both CPUs to end within the time limit of a command")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class PlaybookIT {
  private static final Path PAGE = Path.of("src/site/markdown/change-the-configuration.md");

  /** As after the installation of sudo and nginx on Debian. */
  private static final String PACKAGES =
      """
      echo 'root ALL=(ALL:ALL) ALL' >>/etc/sudoers
      echo 'Defaults secure_path="/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin"' >>/etc/sudoers
      printf '%s' "$0" >/etc/systemd/system/nginx.service
      mkdir -p /var/log/nginx
      mount -t tmpfs tmpfs /var/lib/nginx
      systemctl daemon-reload
      systemctl enable --now nginx
      """;

  /** Ansible needs a UTF-8 locale, and must not write to the machine's home directory. */
  private static final String CONTROLLER =
      """
      export HOME=/run/controller LC_ALL=C.UTF-8 ANSIBLE_PIPELINING=1 ANSIBLE_VERBOSITY=1
      mkdir -p $HOME
      cd $HOME
      """;

  private static final String STARTS =
      "systemctl show -p ExecMainStartTimestampMonotonic -p ActiveState heartbeat nginx";

  @Test
  void secondRunChangesNothingAndRestartsNothing() throws IOException {
    LabCondition.need("ansible-playbook", "ansible-core");
    LabCondition.need("nginx", "nginx");
    try (DatabaseLab hosts = DatabaseLab.withPackages(Carol.WITNESS)) {
      String unit = Files.readString(Path.of("/lib/systemd/system/nginx.service"));
      hosts.dataNodes().forEach(it -> it.run("sh", "-ec", PACKAGES, unit).mustSucceed());

      assertChanges(hosts, "alice 7", "bob 1");

      hosts.awaitOk();
      hosts.lab.client().run("curl", "-sf", "http://" + DatabaseLab.VIP).mustSucceed();
      hosts.dataNodes().forEach(it -> assertEquals("200", localSql(it, "show max_connections")));
      assertTrue(sh(hosts.alice, "ha move nginx alice").startsWith("Nothing to do: "));
      assertSecondRunIsIdle(hosts);

      assertFalse(sh(hosts.alice, "ha move --wait nginx bob").contains("Nothing to do"));
      hosts.awaitOk();
      assertTrue(sh(hosts.carol, "ha move nginx bob").startsWith("Nothing to do: "));
      assertSecondRunIsIdle(hosts);

      assertRestartIsReportedAsPending(hosts);
    }
  }

  private static void assertSecondRunIsIdle(DatabaseLab hosts) throws IOException {
    List<String> before = startTimes(hosts);

    assertChanges(hosts, "alice 0", "bob 0");

    assertEquals(before, startTimes(hosts));
  }

  private static List<String> startTimes(DatabaseLab hosts) {
    String query = "select pg_postmaster_start_time()";
    return hosts.dataNodes().stream().map(it -> sh(it, STARTS) + localSql(it, query)).toList();
  }

  /** Runs the playbook, and compares each host of Ansible's summary and its number of changes. */
  private static void assertChanges(DatabaseLab hosts, String... expected) throws IOException {
    String commands =
        ManualPage.read(PAGE)
            .section("Configuration management")
            .blocks("sh alice")
            .replace("/usr/share/doc/heartbeat4j", Program.HOME.resolve("share/doc").toString())
            .replace("postgresql_version=15", "postgresql_version=" + DatabaseLab.VERSION);
    String output = sh(hosts.alice, CONTROLLER + commands);
    List<String> summary =
        output
            .lines()
            .filter(it -> it.contains(" failed=0 "))
            .map(it -> it.replaceFirst(" .* changed=(\\d+) .*", " $1"))
            .toList();
    assertEquals(List.of(expected), summary, output);
  }

  private static void assertRestartIsReportedAsPending(DatabaseLab hosts) {
    String edit = "echo 'shared_buffers = 64MB' >>%s/conf.d/tuning.conf";
    sh(hosts.alice, edit.formatted(DatabaseLab.CONFIG_DIRECTORY));

    assertReport(hosts.alice, "apply --dry-run", true, true);
    assertReport(hosts.alice, "apply", true, true);
    assertReport(hosts.alice, "apply", false, true);
    assertReport(hosts.alice, "init " + DatabaseLab.DATABASE, false, true);
    assertReport(hosts.alice, "apply --restart --dry-run", true, false);
    assertReport(hosts.alice, "apply --restart", true, false);

    // No file is copied, but bob's server has yet to load this one.
    String local = DatabaseLab.CONFIG_DIRECTORY + "/conf.d/local.conf";
    sh(hosts.bob, "echo 'temp_buffers = 9MB' >" + local);
    assertReport(hosts.alice, "apply", true, false);
    assertEquals("9MB", localSql(hosts.bob, "show temp_buffers"));
    sh(hosts.bob, "rm " + local);
    assertReport(hosts.alice, "apply", true, false);
    String text = sh(hosts.alice, "ha replica apply --restart </dev/null");
    assertTrue(text.contains("Nothing to do: "), text);
    assertFalse(text.contains("reloaded") || text.contains("warning"), text);
  }

  private static void assertReport(LabHost host, String command, boolean changed, boolean pending) {
    String output = sh(host, "ha replica " + command + " --json --yes 2>/dev/null");
    JsonObject report = JsonParser.parseString(output).getAsJsonObject();
    assertEquals(changed, report.get("changed").getAsBoolean(), output);
    assertEquals(pending, report.get("restartPending").getAsBoolean(), output);
  }
}
