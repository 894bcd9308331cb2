package heartbeat4j.linux.database;

import heartbeat4j.protocol.replication.model.DatabaseState;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Prepares this host's PostgreSQL cluster for replication; it needs root. Every step may be
 * repeated. The message of an {@link IOException} is a clause for the operator, without secrets.
 * The data is stopped, copied and started with the operations of {@link DatabaseDriver}.
 */
public final class PostgresqlSetup {
  public static final int VERSION_MIN = 15;

  private final String instance;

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
   * @param conflicts clauses about replication that something else manages
   * @param obstacles clauses about why this cluster cannot be replicated, such as tablespaces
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
      List<String> obstacles) {
    public Facts {
      conflicts = List.copyOf(conflicts);
      obstacles = List.copyOf(obstacles);
    }
  }

  private PostgresqlSetup(String instance) {
    this.instance = instance;
  }

  /** The setup of an instance such as {@code 15/main}; this does no input or output. */
  public static PostgresqlSetup of(String instance) {
    return new PostgresqlSetup(instance);
  }

  /** Returns a random password for the replication role. */
  public static String newPassword() {
    byte[] bytes = new byte[24];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /** Changes nothing. */
  public Facts facts() throws IOException {
    throw new IOException("cannot inspect " + instance);
  }

  /** Returns the password that {@link #prepareHost} has stored, for a node that is added later. */
  public Optional<String> readPassword() throws IOException {
    throw new IOException("cannot inspect " + instance);
  }

  /**
   * Writes the settings, the access rules and the password file, and disables the start at boot. A
   * running server reloads its configuration, but is not restarted.
   *
   * @param addresses the IP addresses of all data nodes, this one included
   * @param timeout after which a silent replication connection is closed; twice deadtime
   */
  public void prepareHost(List<String> addresses, Duration timeout, String password)
      throws IOException {
    throw new IOException("cannot prepare " + instance);
  }

  /**
   * After {@link #prepareHost} on the node with the data: starts the server, or restarts it if a
   * setting needs that, and creates the replication role with the stored password. When it returns,
   * the server can be the source of a copy.
   */
  public void preparePrimary() throws IOException {
    throw new IOException("cannot prepare " + instance);
  }
}
