package heartbeat4j.linux.database.server;

import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PsqlSession;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.protocol.replication.model.DatabaseState;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps one of a primary's ordinary connections for pg_rewind while a data node is away. Clients
 * often take all others after a failover, and pg_rewind cannot use a replication connection.
 */
public final class ReservedConnection implements AutoCloseable {
  private static final String NAME = "'heartbeat (reserved)'";
  private static final String SESSIONS = " FROM pg_stat_activity WHERE application_name = " + NAME;

  /** Run on the primary just before the rewind; a role may end its own sessions. */
  public static final String RELEASE =
      "SELECT pg_terminate_backend(pid)" + SESSIONS + " AND usename = current_user";

  /** How often a session that has ended is replaced. */
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final ServerMonitor monitor;
  private volatile Optional<PsqlSession> session = Optional.empty();
  private long testedAt = System.nanoTime() - INTERVAL.toNanos();

  public ReservedConnection(ServerMonitor monitor) {
    this.monitor = monitor;
  }

  public void update(PostgresqlCluster cluster, DatabaseState state, ReplicationMembers members) {
    long replicas =
        state
            .primary()
            .map(it -> it.sessions().stream().filter(DatabaseState.Session::streaming).count())
            .orElse(0L);
    if (state.primary().isEmpty() || replicas >= members.dataNodes().size() - 1) {
      close();
    } else if (System.nanoTime() - testedAt >= INTERVAL.toNanos()) {
      testedAt = System.nanoTime();
      try {
        if (session.isEmpty() || monitor.queryRow("SELECT pid" + SESSIONS + ";").isEmpty()) {
          close();
          String target =
              ConnectionStrings.source(cluster.instance(), state.address())
                  + " application_name="
                  + NAME;
          session = Optional.of(PsqlSession.open(cluster, target, ""));
        }
      } catch (IOException _) {
        // A rewind works without it, unless the clients have all connections.
      }
    }
  }

  @Override
  public void close() {
    Optional<PsqlSession> closing = session;
    session = Optional.empty();
    closing.ifPresent(PsqlSession::close);
  }
}
