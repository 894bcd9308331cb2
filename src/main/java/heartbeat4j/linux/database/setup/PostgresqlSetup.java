package heartbeat4j.linux.database.setup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.DatabaseDriver;
import heartbeat4j.linux.database.check.LoginCheck;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.DataIdentity;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.data.DataCopy;
import heartbeat4j.linux.database.server.ServerControl;
import heartbeat4j.linux.database.settings.DerivedFiles;
import heartbeat4j.linux.database.settings.KeepSize;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.linux.database.settings.SharedFiles;
import heartbeat4j.linux.database.settings.SharedFiles.ConfigFile;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Prepares this host's PostgreSQL cluster for replication; it needs root. Every step may be
 * repeated. The message of an {@link IOException} is a clause for the operator, without secrets.
 * The data is stopped, copied and started with the operations of {@link DatabaseDriver}.
 */
public final class PostgresqlSetup {

  private static final int VERSION_TESTED_MAX = 18;

  /** The role with which the nodes connect to each other. */
  public static final String ROLE = ConnectionStrings.ROLE;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** PostgreSQL numbers the objects that initdb creates below this. */
  private static final long USER_OID_MIN = 16384;

  /** The line of the password file without the password. */
  private static final String PASSWORD_PREFIX = "*:*:*:" + ConnectionStrings.ROLE + ":";

  private static final String PASSWORD = "[!-~&&[^:\\\\]]+";

  /** The functions are those that pg_rewind calls; the sizes need pg_read_all_stats. */
  private static final String CREATE_ROLE =
      """
      SET synchronous_commit = local;
      SET password_encryption = 'scram-sha-256';
      DO $$ BEGIN IF to_regrole('ROLE_NAME') IS NULL THEN CREATE ROLE ROLE_NAME; END IF; END $$;
      ALTER ROLE ROLE_NAME LOGIN REPLICATION INHERIT CONNECTION LIMIT -1 VALID UNTIL 'infinity';
      ALTER ROLE ROLE_NAME RESET ALL;
      ALTER ROLE ROLE_NAME IN DATABASE postgres RESET ALL;
      REVOKE pg_read_all_stats FROM ROLE_NAME;
      GRANT CONNECT ON DATABASE postgres TO ROLE_NAME;
      GRANT pg_read_all_stats TO ROLE_NAME;
      GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean),
        pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean) TO ROLE_NAME;
      """
          .replace("ROLE_NAME", ConnectionStrings.ROLE);

  /** Only the rules may start the server, and they stop it without systemctl. */
  private static final String UNIT_OVERRIDE =
      """
      [Service]
      Restart=no
      ExecStop=
      ExecStop=-/usr/bin/pg_ctlcluster --skip-systemctl-redirect -m fast %i stop
      """;

  private final PostgresqlInstance instance;
  private final ServerControl control = new ServerControl();

  /**
   * The state of the cluster on this host.
   *
   * @param installed the server's programs of this version exist
   * @param configured the cluster has a configuration, as pg_createcluster writes it
   * @param version the major version
   * @param systemId empty without data
   * @param dataBytes the size of a copy of the data
   * @param freeBytes the space that is available for a copy, next to the data directory
   * @param restartNeeded the server runs, and {@link #preparePrimary} would restart it
   * @param archiving archive_mode is on, but not "always"
   * @param prepared {@link #prepareHost} has run here
   * @param conflicts clauses about other programs that control the server, with the remedies
   * @param obstacles clauses about why this cluster cannot be replicated, such as tablespaces
   * @param logParent where a copy creates its log directory; empty if that is in the data
   */
  public record Facts(
      boolean installed,
      boolean configured,
      int version,
      boolean running,
      DatabaseState.Data data,
      String systemId,
      String dataDirectory,
      long dataBytes,
      long freeBytes,
      int port,
      boolean restartNeeded,
      boolean archiving,
      boolean prepared,
      List<String> conflicts,
      List<String> obstacles,
      String logParent) {
    public Facts {
      conflicts = List.copyOf(conflicts);
      obstacles = List.copyOf(obstacles);
    }
  }

