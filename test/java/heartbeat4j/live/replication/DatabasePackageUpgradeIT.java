package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.sh;
import static heartbeat4j.live.replication.DatabaseLab.versionOn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.PreviousRelease;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.packaging.PackageIT;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Upgrades the previous release's Debian package node by node. The cluster runs a replicated
 * database and a shared disk without fencing, and clients write to both.
 */
@LabTest
@Tag("release")
@Isolated("the package builds its AOT caches with a low priority")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class DatabasePackageUpgradeIT {
  private static final String FILES_ADDRESS = "198.51.100.101";
  private static final String MOUNT = "/srv/files";

  /** The substitute for nice(1) skips the AOT caches of the first installation. */
  private static final String FIRST_INSTALLATION =
      """
      dpkg --purge heartbeat
      rm -f /etc/ha.d/ha.cf /etc/ha.d/haresources /etc/ha.d/authkeys
      mkdir -p %s /run/no-caches
      printf '#!/bin/sh\\n' | install /dev/stdin /run/no-caches/nice
      PATH=/run/no-caches:$PATH dpkg -i /var/log/heartbeat4j.deb
      """
          .formatted(MOUNT);

  /** Neither unit is restarted: pgbench ends if it is disconnected, and an unmount ends dd. */
  private static final String START_LOAD =
      """
      runuser -u postgres -- pgbench --initialize --quiet
      systemd-run --unit transactions --uid postgres pgbench --client 4 --rate 100 --time 1800
      systemd-run --unit file-writer sh -c \
          'seq 18000 | while read n; do echo $n; sleep 0.1; done | dd of=%s/numbers oflag=sync bs=1'
      """
          .formatted(MOUNT);

  @Test
  void upgradeStopsNeitherTheDatabaseNorTheDisk(@TempDir Path directory) throws IOException {
    Path built = PackageIT.builtPackage();
    LabCondition.need(
        Files.exists(PreviousRelease.DEBIAN_PACKAGE),
        PreviousRelease.DEBIAN_PACKAGE + " is missing; run test/lab/release.sh --deb");
    LabCondition.need("fuser", "psmisc");
    LabCondition.need("modprobe", "kmod");
    try (DatabaseLab cluster =
            DatabaseLab.replicatedOnOwnSystems(DatabasePackageUpgradeIT::installRelease);
        RowClient client = RowClient.start(cluster)) {
      String device = attachDisk(directory.resolve("disk.img"));
      try {
        addDiskGroup(cluster, device);
        upgradeUnderLoad(cluster, client, built);
        assertBothGroupsMove(cluster, client);
      } finally {
        // The kernel detaches the device after its last unmount.
        Shell.run(List.of("losetup", "--detach", device)).mustSucceed();
      }
    }
  }

  private static void upgradeUnderLoad(DatabaseLab cluster, RowClient client, Path built) {
    sh(cluster.alice, START_LOAD);
    List<String> started = cluster.serverStartTimes();
    long failures = client.failures();

    for (LabHost host : List.of(cluster.bob, cluster.alice, cluster.carol)) {
      assertEquals(PreviousRelease.VERSION, versionOn(host));
      copyPackage(built, host);
      sh(host, "apt install --yes --no-install-recommends /var/log/heartbeat4j.deb");
      if (host.equals(cluster.bob)) {
        cluster.await(
            "bob's only problem is that alice is not upgraded",
            () -> problemsOn(host).equals(List.of(Code.STORAGE_PEER_UNSAFE)));
      } else {
        cluster.awaitOk();
      }

      assertNotEquals(PreviousRelease.VERSION, versionOn(host), cluster::diagnostics);
      assertEquals(started, cluster.serverStartTimes(), cluster::diagnostics);
      assertEquals(failures, client.failures(), cluster::diagnostics);
      for (String unit : List.of("transactions", "file-writer")) {
        String state = cluster.alice.run("systemctl", "is-active", unit).line();
        assertEquals("active", state, () -> unit + "\n" + cluster.diagnostics());
      }
      assertFalse(isMounted(cluster.bob), cluster::diagnostics);
      client.assertNoneMissing();
    }
  }

  private static void assertBothGroupsMove(DatabaseLab cluster, RowClient client) {
    sh(cluster.alice, "systemctl stop transactions file-writer");
    String written = sh(cluster.alice, "cat %s/numbers".formatted(MOUNT));
    assertTrue(written.startsWith("1\n2\n"), written);

    for (String group : List.of(FILES_ADDRESS, DatabaseLab.VIP)) {
      sh(cluster.bob, "ha move --wait %s bob".formatted(group));
      cluster.awaitOk();
    }

    assertFalse(isMounted(cluster.alice), cluster::diagnostics);
    assertEquals(written, sh(cluster.bob, "cat %s/numbers".formatted(MOUNT)));
    assertEquals("f", DatabaseLab.localSql(cluster.bob, "select pg_is_in_recovery()"));
    client.assertNoneMissing();
  }

  private static void installRelease(LabHost host) {
    copyPackage(PreviousRelease.DEBIAN_PACKAGE, host);
    sh(host, FIRST_INSTALLATION);
  }

  private static void copyPackage(Path file, LabHost host) {
    Path copy = host.namespaces().disk().resolve("log/heartbeat4j.deb");
    Shell.run(List.of("cp", file.toString(), copy.toString())).mustSucceed();
  }

  private static String attachDisk(Path image) {
    Shell.run(List.of("mkfs.ext4", "-q", image.toString(), "64M")).mustSucceed();
    return Shell.run(List.of("losetup", "--find", "--show", image.toString())).mustSucceed().line();
  }

  private static void addDiskGroup(DatabaseLab cluster, String device) {
    String line =
        "alice %s/24/eth0 Filesystem::%s::%s::ext4".formatted(FILES_ADDRESS, device, MOUNT);
    sh(cluster.alice, "echo '%s' >>/etc/ha.d/haresources; ha apply --yes".formatted(line));
    cluster.await("alice has mounted the disk", () -> isMounted(cluster.alice));
    cluster.awaitOk();
  }

  private static List<Code> problemsOn(LabHost host) {
    return StatusJson.read(host.run("ha", "status", "--json").text())
            instanceof StatusJson.Read.Valid(var status)
        ? status.problems().stream().map(StatusProblem::code).toList()
        : List.of();
  }

  private static boolean isMounted(LabHost host) {
    return host.run("mountpoint", "-q", MOUNT).exit() == 0;
  }
}
