package heartbeat4j.live.heartbeat3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An observer watches a cluster of Heartbeat 3.0.6, which must not notice it. */
@LabTest
@Order(1)
class ObserveIT {
  private static final String BROADCAST = "bcast eth0\n";
  private static final String UNICAST = "ucast eth0 198.51.100.5\nucast eth0 198.51.100.6\n";

  private static Lab lab(String media, String... names) {
    Lab lab = Lab.up(Pair.BOTH_HEARTBEAT3, 1, names);
    String config =
        """
        logfile /var/log/ha-log
        keepalive 500ms
        warntime 2
        deadtime 4
        initdead 30
        auto_failback on
        """
            + media
            + "node primary secondary\n";
    for (LabHost host : lab.hosts()) {
      host.writeHaCf(config);
      host.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 not-a-secret\n");
      host.write("ha.d/haresources", "rw-r--r--", Cluster.RESOURCES);
      host.write("ha.d/resource.d/Svc", "rwxr-xr-x", Cluster.serviceScript());
    }
    return lab;
  }

  private static void observe(LabHost host) {
    host.run(Program.HEARTBEAT4J.command("heartbeat"), "--observe").mustSucceed();
  }

  private static String observerLog(LabHost host) {
    return host.log("ha-log-observe");
  }

  private static Shell.Output ha(LabHost host, String... words) {
    List<String> command = new ArrayList<>(List.of(Program.HEARTBEAT4J.command("ha")));
    command.addAll(List.of(words));
    return host.run(command.toArray(String[]::new));
  }

  private static List<String> differences(LabHost host) {
    return observerLog(host)
        .lines()
        .filter(line -> line.contains(ProductText.OBSERVED_DIFFERENCE.text()))
        .toList();
  }

  private static void awaitLogged(Lab lab, LabHost observer, String text) {
    lab.await(
        "the observer on " + observer.name() + " says: " + text,
        () -> observerLog(observer).contains(text));
  }

  private static void startBoth(Lab lab, LabHost primary, LabHost secondary) {
    primary.startDaemon();
    secondary.startDaemon();
    awaitRscStatus(lab, "local", "local");
  }

  private static void awaitRscStatus(Lab lab, String ofPrimary, String ofSecondary) {
    lab.await(
        "primary holds " + ofPrimary + ", secondary holds " + ofSecondary,
        () ->
            lab.host("primary").rscStatus().equals(ofPrimary)
                && lab.host("secondary").rscStatus().equals(ofSecondary));
  }

  private static void assertUndisturbed(LabHost node) {
    Heartbeat3Log.assertClean(node, Heartbeat3Log.Tolerated.LOSS);
    String sockets = node.run("ss", "-Hlnup", "sport", "=", ":694").text();
    assertTrue(sockets.contains("heartbeat"), sockets);
    assertTrue(!sockets.contains("java"), sockets);
  }

  /**
   * Observers on a node and on a third host follow handovers, a crash, a failback and a shutdown.
   */
  @Test
  @Tag("long")
  void predictsAClustersActionsWithoutDisturbingIt() {
    try (Lab lab = lab(BROADCAST, "primary", "secondary", "third")) {
      followABroadcastPair(lab);
    }
  }

  private static void followABroadcastPair(Lab lab) {
    LabHost primary = lab.host("primary");
    LabHost secondary = lab.host("secondary");
    LabHost third = lab.host("third");
    observe(secondary);
    observe(third);

    startBoth(lab, primary, secondary);
    // Heartbeat 3 waits ten seconds at startup, which is the only expected difference.
    awaitLogged(lab, third, "Difference: primary took group " + Cluster.FLOATING);
    awaitLogged(lab, secondary, "Difference: primary took group " + Cluster.FLOATING);
    lab.await(
        "both observers have logged the start of the other group",
        () -> !isSecondGroupOverdue(secondary) && !isSecondGroupOverdue(third));
    int atStart = differences(secondary).size();
    int atStartOfThird = differences(third).size();
    assertEquals(0, ha(third, "status").exit(), () -> ha(third, "status").text());

    primary.command("hb_standby", "local").mustSucceed();
    awaitRscStatus(lab, "none", "all");
    awaitLogged(lab, secondary, "Completed: primary handing over [local]");
    primary.command("hb_takeover", "local").mustSucceed();
    awaitRscStatus(lab, "local", "local");
    awaitLogged(lab, secondary, "Completed: secondary handing over [foreign]");

    primary.kill();
    awaitLogged(lab, secondary, "secondary took group " + Cluster.FLOATING);
    awaitLogged(lab, third, "secondary took group " + Cluster.FLOATING);
    lab.await("secondary holds all", () -> secondary.rscStatus().equals("all"));
    primary.startDaemon();
    awaitRscStatus(lab, "local", "local");
    awaitLogged(lab, third, "why: auto_failback on: preferred node primary is available again");

    primary.run(Program.HEARTBEAT3.daemon(), "-k").mustSucceed();
    awaitLogged(lab, secondary, "after primary's shutdown notice; heartbeat4j: at once");
    Await.until(
        "the observer on third expects the groups on secondary",
        () -> ha(third, "status").text(),
        () -> ha(third, "status").text().contains("run it on secondary"));

    assertEquals(atStart, differences(secondary).size(), () -> observerLog(secondary));
    assertEquals(atStartOfThird, differences(third).size(), () -> observerLog(third));
    assertUndisturbed(secondary);
    assertEquals("0", udpSentBy(third));
  }

