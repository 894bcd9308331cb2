package heartbeat4j.live.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.WireTap;
import heartbeat4j.protocol.model.message.Body;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** The channel between Heartbeat 3.0.6 and us where packets are lost at random. */
@LabTest
@Tag("long")
class LossIT {
  /** Above it a C node pauses its client programs; it never came near it. */
  private static final long UNACKNOWLEDGED_MAX = 250;

  @ParameterizedTest
  @Pairs({Pair.HEARTBEAT3_PRIMARY, Pair.HEARTBEAT4J_PRIMARY})
  void everyMessageArrivesOnceThoughUpToHalfOfThePacketsAreLost(Pair pair) {
    // Deadtime spans thirty heartbeats, which are unlikely to be all lost at 50 % packet loss.
    try (Cluster cluster = Cluster.build(pair, "off", 1, "deadtime 6", "warntime 5")) {
      TestMessages messages = TestMessages.on(cluster.lab);
      cluster.startAndAwaitGroups();
      WireTap tap = WireTap.open(cluster.lab);
      LabHost c = pair == Pair.HEARTBEAT3_PRIMARY ? cluster.primary : cluster.secondary;
      LabHost java = pair == Pair.HEARTBEAT3_PRIMARY ? cluster.secondary : cluster.primary;

      for (int percent : new int[] {20, 50}) {
        cluster.lab.setPacketLoss(percent);
        for (int i = 0; i < 20; i++) {
          messages.send(c, "c" + percent + "-" + i);
          messages.send(java, "j" + percent + "-" + i);
        }
        messages.awaitDeliveredOnce();
      }
      cluster.lab.setPacketLoss(0);

      assertTrue(tap.countIdenticalRetransmissions(c) > 0);
      assertTrue(tap.countIdenticalRetransmissions(java) > 0);
      assertEquals(0, tap.count(java, Body.CannotRetransmit.class));
      assertEquals(0, tap.count(c, Body.CannotRetransmit.class));
      assertTrue(tap.longestUnacknowledged(c, java) < UNACKNOWLEDGED_MAX);
      assertNobodyDied(cluster);
      Heartbeat3Log.assertClean(cluster.lab, Heartbeat3Log.Tolerated.LOSS);
    }
  }

  private static void assertNobodyDied(Cluster cluster) {
    for (LabHost host : cluster.lab.hosts()) {
      assertFalse(
          host.log("ha-log").contains(ProductText.NODE_DEAD.with("ary")), cluster.lab::diagnostics);
    }
  }
}
