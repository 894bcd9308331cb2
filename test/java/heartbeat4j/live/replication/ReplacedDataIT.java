package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.DATA_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.VERSION;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node that the record names, but whose data has been replaced, never becomes primary. */
@ResourceLock(SharedDatabaseLab.SECOND_LAB)
class ReplacedDataIT extends SharedDatabaseLab {
  private static final String BACKUP = "/var/lib/postgresql/backup";

  enum Replacement {
    EMPTY("find %1$s -mindepth 1 -delete"),
    NEWLY_INITIALISED(
        "rm -r %1$s; runuser -u postgres -- /usr/lib/postgresql/"
            + VERSION
            + "/bin/initdb -N %1$s"),
    OLDER("rm -r %1$s; mv " + BACKUP + " %1$s");

    private final String script;

    Replacement(String script) {
      this.script = script.formatted(DATA_DIRECTORY);
    }
  }

  ReplacedDataIT() {
    super(Carol.WITNESS);
  }

  /** All hosts lose power, so that the record still names the primary when it boots. */
  @ParameterizedTest
  @EnumSource
  @Order(1)
  void replicaTakesOverFromAPrimaryWithReplacedData(Replacement replacement) {
    LabHost former = primary();
    LabHost next = replica();
    takeBackup(former);
    long rewinds = countInLog(next, REWIND_BEGINS);
    cutAllPower();
    boot(former, replacement);

    startHeartbeat(former);
    cluster.powerOn(cluster.carol);
    cluster.powerOn(next);

    client.awaitCommit(next.address());
    client.assertNoneMissing();
    assertEquals(rewinds, countInLog(next, REWIND_BEGINS));
    if (replacement == Replacement.OLDER) {
      awaitOutput(former, "ha status --json", "data_restored");
      assertOutput(former, "ha replica copy --yes", 0, "The copy is complete");
    } else {
      copyTo(former);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Order(2)
  void replicaWithReplacedDataWaitsForThePrimary(Replacement replacement) {
    LabHost primary = primary();
    LabHost replica = replica();
    takeBackup(replica);
    primary.powerCut();
    replica.powerCut();
    boot(replica, replacement);

    startHeartbeat(replica);

    awaitOutput(replica, "ha status", "CRITICAL", replica.name() + " cannot become primary");
    assertNoCommitFor(REACTION_TIME);
    cluster.powerOn(primary);
    client.awaitCommit(primary.address());
    // An older replica belongs to the same history, so it catches up by itself.
    if (replacement != Replacement.OLDER) {
      copyTo(replica);
    }
  }

  /** Copies the files of the paused server, as a snapshot of its disk would. */
  private void takeBackup(LabHost host) {
    signalServer(host, "STOP");
    sh(
        host,
        "rm -rf %2$s; cp -a %1$s %2$s; rm %2$s/postmaster.pid".formatted(DATA_DIRECTORY, BACKUP));
    signalServer(host, "CONT");
    assertRecovers();
    awaitRecordedPosition();
  }

  /** After a total power failure, only the record's position reveals that data is outdated. */
  private void awaitRecordedPosition() {
    LabHost primary = primary();
    long written = Long.parseLong(localSql(primary, "select pg_current_wal_lsn() - '0/0'"));
    cluster.await(
        "the record has a position after the backup",
        () ->
            cluster.lab.hosts().stream()
                .allMatch(host ->
                    storedRecord(host).filter(it -> it.position().offset() > written).isPresent()));
  }

  private void cutAllPower() {
    cluster.carol.powerCut();
    cluster.dataNodes().forEach(LabHost::powerCut);
  }

  private void boot(LabHost host, Replacement replacement) {
    cluster.powerOnWithoutHeartbeat(host);
    sh(host, replacement.script);
  }
}
