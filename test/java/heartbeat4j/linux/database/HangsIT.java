package heartbeat4j.linux.database;

import static heartbeat4j.linux.database.PostgresqlNode.shell;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.Libc;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.ControlData;
import heartbeat4j.linux.database.server.DiskProbe;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.DriverOperation.Kill;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.DriverOperation.Promote;
import heartbeat4j.protocol.replication.model.DriverOperation.Start;
import heartbeat4j.protocol.replication.model.DriverOperation.Stop;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The driver with real servers whose disks or processes hang. */
class HangsIT extends ServerPair {
  private static final int SIGSTOP = 19;

  private final List<Process> processes = new ArrayList<>();
  private boolean mounted;

  @AfterEach
  void unmount() throws IOException {
    processes.forEach(HelperProcess::kill);
    if (mounted) {
      shell("fsfreeze --unfreeze " + disk() + " || true");
      alice.close();
      bob.close();
      shell("umount --lazy " + disk());
    }
  }

  @Test
  void stopSucceedsWithProcessesThatCannotBeKilledAndTheStartWaitsForThem() throws IOException {
    moveToDisk(alice, alice.data.resolve("pg_wal"));
    alice.sql("INSERT INTO rows VALUES (1)");
    shell("fsfreeze --freeze " + disk());
    startClient("INSERT INTO rows VALUES (2)");

    assertEquals(Activity.UNRESPONSIVE, alice.await(HangsIT::diskHangs).activity());
    alice.done(new Stop());

    assertFalse(ClusterProcesses.ofServer(alice.cluster()).isEmpty());
    assertTrue(diskHangs(alice.await(Activity.STOPPED)));
    alice.failure(new Start());

    shell("fsfreeze --unfreeze " + disk());
    alice.await(it -> !diskHangs(it));
    awaitTrue("it starts", () -> alice.run(new Start()) instanceof Outcome.Done);
    alice.await(Activity.READY);
    assertEquals("1", alice.sql("SELECT min(id) FROM rows"));
  }

  @Test
  void abandonedPromotionDelaysNoStopAndHasNoEffectWhenItReturns() throws IOException {
    bob.copyAndFollow(alice);
    moveToDisk(bob, bob.data);
    shell("fsfreeze --freeze " + disk());

    assertContains("does not return", bob.failure(new Promote()));
    assertContains("an earlier access", bob.failure(new Start()));
    bob.done(new Stop());
    assertEquals(Data.REPLICA, bob.await(Activity.STOPPED).data());

    shell("fsfreeze --unfreeze " + disk());
    bob.await(it -> !diskHangs(it));
    assertFalse(Files.exists(bob.data.resolve("promote")));
    awaitTrue("it starts", () -> bob.run(new Start()) instanceof Outcome.Done);
    bob.await(DatabaseState::streaming);
  }

  @Test
  void preparationOfAPromotionFailsIfOnlyTheDiskOfTheLogHangs() throws IOException {
    bob.copyAndFollow(alice);
    moveToDisk(bob, bob.data.resolve("pg_wal"));
    shell("fsfreeze --freeze " + disk());

    bob.failure(new DriverOperation.PreparePromotion(Requirement.NOBODY));
  }

  @Test
  void hangingEditOfTheSettingsDoesNotHoldUpAnotherDatabase() throws IOException {
    bob.copyAndFollow(alice);
    moveToDisk(bob, bob.data);
    for (PostgresqlNode node : List.of(alice, bob)) {
      node.sql("ALTER SYSTEM SET synchronous_standby_names = ''");
    }
    shell("fsfreeze --freeze " + disk());
    bob.failure(new DriverOperation.Require(Requirement.NOBODY));

    alice.done(new DriverOperation.Require(Requirement.NOBODY));
  }

  @Test
  void stallOfADiskEndsWithEachWriteThatItsDeviceCompletes() throws IOException {
    moveToDisk(alice, alice.data.resolve("pg_wal"));
    Path statistics = directory.resolve("diskstats");
    String report = "echo $(mountpoint -d %s | tr : ' ') loop 1 1 1 1 1 1 %d 1 >%s";
    shell(report.formatted(disk(), 8, statistics));
    DiskProbe probe = new DiskProbe(statistics);
    probe.watch(alice.cluster());
    Duration stall = Duration.ofSeconds(2);
    shell("fsfreeze --freeze " + disk());
    probe.startIfDue();
    awaitTrue("it stalls", () -> probe.hasStalledFor(stall));

    shell(report.formatted(disk(), 16, statistics));

    assertFalse(probe.hasStalledFor(stall));
    awaitTrue("it stalls again", () -> probe.hasStalledFor(stall));
  }

  /** With commit_delay, a session spends nearly all its time holding the lock of the log. */
  @Test
  void primaryThatFlushesNoLogIsUnresponsiveAlthoughItAnswers() throws IOException {
    alice.configure("commit_delay = 100000\ncommit_siblings = 0\n");
    reload(alice);
    startClient("DO $$ BEGIN LOOP INSERT INTO rows VALUES (1); COMMIT; END LOOP; END $$");
    String writer = "SELECT pid FROM pg_stat_activity WHERE query LIKE 'DO%'";
    awaitTrue("it writes", () -> !alice.sql(writer).isEmpty());
    long pid = Long.parseLong(alice.sql(writer));
    String waiters = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'WALWrite'";
    awaitTrue(
        "a commit waits",
        () -> {
          shell("kill -CONT %d; sleep 0.25; kill -STOP %1$d".formatted(pid));
          startClient("INSERT INTO rows VALUES (2)");
          shell("sleep 1");
          return !alice.sql(waiters).equals("0");
        });

    assertFalse(diskHangs(alice.await(Activity.UNRESPONSIVE)));

    alice.done(new Kill());
    assertEquals(List.of(), alice.runningProcesses());
  }

  @Test
  void stopEndsCleanlyWithoutAReplicaThatHangs() throws IOException {
    bob.copyAndFollow(alice);
    alice.sql("ALTER SYSTEM SET wal_sender_timeout = '1h'");
    reload(alice);
    Libc.signal(Long.parseLong(bob.sql("SELECT pid FROM pg_stat_wal_receiver")), SIGSTOP);

    alice.done(new Stop());

    assertTrue(ControlData.require(alice.cluster()).wasShutDownCleanly());
    assertFalse(alice.log().contains("immediate shutdown"), alice.log());
  }

  private static boolean diskHangs(DatabaseState state) {
    return state.readiness().has(UnmetCondition.Kind.DISK_HANGS);
  }

  private void startClient(String statement) throws IOException {
    processes.add(alice.client("psql", "-Xc", statement).withoutOutput().start());
  }

  private Path disk() {
    return directory.resolve("disk");
  }

  /** Replaces the directory by a link to a new file system. */
  private void moveToDisk(PostgresqlNode node, Path moved) throws IOException {
    String mount = "mkfs.ext4 -q %s.img 200M && mkdir %1$s && mount -o loop %1$s.img %1$s";
    mounted =
        HelperProcess.of("/bin/sh", "-c", mount.formatted(disk()))
            .run(PostgresqlNode.TIMEOUT)
            .succeeded();
    assumeTrue(mounted, "needs a loop device");
    node.done(new Stop());
    shell(
        "chown postgres: %s && mv %s %1$s/moved && ln -s %1$s/moved %2$s".formatted(disk(), moved));
    node.done(new Start());
    node.await(Activity.READY);
  }
}
