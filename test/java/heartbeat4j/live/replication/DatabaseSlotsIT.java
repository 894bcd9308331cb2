package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A subscriber and pg_receivewal read through the virtual IP while the primary changes. */
@LabTest
@Tag("services")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class DatabaseSlotsIT {
  @Test
  void slotsSurviveOrTheMoveIsRefused() throws Exception {
    try (DatabaseLab cluster =
            DatabaseLab.replicatedAfter(it -> OutsideServer.admit(it.alice), Carol.WITNESS);
        RowClient client = RowClient.start(cluster)) {
      OutsideServer outside = new OutsideServer(cluster);
      assertFalse(outside.assertSubscriberFollows(), "it subscribes for the first time");
      cluster.awaitOk();
      if (OutsideServer.HAS_FAILOVER_SLOTS) {
        keepSlotsThroughSwitchoversAndAPowerCut(cluster, outside);
      } else {
        loseLogicalSlotOnlyByForce(cluster, outside);
      }
      client.assertNoneMissing();
    }
  }

  private static void keepSlotsThroughSwitchoversAndAPowerCut(
      DatabaseLab cluster, OutsideServer outside) {
    for (LabHost target : List.of(cluster.bob, cluster.alice)) {
      sh(cluster.carol, "ha move --wait %s %s".formatted(VIP, target.name()));
      cluster.awaitOk();
      assertTrue(outside.assertReceiverFollows());
      assertTrue(outside.assertSubscriberFollows());
    }

    cluster.alice.powerCut();
    cluster.await("bob takes over", () -> cluster.bob.holds(VIP));
    cluster.powerOn(cluster.alice);
    cluster.awaitOk();

    assertTrue(outside.assertSubscriberFollows());
    assertFalse(sh(cluster.carol, "ha history").contains("lacks these slots"));
  }

  private static void loseLogicalSlotOnlyByForce(DatabaseLab cluster, OutsideServer outside) {
    for (String command : List.of("ha move " + VIP + " bob", "ha standby alice")) {
      Shell.Output refusal = cluster.carol.run("sh", "-c", command);
      assertEquals(1, refusal.exit(), refusal.text());
      assertTrue(refusal.text().contains("would lose replication slots (rows1)"), refusal.text());
    }

    sh(cluster.carol, "ha standby --force --wait alice; ha online alice");
    cluster.awaitOk();

    cluster.await(
        "the history names the slot",
        () -> sh(cluster.carol, "ha history").contains("lacks these slots: rows1"));
    assertTrue(outside.assertReceiverFollows());
    assertFalse(outside.assertSubscriberFollows());
  }
}
