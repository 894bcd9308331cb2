package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.DATABASE;
import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A node that lacks commits never becomes primary, unless the operator accepts the loss. */
@ResourceLock(SharedDatabaseLab.FIRST_LAB)
class StaleDataIT extends SharedDatabaseLab {
  private static final Duration LONG_WAIT =
      Duration.ofSeconds(Integer.getInteger("replication.wait", 60));

  StaleDataIT() {
    super(Carol.WITNESS);
  }

  @Test
  @Order(1)
  @Tag("routine")
  void staleReplicaWaitsForThePrimary() {
    LabHost primary = primary();
    LabHost replica = replica();
    leaveOnlyStaleReplica(primary, replica);

    assertNothingStarts(replica, LONG_WAIT);
    cluster.carol.powerCut();
    cluster.powerOn(cluster.carol);
    assertNothingStarts(replica, LONG_WAIT);

    awaitMissingPrimary(cluster.carol, primary, replica);
    assertOutput(replica, "ha replica", 6, "only " + primary.name() + " has the commits");
    assertOutput(replica, "ha move " + VIP + " " + replica.name(), 1);
    printOutage("boot of the primary", () -> cluster.powerOn(primary));
  }

  @Test
  @Order(2)
  void acceptedLossPromotesTheStaleReplica() {
    LabHost primary = primary();
    LabHost replica = replica();
    long replicatedUntil = client.acknowledged().getLast().acknowledgedNanos();
    leaveOnlyStaleReplica(primary, replica);
    assertOutput(replica, "ha replica accept-loss", 1, "has been stale since", "LOST");
    assertNothingStarts(replica, Duration.ofSeconds(2));
    long acceptedAt = System.nanoTime();

    assertOutput(replica, "ha replica accept-loss --yes", 0, "may now become primary");

    List<RowClient.Row> lost = client.missing();
    assertFalse(lost.isEmpty(), "the primary had acknowledged rows alone");
    assertTrue(lost.getFirst().acknowledgedNanos() - replicatedUntil > 0, lost::toString);
    assertTrue(lost.getLast().acknowledgedNanos() - acceptedAt < 0, lost::toString);
    client.forget(lost);
    cluster.powerOn(primary);
    copyTo(primary);
  }

  @Test
  @Order(3)
  void reinstalledWitnessDoesNotHelpTheStaleReplica() {
    LabHost primary = primary();
    LabHost replica = replica();
    leavePrimaryAlone(replica);
    primary.powerCut();
    cluster.carol.powerCut();
    cluster.powerOnWithoutHeartbeat(cluster.carol);
    sh(cluster.carol, "rm -r /var/lib/heartbeat/*");
    startHeartbeat(cluster.carol);

    cluster.powerOn(replica);

    awaitOutput(replica, "ha status", "CRITICAL", "start " + primary.name());
    assertNothingStarts(replica, LONG_WAIT);
    awaitOutput(cluster.carol, "ha status", "CRITICAL", primary.name());
    cluster.powerOn(primary);
  }

  private void leaveOnlyStaleReplica(LabHost primary, LabHost replica) {
    leavePrimaryAlone(replica);
    primary.powerCut();
    cluster.powerOn(replica);
    awaitMissingPrimary(replica, primary, replica);
  }

  private void awaitMissingPrimary(LabHost observer, LabHost primary, LabHost replica) {
    awaitOutput(
        observer,
        "ha status",
        "CRITICAL",
        "only " + primary.name() + " has the commits since",
        "start " + primary.name(),
        "ha replica accept-loss " + DATABASE + " on " + replica.name());
  }

  private void assertNothingStarts(LabHost replica, Duration time) {
    long since = System.nanoTime();
    long acquisitions = countInLog(replica, "Acquiring resource group");
    assertHoldsFor(
        time,
        "the group runs nowhere",
        () -> client.sentSince(since).isEmpty() && !replica.holds(VIP));
    assertEquals(acquisitions, countInLog(replica, "Acquiring resource group"));
  }

  @Test
  @Order(4)
  void replicaThatHasMissedTooMuchLogIsRepairedByACopy() {
    LabHost primary = primary();
    LabHost replica = replica();
    leavePrimaryAlone(replica);
    awaitOutput(cluster.carol, "ha replica", "keeps up to", "of log for " + replica.name());
    for (int segment = 0; segment < 4; segment++) {
      client.awaitCommit();
      localSql(primary, "select pg_switch_wal()");
      localSql(primary, "checkpoint");
    }
    // As the server does once the log exceeds its bound.
    String oldestNeeded = localSql(primary, "select redo_wal_file from pg_control_checkpoint()");
    sh(primary, "pg_archivecleanup /var/lib/postgresql/*/main/pg_wal " + oldestNeeded.strip());

    cluster.powerOn(replica);

    awaitOutput(primary, "ha status -v", replica.name() + " replica needs copy");
    printOutage("copy", () -> copyTo(replica));
  }

  @Test
  @Order(5)
  void formerPrimaryReturnsByItselfAfterMoreThanTheUsualLog() {
    LabHost former = primary();
    LabHost successor = replica();
    printOutage("power cut", former::powerCut);
    awaitOutput(successor, "ha replica", "of log for " + former.name());
    String segments =
        "do $$ begin for i in 1..20 loop perform txid_current(); commit; perform pg_switch_wal();"
            + " end loop; end $$";
    for (int round = 0; round < 5; round++) {
      localSql(successor, segments);
      localSql(successor, "checkpoint");
    }

    cluster.powerOn(former);

    cluster.awaitOk();
    cluster.await(
        "the usual amount is kept",
        () -> localSql(successor, "show wal_keep_size").strip().equals("1GB"));
  }

  @Test
  @Order(6)
  void replicaIsGivenUpForACommitThatDoesNotWaitEvenWithAloneNo() {
    LabHost primary = primary();
    LabHost replica = replica();
    setOptions("alone=no");
    localSql(primary, "alter role postgres set synchronous_commit = local");
    localSql(primary, "select pg_reload_conf()");
    awaitOutput(cluster.carol, "ha status", "synchronous_commit is local for role postgres");
    // The command is longer than a line, and can be pasted only if it is not wrapped.
    sh(cluster.carol, "ha status | grep -q 'psql .*ALTER ROLE postgres RESET .*pg_reload_conf'");
    awaitOutput(primary, "ha replica", "all but the newest commits are on");

    replica.powerCut();
    awaitOutput(primary, "ha status", "wait for a replica");
    assertEquals(Optional.of(replica.name()), rolesOn(primary).orElseThrow().replica());
    localSql(primary, "alter role postgres reset synchronous_commit");

    awaitOutput(primary, "ha replica", "only " + primary.name() + " has the commits");
    cluster.powerOn(replica);
    setOptions("alone=yes");
  }
}
