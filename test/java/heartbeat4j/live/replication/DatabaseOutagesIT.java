package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.CONFIG_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.DATABASE;
import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Switchovers, and failures of the primary or of its replica, in a pair with a witness. */
@ResourceLock(SharedDatabaseLab.FIRST_LAB)
class DatabaseOutagesIT extends SharedDatabaseLab {
  private static final int ROUNDS = Integer.getInteger("replication.rounds", 10);
  private static final String METRICS =
      "curl -s http://127.0.0.1:9694/metrics | grep '^heartbeat_database'";

  DatabaseOutagesIT() {
    super(Carol.WITNESS, "metrics 127.0.0.1:9694");
  }

  @Test
  @Order(1)
  void everyMemberShowsTheRoles() {
    String primary = primary().name();
    String replica = replica().name();
    for (LabHost host : cluster.lab.hosts()) {
      awaitOutput(
          host,
          "ha replica",
          DATABASE + ": every commit is on " + primary + " and " + replica,
          primary + " primary running - -",
          replica + " synchronous replica streaming");
    }
    assertOutput(cluster.carol, "ha replica --json", 0, "\"synchronous replica\"", "\"streaming\"");
    assertOutput(cluster.carol, METRICS, 0, "heartbeat_database_lag_bytes{");
    assertOutput(cluster.carol, METRICS + " | grep _synchronous{", 0, "} 1");
    awaitOutput(cluster.carol, METRICS + " | grep _lag_seconds{", replica + "\"} 0.0");
    awaitOutput(primary(), METRICS + " | grep _restart_pending{", "} 0.0");
    awaitOutput(primary(), METRICS + " | grep _archive_backlog_files{", "} 0.0");
    assertOutput(cluster.carol, "curl -sf http://127.0.0.1:9694/status", 0, "\"streaming\"");
    assertOutput(replica(), "ha replica copy --yes", 1, "its data is not replaced");
    assertOutput(replica(), "ha replica accept-loss --yes", 1, "no commit needs to be given up");
    assertOutput(cluster.carol, "ha replica copy --yes", 1, "carol keeps no data");
  }

  @Test
  @Order(2)
  void switchoversNeedNoRewind() {
    long rewinds = countRewinds();
    for (int round = 0; round < ROUNDS; round++) {
      LabHost next = replica();

      printOutage("switchover", () -> moveTo(next));

      assertRecovers();
      assertEquals(next, primary());
    }
    assertEquals(rewinds, countRewinds(), cluster::diagnostics);
  }

  private long countRewinds() {
    return countInLog(cluster.alice, REWIND_BEGINS) + countInLog(cluster.bob, REWIND_BEGINS);
  }

  @Test
  @Order(3)
  void primaryLosesPowerAndReturnsAsTheReplica() {
    for (int round = 0; round < ROUNDS; round++) {
      LabHost former = primary();

      printOutage("power cut", former::powerCut);
      printOutage(
          "return",
          () -> {
            cluster.powerOn(former);
            cluster.awaitOk();
          });

      client.assertNoneMissing();
      assertEquals(former, replica());
    }
  }

  @Test
  @Order(4)
  void commitsContinueWhenTheReplicaLosesPower() {
    LabHost primary = primary();
    LabHost replica = replica();

    printOutage("replica without power", replica::powerCut);

    assertPrimaryIsAlone(primary, replica);
    assertOutput(primary, METRICS + " | grep _synchronous{", 0, "} 0");
    cluster.powerOn(replica);
  }

  @Test
  @Order(5)
  void commitsContinueWhenTheReplicasPortIsBlocked() {
    LabHost primary = primary();
    LabHost replica = replica();

    printOutage("blocked port", () -> blockReplication(primary, replica));

    assertPrimaryIsAlone(primary, replica);
    awaitOutput(replica, "ha status --json", "replica_not_streaming");
    assertOutput(replica, "ha replica", 6, "the replica " + replica.name() + " receives no log");
    unblockReplication(primary);
  }

  @Test
  @Order(6)
  void commitsContinueWhenTheReplicasDiskHangs() {
    LabHost primary = primary();
    LabHost replica = replica();
    try (LoopDisk disk =
        new LoopDisk(replica, "/var/lib/postgresql/" + DatabaseLab.VERSION, "2G")) {
      assertRecovers();

      printOutage("hung disk", disk::freeze);

      assertPrimaryIsAlone(primary, replica);
      disk.thaw();
      assertRecovers();
    }
  }

  private void assertPrimaryIsAlone(LabHost primary, LabHost replica) {
    awaitOutput(
        primary,
        "ha status",
        "WARNING",
        "there is no synchronous replica; only " + primary.name() + " has the commits since");
    assertOutput(cluster.carol, "ha replica --json", 6, "no_synchronous_replica");
    assertOutput(primary, "ha move " + VIP + " " + replica.name(), 1, replica.name());
    client.awaitCommit(primary.address());
  }

  @Test
  @Order(7)
  void commitsWaitForTheReplicaIfThePrimaryMayNotBeAlone() {
    setOptions("alone=no");
    LabHost primary = primary();
    LabHost replica = replica();

    replica.powerCut();

    awaitOutput(primary, "ha status", "CRITICAL", "commits on " + primary.name() + " wait");
    assertOutput(cluster.carol, "ha replica --json", 6, "commits_waiting");
    assertNoCommitFor(REACTION_TIME);
    cluster.powerOn(replica);
    assertRecovers();

    primary.powerCut();

    awaitOutput(replica, "ha status", "CRITICAL", "commits on " + replica.name() + " wait");
    assertNoCommitFor(REACTION_TIME);
    cluster.powerOn(primary);
    assertRecovers();
    setOptions("alone=yes");
  }

  @Test
  @Order(8)
  void primaryThatCannotRestartFailsOver() {
    LabHost former = primary();
    LabHost next = replica();
    String broken = CONFIG_DIRECTORY + "/conf.d/broken.conf";
    sh(former, "echo \"shared_preload_libraries = 'missing'\" >" + broken);

    printOutage("server that cannot restart", () -> signalServer(former, "KILL"));

    client.awaitCommit(next.address());
    awaitOutput(next, "ha status", "WARNING", "the replica " + former.name() + " is stopped");
    sh(former, "rm " + broken);
    sh(former, "ha clear " + VIP);
  }

  @Test
  @Order(9)
  void crashedPrimaryIsRestartedInPlace() {
    LabHost primary = primary();

    printOutage("killed server", () -> signalServer(primary, "KILL"));

    assertRecovers();
    assertEquals(primary, primary());
  }

  @Test
  @Order(10)
  void slowStartOfTheServerIsNotAborted() {
    LabHost primary = primary();
    // After the previous test's restart, a second failure would move the group.
    sh(primary, "ha clear " + VIP);
    String directory = "/etc/systemd/system/" + DatabaseLab.UNIT + ".service.d";
    String delay = "printf '[Service]\\nExecStartPre=/bin/sleep 40\\n' >%s/slow.conf";
    sh(primary, "mkdir -p " + directory + "; " + delay.formatted(directory));
    sh(primary, "systemctl daemon-reload; systemctl cat " + DatabaseLab.UNIT + " | grep sleep");

    printOutage("killed server that starts slowly", () -> signalServer(primary, "KILL"));

    assertRecovers();
    assertEquals(primary, primary());
    sh(primary, "rm " + directory + "/slow.conf; systemctl daemon-reload");
  }
}
