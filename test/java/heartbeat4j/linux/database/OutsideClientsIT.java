package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.data.ArchiveBacklog;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DriverOperation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A real server's stop waits for the data nodes, and for nobody else. */
class OutsideClientsIT extends ServerPair {
  private final List<Process> outsiders = new ArrayList<>();

  @AfterEach
  void killOutsiders() {
    outsiders.forEach(HelperProcess::kill);
  }

  /** Without a sender's timeout, only an immediate shutdown would end the wait for them. */
  @Test
  void clientsThatHaveStoppedReadingLeaveTheShutdownClean() throws IOException {
    PostgresqlNode.shell(
        "echo 'local replication all peer' >> %s/pg_hba.conf"
            .formatted(alice.instance.configDirectory()));
    restartWith("wal_level = logical\nwal_sender_timeout = 1h\n");
    bob.configure("wal_level = logical\n");
    bob.copyAndFollow(alice);
    alice.sql("SELECT pg_create_logical_replication_slot('capture', 'test_decoding')");
    Path received = directory.resolve("received");
    PostgresqlNode.shell("install -d -o postgres " + received);
    Process physical = start("pg_receivewal", "--no-loop", "--directory=" + received);
    // Nobody reads the output of these programs.
    start("pg_recvlogical", "--no-loop", "--dbname=postgres", "--slot=capture", "--start", "-f-");
    start("pg_basebackup", "--checkpoint=fast", "--wal-method=none", "--format=tar", "-D-");
    start("psql", "-Xc", "COPY (SELECT generate_series(1, 100000000)) TO STDOUT");
    String others = "SELECT count(*) FROM pg_stat_replication WHERE application_name LIKE 'pg\\_%'";
    awaitTrue(
        "they are served",
        () -> alice.sql(others + " AND state IN ('streaming', 'backup')").equals("3"));
    PostgresqlNode.shell("kill -STOP " + physical.pid());
    alice.sql("INSERT INTO rows SELECT generate_series(1, 100000)");

    alice.done(new DriverOperation.Stop());

    assertTrue(alice.cluster().isShutDown(), alice.log());
    assertFalse(alice.log().contains("immediate shutdown"), alice.log());
    assertEquals(alice.inspect().logEnd(), bob.inspect().logEnd());
  }

  @Test
  void slowArchiverEndsAfterItsCurrentFileAndLeavesNoGap() throws IOException {
    Path archive = directory.resolve("archive");
    PostgresqlNode.shell("install -d -o postgres " + archive);
    String command =
        "cd %s && test ! -e %%f && touch %%f && { test -e fast || sleep 2; } && cp $OLDPWD/%%p %%f"
            .formatted(archive);
    restartWith("archive_mode = on\narchive_command = '%s'\n".formatted(command));
    bob.copyAndFollow(alice);
    List<String> segments = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      alice.sql("INSERT INTO rows VALUES (1)");
      segments.add(alice.sql("SELECT pg_walfile_name(pg_switch_wal())"));
    }

    alice.done(new DriverOperation.Stop());
    bob.promote();
    alice.follow(bob);

    assertFalse(alice.log().contains("immediate shutdown"), alice.log());
    Files.createFile(archive.resolve("fast"));
    awaitTrue("the backlog is archived", () -> !new ArchiveBacklog(alice.cluster()).exists());
    for (String segment : segments) {
      assertEquals(
          -1,
          Files.mismatch(archive.resolve(segment), bob.cluster().walDirectory().resolve(segment)));
    }
  }

  private void restartWith(String settings) throws IOException {
    alice.configure(settings);
    alice.done(new DriverOperation.Stop());
    alice.done(new DriverOperation.Start());
    alice.await(Activity.READY);
  }

  private Process start(String program, String... arguments) throws IOException {
    outsiders.add(alice.client(program, arguments).start());
    return outsiders.getLast();
  }
}
