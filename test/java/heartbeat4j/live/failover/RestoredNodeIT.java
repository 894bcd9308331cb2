package heartbeat4j.live.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.SvcLog;
import org.junit.jupiter.api.Test;

/** A node whose hb_generation went back rejoins by itself. */
@LabTest
class RestoredNodeIT {
  /** Ahead of the clock, so that only the peer can tell the node how far it had got. */
  private static final long BACKUP = 9_000_000_000L;

  @Test
  void restoredStandbyRejoinsWithoutDisturbingTheOwnerAndTakesOver() {
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1, "deadtime 6")) {
      LabHost restored = cluster.secondary;
      restored.write("lib/hb_generation", "rw-r--r--", (BACKUP + 1000) + "\n");
      cluster.startAndAwaitGroups();
      restored.powerCut();
      cluster.awaitAll(cluster.primary);

      restored.powerOn();
      restored.write("lib/hb_generation", "rw-r--r--", BACKUP + "\n");
      restored.startDaemon();

      cluster.lab.await("it rejoins", () -> cluster.primary.statusOf(restored).equals("active"));
      cluster.awaitRscStatus("all", "none");
      assertEquals(BACKUP + 1002, Long.parseLong(restored.read("lib/hb_generation").strip()));
      restored.awaitLog("restored from a backup");
      assertEquals(0, SvcLog.of(cluster.lab).count("primary", "p", "stop"));
      cluster.primary.powerCut();
      cluster.awaitOwner("p", restored);
    }
  }
}
