package heartbeat4j.live.addresses;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.ClientProbe;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.RowCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;

/** A floating address and the service behind it, as a client in the same network sees them. */
@LabTest
class AddressIT {
  @ParameterizedTest
  @Pairs
  void addressAndServiceMoveTogether(Pair pair) {
    RowCluster.run(() -> RowCluster.build(pair, "on"), AddressIT::scenario);
  }

  private static void scenario(RowCluster rows) {
    rows.writeResources(Cluster.RESOURCES);
    rows.start();
    rows.await("p runs", () -> rows.runsOnce("p") && rows.runsOnce("s"));
    rows.awaitRscStatus("local", "local");
    rows.assertAddressOn(rows.primary);
    rows.lab
        .client()
        .runInBackground("arp", "tcpdump", "-nlei", "br0", "arp and host " + Cluster.FLOATING);
    rows.await("the tap is open", () -> rows.lab.client().log("arp").contains("listening on"));
    ClientProbe probe = ClientProbe.start(rows.lab, Cluster.FLOATING);
    probe.awaitAnswerFrom("primary");

    rows.primary.command("hb_standby", "all").mustSucceed();
    probe.awaitAnswerFrom("secondary");
    rows.awaitRscStatus("none", "all");
    rows.assertAddressOn(rows.secondary);
    rows.await("secondary has announced it", () -> hasAnnounced(rows));
    awaitLoggedStart(rows, rows.secondary);

    rows.secondary.powerCut();
    rows.await("p and s run", () -> rows.runsOnce("p") && rows.runsOnce("s"));
    probe.awaitAnswerFrom("primary");
    rows.awaitAll(rows.primary);
    rows.assertAddressOn(rows.primary);
    assertEquals(List.of("primary", "secondary", "primary"), probe.owners());
    awaitLoggedStart(rows, rows.primary);
    assertServiceFollowsAddress(rows);
    Heartbeat3Log.assertClean(rows.lab);
    rows.recordPass(AcceptanceRow.ADDRESS_MOVES);
  }

  /** Whether secondary has broadcast a gratuitous ARP for the virtual IP. */
  private static boolean hasAnnounced(RowCluster rows) {
    String seen = rows.lab.client().log("arp");
    String gratuitousRequest = "who-has " + Cluster.FLOATING + " .*tell " + Cluster.FLOATING;
    return seen.lines()
        .filter(l -> l.contains("02:00:00:00:00:02 > ff:ff:ff:ff:ff:ff"))
        .anyMatch(l -> l.matches(".*(" + gratuitousRequest + "|is-at 02:00:00:00:00:02).*"));
  }

  /**
   * Skips a repeated call: the daemon adds an address again if the first attempt was too late for
   * its lease.
   */
  private static void addUnlessRepeated(List<String> runs, String run) {
    if (runs.isEmpty() || !runs.getLast().equals(run)) {
      runs.add(run);
    }
  }

  private static List<String> loggedRuns(LabHost host) {
    return host.log("ha-log")
        .lines()
        .filter(l -> l.contains("Running /"))
        .filter(l -> l.matches(".*(IPaddr|Svc p ).*(start|stop)"))
        .map(l -> l.replaceFirst(".*resource.d/", ""))
        .map(l -> l.replaceFirst("(IPaddr|Svc p).* (start|stop)$", "$1 $2"))
        .collect(ArrayList::new, AddressIT::addUnlessRepeated, List::addAll);
  }

  /** The daemon writes its log in the background, and a power cut discards unwritten lines. */
  private static void awaitLoggedStart(RowCluster rows, LabHost host) {
    rows.await(
        host.name() + " has logged the calls of both scripts",
        () -> {
          int count = loggedRuns(host).size();
          return count > 0 && count % 2 == 0;
        });
  }

  /** In the daemon's log the service starts after its address and stops before it. */
  private static void assertServiceFollowsAddress(RowCluster rows) {
    for (LabHost host : rows.lab.hosts()) {
      List<String> runs = loggedRuns(host);
      assertTrue(runs.size() >= 2, rows.lab::diagnostics);
      for (int i = 0; i < runs.size(); i += 2) {
        List<String> two = runs.subList(i, Math.min(i + 2, runs.size()));
        assertTrue(
            List.of("IPaddr start", "Svc p start").equals(two)
                || List.of("Svc p stop", "IPaddr stop").equals(two),
            () -> host.name() + ": " + runs);
      }
    }
  }
}
