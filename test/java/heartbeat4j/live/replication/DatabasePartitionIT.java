package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Hangs and partitions without fencing, and members that cannot store the record. */
@ResourceLock(SharedDatabaseLab.SECOND_LAB)
class DatabasePartitionIT extends SharedDatabaseLab {
  private static final String STATE_DIRECTORY = "/var/lib/heartbeat";

  DatabasePartitionIT() {
    super(Carol.WITNESS);
  }

  @Test
  @Order(1)
  @Tag("routine")
  void primaryWhoseDaemonHangsAcknowledgesNothingAfterTheTakeover() {
    LabHost former = primary();
    LabHost next = replica();

    former.pause();

    client.awaitCommit(next.address());
    long since = System.nanoTime();
    assertEquals("f", localSql(former, "select pg_is_in_recovery()"), "there are two primaries");
    assertHoldsFor(
        REACTION_TIME,
        "the former primary acknowledges nothing",
        () ->
            client.sentSince(since).stream()
                .noneMatch(it -> it.address().equals(former.address())));
    // No repair follows, because the watchdog of systemd kills the daemon and restarts it.
  }

  @Test
  @Order(2)
  void frozenPrimaryResumesAsAReplica() {
    LabHost former = primary();

    printOutage(
        "frozen host",
        () -> {
          former.silence("eth0");
          former.freeze();
        });
    former.heal("eth0");
    former.thaw();

    assertRecovers();
    assertEquals(former, replica());
  }

  /** The direction is that of the dropped packets, as the first host sees it. */
  @ParameterizedTest
  @CsvSource({
    "primary, replica, both", "primary, replica, out", "primary, replica, in",
    "primary, witness, both", "primary, witness, out", "primary, witness, in",
    "replica, witness, both", "replica, witness, out", "replica, witness, in",
    "primary, replica witness, both", "primary, replica witness, out",
        "primary, replica witness, in",
    "replica, primary witness, both", "replica, primary witness, out",
        "replica, primary witness, in",
    "witness, primary replica, both", "witness, primary replica, out",
        "witness, primary replica, in"
  })
  @Order(3)
  void commitsContinueDuringAPartition(String role, String otherRoles, String direction) {
    LabHost host = hostOf(role);
    List<LabHost> others = Stream.of(otherRoles.split(" ")).map(this::hostOf).toList();

    printOutage(
        "partition",
        () -> {
          others.forEach(other -> host.partitionFrom(other, direction));
          assertHoldsFor(
              REACTION_TIME,
              "the daemons run",
              () -> cluster.lab.hosts().stream().allMatch(LabHost::daemonRuns));
        });

    printOutage(
        "repair",
        () -> {
          others.forEach(host::reconnectTo);
          cluster.awaitOk();
        });
  }

  /** Without a timeout, the shutdown would last until the daemon makes it an immediate one. */
  @ParameterizedTest
  @ValueSource(strings = {"in", "out"})
  @Order(4)
  void cutOffPrimaryStopsWithoutWaitingForItsReplica(String direction) {
    LabHost former = primary();
    List<LabHost> others = List.of(replica(), third());
    localSql(former, "alter system set wal_sender_timeout = '1h'");
    localSql(former, "select pg_reload_conf()");
    int logStart = former.log(SERVER_LOG).length();

    printOutage(
        "partition",
        () -> {
          others.forEach(other -> former.partitionFrom(other, direction));
          cluster.await(
              "the server has stopped",
              () -> former.log(SERVER_LOG).indexOf("system is shut down", logStart) >= 0);
        });

    assertEquals(-1, former.log(SERVER_LOG).indexOf("immediate shutdown", logStart));
    others.forEach(former::reconnectTo);
    assertRecovers();
    localSql(former, "alter system reset wal_sender_timeout");
    localSql(former, "select pg_reload_conf()");
  }

  @ParameterizedTest
  @ValueSource(strings = {"replica", "primary", "witness"})
  @Order(5)
  void recordChangesWithoutAMemberWhoseStateDirectoryHangsOrIsFull(String role) {
    LabHost host = hostOf(role);
    try (LoopDisk disk = new LoopDisk(host, STATE_DIRECTORY, "4M")) {
      restoreRole(host, role);
      disk.freeze();
      changeRecordTwice("hung state directory", host);
      disk.thaw();

      restoreRole(host, role);
      disk.fill();
      changeRecordTwice("full state directory", host);
      disk.free();
      assertRecovers();
    }
  }

  private void restoreRole(LabHost host, String role) {
    assertRecovers();
    if (!hostOf(role).equals(host)) {
      moveTo(replica());
      assertRecovers();
    }
  }

  /** The replica is promoted, and the former primary then becomes its synchronous replica. */
  private void changeRecordTwice(String title, LabHost affected) {
    LabHost former = primary();
    LabHost next = replica();

    printOutage(title, () -> moveTo(next));

    awaitOutput(
        affected.equals(next) ? former : next,
        "ha status -v",
        "every commit is on " + next.name() + " and " + former.name(),
        "the replication record is not up to date on " + affected.name());
  }

  private LabHost hostOf(String role) {
    return switch (role) {
      case "primary" -> primary();
      case "replica" -> replica();
      default -> cluster.carol;
    };
  }
}
