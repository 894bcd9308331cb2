package heartbeat4j.live.packaging;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.ClientProbe;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.lab.SvcLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Replaces the distribution's heartbeat package under a running pair, in the steps of the migration
 * guide, and then fails over a group that uses the distribution's resource agents.
 */
@LabTest
@Tag("release")
class PackageReplacementIT {
  private static final String MOUNT = "/run/shared";
  private static final String RESOURCES =
      "primary IPaddr2::%s/24/eth0 Filesystem::tmpfs::%s::tmpfs Svc::p\n"
          .formatted(Cluster.FLOATING, MOUNT);

  /** The substitute for nice(1) skips the AOT caches, which take half a minute on each host. */
  private static final String INSTALL =
      """
      printf '#!/bin/sh\\n' >/usr/bin/nice
      apt install --yes --no-install-recommends /var/log/heartbeat4j.deb
      """;

  @Test
  void runningPairIsReplacedNodeByNodeAndThenSurvivesAPowerCut() throws IOException {
    Path built = PackageIT.builtPackage();
    LabCondition.need("modprobe", "kmod");
    try (Cluster cluster = Cluster.withPackage("off", "initdead 60", "deadtime 10")) {
      cluster.lab.hosts().forEach(host -> startHeartbeat3(cluster, host, built));
      awaitGroupOn(cluster, cluster.primary, cluster.secondary);

      replace(cluster, cluster.secondary);
      cluster.primary.run("/usr/share/heartbeat/hb_standby", "all").mustSucceed();
      awaitGroupOn(cluster, cluster.secondary, cluster.primary);
      replace(cluster, cluster.primary);
      cluster.primary.run("hb_takeover", "local").mustSucceed();
      awaitGroupOn(cluster, cluster.primary, cluster.secondary);
      SvcLog.of(cluster.lab).assertNeverOnTwoHosts();

      ClientProbe probe = ClientProbe.start(cluster.lab, Cluster.FLOATING);
      probe.awaitAnswerFrom("primary");
      cluster.primary.powerCut();

      probe.awaitAnswerFrom("secondary");
      cluster.awaitOwner("p", cluster.secondary);
      assertTrue(isMounted(cluster.secondary), cluster.lab::diagnostics);
    }
  }

  private static void startHeartbeat3(Cluster cluster, LabHost host, Path built) {
    Path copy = cluster.lab.directory().resolve(host.name()).resolve("log/heartbeat4j.deb");
    Shell.run(List.of("cp", built.toString(), copy.toString())).mustSucceed();
    host.write("ha.d/haresources", "rw-r--r--", RESOURCES);
    host.run("mkdir", MOUNT).mustSucceed();
    host.run("systemctl", "start", "heartbeat").mustSucceed();
  }

  private static void replace(Cluster cluster, LabHost host) {
    host.run("sh", "-ec", INSTALL).mustSucceed();
    cluster.lab.await(
        "heartbeat4j on " + host.name() + " sees its peer",
        () -> host.run("ha", "status").text().contains("2 of 2 nodes online"));
    // A node is online before it accepts a handover.
    cluster.lab.await(
        "both nodes have settled",
        () -> cluster.lab.hosts().stream().noneMatch(it -> it.rscStatus().equals("transition")));
  }

  private static void awaitGroupOn(Cluster cluster, LabHost owner, LabHost standby) {
    cluster.awaitOwner("p", owner);
    cluster.lab.await(
        "the move has ended",
        () ->
            List.of("local", "foreign", "all").contains(owner.rscStatus())
                && !standby.rscStatus().equals("transition"));
    cluster.assertAddressOn(owner);
    assertTrue(isMounted(owner), cluster.lab::diagnostics);
    assertFalse(isMounted(standby), cluster.lab::diagnostics);
  }

  private static boolean isMounted(LabHost host) {
    return host.run("mountpoint", "-q", MOUNT).exit() == 0;
  }
}
