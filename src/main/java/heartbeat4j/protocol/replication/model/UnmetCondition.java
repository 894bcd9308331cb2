package heartbeat4j.protocol.replication.model;

import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import java.util.Locale;

/**
 * Something that a takeover or its clients need, and that a data node lacks.
 *
 * @param cause a clause, which can quote a program
 * @param remedy the operator's next step, without a program's output; nothing follows its command
 */
public record UnmetCondition(Kind kind, String cause, NextStep remedy) {
  public UnmetCondition(Kind kind, String cause, String advice) {
    this(kind, cause, new NextStep(advice));
  }

  /** What an unmet condition prevents, from the least to the most. */
  public enum Impact {
    /** The status shows it without a warning. All further ones are warnings. */
    NOTE,
    NOTHING,
    /** The node still takes over if the primary fails. */
    PLANNED_MOVE,
    PROMOTION,
    /** The server can neither be started nor promoted. */
    START
  }

  /** The names are sent to the other members, and are the codes of notes: never rename one. */
  public enum Kind {
    RESTART_PENDING(Impact.NOTE, "the server on %s needs a restart for changed settings"),
    /** The status hides it, or makes it a warning, depending on the other nodes. */
    APPLY_UNFINISHED(Impact.NOTE, "a change of the settings from %s has not been completed"),
    SLOT_ON_PRIMARY(Impact.NOTE, "a switchover or failover loses replication slots of %s"),
    SLOT_NOT_COPIED(Impact.NOTE, "%s has no complete copy of a replication slot yet"),
    SLOT_NOT_FOLLOWED(Impact.NOTHING, "the reader of a slot has not followed the new primary %s"),
    SLOTS_NOT_MAINTAINED(Impact.NOTHING, "the cluster cannot maintain the replication slots on %s"),
    SLOT_UNREAD(Impact.NOTE, "the replica %s has a replication slot that nobody reads"),
    SLOT_RETAINS_LOG(Impact.NOTHING, "an unread replication slot fills the disk of %s with log"),
    TABLESPACE(Impact.NOTHING, "%s has a tablespace, so no replica can be copied from it"),
    LIMIT_INHERITED(Impact.NOTE, "%s keeps a higher limit from a primary"),
    SETTING_OVERRIDDEN(Impact.NOTE, "replication needs another value of a setting on %s"),
    ADDRESSES_LIMITED(Impact.NOTE, "the server on %s may not listen on the virtual IP"),
    COMMITS_DO_NOT_WAIT(Impact.NOTHING, "a failover from %s can lose the last seconds of commits"),
    NOT_CHECKED(Impact.NOTHING, "%s has not finished the checks of its server"),
    NOT_INSTALLED(Impact.NOTHING, "%s has no server for it"),
    NOT_SET_UP(Impact.NOTHING, "%s has not been set up for replication"),
    LOGIN_FAILED(Impact.NOTHING, "%s could not become a replica of another data node"),
    ARCHIVE_BACKLOG(Impact.NOTHING, "%s has log that is missing from the archive"),
    COPY_IMPOSSIBLE(Impact.NOTHING, "the data on %s could not be replaced by a copy"),
    PROMOTION_UNFINISHED(
        Impact.NOTHING, "the server on %s has ended in the middle of its promotion"),
    NO_SESSION_YET(Impact.NOTHING, "the replica %s accepts no sessions yet"),
    RESTORED(Impact.NOTHING, "the data on %s has been restored or replaced"),
    RESTORE_UNFINISHED(Impact.NOTHING, "the data on %s is a backup whose recovery has not ended"),
    /** A kind that a later release has added. */
    OTHER(Impact.NOTHING, "%s fails a check of its server"),
    PROGRAM_REPLACED(Impact.PLANNED_MOVE, "%s runs a server program that has been replaced"),
    RESTART_WOULD_FAIL(Impact.PLANNED_MOVE, "the server on %s would fail to restart"),
    NO_SESSION(Impact.PLANNED_MOVE, "the server on %s refuses the cluster's sessions"),
    REPLICATION_REFUSED(Impact.PLANNED_MOVE, "no replica could connect to %s"),
    REPLAY_BEHIND(Impact.PLANNED_MOVE, "the replay on %s does not keep up"),
    REPLAY_STALLED(Impact.PLANNED_MOVE, "the replay on %s is held up"),
    DISK_FULL(Impact.PLANNED_MOVE, "the disk for the log on %s is almost full"),
    DATABASE_UNUSABLE(Impact.PLANNED_MOVE, "a database does not work on %s"),
    /** The required check itself keeps the group away, and has its own problem in the status. */
    BARRED(Impact.PLANNED_MOVE, "a required health check is failing on %s"),
    /** That of the primary prevents a move to its replica as well. */
    MOVE_LOSES_REPLICA(Impact.PLANNED_MOVE, "a replication login between %s and its peer fails"),
    SETTINGS_NOT_APPLICABLE(Impact.PROMOTION, "the cluster cannot change the settings on %s"),
    DISK_HANGS(Impact.START, "a disk of the database on %s hangs"),
    LOG_MISSING(Impact.START, "the directory with the log on %s is missing"),
    RELOAD_IGNORED(Impact.START, "the server on %s ignores every reload"),
    PACKAGE_CHANGING(Impact.START, "the server on %s waits for its package");

    private final Impact impact;
    private final String summary;

    Kind(Impact impact, String summary) {
      this.impact = impact;
      this.summary = summary;
    }

    Impact impact() {
      return impact;
    }

    public boolean prevents(Impact action) {
      return impact.compareTo(action) >= 0;
    }

    public boolean isReplayLag() {
      return this == REPLAY_BEHIND || this == REPLAY_STALLED;
    }

    public boolean isWarning() {
      return impact != Impact.NOTE;
    }

    /** The code of a note in JSON. */
    public String id() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** A clause that may be served without authentication. */
    public String summaryFor(NodeName node) {
      return summary.replace("%s", node.text());
    }
  }

  /** The summary with the cause, as a clause. */
  public String describe(NodeName node) {
    return cause.isEmpty() ? kind.summaryFor(node) : kind.summaryFor(node) + " (" + cause + ")";
  }
}
