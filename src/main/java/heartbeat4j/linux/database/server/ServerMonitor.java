package heartbeat4j.linux.database.server;

import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.PsqlSession;
import heartbeat4j.linux.database.cluster.WalDirectory;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.LogPosition;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Queries a running server through one persistent session, which only reads. It is a replication
 * connection to a database: that accepts both SQL and IDENTIFY_SYSTEM, does not count against
 * max_connections, and delays no shutdown.
 */
public final class ServerMonitor implements AutoCloseable {
  private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

  /** A refused connection is not tried again sooner, because the server logs each attempt. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  /** A primary whose log is not flushed for this long commits nothing, although it answers. */
  private static final Duration FLUSH_MAX = Duration.ofSeconds(5);

  private static final String LAST_CHECKPOINT =
      "SELECT timeline_id, redo_lsn FROM pg_control_checkpoint();";

  /** The exit code of pg_isready for a server that starts, recovers or shuts down. */
  private static final int REJECTING = 1;

  private volatile Optional<Connection> connection = Optional.empty();
  private Optional<Refusal> refusal = Optional.empty();

  /** What the server has answered. */
  public sealed interface Reading {
    record Answered(ServerSample sample, LogPosition logEnd, LogPosition secured, long lastCommit)
        implements Reading {}

    record Unanswered(Activity activity) implements Reading {}
  }

  private record Refusal(Postmaster postmaster, long nanos) {}

  /** A session, and what is known only as long as it lasts: every crash of the server ends it. */
  private static final class Connection {
    final PsqlSession session;
    final Postmaster postmaster;
    final CommitDetector commits = new CommitDetector();
    LogPosition secured = LogPosition.NONE;

    /** A primary's insert position that becomes {@link #secured} once it has been flushed. */
    LogPosition unflushed = LogPosition.NONE;

    /** The end of the log with which a replica has started. */
    Optional<LogPosition> localEnd = Optional.empty();

    /** A primary's flush position, and when it was last seen to advance or not to be awaited. */
    LogPosition flushed = LogPosition.NONE;

    long flushedAt;

    volatile String loadTime = "";
    volatile boolean hasOutsideReaders;

    Connection(PsqlSession session, Postmaster postmaster) {
      this.session = session;
      this.postmaster = postmaster;
    }
  }

  public synchronized Reading read(PostgresqlCluster cluster, Postmaster postmaster)
      throws IOException {
    if (refusal.isPresent()
        && refusal.get().postmaster.equals(postmaster)
        && System.nanoTime() - refusal.get().nanos < RETRY_INTERVAL.toNanos()) {
      return new Reading.Unanswered(Activity.INACCESSIBLE);
    }
    // The first failure may be that of an old session, and the second that of a server which has
    // finished its recovery just afterwards.
    for (int attempt = 1; ; attempt++) {
      try {
        return readOnce(cluster, postmaster);
      } catch (InterruptedIOException e) {
        throw e;
      } catch (IOException _) {
        close();
        if (isRejecting(cluster, postmaster)) {
          return new Reading.Unanswered(Activity.BUSY);
        }
        if (attempt == 3) {
          refusal = Optional.of(new Refusal(postmaster, System.nanoTime()));
          return new Reading.Unanswered(Activity.INACCESSIBLE);
        }
      }
    }
  }

  private Reading readOnce(PostgresqlCluster cluster, Postmaster postmaster) throws IOException {
    Connection current = connect(cluster, postmaster);
    Optional<List<List<String>>> rows = current.session.query(ServerSample.QUERY, ANSWER_MAX);
    if (rows.isEmpty()) {
      return new Reading.Unanswered(Activity.UNRESPONSIVE);
    }
    ServerSample sample = ServerSample.parse(rows.get());
    current.loadTime = sample.settings().loadTime();
    current.hasOutsideReaders = sample.hasOutsideReaders();
    return sample.inRecovery()
        ? readReplica(cluster, current, sample)
        : readPrimary(current, sample);
  }

