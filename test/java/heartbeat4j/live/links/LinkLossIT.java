package heartbeat4j.live.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.RowCluster;
import heartbeat4j.live.resources.StartFailureIT;
import org.junit.jupiter.params.ParameterizedTest;

/** Each of two links fails in turn and nothing moves; then the node itself fails. */
@LabTest
class LinkLossIT {
  @ParameterizedTest
  @Pairs
  void onlyTheLossOfBothLinksCausesATakeover(Pair pair) {
    RowCluster.run(
        () -> RowCluster.build(pair, "off", 2),
        rows -> {
          TestMessages messages = TestMessages.on(rows.lab);
          rows.coldStart();
          if (pair == Pair.HEARTBEAT3_PRIMARY) {
            messagesArriveOnceOverTwoLinksAndOverOne(rows, messages);
          }
          losingOneLinkMovesNothing(rows);
          StartFailureIT.failedTakeoverLeavesTheOtherGroupAlone(rows);
        });
  }

  private static void messagesArriveOnceOverTwoLinksAndOverOne(
      RowCluster rows, TestMessages messages) {
    sendFromEach(rows, messages, "two");
    rows.secondary.cut("eth0", "both");
    sendFromEach(rows, messages, "one");
    rows.lab.hosts().forEach(host -> rows.awaitLog(host, ":eth0 dead."));
    rows.secondary.heal("eth0");
    rows.await("secondary logs that the link is up", () -> isLinkUpAgain(rows.secondary));
    awaitLink(rows, rows.primary, "eth0", "up");

    for (LabHost host : rows.lab.hosts()) {
      assertFalse(
          host.log("ha-log").contains(ProductText.NODE_DEAD.with("ary")), rows.lab::diagnostics);
    }
    assertTrue(rows.primary.serves("p1") && rows.primary.serves("p2"));
  }

  private static void sendFromEach(RowCluster rows, TestMessages messages, String prefix) {
    for (int i = 0; i < 5; i++) {
      rows.lab.hosts().forEach(host -> messages.send(host, prefix + messages.count()));
    }
    messages.awaitDeliveredOnce();
  }

  private static boolean isLinkUpAgain(LabHost host) {
    String log = host.log("ha-log");
    return log.lastIndexOf("primary:eth0 up.") > log.lastIndexOf("primary:eth0 dead.");
  }

  private static void losingOneLinkMovesNothing(RowCluster rows) {
    rows.mark();
    for (String link : new String[] {"eth1", "eth0"}) {
      // Without its carrier eth0 would lose its address.
      rows.primary.silence(link);
      rows.lab.hosts().forEach(h -> awaitLink(rows, h, link, "dead"));
      assertEquals("active", rows.nodeStatus(rows.primary, "secondary"));
      assertEquals("active", rows.nodeStatus(rows.secondary, "primary"));
      rows.primary.heal(link);
      rows.lab.hosts().forEach(h -> awaitLink(rows, h, link, "up"));
    }
    rows.awaitRscStatus("local", "local");
    rows.assertMoved(0);
    // What the lost link should have brought comes late by the other one.
    rows.assertClean(Heartbeat3Log.Tolerated.LOSS);
    rows.recordPass(AcceptanceRow.LINK_LOSS);
  }

  private static void awaitLink(RowCluster rows, LabHost host, String link, String state) {
    String other = rows.other(host).name();
    rows.await(
        host.name() + " finds " + link + " " + state,
        () -> host.command("cl_status", "hblinkstatus", other, link).line().equals(state));
  }
}
