package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.replication.model.DatabaseState;

/**
 * Tracks for how long the required replica has lacked a commit that has completed without it, as
 * one with a lowered synchronous_commit does.
 *
 * <p>The server does not say whether a commit has waited, nor exactly where it is in the log. A
 * commit that completes while the replica confirms nothing cannot have waited. Any other counts as
 * well, unless commits are seen to wait: the replica may have confirmed it just before it left.
 */
final class UnconfirmedCommits {
  // Log offsets: of the newest commit, the newest that cannot have waited, the newest that counts,
  // and the one for which the time runs.
  private long newest;
  private long unwaited;
  private long counted;
  private long timed;

  // Whether commits were waiting at the last inspection, and at the one before the newest commit.
  private boolean commitsWaited;
  private boolean newestMayHaveWaited;

  private long lastConfirmed;
  private Moment lackingSince = Moment.NEVER;

  /**
   * Takes an inspection. The replica cannot lack what the primary has not flushed, so a hanging
   * disk of the primary is not held against it.
   *
   * @param confirmed the offset that the replica is known to have
   * @param mayHaveConfirmed it may have released a commit since the previous inspection
   */
  void record(
      Moment at,
      DatabaseState.Primary primary,
      long logEnd,
      long confirmed,
      boolean mayHaveConfirmed) {
    if (primary.lastCommit() != newest) {
      newest = primary.lastCommit();
      counted = newest;
      unwaited = mayHaveConfirmed ? unwaited : newest;
      newestMayHaveWaited = mayHaveConfirmed && commitsWaited;
    }
    commitsWaited = primary.waitingCommits() > 0;
    if (commitsWaited) {
      counted = unwaited;
    }

    // The log can be far beyond a commit that a slow replica has just released.
    boolean catchingUp = newestMayHaveWaited && confirmed > lastConfirmed && confirmed >= unwaited;
    lastConfirmed = confirmed;
    if (catchingUp || confirmed >= Math.min(Math.min(timed, counted), logEnd)) {
      restart();
    }
    if (confirmed < Math.min(timed, logEnd)) {
      lackingSince = Moment.earlier(lackingSince, at);
    }
  }

  /** The time begins again, for the newest commit. */
  void restart() {
    timed = counted;
    lackingSince = Moment.NEVER;
  }

  /** {@link Moment#NEVER} while the replica lacks none. */
  Moment lackingSince() {
    return lackingSince;
  }
}
