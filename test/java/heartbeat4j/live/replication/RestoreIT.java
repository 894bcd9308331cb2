package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.DATA_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.VERSION;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import heartbeat4j.live.replication.RestoreDrill.Decision;
import heartbeat4j.live.replication.RestoreDrill.Preparation;
import heartbeat4j.live.replication.RestoreDrill.Recovery;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores with forgotten steps, and changes of the data directory that are no restore. */
@ResourceLock(SharedDatabaseLab.THIRD_LAB)
class RestoreIT extends SharedDatabaseLab {
  RestoreIT() {
    super(Carol.WITNESS);
  }

  @ParameterizedTest
  @CsvSource({
    "true, DISABLE, SIGNAL_FORGOTTEN, DISCARD",
    "true, MAINTENANCE, NEW_TIMELINE, KEEP",
    "true, FORGOTTEN, START_FORGOTTEN, KEEP",
    "false, STOP_HEARTBEAT, SIGNAL_FORGOTTEN, KEEP",
    "false, FORGOTTEN, NEW_TIMELINE, DISCARD"
  })
  void nothingIsDiscardedWithoutACommand(
      boolean onPrimary, Preparation preparation, Recovery recovery, Decision decision)
      throws InterruptedException {
    new RestoreDrill(cluster, client, this::print)
        .run(new RestoreDrill.Plan(onPrimary, preparation, recovery, decision));
  }

  @Test
  void dataThatIsMovedToAnotherDiskNeedsNoCommand() {
    LabHost primary = primary();
    sh(primary, "ha disable --wait " + DatabaseLab.VIP);

    sh(primary, "cp -a %1$s %1$s.new; rm -r %1$s; mv %1$s.new %1$s".formatted(DATA_DIRECTORY));
    sh(primary, "ha enable " + DatabaseLab.VIP);

    client.awaitCommit();
  }

  @Test
  void primaryKeepsRunningIfItsTokenIsDeleted() {
    LabHost primary = primary();
    String token = DATA_DIRECTORY + "/pgsql_tmp.heartbeat";
    String started = startTimeOfServer(primary);

    sh(primary, "rm " + token);

    cluster.await("the token is back", () -> primary.run("test", "-e", token).exit() == 0);
    assertEquals(started, startTimeOfServer(primary));
  }

  @Test
  void replicaThatIsPromotedByHandWaitsForACommand() {
    LabHost replica = replica();
    long rewinds = countInLog(replica, REWIND_BEGINS);

    sh(replica, "pg_ctlcluster %s main promote || true".formatted(VERSION));

    awaitOutput(replica, "ha status --json", "data_restored");
    client.awaitCommit();
    assertOutput(replica, "ha replica copy --yes", 0, "The copy is complete");
    assertEquals(rewinds, countInLog(replica, REWIND_BEGINS));
  }
}
