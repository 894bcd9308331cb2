package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Follows "Run without a majority" in the manual with a replicated database, there and back. */
@ResourceLock(SharedDatabaseLab.SECOND_LAB)
class LastServerIT extends SharedDatabaseLab {
  LastServerIT() {
    super(Carol.WITNESS);
  }

  @Test
  @Order(1)
  void primaryServesAloneUntilBothOthersReturnAtOnce() {
    LabHost last = primary();
    LabHost other = replica();
    cluster.carol.powerCut();
    other.powerCut();
    cluster.await("the group stops", () -> !last.holds(VIP));
    awaitOutput(last, "ha replica accept-loss --yes", "Run without a majority");

    turnQuorumOff(last);
    cluster.await("the start waits", () -> countInLog(last, "the start waits") > 0);
    acceptLoss(last);

    List.of(other, cluster.carol).forEach(cluster::powerOnWithoutHeartbeat);
    List.of(other, cluster.carol).forEach(SharedDatabaseLab::startHeartbeat);
    returnToNormal(last, other);
  }

  @Test
  @Order(2)
  void replicaServesAloneAcrossAPowerCutUntilTheOthersReturnInTurn() {
    LabHost last = replica();
    LabHost other = primary();
    cluster.carol.powerCut();
    other.powerCut();

    turnQuorumOff(last);
    awaitOutput(last, "ha status", "failed");
    assertNoCommitFor(Duration.ofSeconds(2));
    acceptLoss(last);
    last.powerCut();
    printOutage("boot of the last server", () -> cluster.powerOn(last));

    cluster.powerOn(other);
    awaitOutput(last, "ha status --json", "replica_needs_copy");
    client.awaitCommit();
    cluster.powerOn(cluster.carol);
    returnToNormal(last, other);
  }

  @Test
  @Order(3)
  void staleReplicaServesAloneUntilTheOthersAreReinstalled() {
    LabHost last = replica();
    LabHost other = primary();
    long replicatedUntil = client.acknowledged().getLast().acknowledgedNanos();
    leavePrimaryAlone(last);
    cluster.carol.powerCut();
    other.powerCut();
    cluster.powerOn(last);
    turnQuorumOff(last);
    long acceptedAt = System.nanoTime();

    awaitOutput(last, "ha replica accept-loss --yes", "You vouch", "may now become primary");

    client.awaitCommit();
    List<RowClient.Row> lost = client.missing();
    assertFalse(lost.isEmpty(), "the primary had acknowledged rows alone");
    assertTrue(lost.getFirst().acknowledgedNanos() - replicatedUntil > 0, lost::toString);
    assertTrue(lost.getLast().acknowledgedNanos() - acceptedAt < 0, lost::toString);
    client.forget(lost);

    for (LabHost host : List.of(other, cluster.carol)) {
      cluster.powerOnWithoutHeartbeat(host);
      sh(host, "rm -r /var/lib/heartbeat/*");
    }
    DatabaseLab.reinstallPostgresql(other);
    sh(other, "systemctl stop " + DatabaseLab.UNIT);
    List.of(other, cluster.carol).forEach(SharedDatabaseLab::startHeartbeat);
    turnQuorumOn(last);
    assertOutput(last, "ha replica init " + DatabaseLab.DATABASE + " --yes", 0);
  }

  private void turnQuorumOff(LabHost last) {
    awaitOutput(last, "ha status", "1 of 3 nodes online");
    sh(last, "echo 'quorum off' >>/etc/ha.d/ha.cf");
    assertOutput(last, "ha reload", 0);
    assertOutput(last, "ha accept-members", 0);
  }

  private void acceptLoss(LabHost last) {
    printOutage(
        "acceptance",
        () ->
            assertOutput(
                last, "ha replica accept-loss --yes", 0, "You vouch", "may now become primary"));
    awaitOutput(last, "ha status", "1 of 3 nodes online, 1 of 1 group started");
    client.assertNoneMissing();
  }

  private void returnToNormal(LabHost last, LabHost other) {
    printOutage(
        "return to a quorum",
        () -> {
          turnQuorumOn(last);
          copyTo(other);
          assertRecovers();
        });
    sh(other, "ls -d " + DatabaseLab.DATA_DIRECTORY + ".before-*");
    moveTo(other);
  }

  private void turnQuorumOn(LabHost last) {
    awaitOutput(last, "ha status", "3 of 3 nodes online");
    sh(last, "sed -i '/^quorum off/d' /etc/ha.d/ha.cf");
    assertOutput(last, "ha reload", 0);
  }
}
