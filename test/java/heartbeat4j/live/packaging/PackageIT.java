package heartbeat4j.live.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.ArpWatch;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.lab.SvcLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** The Debian package: in Heartbeat's place, updated under a running pair, and taken away. */
@LabTest
@Order(1)
public class PackageIT {
  private static final String UNIT = "heartbeat.service";
  private static final String PACKAGE = "/var/log/heartbeat4j.deb";

  /** Replaces nice(1), which builds the AOT caches in half a minute each time. */
  private static final String NICE = "#!/bin/sh\necho \"$@\" >>/var/log/archives\n";

  /** One host waits for the other while that installs. */
  private static final String LONG_TIMEOUTS = "initdead 120\ndeadtime 10";

  private static final String DOPD =
      """
      respawn hacluster /usr/libexec/heartbeat/dopd
      apiauth dopd gid=haclient uid=hacluster\
      """;

  /** The zone that the manual's firewall-cmd writes. */
  private static final String OPEN_FIREWALLD =
      """
      mkdir -p /etc/firewalld/zones
      echo '<zone><service name="heartbeat"/></zone>' >/etc/firewalld/zones/public.xml
      """;

  /** The package that this build has made. */
  public static Path builtPackage() throws IOException {
    Path target = Program.HOME.toAbsolutePath().getParent();
    Optional<Path> found;
    try (Stream<Path> files = Files.list(target)) {
      // One of an older version may be left over.
      found = files.filter(file -> file.toString().endsWith(".deb")).max(Path::compareTo);
    }
    LabCondition.need(found.isPresent(), "no package in " + target + "; build it with -Pdeb");
    return found.orElseThrow();
  }

  private static void prepare(Cluster cluster, Path built) throws IOException {
    for (LabHost host : cluster.lab.hosts()) {
      Files.copy(built, cluster.lab.directory().resolve(host.name() + "/log/heartbeat4j.deb"));
      host.write("log/bin/nice", "rwxr-xr-x", NICE);
    }
  }

  private static Shell.Output dpkg(LabHost host, String... arguments) {
    String command = "PATH=/var/log/bin:$PATH exec dpkg \"$@\"";
    String[] all =
        Stream.concat(Stream.of("sh", "-c", command, "sh"), Stream.of(arguments))
            .toArray(String[]::new);
    return host.run(all).mustSucceed();
  }

  private static String pid(LabHost host) {
    return host.run("systemctl", "show", "--value", "-p", "MainPID", UNIT).line();
  }

  private static void assertInstalled(LabHost host) {
    assertEquals("hacluster : haclient", host.run("groups", "hacluster").line());
    assertTrue(host.read("log/archives").contains("/lib/make-archives"));
    String unit = "/usr/lib/systemd/system/" + UNIT;
    assertEquals("heartbeat4j: " + unit, host.run("dpkg", "-S", unit).line());
    host.run("cmp", unit, "/usr/lib/heartbeat4j/share/" + UNIT).mustSucceed();
    // apt removes only these after the package, whose removal stops the resources.
    String depends = host.run("dpkg-query", "-Wf", "${Depends}", "heartbeat4j").line();
    assertTrue(depends.contains("resource-agents"), depends);
    String files = host.run("dpkg", "-L", "heartbeat4j").text();
    assertFalse(files.contains("\n/etc/ha.d/resource.d/drbddisk"), "drbd-utils may own it");
    host.run("test", "-x", "/usr/lib/heartbeat4j/etc/ha.d/resource.d/drbddisk").mustSucceed();
    assertEquals("ha.d", host.run("readlink", "/etc/heartbeat").line());
    assertEquals("heartbeat4j: /etc/heartbeat", host.run("dpkg", "-S", "/etc/heartbeat").line());
  }

  private static void assertCommandsWork(LabHost host) {
    assertTrue(host.run("heartbeat", "-V").mustSucceed().text().contains("heartbeat4j"));
    // The tests' own Java would come first.
    String version = host.run("env", "-u", "JAVA_HOME", "ha", "version").text();
    assertTrue(version.contains("/usr/lib/heartbeat4j/runtime"), version);
    // The PATH of a user other than root.
    host.run("env", "PATH=/usr/bin:/bin", "ha", "version").mustSucceed();
    host.run("cl_respawn", "-m", "0", "/bin/true").mustSucceed();
    String check = host.run("ha", "check").mustSucceed().text();
    assertFalse(check.contains("restricted method"), check);
    String names = ". /usr/share/bash-completion/completions/ha; _heartbeat_groups";
    assertEquals(
        List.of(Cluster.FLOATING + "/24/eth0", "Svc::s"),
        host.run("bash", "-c", names).text().lines().toList());
    names = ". /usr/share/bash-completion/completions/ha; _heartbeat_nodes";
    assertEquals(
        List.of("primary", "secondary"),
        host.run("bash", "-c", names).text().lines().sorted().toList());
  }

