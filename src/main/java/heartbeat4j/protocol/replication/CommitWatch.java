package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.Requirement;
import java.time.Duration;
import java.util.Optional;

/** Watches whether the required replica is connected, and whether it confirms the commits. */
final class CommitWatch {
  /** Lets a replica reconnect after a restart of either server. */
  private static final Duration RECONNECT_TIME = Duration.ofMillis(500);

  /**
   * A commit may have begun to wait just before an inspection, so one inspection proves nothing.
   */
  private static final Duration CONFIRMATION_TIME = Duration.ofMillis(200);

  /** The most that is reserved, within the timeout, for changing the record and the requirement. */
  private static final Duration RELEASE_TIME_MAX = Duration.ofMillis(500);

  /** However long commits may wait, those that do not wait stay unconfirmed only this long. */
  private static final Duration UNCONFIRMED_TIME_MAX = Duration.ofSeconds(5);

  private final UnconfirmedCommits unconfirmed = new UnconfirmedCommits();
  private Optional<Requirement> requirement = Optional.empty();
  private long flushed;
  private long replayed;

  /** The oldest waiting commit, and the end of the log when it was first seen. */
  private long oldestWaiting;

  private long awaitedOffset;
  private Moment observedAt = Moment.LONG_AGO;
  private Moment progressAt = Moment.NEVER;
  private Moment stalledSince = Moment.NEVER;
  private Moment disconnectedSince = Moment.NEVER;

  /** The floor tells what a replica has that has been absent since this watch began. */
  void record(Moment at, DatabaseState.Primary primary, long logEnd, long floor) {
    Optional<DatabaseState.Session> session =
        primary.requirement() instanceof Requirement.Replica(NodeName node)
            ? primary.sessionOf(node)
            : Optional.empty();
    if (!requirement.equals(Optional.of(primary.requirement()))) {
      requirement = Optional.of(primary.requirement());
      flushed = -1;
      unconfirmed.restart();
      disconnectedSince = Moment.NEVER;
    }
    long reached = session.map(DatabaseState.Session::flushed).orElse(0L);
    long applied = session.map(DatabaseState.Session::replayed).orElse(0L);
    // A commit that still waits after its flush uses remote_apply; later flushes do not help it.
    boolean sameCommit = primary.oldestWaiting() != 0 && primary.oldestWaiting() == oldestWaiting;
    boolean progress =
        (sameCommit && flushed >= awaitedOffset) ? applied > replayed : reached > flushed;
    boolean justLeft = session.isEmpty() && disconnectedSince.equals(Moment.NEVER);
    unconfirmed.record(
        at,
        primary,
        logEnd,
        Math.max(floor, Math.max(flushed, reached)),
        justLeft || reached > flushed || applied > replayed);
    oldestWaiting = primary.oldestWaiting();
    awaitedOffset = sameCommit ? awaitedOffset : logEnd;
    replayed = applied;
    if (primary.waitingCommits() == 0 || progress) {
      progressAt = at;
      stalledSince = Moment.NEVER;
    } else {
      stalledSince = Moment.earlier(stalledSince, at);
    }
    flushed = Math.max(flushed, reached);
    disconnectedSince = session.isPresent() ? Moment.NEVER : Moment.earlier(disconnectedSince, at);
    observedAt = at;
  }

  boolean isDisconnected() {
    return observedAt.hasReached(disconnectedSince.plus(RECONNECT_TIME));
  }

  /** Whether a commit waits, and would exceed the timeout unless the replica is given up now. */
  boolean isBlocking(Duration timeout) {
    Duration releaseTime = Durations.shorter(RELEASE_TIME_MAX, Durations.divide(timeout, 3));
    return isStalled()
        && (isDisconnected() || observedAt.hasReached(progressAt.plus(timeout.minus(releaseTime))));
  }

  /** Whether a failover would lose more than the last seconds of the commits that do not wait. */
  boolean isLeftBehind() {
    return observedAt.hasReached(unconfirmed.lackingSince().plus(UNCONFIRMED_TIME_MAX));
  }

  boolean hasExceeded(Duration timeout) {
    return observedAt.hasReached(stalledSince.plus(timeout));
  }

  private boolean isStalled() {
    return observedAt.hasReached(stalledSince.plus(CONFIRMATION_TIME));
  }

  boolean suspectsStall() {
    return !stalledSince.equals(Moment.NEVER);
  }
}
