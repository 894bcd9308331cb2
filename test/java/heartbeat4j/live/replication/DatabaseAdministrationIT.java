package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.DATA_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.UNIT;
import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Administration of the cluster and of PostgreSQL, while clients write. */
@ResourceLock(SharedDatabaseLab.THIRD_LAB)
class DatabaseAdministrationIT extends SharedDatabaseLab {
  private static final String SYNCHRONOUS_CLIENT =
      "select application_name from pg_stat_replication where sync_state = 'sync'";

  DatabaseAdministrationIT() {
    super(Carol.WITNESS);
  }

  @Test
  @Order(1)
  void restartsOfTheDaemonsInterruptNoCommit() {
    for (LabHost host : cluster.lab.hosts()) {
      assertNoInterruption("ha restart on " + host.name(), () -> sh(host, "ha restart"));
    }
    // An upgrade of the package restarts the unit.
    for (LabHost host : cluster.lab.hosts()) {
      assertNoInterruption(
          "upgrade of " + host.name(), () -> sh(host, "systemctl restart heartbeat"));
    }
  }

  @Test
  @Order(2)
  void changesOfTheConfigurationAndTheKeyInterruptNoCommit() {
    assertNoInterruption("ha apply", () -> setOptions("timeout=4"));
    assertNoInterruption("ha key rotate", () -> sh(cluster.alice, "ha key rotate --yes"));
  }

  @Test
  @Order(3)
  void stoppingTheReplicaInMaintenanceInterruptsNoCommit() {
    LabHost replica = replica();
    assertNoInterruption(
        "maintenance",
        () -> {
          sh(replica, "ha maintenance " + VIP);
          sh(replica, "systemctl stop " + UNIT);
          client.awaitCommit();
          awaitOutput(replica, "ha status -v", "is stopped", "end the maintenance");
          sh(replica, "ha maintenance --off " + VIP);
        });
  }

  @Test
  @Order(4)
  void replacedWitnessInterruptsNoCommitAndVotes() {
    assertNoInterruption(
        "witness without its state",
        () -> {
          sh(cluster.carol, "systemctl stop heartbeat; rm -r /var/lib/heartbeat/*");
          sh(cluster.carol, "systemctl start heartbeat");
        });
    assertNoInterruption(
        "ha node replace",
        () -> {
          sh(cluster.carol, "systemctl stop heartbeat");
          sh(cluster.carol, "rm -r /var/lib/heartbeat/* /etc/ha.d/ha* /etc/ha.d/authkeys");
          assertOutput(cluster.alice, "ha node replace carol carol --yes", 0);
        });

    LabHost former = primary();
    printOutage("power cut", former::powerCut);
    cluster.powerOn(former);
  }

  private void assertNoInterruption(String title, Runnable operation) {
    LabHost primary = primary();
    String startedAt = startTimeOfServer(primary);
    long failures = client.failures();

    printOutage(
        title,
        () -> {
          operation.run();
          assertRecovers();
        });

    assertEquals(primary, primary(), cluster::diagnostics);
    assertEquals(startedAt, startTimeOfServer(primary), cluster::diagnostics);
    assertEquals(failures, client.failures(), cluster::diagnostics);
  }

  /** PostgreSQL shows the replica as synchronous, but commits do not wait for it yet. */
  @Test
  @Order(5)
  void replicaIsNotRecordedWhileTheCheckpointerIsPaused() {
    LabHost primary = primary();
    LabHost replica = replica();
    leavePrimaryAlone(replica);
    String checkpointer =
        localSql(primary, "select pid from pg_stat_activity where backend_type = 'checkpointer'");
    sh(primary, "kill -STOP " + checkpointer);

    cluster.powerOn(replica);

    cluster.await(
        "PostgreSQL shows the replica as synchronous",
        () -> !localSql(primary, SYNCHRONOUS_CLIENT).isEmpty());
    assertHoldsFor(
        REACTION_TIME,
        "the record names no replica",
        () -> storedRecord(primary).orElseThrow().replica().isEmpty());
    assertOutput(primary, "ha replica", 6, "there is no synchronous replica");
    sh(primary, "kill -CONT " + checkpointer);
  }

  @Test
  @Order(6)
  void replicaIsAdmittedAgainAfterAlterSystem() {
    LabHost primary = primary();
    String setting = localSql(primary, "show synchronous_standby_names");

    localSql(primary, "alter system set synchronous_standby_names = ''");
    localSql(primary, "select pg_reload_conf()");

    primary.awaitLog("synchronous_standby_names has been changed");
    assertRecovers();
    assertEquals(setting, localSql(primary, "show synchronous_standby_names"));
    assertFalse(sh(primary, "cat " + DATA_DIRECTORY + "/postgresql.auto.conf").contains("standby"));
  }

  @Test
  @Order(7)
  void replicaIsNotRecordedWhileAnotherClientUsesItsName() {
    LabHost primary = primary();
    LabHost replica = replica();
    String name = localSql(primary, SYNCHRONOUS_CLIENT);
    sh(primary, "install -d -o postgres /run/archive");

    primary.runInBackground(
        "receivewal",
        "runuser",
        "-u",
        "postgres",
        "--",
        "pg_receivewal",
        "--synchronous",
        "--no-loop",
        "-D",
        "/run/archive",
        "-d",
        "application_name=" + name);

    awaitOutput(
        replica,
        "ha status -v",
        "may acknowledge commits that no replica has",
        "uses the name " + replica.name());
    cluster.await(
        "the record names no replica",
        () -> storedRecord(replica).orElseThrow().replica().isEmpty());
    assertOutput(primary, "ha move " + VIP + " " + replica.name(), 1);
    client.awaitCommit();
    localSql(
        primary,
        "select pg_terminate_backend(pid) from pg_stat_replication where usename = 'postgres'");
  }
}
