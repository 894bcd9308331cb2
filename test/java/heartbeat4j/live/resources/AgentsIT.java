package heartbeat4j.live.resources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Interop;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** The agents of Debian's resource-agents, with and without the scripts of Heartbeat's package. */
@LabTest
class AgentsIT {
  /** The secondary's MAC address, as tcpdump prints a sender. */
  private static final String MAC = "02:00:00:00:00:02 >";

  private static final String MOUNT = "/run/shared";

  /** The agent of file systems does nothing without this program. */
  private static final boolean FILE_SYSTEMS = Files.isExecutable(Path.of("/usr/sbin/modprobe"));

  private static final String RESOURCES =
      "primary IPaddr2::%s/24/eth0 %s OCF::Dummy::one Svc::p\nsecondary Svc::s\n"
          .formatted(
              Cluster.FLOATING, FILE_SYSTEMS ? "Filesystem::tmpfs::" + MOUNT + "::tmpfs" : "");

  /** Its first periodic check outlasts the default timeout of a monitor. */
  private static final String SLOW_AGENT =
      """
      #!/bin/sh
      case $1 in
      meta-data)
          echo '<actions><action name="start" timeout="10m"/><action name="stop" timeout="120s"/>'
          echo '<action name="monitor" timeout="45s"/></actions>'
          exit ;;
      start) touch /run/slow ;;
      stop) rm -f /run/slow ;;
      monitor)
          [ -e /run/slow ] || exit 7
          [ -n "$OCF_RESKEY_CRM_meta_interval" ] || exit 0
          [ -e /run/waited ] || { sleep 4; touch /run/waited; } ;;
      esac
      echo $1 $OCF_RESKEY_CRM_meta_timeout >>/var/log/agent
      """;

  @ParameterizedTest
  @Pairs({Pair.HEARTBEAT3_PRIMARY, Pair.HEARTBEAT4J_PRIMARY})
  void addressFileSystemAndOcfAgentMoveWithTheirGroup(Pair pair) {
    try (Cluster cluster = Cluster.build(pair, "off", 1)) {
      cluster.lab.hosts().forEach(AgentsIT::prepare);
      cluster
          .lab
          .client()
          .runInBackground("arp.log", "tcpdump", "-lnei", "br0", "arp and arp[14:4] = 0xc6336464");
      cluster.startAndAwaitGroups();
      assertRuns(cluster, cluster.primary);

      cluster.primary.powerCut();
      cluster.awaitAll(cluster.secondary);
      cluster.awaitOwner("p", cluster.secondary);
      assertRuns(cluster, cluster.secondary);
      cluster.lab.await(
          "the new owner announces the address",
          () -> cluster.lab.client().run("cat", arpLog(cluster)).text().contains(MAC));

      cluster.secondary.command("heartbeat", "-k");
      cluster.lab.await(
          "nothing is left of the group",
          () -> !cluster.secondary.holds(Cluster.FLOATING) && !isMounted(cluster.secondary));
      Interop.recordPass(AcceptanceRow.ADDRESS_MOVES, pair);
    }
  }

  @Test
  void aFreshHostMountsAFileSystemAndTellsAgentsTheirTimeLimit() {
    LabCondition.need("modprobe", "kmod");
    try (Cluster cluster = Cluster.build("off", 1, "script_timeout 120")) {
      for (LabHost host : cluster.lab.hosts()) {
        prepare(host);
        assertFalse(host.has("ha.d/resource.d/Filesystem"));
        // The parameter file is shell, so it can record what the agent will be given.
        host.write(
            "ha.d/conf/OCF/Dummy/one",
            "rw-r--r--",
            """
            state=/run/dummy.state
            echo $OCF_RESKEY_CRM_meta_timeout >>/var/log/timeouts
            """);
      }
      cluster.startAndAwaitGroups();
      assertRuns(cluster, cluster.primary);

      cluster.primary.command("hb_standby").mustSucceed();

      cluster.awaitOwner("p", cluster.secondary);
      assertRuns(cluster, cluster.secondary);
      assertFalse(isMounted(cluster.primary));
      assertEquals(
          List.of("60000", "120000", "120000"), cluster.primary.log("timeouts").lines().toList());
    }
  }

