package heartbeat4j.linux.database;

import static heartbeat4j.linux.database.PostgresqlNode.shell;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.database.cluster.DiskLayout;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation.Checkpoint;
import heartbeat4j.protocol.replication.model.DriverOperation.Copy;
import heartbeat4j.protocol.replication.model.DriverOperation.Rewind;
import heartbeat4j.protocol.replication.model.DriverOperation.Start;
import heartbeat4j.protocol.replication.model.DriverOperation.Stop;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Copies and rewinds of real servers with a volume for the log, with mounts and on small disks. */
class DiskLayoutIT extends ServerPair {
  private final List<Path> mounts = new ArrayList<>();

  @AfterEach
  void unmount() throws IOException {
    if (!mounts.isEmpty()) {
      alice.close();
      bob.close();
    }
    for (Path mount : mounts.reversed()) {
      shell("umount --lazy " + mount);
    }
  }

  @Test
  void logAndArchiveBacklogStayOnTheirVolumeThroughRewindsAndCopies() throws IOException {
    Path volume = mount(directory.resolve("wal"), 200);
    Path archive = directory.resolve("archive");
    alice.done(new Stop());
    linkLog(alice, volume);
    alice.configure("archive_mode = on\narchive_command = 'cp %%p %s/%%f'\n".formatted(archive));
    alice.done(new Start());
    alice.await(Activity.READY);
    assertEquals(List.of(), alice.setup.facts().obstacles());
    assertEquals(volume.toString(), alice.setup.facts().logParent());
    bob.setup.writeConfigFile(DiskLayout.LOG_PARENT_FILE, volume + "\n", "rw-r--r--");
    bob.copyAndFollow(alice);
    assertEquals(volume, logOf(bob.data).getParent());

    bob.done(new Stop());
    alice.sql("INSERT INTO rows VALUES (1)");
    String unarchived = alice.sql("SELECT pg_walfile_name(pg_switch_wal())");
    alice.crash();
    bob.done(new Start());
    bob.await(Activity.READY);
    bob.promote();
    bob.sql("INSERT INTO rows VALUES (2)");
    bob.done(new Checkpoint());
    alice.done(new Rewind(bob.source()));
    alice.forgetPositions();
    alice.follow(bob);

    assertEquals("2", alice.sql("SELECT id FROM rows"));
    assertEquals(volume.resolve("main"), logOf(alice.data));
    Path backlog = volume.resolve(alice.instance.version() + "-test.unarchived");
    assertTrue(Files.exists(backlog.resolve(unarchived)));
    shell("install -d -o postgres " + archive);
    awaitTrue("the backlog is archived", () -> !Files.exists(backlog));
    assertTrue(Files.exists(archive.resolve(unarchived)));

    alice.done(new Stop());
    String remark = alice.done(new Copy(bob.source()));

    Path former = Path.of(remark.substring(remark.indexOf('/'), remark.indexOf(',')));
    assertEquals(volume.resolve("main"), logOf(former));
    assertNotEquals(logOf(former), logOf(alice.data));
    assertEquals(volume, logOf(alice.data).getParent());
    alice.follow(bob);
  }

  @Test
  void mountsAndAMissingVolumeAreRefusedBeforeAnythingChanges() throws IOException {
    bob.copyAndFollow(alice);
    bob.done(new Stop());
    Path volume = mount(directory.resolve("wal"), 100);
    linkLog(bob, volume);

    shell("mv %1$s/main %1$s/hidden".formatted(volume));
    assertEquals(Data.DAMAGED, bob.inspect().data());
    assertTrue(bob.inspect().readiness().has(UnmetCondition.Kind.LOG_MISSING));
    assertRefused("mount its volume");
    shell("mv %1$s/hidden %1$s/main && chown root %1$s".formatted(volume));
    assertEquals(Data.REPLICA, bob.inspect().data());
    assertRefused("cannot create the log directory of a copy in " + volume);
    shell("ln -sfn %s %s/pg_wal".formatted(volume, bob.data));
    assertRefused(volume + " is a mount point");
    shell("rm %s/pg_wal".formatted(bob.data));
    assertRefused(mount(bob.cluster().walDirectory(), 1) + " is a mount point");
    bob.await(it -> it.readiness().has(UnmetCondition.Kind.COPY_IMPOSSIBLE));
  }

  private void assertRefused(String reason) throws IOException {
    assertContains(reason, bob.setup.facts().obstacles().toString());
    assertContains(reason, bob.failure(new Copy(alice.source())));
    assertFalse(Files.exists(bob.cluster().sibling(".copying")));
  }

  @Test
  void copyThatDoesNotFitNamesWhatToDeleteAlsoBelowADirectoryOfRoot() throws IOException {
    Path volume = mount(directory.resolve("wal"), 100);
    Path disk = mount(directory.resolve("disk"), 125);
    Path data = disk.resolve("data");
    shell("chown root %s && install -d -o postgres -m 700 %s".formatted(disk, data));
    shell("ln -s %s %s".formatted(data, bob.data));
    bob.setup.writeConfigFile(DiskLayout.LOG_PARENT_FILE, volume + "\n", "rw-r--r--");
    bob.done(new Copy(alice.source()));
    bob.done(new Copy(alice.source()));
    Path log = logOf(data);

    String refusal = bob.failure(new Copy(alice.source()));
    assertContains("the copy needs", refusal);
    shell(refusal.substring(refusal.indexOf("rm -r ")));

    assertEquals(List.of(data), bob.cluster().files().list(disk));
    assertFalse(Files.exists(log));
    bob.copyAndFollow(alice);
    assertEquals(List.of(logOf(data)), bob.cluster().files().list(volume));
  }

  @Test
  void failedCopyLeavesNoLogBehind() throws IOException {
    Path volume = mount(directory.resolve("wal"), 100);
    bob.setup.writeConfigFile(DiskLayout.LOG_PARENT_FILE, volume + "\n", "rw-r--r--");
    shell("install -m 600 /dev/null %s/unreadable".formatted(alice.data));

    assertContains("unreadable", bob.failure(new Copy(alice.source())));

    assertEquals(List.of(), bob.cluster().files().list(volume));
  }

  private Path mount(Path path, int mebibytes) throws IOException {
    shell(
        "mkdir %1$s && mount -t tmpfs -o size=%2$dM,mode=755 tmpfs %1$s && chown postgres: %1$s"
            .formatted(path, mebibytes));
    mounts.add(path);
    return path;
  }

  private static void linkLog(PostgresqlNode node, Path volume) throws IOException {
    shell("cd %s && mv pg_wal %s/main && ln -s %2$s/main pg_wal".formatted(node.data, volume));
  }

  private static Path logOf(Path data) throws IOException {
    return Files.readSymbolicLink(data.resolve("pg_wal"));
  }
}
