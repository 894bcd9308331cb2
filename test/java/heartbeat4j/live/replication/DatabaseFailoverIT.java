package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** The short test of a replicated database, which {@code Debian13IT} repeats on Debian 13. */
@LabTest
@Order(2)
public class DatabaseFailoverIT {
  private static final String SYNCHRONOUS_REPLICAS =
      "select application_name from pg_stat_replication where sync_state = 'sync'";

  @Test
  void powerCutAndSwitchoverLoseNoRow() {
    try (DatabaseLab cluster = DatabaseLab.replicated(DatabaseLab.Carol.WITNESS);
        RowClient client = RowClient.start(cluster)) {
      awaitRoles(cluster, cluster.alice, cluster.bob);

      cluster.alice.powerCut();

      client.awaitCommit(cluster.bob.address());
      client.assertNoneMissing();

      cluster.powerOn(cluster.alice);

      awaitRoles(cluster, cluster.bob, cluster.alice);

      sh(cluster.bob, "ha move --wait " + VIP + " alice");

      awaitRoles(cluster, cluster.alice, cluster.bob);
      client.assertNoneMissing();
    }
  }

  private static void awaitRoles(DatabaseLab cluster, LabHost primary, LabHost replica) {
    cluster.awaitOk();
    assertTrue(primary.holds(VIP), cluster::diagnostics);
    assertEquals(replica.name(), localSql(primary, SYNCHRONOUS_REPLICAS), cluster::diagnostics);
  }
}