  @Test
  void anAgentGetsTheTimeThatItAdvertisesAndAReadOnlyFileSystemIsMountedAgain() {
    LabCondition.need("modprobe", "kmod");
    String monitors =
        "monitor Filesystem interval=300ms\nmonitor OCF::slow::one fall=1 interval=1s";
    try (Cluster cluster = Cluster.build("off", 1, monitors)) {
      LabHost host = cluster.primary;
      for (LabHost each : cluster.lab.hosts()) {
        prepare(each);
        each.write(
            "ha.d/haresources",
            "rw-r--r--",
            RESOURCES.replace("OCF::Dummy::one", "OCF::slow::one"));
        each.write("ha.d/conf/OCF/slow/one", "rw-r--r--", "");
        each.write("ha.d/agents/slow", "rwxr-xr-x", SLOW_AGENT);
        // The agent joins those of the machine in this host's mount namespace only.
        String install =
            "cp -a $0 /run/agents && cp -a /etc/ha.d/agents /run/agents/lab"
                + " && mount --bind /run/agents $0";
        each.run("sh", "-c", install, "/usr/lib/ocf/resource.d").mustSucceed();
      }
      cluster.startAndAwaitGroups();
      cluster.lab.await("a slow check ends", () -> host.log("agent").contains("monitor 45000"));

      host.run("mount", "-o", "remount,ro", MOUNT).mustSucceed();

      cluster.lab.await(
          "the file system is writable again",
          () -> host.run("touch", MOUNT + "/file").exit() == 0 && isMounted(host));
      assertEquals(
          List.of("monitor 45000", "start 600000", "stop 120000"),
          host.log("agent").lines().distinct().sorted().toList());
      cluster.lab.await(
          "the history gives the cause",
          () -> host.command("ha", "history").text().contains(MOUNT + " has turned read-only"));
    }
  }

  @Test
  void haCheckComparesParametersWithTheMetadataOfARealAgent() {
    try (Cluster cluster = Cluster.build("off", 1)) {
      LabHost host = cluster.primary;
      host.write("ha.d/haresources", "rw-r--r--", "primary OCF::symlink::one\n");
      host.write("ha.d/conf/OCF/symlink/one", "rw-r--r--", "link=/run/a\ntraget=/run/b\n");

      String findings = host.command("ha", "check").text();

      assertTrue(findings.contains("has no parameter \"traget\""), findings);
      assertTrue(findings.contains("requires the parameter \"target\""), findings);
    }
  }

  private static String arpLog(Cluster cluster) {
    return cluster.lab.directory().resolve("switch/log/arp.log").toString();
  }

  private static void prepare(LabHost host) {
    host.write("ha.d/haresources", "rw-r--r--", RESOURCES);
    host.write("ha.d/conf/OCF/Dummy/one", "rw-r--r--", "state=/run/dummy.state\n");
    // Debian's OCF script does not find the agents, with either daemon.
    host.write("ha.d/resource.d/OCF", "rwxr-xr-x", bundledScript("OCF"));
    host.run("mkdir", "-p", MOUNT).mustSucceed();
  }

  private static String bundledScript(String script) {
    try {
      return Files.readString(Path.of("resources.d", script));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isMounted(LabHost host) {
    return host.run("findmnt", "-n", MOUNT).exit() == 0;
  }

  private static void assertRuns(Cluster cluster, LabHost owner) {
    cluster.assertAddressOn(owner);
    assertEquals(FILE_SYSTEMS, isMounted(owner), cluster.lab::diagnostics);
    assertEquals(0, owner.run("test", "-e", "/run/dummy.state").exit(), cluster.lab::diagnostics);
  }
}
