package heartbeat4j.tools.replica;

import heartbeat4j.linux.database.setup.PostgresqlSetup;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.tools.agent.NodePostgresql;
import heartbeat4j.tools.cluster.ClusterNode;
import heartbeat4j.tools.cluster.Coordinator;
import heartbeat4j.tools.remote.NodeException;
import java.util.Optional;

/**
 * A node that keeps a copy of a database, during {@code ha replica init}.
 *
 * @param server its PostgreSQL cluster before the command's changes
 */
record DataNode(ClusterNode node, PostgresqlName database, NodePostgresql.Server server) {
  /** The progress of a copy is printed at most every ten seconds. */
  private static final int POLLS_PER_LINE = 20;

  static DataNode inspect(ClusterNode node, PostgresqlName database) {
    return new DataNode(node, database, node.postgresql.inspectServer(database.resource()));
  }

  String name() {
    return node.name;
  }

  PostgresqlSetup.Facts facts() {
    return server.facts();
  }

  String address() {
    return server.host().orElseThrow();
  }

  /**
   * Hosts that are cloned from one image share the system identifier of its unused cluster, which
   * does not count as a copy.
   */
  boolean hasDatabaseOf(DataNode other) {
    boolean unused = facts().data() == Data.PRIMARY && !server.hasUserData();
    return !unused && facts().systemId().equals(other.facts().systemId());
  }

  /** The primary's directory for the log, if this node has none of its own. */
  Optional<String> inheritedLogParent(DataNode primary) {
    return Optional.of(primary.facts().logParent())
        .filter(it -> !it.isEmpty() && facts().logParent().isEmpty());
  }

  /** Waits without a limit for the copy that has been started on this node. */
  void awaitCopy(Coordinator coordinator, DataNode primary) {
    long total = Math.max(1, primary.facts().dataBytes());
    String size = DatabaseStatus.formatBytes(total);
    coordinator.print("%s: copying %s from %s".formatted(name(), size, primary.name()));
    long printed = 0;
    for (int polls = 1; ; polls++) {
      coordinator.pause();
      NodePostgresql.CopyProgress progress = progress();
      if (progress.result().isPresent()) {
        String remark = progress.result().get();
        coordinator.print(name() + ": copied the data" + (remark.isEmpty() ? "" : "; " + remark));
        return;
      }
      long percent = Math.min(99, 100 * progress.bytes() / total);
      if (polls % POLLS_PER_LINE == 0 && percent > printed) {
        coordinator.print("%s: copied about %d %% of %s".formatted(name(), percent, size));
        printed = percent;
      }
    }
  }

  private NodePostgresql.CopyProgress progress() {
    try {
      return node.postgresql.copyProgress(database.resource());
    } catch (NodeException e) {
      throw new NodeException(
          e.kind(), e.getMessage() + "\ncorrect the cause, and run the command again");
    }
  }
}
