package heartbeat4j.linux.database.slots;

import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PsqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A session that is opened on demand, and again after each failure or change of its target. */
final class SlotSession implements AutoCloseable {
  private static final Duration ANSWER_MAX = Duration.ofSeconds(3);

  private volatile Optional<PsqlSession> session = Optional.empty();
  private String target = "";

  SlotSession connect(PostgresqlCluster cluster, String connection) throws IOException {
    if (session.isEmpty() || !target.equals(connection)) {
      close();
      target = connection;
      session = Optional.of(PsqlSession.open(cluster, connection, ""));
    }
    return this;
  }

  List<List<String>> query(String sql) throws IOException {
    try {
      return session
          .orElseThrow(() -> new IOException("the session has ended"))
          .query(sql, ANSWER_MAX)
          .orElseThrow(() -> new IOException("a server has not answered in time"));
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  @Override
  public void close() {
    Optional<PsqlSession> closing = session;
    session = Optional.empty();
    closing.ifPresent(PsqlSession::close);
  }
}
