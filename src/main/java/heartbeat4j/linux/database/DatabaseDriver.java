package heartbeat4j.linux.database;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DriverOperation;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Inspects and operates one local database server. Its methods block, each within a time limit
 * except for a rewind or a copy. One inspection, any checkpoints and one other operation may run at
 * the same time.
 */
public interface DatabaseDriver extends AutoCloseable {
  /** The driver of a cluster such as {@code 15/main}; this does no input or output. */
  static DatabaseDriver forPostgresql(String instance) {
    return new PostgresqlDriver(PostgresqlInstance.parse(instance));
  }

  /**
   * What the driver must know about the cluster.
   *
   * @param dataNodes the nodes that may connect as replicas
   * @param host this node's own IP address for replication; absent if it has none now
   */
  record Cluster(NodeName self, List<NodeName> dataNodes, Optional<String> host) {
    public Cluster {
      dataNodes = List.copyOf(dataNodes);
    }
  }

  /**
   * Returns the present state.
   *
   * @throws IOException if the means of the inspection fail, which says nothing about the server
   */
  DatabaseState inspect(Cluster cluster) throws IOException;

  DriverOperation.Outcome run(DriverOperation operation, Cluster cluster);

  /** Does not block. The following inspections apply it in the background. */
  void keepLog(boolean more);

  /** Ends the driver's own processes and sessions; the server keeps running. */
  @Override
  void close();
}
