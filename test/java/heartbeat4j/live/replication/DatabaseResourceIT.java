package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.RESOURCE;
import static heartbeat4j.live.replication.DatabaseLab.UNIT;
import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replicated database across restarts of the daemon, reloads and maintenance. */
@LabTest
@Tag("services")
class DatabaseResourceIT {
  private static final String STARTED_AT = "select pg_postmaster_start_time()";

  @Test
  void primaryRunsUndisturbedUntilItsResourceIsRemoved() {
    try (DatabaseLab cluster = DatabaseLab.replicated(DatabaseLab.Carol.WITNESS)) {
      cluster.awaitOk();
      String startedAt = localSql(cluster.alice, STARTED_AT);

      restartDaemons(cluster);
      assertStartedAt(startedAt, cluster);
      changeOptionsAndMonitor(cluster);
      assertStartedAt(startedAt, cluster);
      stopReplicaInMaintenance(cluster);
      assertStartedAt(startedAt, cluster);
      damageRecordOfWitness(cluster);
      assertStartedAt(startedAt, cluster);

      moveAndRemoveResource(cluster);
    }
  }

  private static void assertStartedAt(String expected, DatabaseLab cluster) {
    assertEquals(expected, localSql(cluster.alice, STARTED_AT), cluster::diagnostics);
  }

  private static void restartDaemons(DatabaseLab cluster) {
    for (LabHost host : cluster.dataNodes()) {
      sh(host, "ha restart");
      cluster.awaitOk();
    }
  }

  private static void changeOptionsAndMonitor(DatabaseLab cluster) {
    String haCf = cluster.alice.read("ha.d/ha.cf").replaceAll("(?m)^monitor .*\n", "");
    cluster.alice.writeHaCf(haCf + "monitor primary interval=1s\nreplication primary timeout=2s\n");

    sh(cluster.alice, "ha apply --yes");

    cluster.awaitOk();
  }

  private static void stopReplicaInMaintenance(DatabaseLab cluster) {
    sh(cluster.alice, "ha maintenance --wait");
    sh(cluster.bob, "systemctl stop " + UNIT);

    cluster.sql(VIP, "create table orders as select 7 as id").mustSucceed();

    assertFalse(serverRuns(cluster.bob));
    sh(cluster.alice, "ha maintenance --off --wait");
    cluster.awaitOk();
  }

  private static void damageRecordOfWitness(DatabaseLab cluster) {
    String file = "lib/replication-postgresql-" + DatabaseLab.VERSION + "-main";
    cluster.carol.write(file, "rw-r--r--", "id 1\n");

    sh(cluster.carol, "systemctl restart heartbeat");

    cluster.await(
        "carol has a record again",
        () -> cluster.carol.has(file) && cluster.carol.read(file).contains("primary alice"));
    cluster.awaitOk();
  }

  private static void moveAndRemoveResource(DatabaseLab cluster) {
    sh(cluster.alice, "ha move --wait " + VIP + " bob");
    cluster.awaitOk();
    assertEquals("7", cluster.sql(VIP, "select id from orders").mustSucceed().line());
    LabHost alice = cluster.alice;
    alice.writeHaCf(alice.read("ha.d/ha.cf").replaceAll("(?m)^(monitor|replication) .*\n", ""));
    alice.write(
        "ha.d/haresources", "rw-r--r--", alice.read("ha.d/haresources").replace(RESOURCE, ""));

    sh(alice, "ha apply --yes");

    cluster.await("the primary has stopped", () -> !serverRuns(cluster.bob));
    cluster.awaitOk();
    assertTrue(cluster.bob.holds(VIP));
  }

  private static boolean serverRuns(LabHost host) {
    return host.run("pg_isready", "-q").exit() != 2;
  }
}