  private Connection connect(PostgresqlCluster cluster, Postmaster postmaster) throws IOException {
    Optional<Connection> existing = connection.filter(it -> it.postmaster.equals(postmaster));
    if (existing.isPresent()) {
      return existing.get();
    }
    close();
    String target = ConnectionStrings.local(postmaster) + " replication=database";
    String prologue = ServerSample.PROLOGUE + CommitDetector.PROLOGUE;
    Connection created = new Connection(PsqlSession.open(cluster, target, prologue), postmaster);
    connection = Optional.of(created);
    return created;
  }

  private static Reading readReplica(
      PostgresqlCluster cluster, Connection current, ServerSample sample) throws IOException {
    current.secured = new LogPosition(sample.flushed().timeline(), sample.offset());
    if (sample.receiverStarted()) {
      return new Reading.Answered(sample, sample.flushed(), current.secured, 0);
    }
    // The server does not know yet how much log it has.
    if (current.localEnd.isEmpty()) {
      current.localEnd = new WalDirectory(cluster).findEnd();
    }
    LogPosition end =
        LogPosition.later(sample.flushed(), current.localEnd.orElse(LogPosition.NONE));
    return new Reading.Answered(sample, end, current.secured, 0);
  }

  /** The flush position may lie within a record, which a crash discards; an insert position not. */
  private static Reading readPrimary(Connection current, ServerSample sample) throws IOException {
    LogPosition flushed = sample.flushed();
    if (!sample.awaitsFlush() || !flushed.equals(current.flushed)) {
      current.flushed = flushed;
      current.flushedAt = System.nanoTime();
    }
    if (System.nanoTime() - current.flushedAt >= FLUSH_MAX.toNanos()
        || !current.commits.examine(current.session, sample, ANSWER_MAX)) {
      return new Reading.Unanswered(Activity.UNRESPONSIVE);
    }
    LogPosition inserted = new LogPosition(flushed.timeline(), sample.offset());
    if (flushed.hasReached(inserted)) {
      current.secured = inserted;
    }
    if (flushed.hasReached(current.unflushed)) {
      current.secured = LogPosition.later(current.secured, current.unflushed);
      current.unflushed = inserted;
    }
    if (current.secured.equals(LogPosition.NONE)) {
      Optional<List<List<String>>> rows = current.session.query(LAST_CHECKPOINT, ANSWER_MAX);
      if (rows.isEmpty()) {
        return new Reading.Unanswered(Activity.UNRESPONSIVE);
      }
      List<String> row = rows.get().getFirst();
      long redo = WalDirectory.parseOffset(row.get(1));
      LogPosition checkpoint =
          new LogPosition(
              Long.parseLong(row.get(0)),
              WalDirectory.endOfPreviousRecord(redo, sample.segmentBytes(), sample.pageBytes()));
      current.secured = checkpoint;
      flushed = LogPosition.later(flushed, checkpoint);
    }
    return new Reading.Answered(sample, flushed, current.secured, current.commits.lastCommit());
  }

  private static boolean isRejecting(PostgresqlCluster cluster, Postmaster postmaster)
      throws IOException {
    if (!Postmaster.find(cluster).equals(Optional.of(postmaster))) {
      return true;
    }
    String target = "--dbname=" + ConnectionStrings.local(postmaster);
    return cluster
            .program("pg_isready", "--quiet", "--timeout=2", target)
            .run(ANSWER_MAX.plus(ANSWER_MAX))
            .exitCode()
        == REJECTING;
  }

  /** The first row of a further query; absent if there is none, or no session that answers. */
  public synchronized Optional<List<String>> queryRow(String sql) throws InterruptedIOException {
    Optional<Connection> current = connection;
    try {
      return current.isEmpty()
          ? Optional.empty()
          : current.get().session.query(sql, ANSWER_MAX).flatMap(it -> it.stream().findFirst());
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException _) {
      close();
      return Optional.empty();
    }
  }

  /** When the server has last loaded its configuration; empty without a session. */
  public String loadTime() {
    return connection.map(it -> it.loadTime).orElse("");
  }

  public boolean hasOutsideReaders() {
    return connection.filter(it -> it.hasOutsideReaders).isPresent();
  }

  /** Ends the session, also during a query; the next one opens another. */
  @Override
  public void close() {
    Optional<Connection> closing = connection;
    connection = Optional.empty();
    closing.ifPresent(it -> it.session.close());
  }
}