  /** A group that was reported as late causes a second difference when it starts. */
  private static boolean isSecondGroupOverdue(LabHost observer) {
    String log = observerLog(observer);
    return log.contains("no node announces group Svc") && !log.contains("secondary took group Svc");
  }

  /** The datagrams that a host has sent since it was switched on. */
  private static String udpSentBy(LabHost host) {
    return host.run("sh", "-c", "awk '/^Udp: [0-9]/ { print $5 }' /proc/net/snmp").line();
  }

  /** Unicast packets go to the socket that was bound last: the observer must bind none. */
  @Test
  @Tag("long")
  void unicastPacketsStillReachTheDaemonOnTheSameHost() {
    try (Lab lab = lab(UNICAST, "primary", "secondary")) {
      followAUnicastPair(lab);
    }
  }

  private static void followAUnicastPair(Lab lab) {
    LabHost primary = lab.host("primary");
    LabHost secondary = lab.host("secondary");
    startBoth(lab, primary, secondary);
    observe(secondary);
    lab.await(
        "both nodes are heard",
        () -> !ha(secondary, "status").text().contains(ProductText.NODE_NEVER_HEARD.text()));

    primary.command("hb_standby", "local").mustSucceed();
    awaitRscStatus(lab, "none", "all");
    awaitLogged(lab, secondary, "Completed: primary handing over [local]");
    assertEquals(List.of(), differences(secondary));
    assertUndisturbed(primary);
    assertUndisturbed(secondary);

    primary.cut("eth0", "both");
    awaitLogged(lab, secondary, "node primary: is dead");
    primary.heal("eth0");
    // Here both C nodes stop everything, which ours would not.
    awaitLogged(lab, secondary, "after the partition");
  }

  @Test
  void observerIsStartedQueriedAndStoppedWithoutADaemon() {
    try (Lab lab = lab(BROADCAST, "primary", "secondary")) {
      LabHost primary = lab.host("primary");
      String heartbeat = Program.HEARTBEAT4J.command("heartbeat");
      assertEquals(3, primary.run(heartbeat, "--observe", "-s").exit());
      observe(primary);

      assertEquals(0, primary.run(heartbeat, "--observe", "-s").exit());
      assertEquals(3, primary.run(heartbeat, "-s").exit(), "no daemon runs");
      Shell.Output standby = primary.run(Program.HEARTBEAT4J.command("hb_standby"));
      assertEquals(1, standby.exit(), standby::text);
      awaitLogged(lab, primary, "No heartbeats are received: comparison is suspended.");

      primary.run(heartbeat, "--observe", "-k").mustSucceed();
      assertEquals(3, primary.run(heartbeat, "--observe", "-s").exit());
      String left = primary.run("ls", "-A", "/run/heartbeat").text();
      assertTrue(!left.contains("observe"), left);
    }
  }

  @Test
  @Tag("long")
  void observerWithoutCapNetRawNamesTheCapability() {
    try (Lab lab = lab(BROADCAST, "primary", "secondary")) {
      Shell.Output output =
          lab.host("primary")
              .run(
                  "setpriv",
                  "--bounding-set=-net_raw",
                  "--inh-caps=-net_raw",
                  Program.HEARTBEAT4J.command("heartbeat"),
                  "--observe",
                  "-f");

      assertEquals(1, output.exit(), output::text);
      assertTrue(output.text().contains("CAP_NET_RAW"), output::text);
    }
  }
}
