package heartbeat4j.linux.database;

import static heartbeat4j.linux.database.PostgresqlNode.TIMEOUT;
import static heartbeat4j.linux.database.PostgresqlNode.shell;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.FileUser;
import heartbeat4j.linux.database.cluster.OwnerFiles;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation.Copy;
import heartbeat4j.protocol.replication.model.DriverOperation.Require;
import heartbeat4j.protocol.replication.model.DriverOperation.Start;
import heartbeat4j.protocol.replication.model.DriverOperation.Stop;
import heartbeat4j.protocol.replication.model.Requirement;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The driver with files that are special, huge, redirected or root's. */
class OwnerFilesIT extends ServerPair {
  private static final List<String> SPECIAL_FILES =
      List.of("mkfifo -m666 %s", "ln -s /dev/zero %s", "truncate -s 10G %s");

  @Test
  void specialIncludeIsNamedAndLeavesTheServerStoppable() throws IOException {
    Path include = alice.instance.configDirectory().resolve("conf.d/special.conf");
    for (String create : SPECIAL_FILES) {
      shell(create.formatted(include));

      alice.await(it ->
          it.activity() == Activity.READY && it.readiness().toString().contains("" + include));
      assertContains("" + include, alice.failure(new Require(Requirement.NOBODY)));
      alice.done(new Stop());
      assertContains("" + include, alice.failure(new Start()));

      Files.delete(include);
      alice.done(new Start());
    }
  }

  @Test
  void includesThatMultiplyEndAtALimit() throws IOException {
    alice.configure("include 'test.conf'\n".repeat(50));

    assertContains(
        "test.conf, the configuration exceeds", alice.failure(new Require(Requirement.NOBODY)));
  }

  @Test
  void specialFileInPlaceOfAnyOtherIsNamed() throws IOException {
    Path config = bob.instance.configDirectory();
    shell("install -d -o postgres " + bob.data);
    List<Path> files =
        List.of(
            bob.instance.configFile(),
            config.resolve("conf.d/" + ManagedSettings.SYNCHRONOUS),
            bob.data.resolve("postgresql.auto.conf"),
            bob.data.resolve("postmaster.pid"));
    for (Path file : files) {
      for (String create : SPECIAL_FILES) {
        shell("[ ! -e %1$s ] || mv %1$s %1$s.saved; ".formatted(file) + create.formatted(file));

        assertContains("" + file, bob.failure(new Require(Requirement.NOBODY)));

        shell("rm %1$s; [ ! -e %1$s.saved ] || mv %1$s.saved %1$s".formatted(file));
      }
    }
    shell("mkfifo -m666 " + config.resolve("heartbeat.lock"));
    assertContains("heartbeat.lock: not a regular file", bob.failure(new Copy(alice.source())));
  }

  @Test
  void fileThatOnlyRootCanReadIsNeitherIncludedNorCopied() throws IOException {
    Path secrets = Files.createDirectory(directory.resolve("secrets"));
    Path secret = Files.writeString(secrets.resolve("pg_hba.conf"), "port = 1\n");
    shell("chmod 640 " + secret);
    Path link = Files.createSymbolicLink(bob.instance.configDirectory().resolve("link"), secrets);
    bob.configure("include_dir '%1$s'\nhba_file = '%1$s/pg_hba.conf'\n".formatted(link));

    assertEquals(bob.port, bob.cluster().port());
    assertThrows(
        AccessDeniedException.class, () -> bob.setup.prepareHost(List.of(), TIMEOUT, "password"));
    assertEquals(List.of("pg_hba.conf"), List.of(secrets.toFile().list()));
  }

  @Test
  void ownerHasItsSupplementaryGroupsAndTheThreadBecomesRootAgain() throws IOException {
    Path file = Files.writeString(directory.resolve("shared"), "text");
    shell("chgrp 4711 %1$s && chmod 640 %1$s".formatted(file));
    Path status = Path.of("/proc/thread-self/status");
    List<String> before = identity(status);
    OwnerFiles member =
        new OwnerFiles(new FileUser(4710, 4710, Set.of(4711)), OwnerFiles.Places.NONE);
    OwnerFiles other = new OwnerFiles(new FileUser(4710, 4710, Set.of()), OwnerFiles.Places.NONE);

    assertEquals(Optional.of("text"), member.read(file));
    assertThrows(AccessDeniedException.class, () -> other.read(file));

    assertEquals(before, identity(status));
  }

  private static List<String> identity(Path status) throws IOException {
    return Files.readAllLines(status).stream()
        .filter(it -> it.matches("(Uid|Gid|Groups|CapEff):.*"))
        .toList();
  }

  @Test
  void configurationLockAndMarkerOfRootKeepWorking() throws IOException {
    shell("mkdir -p %1$s/mount/data && chown postgres: %1$s/mount/data".formatted(directory));
    bob.configure("data_directory = '%s/mount/data'\n".formatted(directory));
    Path marker = bob.cluster().rewindMarker();
    shell(
        "cd %s && chown root: . conf.d postgresql.conf && umask 077 && touch heartbeat.lock %s"
            .formatted(bob.instance.configDirectory(), marker));

    bob.copyAndFollow(alice);
    bob.promote();

    assertFalse(Files.exists(marker));
  }

  @Test
  void mainFileThatRootHasMadePrivateLeavesTheServerStoppable() throws IOException {
    shell("chown root: %1$s && chmod 600 %1$s".formatted(alice.instance.configFile()));

    assertEquals(Activity.READY, alice.inspect().activity());
    alice.done(new Stop());
  }

  @Test
  void directoryThatRootHasCreatedOrFilledIsReplacedByACopy() throws IOException {
    shell("mkdir -m700 " + bob.data);
    assertEquals(Data.NONE, bob.inspect().data());
    bob.copyAndFollow(alice);
    assertTrue(bob.cluster().owns(bob.data));

    bob.done(new Stop());
    shell("chown -R root: " + bob.data);

    assertEquals(Data.DAMAGED, bob.inspect().data());
    bob.copyAndFollow(alice);
  }
}
