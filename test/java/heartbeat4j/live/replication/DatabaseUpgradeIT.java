package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static heartbeat4j.live.replication.DatabaseLab.versionOn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import heartbeat4j.live.lab.JsonKeys;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.PreviousRelease;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * The previous release creates a cluster with a replicated database, which is then upgraded one
 * node at a time while a client writes. Each step must keep every acknowledged row.
 */
@ResourceLock(SharedDatabaseLab.THIRD_LAB)
class DatabaseUpgradeIT extends SharedDatabaseLab {
  private static final Path HOME = Program.HOME.toAbsolutePath();

  private final Path release = PreviousRelease.home();

  DatabaseUpgradeIT() {
    super(Carol.WITNESS);
  }

  @Override
  void prepareHost(LabHost host) {
    host.run("mount", "--bind", release.toString(), HOME.toString()).mustSucceed();
    // ha init replaces only the sample of its own release.
    host.run("cp", HOME + "/etc/ha.d/ha.cf", "/etc/ha.d").mustSucceed();
  }

  @Test
  void databaseMovesBetweenBothVersionsAndFailsOverWhileMixed() {
    assertRecovers();
    cluster.lab.hosts().forEach(host -> assertEquals(PreviousRelease.VERSION, versionOn(host)));
    LabHost upgraded = primary();
    LabHost released = replica();
    Set<String> keys = jsonKeys(upgraded);

    upgradeInPlace(upgraded);
    JsonKeys.awaitAll(keys, () -> jsonKeys(upgraded));
    applySetting(upgraded, "5MB");
    moveAndAssertPrimary(released);
    applySetting(released, "6MB");

    // The boot discards the mount, so this host returns upgraded.
    printOutage("power cut of the release's primary", released::powerCut);
    cluster.powerOn(released);
    assertRecovers();
    assertEquals(upgraded, primary());
    assertNotEquals(PreviousRelease.VERSION, versionOn(released));

    upgradeInPlace(cluster.carol);
    moveAndAssertPrimary(released);
  }

  /** As the package does: the files are replaced under the daemon, which then restarts. */
  private void upgradeInPlace(LabHost host) {
    List<String> started = cluster.serverStartTimes();

    sh(host, "umount --lazy " + HOME + "; ha restart --within 90");

    assertRecovers();
    assertNotEquals(PreviousRelease.VERSION, versionOn(host));
    assertEquals(started, cluster.serverStartTimes(), cluster::diagnostics);
  }

  private void applySetting(LabHost host, String workMemory) {
    sh(host, "pg_conftool %s main set work_mem %s".formatted(DatabaseLab.VERSION, workMemory));
    sh(host, "ha replica apply --yes");

    assertRecovers();
    cluster.dataNodes().forEach(it -> assertEquals(workMemory, localSql(it, "show work_mem")));
  }

  private void moveAndAssertPrimary(LabHost host) {
    moveTo(host);
    assertRecovers();
    assertEquals(host, primary());
  }

  private static Set<String> jsonKeys(LabHost host) {
    return JsonKeys.of(sh(host, "ha replica --json"));
  }
}
