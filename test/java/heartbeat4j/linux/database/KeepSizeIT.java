package heartbeat4j.linux.database;

import static heartbeat4j.linux.database.PostgresqlNode.shell;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import heartbeat4j.linux.database.settings.KeepSize;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DriverOperation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;

/** The log that a real server keeps, and the operator's own setting. */
class KeepSizeIT extends ServerPair {
  @Test
  void copyNeedsNoReplicationSlot() throws IOException {
    alice.sql(
        "SELECT pg_create_physical_replication_slot('backup' || i)"
            + " FROM generate_series(1, current_setting('max_replication_slots')::int) i");

    bob.copyAndFollow(alice);
  }

  @Test
  void operatorsValueIsTheMinimumWhereverItIsSet() throws IOException {
    Path general = alice.instance.configDirectory().resolve("conf.d/" + ManagedSettings.GENERAL);
    Path auto = alice.data.resolve(PostgresqlConfig.AUTO_FILE);
    Files.writeString(general, "wal_keep_size = '1GB'\n", StandardOpenOption.APPEND);
    alice.configure("wal_keep_size = 40GB\n");
    alice.driver.keepLog(false);
    awaitTrue("the line of 4.4.0 has given way", () -> kept() == 40 << 10);

    alice.configure("");
    alice.sql("ALTER SYSTEM SET wal_keep_size = '2MB'");
    alice.driver.keepLog(true);
    awaitTrue("it is raised", () -> kept() > 2 && kept() <= KeepSize.RAISED);
    alice.sql("ALTER SYSTEM SET work_mem = '5MB'");
    bob.copyAndFollow(alice);
    new KeepSize(alice.cluster()).store(1);
    new KeepSize(bob.cluster()).store(1);

    assertEquals(2, new KeepSize(bob.cluster()).configured());
    assertContains("wal_keep_size = '2MB'\n", Files.readString(auto));
    assertContains("work_mem", Files.readString(auto));

    alice.sql("ALTER SYSTEM RESET wal_keep_size");
    Files.writeString(
        alice.instance.configFile(), "wal_keep_size = 3\n", StandardOpenOption.APPEND);
    new KeepSize(alice.cluster()).store(7);
    assertEquals("7", alice.cluster().showSetting("wal_keep_size").text().strip());
    assertFalse(new KeepSize(alice.cluster()).store(7));
  }

  @Test
  void changeOfTheSizeUndoesNoAlterSystem() throws IOException {
    Path auto = alice.data.resolve(PostgresqlConfig.AUTO_FILE);
    Files.writeString(auto, "wal_keep_size = 2", StandardOpenOption.APPEND);
    Object file = Files.getAttribute(auto, "unix:ino");
    new KeepSize(alice.cluster()).store(7);
    assertEquals(file, Files.getAttribute(auto, "unix:ino"));
    assertEquals("7", alice.cluster().showSetting("wal_keep_size").text().strip());
    alice.sql("ALTER SYSTEM SET work_mem = '5MB'");

    new KeepSize(alice.cluster()).store(8);
    long size = Files.size(auto);
    new KeepSize(alice.cluster()).store(9);

    assertEquals(size, Files.size(auto));
    assertEquals("9", alice.cluster().showSetting("wal_keep_size").text().strip());
    assertEquals("5120", alice.cluster().showSetting("work_mem").text().strip());
  }

  @Test
  void boundFollowsASmallDiskAndTheSpaceIsFreed() throws IOException {
    Path volume = Files.createDirectory(directory.resolve("volume"));
    shell("mount -t tmpfs -o size=100M,mode=755 tmpfs " + volume);
    try {
      alice.done(new DriverOperation.Stop());
      shell("cd %s && mv pg_wal %s/log && ln -s %2$s/log pg_wal".formatted(alice.data, volume));
      alice.configure("max_wal_size = 6MB\nmin_wal_size = 2MB\n");
      alice.done(new DriverOperation.Start());
      alice.await(Activity.READY);
      bob.copyAndFollow(alice);
      bob.done(new DriverOperation.Stop());
      alice.driver.keepLog(true);
      awaitTrue("half of what max_wal_size leaves is kept", () -> kept() == 44);
      alice.await(it -> it.keptLogBytes() == 44 << 20);

      writeLog(40);
      bob.follow(alice);
      writeLog(150);
      long left = volume.toFile().getUsableSpace() - (30 << 20);
      shell("fallocate -l 30M " + volume + "/filler");

      awaitTrue("the log gives way", () -> volume.toFile().getUsableSpace() > left + (8 << 20));
      assertTrue(kept() <= 35);
      writeLog(100);

      alice.configure("max_wal_size = 1GB\n");
      awaitTrue("a sixteenth of the room is still kept", () -> kept() == 4);
    } finally {
      alice.close();
      shell("umount " + volume);
    }
  }

  private void writeLog(int mebibytes) throws IOException {
    for (int written = 0; written < mebibytes; written += 5) {
      alice.sql("SELECT pg_logical_emit_message(true, '', repeat('x', 5 << 20))");
      alice.done(new DriverOperation.Checkpoint());
    }
  }

  private long kept() throws IOException {
    return Long.parseLong(
        alice.sql("SELECT setting FROM pg_settings WHERE name = 'wal_keep_size'"));
  }
}
