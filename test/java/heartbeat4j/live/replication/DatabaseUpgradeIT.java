package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.PreviousRelease;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Upgrades a cluster with a replicated database from the previous release, one node at a time. */
@ResourceLock(SharedDatabaseLab.THIRD_LAB)
class DatabaseUpgradeIT extends SharedDatabaseLab {
  DatabaseUpgradeIT() {
    super(Carol.WITNESS);
  }

  @BeforeAll
  static void requireRelease() {
    PreviousRelease.home();
  }

  @Test
  void databaseMovesBetweenBothVersionsAndFailsOverWhileMixed() {
    List.of(cluster.carol, cluster.bob, cluster.alice).forEach(this::downgrade);
    // After this move, the release has written the record and the managed settings of each node.
    moveAndAssertPrimary(replica());

    LabHost released = primary();
    LabHost upgraded = replica();
    upgrade(upgraded);
    moveAndAssertPrimary(upgraded);
    moveAndAssertPrimary(released);

    // The boot discards the mount, so this host returns upgraded.
    printOutage("power cut of the release's primary", released::powerCut);
    cluster.powerOn(released);
    assertRecovers();
    assertEquals(upgraded, primary());
    upgrade(cluster.carol);
  }

  private void downgrade(LabHost host) {
    restartAfter(host, "mount --bind " + PreviousRelease.home() + " " + homeOn(host));
    assertOutput(host, "ha --version", 0, PreviousRelease.VERSION);
  }

  private void upgrade(LabHost host) {
    restartAfter(host, "umount --lazy " + homeOn(host));
  }

  private void restartAfter(LabHost host, String command) {
    sh(host, "systemctl stop heartbeat; " + command);
    startHeartbeat(host);
    assertRecovers();
  }

  private void moveAndAssertPrimary(LabHost host) {
    moveTo(host);
    assertRecovers();
    assertEquals(host, primary());
  }

  private static String homeOn(LabHost host) {
    return host.program().command("ha").replaceFirst("/bin/ha$", "");
  }
}
