package heartbeat4j.live.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.ArpWatch;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.lab.SvcLog;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three heartbeat4j nodes: the majority owns all groups, and nothing runs twice. */
@LabTest
@Order(1)
public class ThreeNodesIT {
  private static final List<String> NAMES = List.of("alpha", "beta", "gamma");
  public static final String RESOURCES =
      """
      alpha,gamma,beta 198.51.100.100/24/eth0 Svc::a
      beta Svc::b
      gamma Svc::c
      """;

  /**
   * The vote timeout is 8 s, so a busy machine has 4 s to renew a vote or to stop a service. A
   * longer deadtime would do the same, but each failback waits five times as long as that.
   */
  private static final String TOLERANT_TIMES = "keepalive 1\nwarntime 2\ndeadtime 4";

  public static Lab build(String members, String failback, String resources) {
    return build(1, members, failback, resources);
  }

  private static Lab build(int links, String members, String failback, String resources) {
    Lab lab = Lab.up(Pair.BOTH_HEARTBEAT4J, links, NAMES.toArray(String[]::new));
    for (LabHost host : lab.hosts()) {
      host.write(
          "ha.d/ha.cf",
          "rw-r--r--",
          Cluster.config(failback, "bcast eth0\nflap_damping off")
              .replace("node primary secondary", members)
              // A busy machine may take long to start a daemon.
              .replace("initdead 30", "initdead 120"));
      host.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 not-a-secret\n");
      host.write("ha.d/haresources", "rw-r--r--", resources);
      host.write("ha.d/resource.d/Svc", "rwxr-xr-x", Cluster.serviceScript());
    }
    return lab;
  }

  private static Lab running(String times) {
    String members = "node alpha beta gamma\n" + times;
    Lab lab = build(members, "on", RESOURCES);
    lab.hosts().forEach(LabHost::startDaemon);
    awaitPreferredOwners(lab);
    return lab;
  }

  public static void awaitPreferredOwners(Lab lab) {
    awaitOwner(lab, "a", "alpha");
    awaitOwner(lab, "b", "beta");
    awaitOwner(lab, "c", "gamma");
    lab.await("all are settled", () -> lab.hosts().stream().allMatch(ThreeNodesIT::isSettled));
  }

  private static boolean isSettled(LabHost host) {
    return !host.rscStatus().equals("transition");
  }

  private static List<String> owners(Lab lab, String service) {
    return lab.hosts().stream()
        .filter(host -> host.power().equals("on") && host.serves(service))
        .map(LabHost::name)
        .toList();
  }

  public static void awaitOwner(Lab lab, String service, String host) {
    lab.await(
        service + " runs on " + host + " only", () -> owners(lab, service).equals(List.of(host)));
  }

  @Test
  void eachNodeThatIsCutOffStopsBeforeTheOthersStart() {
    try (Lab lab = running(TOLERANT_TIMES)) {
      for (LabHost cut : lab.hosts()) {
        String service = List.of("a", "b", "c").get(NAMES.indexOf(cut.name()));
        cut.cut("eth0", "both");
        lab.await(
            service + " runs elsewhere",
            () -> {
              List<String> owners = owners(lab, service);
              return owners.size() == 1 && !owners.contains(cut.name());
            });
        String status = cut.command("ha", "status").text();
        assertTrue(status.contains("no quorum"), status);
        cut.heal("eth0");
        awaitPreferredOwners(lab);
      }
      SvcLog.of(lab).assertNeverOnTwoHosts();
    }
  }

  @Test
  void aBrokenLinkCausesNoTakeoverButADeadNodeDoes() {
    try (Lab lab = running(TOLERANT_TIMES);
        ArpWatch watch = ArpWatch.start(lab, Cluster.FLOATING)) {
      disconnectedPeersTakeNothing(lab, watch, "both");
      aDeadNodesGroupMovesToItsNextNodeAndFailsBack(lab, watch);
    }
  }

  @Test
  @Tag("long")
  void aOneWayLinkCausesNoTakeover() {
    try (Lab lab = running(TOLERANT_TIMES);
        ArpWatch watch = ArpWatch.start(lab, Cluster.FLOATING)) {
      disconnectedPeersTakeNothing(lab, watch, "out");
      disconnectedPeersTakeNothing(lab, watch, "in");
    }
  }

  /** The third node reaches both, so the owner keeps its majority and its peer gets none. */
  private static void disconnectedPeersTakeNothing(Lab lab, ArpWatch watch, String direction) {
    for (int i = 0; i < NAMES.size(); i++) {
      LabHost one = lab.host(NAMES.get(i));
      LabHost other = lab.host(NAMES.get((i + 1) % NAMES.size()));
      String otherStatus = direction.equals("out") ? "active" : "dead";
      String oneStatus = direction.equals("in") ? "active" : "dead";

      one.partitionFrom(other, direction);
      lab.await(
          one.name() + " and " + other.name() + " are disconnected: " + direction,
          () -> one.statusOf(other).equals(otherStatus) && other.statusOf(one).equals(oneStatus));
      awaitPreferredOwners(lab);

      one.reconnectTo(other);
      lab.await(
          "they are connected again",
          () -> one.statusOf(other).equals("active") && other.statusOf(one).equals("active"));
      awaitPreferredOwners(lab);
    }
    SvcLog.of(lab).assertNeverOnTwoHosts();
    watch.assertNeverOnTwoHosts();
  }

