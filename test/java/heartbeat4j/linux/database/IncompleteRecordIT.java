package heartbeat4j.linux.database;

import static heartbeat4j.linux.database.PostgresqlNode.shell;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.database.cluster.TimelineHistory;
import heartbeat4j.linux.database.cluster.WalDirectory;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DriverOperation.Follow;
import heartbeat4j.protocol.replication.model.DriverOperation.Start;
import heartbeat4j.protocol.replication.model.DriverOperation.Stop;
import heartbeat4j.protocol.replication.model.LogPosition;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A former primary whose log ends within a record follows an idle successor. */
class IncompleteRecordIT extends ServerPair {
  private static final int SEGMENT_BYTES = 1 << 20;

  private long forkOffset;

  @ParameterizedTest
  @CsvSource({"false, 204800", "false, 5447680", "true, 204800"})
  void logThatEndsWithinASegmentNeedsNoHelp(boolean atBoundary, int bytes) throws IOException {
    failOverWithinRecord(atBoundary, bytes);

    requireReturnWithIntactLog();

    assertTrue(
        new WalDirectory(bob.cluster()).findEnd().orElseThrow().offset()
            < forkOffset + 2 * SEGMENT_BYTES);
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "false, 20", "true, 1", "true, 5"})
  void primaryWritesPastALogThatEndsWithAFullSegment(boolean atBoundary, int segments)
      throws IOException {
    failOverWithinRecord(atBoundary, segments * SEGMENT_BYTES);
    alice.done(new Follow(bob.inspect().address()));
    awaitTrue("alice waits", () -> alice.log().contains("is ahead of the"));

    requireReturnWithIntactLog();
  }

  @Test
  void segmentsBeyondAGapDoNotCountForTheEndOfTheLog() throws IOException {
    failOverWithinRecord(/* atBoundary= */ false, 3 * SEGMENT_BYTES);
    bob.sql("CREATE TABLE more AS SELECT generate_series(1, 100000)");
    Path history = bob.cluster().walDirectory().resolve(TimelineHistory.fileName(2));
    Path later = segmentOf(bob, new LogPosition(2, forkOffset + 3 * SEGMENT_BYTES));
    shell("cp -a %s %s %s".formatted(history, later, alice.cluster().walDirectory()));
    alice.cluster().createStandbySignal();

    assertEquals(new LogPosition(1, forkOffset), alice.inspect().logEnd());
    requireReturnWithIntactLog();
  }

  /**
   * Leaves alice stopped, within a record at whose start bob has forked. Its log ends that many
   * bytes after the start of the fork's segment.
   */
  private void failOverWithinRecord(boolean atBoundary, int bytes) throws IOException {
    alice.configure(
        """
        autovacuum = off
        archive_mode = always
        archive_command = 'test ! -e ../archive/%f && cp %p ../archive/%f'
        """);
    shell("install -d -o postgres " + archive());
    alice.done(new Stop());
    alice.done(new Start());
    alice.await(Activity.READY);
    bob.copyAndFollow(alice);
    alice.sql("SELECT pg_switch_wal()");
    alice.sql("INSERT INTO rows VALUES (1)");
    if (atBoundary) {
      alice.sql("SELECT pg_switch_wal()");
    }
    bob.catchUp(alice);
    bob.done(new Stop());
    forkOffset = bob.inspect().logEnd().offset();
    // The archiver must not get the part of the record that the crash is to destroy.
    shell("chmod 500 " + archive());
    alice.sql("SELECT pg_logical_emit_message(true, '', repeat('x', 22 << 20))");
    alice.crash();
    cutLog(forkOffset - forkOffset % SEGMENT_BYTES + bytes);
    shell("chmod 700 " + archive());
    alice.forgetPositions();
    bob.done(new Start());
    bob.await(Activity.READY);
    bob.promote();
    shell("cp -a %s %s".formatted(alice.cluster().walDirectory(), directory.resolve("before")));
  }

  private void cutLog(long end) throws IOException {
    Path last = segmentOf(alice, new LogPosition(1, end));
    try (RandomAccessFile file = new RandomAccessFile(last.toFile(), "rw")) {
      file.setLength(end % SEGMENT_BYTES);
      file.setLength(SEGMENT_BYTES);
    }
    for (Path file : alice.cluster().files().list(alice.cluster().walDirectory())) {
      if (Files.isRegularFile(file) && file.compareTo(last) > 0) {
        Files.delete(file);
      }
    }
    shell("rm -f %s/archive_status/*.ready".formatted(alice.cluster().walDirectory()));
  }

  private void requireReturnWithIntactLog() throws IOException {
    alice.follow(bob);
    bob.sql("INSERT INTO rows VALUES (2)");
    Path first = segmentOf(bob, new LogPosition(2, forkOffset));
    bob.sql("SELECT pg_switch_wal()");
    alice.catchUp(bob);
    Path archived = archive().resolve(first.getFileName());
    awaitTrue(
        "alice archives", () -> Files.exists(archived) && Files.size(archived) == SEGMENT_BYTES);

    assertEquals("2", alice.sql("SELECT count(*) FROM rows"));
    assertEquals(-1, Files.mismatch(first, archived));
    int compared = 0;
    for (Path file : alice.cluster().files().list(alice.cluster().walDirectory())) {
      Path before = directory.resolve("before").resolve(file.getFileName());
      if (Files.isRegularFile(before)) {
        assertEquals(-1, Files.mismatch(before, file), file + " has changed");
        compared++;
      }
    }
    assertTrue(compared > 0);
  }

  private static Path segmentOf(PostgresqlNode node, LogPosition position) {
    return node.data.resolve(
        "pg_wal/%08X%016X".formatted(position.timeline(), position.offset() / SEGMENT_BYTES));
  }

  private Path archive() {
    return alice.data.resolveSibling("archive");
  }
}