  @Test
  void packageReplacesHeartbeatUpdatesWithoutAMoveAndIsPurgedCompletely() throws IOException {
    Path built = builtPackage();
    try (Cluster cluster = Cluster.withPackage("off", LONG_TIMEOUTS, DOPD)) {
      prepare(cluster, built);
      LabHost host = cluster.primary;
      // As on a machine that never had Heartbeat or Pacemaker.
      host.run("sed", "-i", "/^hacluster /d", "/var/lib/dpkg/statoverride");
      host.run("sh", "-c", "userdel hacluster; groupdel haclient");
      host.run("rm", "-r", "/var/lib/systemd/deb-systemd-helper-enabled").mustSucceed();
      cluster.lab.hosts().forEach(each -> dpkg(each, "-i", PACKAGE));
      cluster.awaitRscStatus("local", "local");
      cluster.lab.hosts().forEach(PackageIT::assertInstalled);
      assertCommandsWork(host);
      assertEquals("enabled", host.run("systemctl", "is-enabled", UNIT).line());
      assertPeerIsOutdated(cluster, host, cluster.secondary);

      assertPolicyPreventsRestart(host);
      assertUpdateMovesNothing(cluster, host);
      assertPeerIsOutdated(cluster, cluster.secondary, host);

      String files = host.run("dpkg", "-L", "heartbeat4j").mustSucceed().text();
      host.run("sh", "-ec", OPEN_FIREWALLD).mustSucceed();
      String removal = dpkg(host, "-r", "heartbeat4j").text();
      assertTrue(removal.contains("--remove-service=heartbeat"), removal);
      cluster.awaitOwner("p", cluster.secondary);
      host.run("mkdir", "-p", "/var/lib/heartbeat/lrm").mustSucceed();
      dpkg(host, "--purge", "heartbeat4j");
      assertEquals(0, host.run("test", "-d", "/var/lib/heartbeat/lrm").exit(), "cluster-glue's");
      assertEquals("", host.run("find", "/var/lib/heartbeat", "-type", "f").text().strip());
      assertEquals(List.of(), remainingFiles(host, files));
      assertTrue(host.has("ha.d/ha.cf"), "what the operator wrote stays");
      host.run("grep", "-q", "694", "/etc/firewalld/services/heartbeat.xml").mustSucceed();
    }
  }

  private static void assertPeerIsOutdated(Cluster cluster, LabHost host, LabHost peer) {
    String mock = "printf '#!/bin/sh\\necho Outdated/DUnknown\\n' | install /dev/stdin $0";
    peer.run("sh", "-c", mock, "/usr/sbin/drbdadm").mustSucceed();
    String outdater = "/usr/libexec/heartbeat/drbd-peer-outdater";
    cluster.lab.await(
        "dopd outdates " + peer.name(),
        () -> host.run(outdater, "-t", "2", "-p", peer.name(), "-r", "r0").exit() == 4);
    String drbd9 = "DRBD_NODE_ID_0=$1 DRBD_NODE_ID_1=$2 DRBD_PEER_NODE_ID=1 $0 -t 2 -r r0";
    cluster.lab.await(
        "the handler finds its peer under DRBD 9",
        () -> host.run("sh", "-c", drbd9, outdater, host.name(), peer.name()).exit() == 4);
  }

  /** Runs only the two maintainer scripts of an update. */
  private static void assertPolicyPreventsRestart(LabHost host) {
    String before = pid(host);
    String update =
        """
        printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d
        chmod 755 /usr/sbin/policy-rc.d
        PATH=/var/log/bin:$PATH
        /var/lib/dpkg/info/heartbeat4j.prerm upgrade 1
        /var/lib/dpkg/info/heartbeat4j.postinst configure 1
        rm /usr/sbin/policy-rc.d
        """;
    String output = host.run("sh", "-ec", update).mustSucceed().text();
    assertTrue(output.contains("does not allow a restart"), output);
    assertEquals(before, pid(host));
  }

  private static void assertUpdateMovesNothing(Cluster cluster, LabHost host) {
    String before = pid(host);
    try (ArpWatch watch = ArpWatch.start(cluster.lab, Cluster.FLOATING)) {
      watch.awaitOwners("primary");
      dpkg(host, "-i", PACKAGE);
      cluster.awaitRscStatus("local", "local");
      watch.assertNeverOnTwoHosts();
      assertTrue(
          watch.all().isAnsweredOnlyBy("primary", ArpWatch.TOLERATED_GAP), watch.all()::toString);
    }
    assertNotEquals(before, pid(host));
    assertEquals(0, SvcLog.of(cluster.lab).count("primary", "p", "stop"));
  }

  /** Those of the package's files that are still there; folders may be shared with others. */
  private static List<String> remainingFiles(LabHost host, String files) {
    String existing =
        "while read -r file; do [ -d \"$file\" ] || ls -d \"$file\"; done 2>/dev/null";
    return host.run("sh", "-c", "echo \"$0\" | " + existing + "; true", files)
        .text()
        .lines()
        .toList();
  }
}
