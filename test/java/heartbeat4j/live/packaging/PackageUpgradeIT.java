package heartbeat4j.live.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.ArpWatch;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.lab.SvcLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs, upgrades and removes the RPM on one node of a running pair, and the archive on the
 * other. {@link PackageIT} does that with the Debian package.
 */
@LabTest
@Tag("release")
class PackageUpgradeIT {
  private static final String LIB = "/usr/lib/heartbeat4j/lib";
  private static final String SCRIPTS = "ha.d/resource.d/";

  /** One host waits for the other while that installs. */
  private static final String LONG_TIMEOUTS = "initdead 300\ndeadtime 10";

  /** Removes Debian's tools. Instead of building the AOT caches, nice lists their jars. */
  private static final String OTHER_DISTRIBUTION =
      """
      cp -a /etc/ha.d /root/
      dpkg --purge heartbeat
      cp -a /root/ha.d/ha.cf /root/ha.d/haresources /root/ha.d/authkeys /etc/ha.d/
      install -D /root/ha.d/resource.d/Svc /etc/ha.d/resource.d/Svc
      cd /usr/sbin
      rm -f adduser addgroup invoke-rc.d update-rc.d ../bin/dpkg ../bin/dpkg-query
      printf '#!/bin/sh\\nls /usr/lib/heartbeat4j/lib >/var/log/cached\\n' >/usr/bin/nice
      """;

  /** Earlier releases could be installed only like this, apart from the Debian package. */
  private static final String INSTALL_IN_OPT =
      """
      tar -C /opt --strip-components=4 -xzf "$0" --wildcards '*/root/usr/lib/heartbeat4j'
      ln -s /opt/heartbeat4j/bin/* /usr/local/sbin/
      ln -s /opt/heartbeat4j/bin/cl_status /usr/bin/ # For this test's queries.
      cp /opt/heartbeat4j/etc/ha.d/resource.d/IP* /etc/ha.d/resource.d/
      sed s,/usr/sbin/,/opt/heartbeat4j/bin/, /opt/heartbeat4j/share/heartbeat.service \
          >/etc/systemd/system/heartbeat.service
      systemctl daemon-reload
      systemctl enable --now heartbeat
      """;

  private static final String UNLINK_OPT =
      """
      find /usr/local/sbin /usr/bin -lname '/opt/*' -delete
      rm /etc/systemd/system/heartbeat.service
      """;

  @Test
  void upgradeMovesNothingAndKeepsChangedFiles(@TempDir Path earlier) throws IOException {
    String script = Lab.DIRECTORY.resolve("earlier-release.sh").toAbsolutePath().toString();
    String archive = ReleaseFormat.ARCHIVE.file().toString();
    Shell.run(List.of("env", "-C", earlier.toString(), script, archive)).mustSucceed();
    try (Cluster cluster = Cluster.withPackage("off", LONG_TIMEOUTS)) {
      Lab lab = cluster.lab;
      LabHost withRpm = cluster.primary;
      LabHost withArchive = cluster.secondary;
      lab.hosts().forEach(host -> run(host, OTHER_DISTRIBUTION));
      ReleaseFormat.RPM.install(lab, withRpm, earlier.resolve("earlier.rpm")).mustSucceed();
      Path copy = lab.directory().resolve("secondary/log/opt.tar.gz");
      Shell.run(List.of("cp", archive, copy.toString())).mustSucceed();
      withArchive.run("sh", "-ec", INSTALL_IN_OPT, "/var/log/opt.tar.gz").mustSucceed();
      cluster.awaitRscStatus("local", "local");

      try (ArpWatch watch = ArpWatch.start(lab, Cluster.FLOATING)) {
        watch.awaitOwners("primary");
        run(withArchive, UNLINK_OPT);
        upgrade(cluster, withArchive, ReleaseFormat.ARCHIVE, earlier.resolve("earlier.tar.gz"));
        run(withArchive, "rm -r /opt/heartbeat4j");
        assertUpgradeKeepsChanges(cluster, withRpm, ReleaseFormat.RPM);
        assertUpgradeKeepsChanges(cluster, withArchive, ReleaseFormat.ARCHIVE);
        watch.assertNeverOnTwoHosts();
        assertTrue(
            watch.all().isAnsweredOnlyBy("primary", ArpWatch.TOLERATED_GAP), watch.all()::toString);
      }
      assertEquals(0, SvcLog.of(lab).count("primary", "p", "stop"));
      assertEquals(0, SvcLog.of(lab).count("secondary", "s", "stop"));

      assertRemovalMovesTheGroups(cluster, withRpm, ReleaseFormat.RPM, withArchive);
      assertTrue(withRpm.read(SCRIPTS + "MailTo.rpmsave").endsWith("# changed\n"));
      // On a configured host, an installation starts the daemon.
      ReleaseFormat.RPM.install(lab, withRpm).mustSucceed();
      cluster.awaitRscStatus("none", "all");
      assertRemovalMovesTheGroups(cluster, withArchive, ReleaseFormat.ARCHIVE, withRpm);
      assertTrue(withArchive.read(SCRIPTS + "MailTo").endsWith("# changed\n"));
      ReleaseFormat.ARCHIVE.install(lab, withArchive).mustSucceed();
      cluster.awaitRscStatus("all", "none");
    }
  }

  private static void assertUpgradeKeepsChanges(Cluster cluster, LabHost host, ReleaseFormat format)
      throws IOException {
    run(host, "echo '# changed' >>/etc/" + SCRIPTS + "MailTo");

    upgrade(cluster, host, format, format.file());

    assertTrue(host.read(SCRIPTS + "MailTo").endsWith("# earlier\n# changed\n"));
    assertFalse(host.read(SCRIPTS + "Delay").endsWith("# earlier\n"));
    String command = run(host, "tr '\\0' ' ' </proc/" + pid(host) + "/cmdline");
    for (String jars : List.of(command, host.log("cached"), run(host, "ls " + LIB))) {
      assertTrue(jars.contains("heartbeat4j-") && !jars.contains("-0.1.jar"), jars);
    }
  }

  private static void upgrade(Cluster cluster, LabHost host, ReleaseFormat format, Path file)
      throws IOException {
    String before = pid(host);
    String output = format.install(cluster.lab, host, file).mustSucceed().text();
    cluster.awaitRscStatus("local", "local");
    assertNotEquals(before, pid(host), output);
    assertEquals("enabled", run(host, "systemctl is-enabled heartbeat"));
  }

  private static void assertRemovalMovesTheGroups(
      Cluster cluster, LabHost host, ReleaseFormat format, LabHost peer) {
    format.remove(host).mustSucceed();

    cluster.awaitOwner("p", peer);
    cluster.awaitOwner("s", peer);
    String find = "find /usr/bin /usr/sbin /usr/lib /usr/share/doc /etc/systemd -maxdepth 3";
    assertEquals("", run(host, find + " -name heartbeat4j -o -name heartbeat.service"));
    assertFalse(host.has(SCRIPTS + "Delay"));
    assertTrue(host.has("ha.d/ha.cf") && host.has(SCRIPTS + "Svc"));
  }

  private static String pid(LabHost host) {
    return run(host, "systemctl show --value -p MainPID heartbeat");
  }

  private static String run(LabHost host, String script) {
    return host.run("sh", "-ec", script).mustSucceed().line();
  }
}