  private static void aDeadNodesGroupMovesToItsNextNodeAndFailsBack(Lab lab, ArpWatch watch) {
    lab.host("alpha").powerCut();
    awaitOwner(lab, "a", "gamma");
    lab.host("alpha").powerOn();
    lab.host("alpha").startDaemon();
    awaitPreferredOwners(lab);

    watch.assertNeverOnTwoHosts();
  }

  @Test
  @Tag("long")
  void restartsMoveNothingAndAManualMoveLasts() {
    // The lease must outlast the stalls of a busy machine.
    try (Lab lab = running("deadtime 10")) {
      eachDaemonIsRestartedAndNothingMoves(lab);
      lab.await(
          "all nodes have rejoined",
          () -> lab.hosts().stream().allMatch(host -> host.rscStatus().equals("local")));
      anOperatorMovesOneGroupAndItStays(lab);
    }
  }

  private static void eachDaemonIsRestartedAndNothingMoves(Lab lab) {
    try (ArpWatch watch = ArpWatch.start(lab, Cluster.FLOATING)) {
      watch.awaitOwners("alpha");
      for (LabHost host : lab.hosts()) {
        host.command("ha", "restart", "--within", "90").mustSucceed();
        awaitPreferredOwners(lab);
      }

      watch.assertNeverOnTwoHosts();
      assertTrue(
          watch.all().isAnsweredOnlyBy("alpha", ArpWatch.TOLERATED_GAP), watch.all()::toString);
      SvcLog log = SvcLog.of(lab);
      assertEquals(3, log.completedCalls().size(), log.completedCalls()::toString);
    }
  }

  private static void anOperatorMovesOneGroupAndItStays(Lab lab) {
    LabHost gamma = lab.host("gamma");
    gamma.command("ha", "move", "--reason", "a new kernel", "Svc::b", "gamma").mustSucceed();
    awaitOwner(lab, "b", "gamma");
    String explanation = lab.host("beta").command("ha", "explain", "Svc::b").text();
    assertTrue(explanation.contains("a new kernel"), explanation);
    Shell.Output refused = gamma.command("ha", "move", "Svc::b", "delta");
    assertEquals(1, refused.exit());
    assertTrue(refused.text().contains("delta cannot own group Svc::b"), refused.text());

    // A failback of b would have finished before this second move does.
    lab.host("alpha").command("ha", "move", "Svc::c", "alpha").mustSucceed();
    awaitOwner(lab, "c", "alpha");
    awaitOwner(lab, "b", "gamma");
    SvcLog.of(lab).assertNeverOnTwoHosts();
  }

  @Test
  void aWitnessDecidesBetweenTwoAndRunsNothing() {
    String resources = "alpha 198.51.100.100/24/eth0 Svc::a\nbeta Svc::b\n";
    try (Lab lab = build(2, "node alpha beta\nwitness gamma\nbcast eth1", "on", resources)) {
      lab.host("gamma").removeInterface("eth1");
      lab.host("beta").silence("eth1");
      lab.hosts().forEach(LabHost::startDaemon);
      awaitOwner(lab, "a", "alpha");
      awaitOwner(lab, "b", "beta");
      aDirectCableIsExpectedOnlyBetweenTheNodes(lab);

      lab.host("alpha").cut("eth1", "both");
      lab.host("alpha").cut("eth0", "both");
      awaitOwner(lab, "a", "beta");
      lab.host("beta").powerCut();
      lab.await("nobody serves a", () -> owners(lab, "a").isEmpty());

      SvcLog.of(lab).assertNotStarted("gamma", "a");
      SvcLog.of(lab).assertNotStarted("gamma", "b");
    }
  }

  /** All three share one ha.cf, and the cable has been broken since before the start. */
  private static void aDirectCableIsExpectedOnlyBetweenTheNodes(Lab lab) {
    String broken = awaitStatus(lab, lab.host("alpha"), "link eth1 to beta is dead");
    assertFalse(broken.contains("eth1 to gamma"), broken);

    lab.host("beta").heal("eth1");

    lab.hosts().forEach(host -> awaitStatus(lab, host, "OK: 3 of 3 nodes online"));
    String onWitness = awaitStatus(lab, lab.host("gamma"), "witness");
    assertFalse(onWitness.contains("eth1"), onWitness);
    String check = lab.host("gamma").command("ha", "check").text();
    assertFalse(check.contains("warning: bcast"), check);
    assertEquals(
        "dead", lab.host("alpha").command("cl_status", "hblinkstatus", "gamma", "eth1").line());
  }

  private static String awaitStatus(Lab lab, LabHost host, String text) {
    lab.await(
        host.name() + " reports " + text, () -> host.command("ha", "status").text().contains(text));
    return host.command("ha", "status").text();
  }
}
