package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.StoredData;
import heartbeat4j.linux.FileUser;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.DataIdentity;
import heartbeat4j.linux.database.cluster.DiskLayout;
import heartbeat4j.linux.database.cluster.OwnerFiles;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.ReplicaNames;
import heartbeat4j.linux.database.settings.AccessRules;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.linux.database.settings.SharedFiles;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The managed files of each release, on the primary bob and on its replica alice. */
class StoredDatabaseFilesTest {
  private static final NodeName ALICE = NodeName.of("alice");
  private static final List<NodeName> NODES = List.of(ALICE, NodeName.of("bob"));

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {6, 7})
  void primaryStillWaitsForItsReplica(int format) throws IOException {
    PostgresqlCluster bob = open(format, "database/bob");

    assertEquals(new Requirement.Replica(ALICE), requirementOf(bob));
    assertEquals(Optional.of("6000ms"), bob.config().value("wal_sender_timeout"));
    assertEquals(List.of(), bob.config().operators().assignments());
    assertEquals(
        List.of("198.51.100.5", "198.51.100.6"),
        AccessRules.addressesIn(bob.read(bob.rulesFile()).orElseThrow()));
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 7})
  void replicaStillFollowsItsPrimaryAndIsBlocked(int format) throws IOException {
    PostgresqlCluster alice = open(format, "database/alice");

    assertEquals(Requirement.BLOCKED, requirementOf(alice));
    String connection = alice.config().value("primary_conninfo").orElseThrow();
    assertEquals(
        "198.51.100.6:5432",
        ConnectionStrings.addressOf(connection, PostgresqlInstance.parse("15/main"), ALICE));
  }

  /** A directory from before the tokens must not count as restored. */
  @ParameterizedTest
  @ValueSource(ints = {6, 7})
  void dataDirectoryIsStillTrusted(int format) throws IOException {
    DataIdentity identity = new DataIdentity(open(format, "database/alice"));

    assertEquals(format >= 7, identity.isKnown());
    assertFalse(identity.isReplaced());
  }

  @Test
  void volumeOfTheLogIsStillKnown() throws IOException {
    assertEquals(
        Optional.of(Path.of("/var/lib/postgresql/wal")),
        new DiskLayout(open(7, "volume")).logParent());
  }

  @Test
  void onlyARemovedFileOfTheOperatorIsMissedUntilTheNextRecord() throws IOException {
    PostgresqlCluster bob = open(7, "database/bob");
    Path included = new ManagedSettings(bob).directory();
    Path custom = Files.writeString(included.resolve("my app.conf"), "app.mode = 1\n");
    assertFalse(reread(bob).isRecordedFileMissing());
    reread(bob).recordFiles();

    Files.delete(included.resolve(ManagedSettings.SYNCHRONOUS));
    assertFalse(reread(bob).isRecordedFileMissing());

    Files.delete(custom);
    assertTrue(reread(bob).isRecordedFileMissing());

    reread(bob).recordFiles();
    assertFalse(reread(bob).isRecordedFileMissing());
  }

  private static SharedFiles reread(PostgresqlCluster cluster) throws IOException {
    return new SharedFiles(read(cluster.instance(), cluster.dataDirectory()));
  }

  private static Requirement requirementOf(PostgresqlCluster cluster) {
    return ReplicaNames.parse(
        cluster.config().value("synchronous_standby_names").orElseThrow(), NODES);
  }

  /** The fixture has the files of the configuration and of the data in one directory. */
  private PostgresqlCluster open(int format, String scenario) throws IOException {
    var instance = new PostgresqlInstance(15, "main", directory, directory);
    Path files =
        StoredData.copy(format, scenario, Files.createDirectories(instance.configDirectory()));
    Files.writeString(instance.configFile(), "include_dir = 'conf.d'\n");
    return read(instance, files);
  }

  private static PostgresqlCluster read(PostgresqlInstance instance, Path files)
      throws IOException {
    FileUser owner =
        FileUser.of(
            (Integer) Files.getAttribute(files, "unix:uid"),
            (Integer) Files.getAttribute(files, "unix:gid"));
    PostgresqlConfig config =
        PostgresqlConfig.read(instance.configFile(), new OwnerFiles(owner, _ -> true));
    return new PostgresqlCluster(instance, config, files, owner);
  }
}