  public PostgresqlSetup(PostgresqlInstance instance) {
    this.instance = instance;
  }

  /** The setup of an instance such as {@code 15/main}; this does no input or output. */
  public static PostgresqlSetup of(String instance) {
    return new PostgresqlSetup(PostgresqlInstance.parse(instance));
  }

  /** Returns a random password for the replication role. */
  public static String newPassword() {
    byte[] bytes = new byte[24];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /** The free space that a copy of this much data needs. */
  public static long bytesForCopyOf(long dataBytes) {
    return DataCopy.neededBytes(dataBytes);
  }

  /** A warning for a major version that is newer than all that have been tested. */
  public Optional<String> describeUntestedVersion() {
    if (instance.version() <= VERSION_TESTED_MAX) {
      return Optional.empty();
    }
    return Optional.of(
        ("replication has been tested with PostgreSQL %d to %d, but not with %d; try a switchover"
                + " and a failover before you rely on it")
            .formatted(PostgresqlName.VERSION_MIN, VERSION_TESTED_MAX, instance.version()));
  }

  /** Changes nothing. */
  public Facts facts() throws IOException {
    Optional<PostgresqlCluster> cluster = PostgresqlCluster.load(instance);
    return cluster.isPresent()
        ? new SetupSurvey(cluster.get(), control).facts()
        : SetupSurvey.withoutCluster(instance.resolve());
  }

  /** Returns the password that {@link #prepareHost} has stored, for a node that is added later. */
  public Optional<String> readPassword() throws IOException {
    return PostgresqlCluster.require(instance)
        .read(instance.passwordFile())
        .filter(it -> it.startsWith(PASSWORD_PREFIX))
        .map(it -> it.substring(PASSWORD_PREFIX.length()).strip())
        .filter(it -> it.matches(PASSWORD));
  }

  /** Why this node could not follow the server at this HOST:PORT, if a login fails. */
  public Optional<String> tryLogin(String address) throws IOException {
    return LoginCheck.tryLogin(PostgresqlCluster.require(instance), address)
        .map(LoginCheck.Failure::cause);
  }

  /**
   * Whether the data has more than initdb creates; true if that is unknown. It needs no server,
   * because each database and table is a file that is named after its number.
   */
  public boolean hasUserData() {
    try {
      PostgresqlCluster cluster = PostgresqlCluster.require(instance);
      for (Path database : cluster.files().list(cluster.dataDirectory().resolve("base"))) {
        if (isUserObject(database)
            || cluster.files().list(database).stream().anyMatch(PostgresqlSetup::isUserObject)) {
          return true;
        }
      }
      return false;
    } catch (IOException _) {
      return true;
    }
  }

  private static boolean isUserObject(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.matches("\\d{1,10}") && Long.parseLong(name) >= USER_OID_MIN;
  }

  /** The operator's files that a copy of the data lacks, by their names. */
  public Map<String, ConfigFile> readConfigFiles() throws IOException {
    Map<String, ConfigFile> files = new SharedFiles(PostgresqlCluster.require(instance)).read();
    files.remove(SharedFiles.ALTER_SYSTEM);
    files.replaceAll(
        (_, it) -> new ConfigFile(FormerReplication.withoutSettings(it.text()), it.mode()));
    return files;
  }

  /** Replaces such a file, or a symbolic link in its place, and gives it to the server's user. */
  public void writeConfigFile(String name, String text, String mode) throws IOException {
    PostgresqlCluster cluster = PostgresqlCluster.require(instance);
    cluster.write(new SharedFiles(cluster).pathOf(name), text, mode);
  }

  /**
   * Writes the settings, the access rules and the password file, and disables the start at boot. A
   * running server reloads its configuration, but is not restarted.
   *
   * @param addresses the IP addresses of all data nodes, this one included
   * @param timeout after which a silent replication connection is closed
   */
  public void prepareHost(List<String> addresses, Duration timeout, String password)
      throws IOException {
    if (!password.matches(PASSWORD)) {
      throw new IOException("the password must be printable ASCII without a colon or backslash");
    }
    PostgresqlCluster cluster = PostgresqlCluster.require(instance);
    writeManagedFiles(addresses, timeout);
    cluster.write(
        instance.passwordFile(), PASSWORD_PREFIX + password + "\n", PostgresqlCluster.PRIVATE_MODE);
    disableAutomaticStarts(cluster);
    control.reload(cluster);
  }

  /** Derives the managed settings and access rules from the operator's files, without a reload. */
  public void writeManagedFiles(List<String> addresses, Duration timeout) throws IOException {
    new DerivedFiles(PostgresqlCluster.require(instance)).update(addresses, timeout);
  }

  private void disableAutomaticStarts(PostgresqlCluster cluster) throws IOException {
    if (cluster.instance().layout().isPresent()) {
      if (instance.usesSystemd()) {
        ServerUnits.systemctl("disable", cluster.instance().unit());
      }
      return;
    }
    cluster.write(
        instance.configDirectory().resolve("start.conf"),
        ManagedSettings.HEADER + "manual\n",
        PostgresqlCluster.PUBLIC_MODE);
    if (instance.usesSystemd()) {
      DurableFile.replace(
          Path.of("/etc/systemd/system", instance.unit() + ".d", ManagedSettings.GENERAL),
          (ManagedSettings.HEADER + UNIT_OVERRIDE).getBytes(US_ASCII));
      // The command also reloads the units, and so applies start.conf.
      ProgramErrors.outputOf(
          "systemctl", HelperProcess.of("systemctl", "disable", instance.unit()).run(TIMEOUT));
    }
  }

  /**
   * After {@link #prepareHost} on the node with the data: starts the server, or restarts it if a
   * setting needs that, and creates the replication role with the stored password. When it returns,
   * the server can be the source of a copy.
   */
  public void preparePrimary() throws IOException {
    PostgresqlCluster cluster = PostgresqlCluster.require(instance);
    if (ServerControl.requireUsable(cluster) != DatabaseState.Data.PRIMARY) {
      throw new IOException("cluster " + instance + " is a replica");
    }
    // No daemon keeps the log for the first copies.
    KeepSize keepSize = new KeepSize(cluster);
    keepSize.store(keepSize.fit(KeepSize.RAISED));
    new FormerReplication(cluster).releasePrimary();
    control.reload(cluster);
    new DataIdentity(cluster).setTrusted(true);
    control.startAndWait(cluster);
    if (new SetupSurvey(cluster, control).needsRestart()) {
      control.stop(cluster);
      control.startAndWait(cluster);
    }
    restoreRole();
  }

  /** Gives the replication role the stored password and its rights, on a running primary. */
  public void restoreRole() throws IOException {
    PostgresqlCluster cluster = PostgresqlCluster.require(instance);
    String password =
        readPassword().orElseThrow(() -> new IOException(instance.passwordFile() + " is missing"));
    // psql sends only the verifier. Without a terminal, it reads the password from its input.
    List<String> command =
        List.of(
            "setsid",
            "--wait",
            cluster.instance().programDirectory().resolve("psql").toString(),
            "-Xqw",
            "-vON_ERROR_STOP=1",
            "--dbname=" + control.localConnection(cluster),
            "--command=" + CREATE_ROLE,
            "--command=\\password " + ConnectionStrings.ROLE);
    byte[] input = (password + "\n" + password + "\n").getBytes(US_ASCII);
    ProgramErrors.outputOf("psql", cluster.asOwner(command).withInput(input).run(TIMEOUT));
  }
}
