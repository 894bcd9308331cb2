package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Failovers in a cluster in which all three members keep the data. */
@ResourceLock(SharedDatabaseLab.THIRD_LAB)
class ThreeDataNodesIT extends SharedDatabaseLab {
  private static final String REPLICA_GIVEN_UP = "giving up the synchronous replica";

  ThreeDataNodesIT() {
    super(Carol.DATA_NODE);
  }

  /** The first primary must return before the second one fails, or there would be no majority. */
  @Test
  @Order(1)
  void twoPrimariesFailInARow() {
    LabHost first = primary();
    LabHost second = replica();
    LabHost third = third();
    awaitOutput(third, "ha status -v", third.name() + " replica streaming");

    printOutage("first power cut", first::powerCut);
    awaitOutput(
        third, "ha status -v", "every commit is on " + second.name() + " and " + third.name());
    cluster.powerOn(first);
    awaitOutput(third, "ha status", "3 of 3 nodes online");
    printOutage("second power cut", second::powerCut);

    client.awaitCommit(third.address());
    cluster.powerOn(second);
  }

  @Test
  @Order(2)
  void otherReplicaReplacesAFailedSynchronousOne() {
    setOptions("alone=no");
    LabHost former = replica();
    LabHost next = third();

    printOutage("replica without power", former::powerCut);

    awaitOutput(next, "ha status -v", next.name() + " synchronous replica streaming");
    cluster.powerOn(former);
  }

  @Test
  @Order(3)
  void synchronousReplicaIsReplacedWhenItsDaemonStopsButNotWhenItRestarts() {
    LabHost primary = primary();
    LabHost former = replica();
    LabHost next = third();
    long replacements = countInLog(primary, REPLICA_GIVEN_UP);

    restartSlowly(former);
    assertRecovers();
    assertEquals(replacements, countInLog(primary, REPLICA_GIVEN_UP));

    sh(former, "systemctl stop heartbeat");
    awaitOutput(next, "ha status -v", next.name() + " synchronous replica streaming");
    assertEquals(replacements + 1, countInLog(primary, REPLICA_GIVEN_UP));
    startHeartbeat(former);
  }

  /** The host has no daemon for longer than its reports count. */
  private static void restartSlowly(LabHost host) {
    sh(
        host,
        """
        directory=/run/systemd/system/heartbeat.service.d
        mkdir -p $directory
        printf '[Service]\\nExecStartPre=/bin/sleep %d\\n' >$directory/slow.conf
        systemctl daemon-reload
        ha restart
        rm $directory/slow.conf
        systemctl daemon-reload
        """
            .formatted(REACTION_TIME.toSeconds()));
  }

  @Test
  @Order(4)
  void replicaThatIsAheadOfThePromotedOneIsRewound() {
    setOptions("timeout=60");
    LabHost former = primary();
    LabHost ahead = third();
    long rewinds = countInLog(ahead, REWIND_BEGINS);

    failOverBehind(ahead);

    cluster.await("the replica is rewound", () -> countInLog(ahead, REWIND_BEGINS) > rewinds);
    awaitOutput(ahead, "ha status -v", ahead.name() + " synchronous replica streaming");
    assertEquals("", localSql(ahead, "select to_regclass('diverged')"));
    cluster.powerOn(former);
  }

  /** PostgreSQL briefly shows such a replica as streaming, each time that it connects. */
  @Test
  @Order(5)
  void divergedReplicaNeverBecomesSynchronous() {
    setOptions("timeout=60 rewind=no");
    LabHost former = primary();
    LabHost next = replica();
    LabHost ahead = third();

    failOverBehind(ahead);

    assertHoldsFor(
        REACTION_TIME.multipliedBy(2),
        "the record names no replica",
        () -> storedRecord(next).orElseThrow().replica().isEmpty());
    awaitOutput(next, "ha status -v", ahead.name() + " replica needs copy", "rewind=no");
    copyTo(ahead);
    cluster.powerOn(former);
    copyTo(former);
  }

  @Test
  @Order(6)
  void moveReachesTheAsynchronousReplica() {
    LabHost target = third();
    awaitOutput(target, "ha status -v", target.name() + " replica streaming");

    sh(primary(), "ha move --wait " + VIP + " " + target.name());

    client.awaitCommit(target.address());
  }

  /** Cuts the primary's power when only that asynchronous replica has the end of its log. */
  private void failOverBehind(LabHost ahead) {
    LabHost primary = primary();
    LabHost next = replica();
    createTableThatTheReplicaLacks(primary, next);
    cluster.await(
        "the asynchronous replica has the table",
        () -> !localSql(ahead, "select to_regclass('diverged')").isEmpty());
    primary.powerCut();
    client.awaitCommit(next.address());
  }
}
