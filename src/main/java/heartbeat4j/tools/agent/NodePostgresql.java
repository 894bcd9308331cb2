package heartbeat4j.tools.agent;

import heartbeat4j.linux.database.cluster.NamedLayout;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.setup.FormerReplication;
import heartbeat4j.linux.database.setup.LayoutChange;
import heartbeat4j.linux.database.setup.PostgresqlSetup;
import heartbeat4j.linux.database.setup.ReplicaLog;
import heartbeat4j.protocol.replication.model.DriverOperation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Prepares and copies a node's PostgreSQL cluster, which is named by its resource in haresources.
 * The caller must hold the node's lock.
 */
public interface NodePostgresql {
  /**
   * The cluster on one host.
   *
   * @param hasUserData it has a database or a table that initdb did not create
   * @param host the node's own IP address for replication
   * @param settings its configuration files, without those that the driver writes
   * @param upstream the address from which it receives the log now
   * @param former nodes with version 4.5.0 omit it
   */
  record Server(
      PostgresqlSetup.Facts facts,
      String architecture,
      boolean hasUserData,
      Optional<String> host,
      Map<String, NodeFile> settings,
      Optional<String> upstream,
      FormerReplication.Facts former) {
    public Server {
      former = Objects.requireNonNullElse(former, FormerReplication.Facts.NONE);
    }
  }

  /**
   * The state of a copy.
   *
   * @param result present once it has succeeded; a clause about the former data, which may be empty
   */
  record CopyProgress(long bytes, Optional<String> result) {}

  /** Changes nothing. */
  Server inspectServer(String database);

  /** Empty for Debian's layout. Nodes with version 4.5.0 refuse this and the next three methods. */
  Optional<NamedLayout> readLayout(String database);

  /** See {@link LayoutChange#plan}. */
  List<String> planLayout(String database, NamedLayout layout);

  /** See {@link LayoutChange#run}. */
  void changeLayout(String database, NamedLayout layout);

  /** See {@link PostgresqlInstance#command}; empty for Debian's layout. */
  Optional<String> findNamedCommand(String database, String action);

  /** Those of these absolute paths that do not exist. */
  List<String> findMissing(List<String> paths);

  /** The running primary as the source of a copy; it fails for any other server. */
  DriverOperation.Source source(String database);

  Optional<String> readPassword(String database);

  /** Replaces configuration files, with the names of {@link Server#settings}. */
  void writeSettings(String database, Map<String, NodeFile> files);

  /** See {@link PostgresqlSetup#prepareHost}. */
  void prepareHost(String database, List<String> addresses, long timeoutMillis, String password);

  /** See {@link PostgresqlSetup#preparePrimary}. */
  void preparePrimary(String database);

  /** See {@link PostgresqlSetup#tryLogin}. Nodes with version 4.5.0 refuse it. */
  Optional<String> tryLogin(String database, String address);

  /** See {@link PostgresqlSetup#restoreRole}. Nodes with version 4.5.0 refuse it. */
  void restoreRole(String database);

  /** See {@link ReplicaLog#read}. Nodes with version 4.5.0 refuse it, and the next three. */
  Optional<ReplicaLog> readLog(String database);

  /** On the primary; see {@link ReplicaLog#findReasonToCopy}. */
  Optional<String> findReasonToCopy(String database, ReplicaLog log);

  /** Lets the existing replica follow the source, and waits until it has reached its position. */
  void adopt(String database, DriverOperation.Source source);

  /** See {@link FormerReplication#dropSlots}. */
  List<String> dropSlots(String database, List<String> names);

  /**
   * Begins to replace the data of a database that the cluster does not manage yet: stops the
   * server, copies the source and follows it. The copy has no time limit, and ends with the
   * session.
   */
  void startCopy(String database, DriverOperation.Source source);

  /** Begins {@code ha replica copy}, for a database that the cluster manages. */
  void startCopyByDaemon(String database);

  /** Throws if the copy has failed. */
  CopyProgress copyProgress(String database);
}
