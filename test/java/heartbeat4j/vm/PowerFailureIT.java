package heartbeat4j.vm;

import static heartbeat4j.vm.ReplicatedCluster.INITDEAD;
import static heartbeat4j.vm.ReplicatedCluster.VIP;
import static heartbeat4j.vm.ReplicatedCluster.boot;
import static heartbeat4j.vm.ReplicatedCluster.cutPower;
import static heartbeat4j.vm.ReplicatedCluster.sql;
import static heartbeat4j.vm.VmLab.DAVE;
import static heartbeat4j.vm.VmLab.GUESTS;
import static heartbeat4j.vm.VmLab.await;
import static heartbeat4j.vm.VmLab.control;
import static heartbeat4j.vm.VmLab.succeeds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * Replicated PostgreSQL loses no acknowledged row when its hosts lose power, and with it all writes
 * that were not flushed. The tests share one cluster and run in order; each checks all rows since
 * the first, and ends with the status OK without a command of the operator.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class PowerFailureIT {
  private static final int ROWS_AROUND_A_FAULT = 50;

  private static RowWriter writer;
  private static boolean damaged;

  /** The roles at the beginning of a test. */
  private String primary;

  private String replica;

  @BeforeAll
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  static void install() {
    ReplicatedCluster.install();
    writer = RowWriter.start();
  }

  @AfterAll
  static void removeLab() throws IOException {
    if (writer != null) {
      writer.close();
    }
    VmLab.down();
  }

  @BeforeEach
  void findRoles() {
    assertFalse(damaged, "the cluster has not recovered from an earlier test");
    damaged = true;
    awaitRows();
    primary = ReplicatedCluster.primary();
    replica = VmLab.peerOf(primary);
  }

  @Test
  @Order(1)
  void witnessAndReplicaRecoverFromATotalFailureWithoutThePrimary() {
    cutPower(GUESTS);

    boot(List.of(DAVE));
    boot(List.of(replica));
    assertServesAllRows(replica);

    boot(List.of(primary));
    assertRecovers();
  }

  @Test
  @Order(2)
  void staleReplicaWaitsForTheFormerPrimaryAfterATotalFailure() {
    cutPower(List.of(replica));
    awaitRows();
    cutPower(List.of(primary, DAVE));

    boot(List.of(replica, DAVE));
    assertNothingStartsOn(replica);

    boot(List.of(primary));
    assertServesAllRows(primary);
    assertRecovers();
  }

  @Test
  @Order(3)
  void primaryIsRewoundAfterAPowerCut() {
    // Only a change that the replica has not received makes the rewind certain.
    ReplicatedCluster.prepareForPowerCut(List.of(primary));
    control("link", primary, "eth0", "down");
    sql(primary, "SET synchronous_commit = local; CREATE TABLE unreplicated ()");
    control("off", primary);
    control("link", primary, "eth0", "up");
    assertServesAllRows(replica);

    boot(List.of(primary));

    assertRecovers();
    assertTrue(succeeds(primary, "journalctl -b -t heartbeat | grep 'rewinding the local data'"));
    assertEquals("t", sql(primary, "SELECT to_regclass('unreplicated') IS NULL"));
  }

  /** It follows the rewind, whose result must have reached the disk. */
  @Test
  @Order(4)
  void replicaAndPrimaryRecoverFromATotalFailureWithoutTheWitness() {
    cutPower(GUESTS);

    boot(List.of(replica));
    boot(List.of(primary));
    awaitRows();
    assertNoRowIsLost();

    boot(List.of(DAVE));
    assertRecovers();
  }

  @Test
  @Order(5)
  void primaryAndWitnessRecoverFromATotalFailureWithoutTheReplica() {
    cutPower(GUESTS);

    boot(List.of(primary));
    boot(List.of(DAVE));
    assertServesAllRows(primary);

    boot(List.of(replica));
    assertRecovers();
  }

  @Test
  @Order(6)
  void membersThatBootTogetherRecoverFromATotalFailure() {
    cutPower(GUESTS);

    boot(GUESTS);

    assertRecovers();
  }

  /** Observes the host for twice the time after which a majority starts its groups. */
  private void assertNothingStartsOn(String host) {
    long end = System.nanoTime() + INITDEAD.multipliedBy(2).toNanos();
    int rows = writer.acknowledgedCount();
    String staysReplica = "test -e /var/lib/postgresql/15/main/standby.signal";
    await(
        host + " has waited beyond initdead",
        () -> {
          assertEquals(rows, writer.acknowledgedCount(), "acknowledged rows");
          assertTrue(succeeds(host, staysReplica), host + " was promoted");
          assertFalse(PlainCluster.hasAddress(host, VIP), host + " has the virtual IP");
          return System.nanoTime() - end > 0;
        });
    String reason = "only " + primary + " has the commits";
    await(
        "ha status says that " + reason,
        () -> VmLab.attempt(host, "ha status").text().replaceAll("\\s+", " ").contains(reason));
  }

  private static void assertServesAllRows(String host) {
    awaitRows();
    assertEquals(host, ReplicatedCluster.primary());
    assertNoRowIsLost();
  }

  private static void assertRecovers() {
    ReplicatedCluster.awaitOk();
    awaitRows();
    assertNoRowIsLost();
    VmLab.log("all of %d acknowledged rows are present".formatted(writer.acknowledgedCount()));
    damaged = false;
  }

  private static void assertNoRowIsLost() {
    assertEquals(List.of(), writer.lostRows(), "acknowledged rows that are lost");
  }

  private static void awaitRows() {
    int goal = writer.acknowledgedCount() + ROWS_AROUND_A_FAULT;
    await("the client commits rows", () -> writer.acknowledgedCount() >= goal);
  }
}
