package heartbeat4j.protocol.replication.model;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.NodeName;
import java.time.Duration;
import java.util.Optional;

/** A call of the resource by the core, or a command of the operator. */
public sealed interface ReplicationRequest {
  /** Makes this node the primary. It fails if it makes no progress. */
  record Start() implements ReplicationRequest {}

  /**
   * Stops a primary, and leaves a replica running.
   *
   * @param replicaWait until this long after its start, a primary first lets a replica catch up
   */
  record Stop(Duration replicaWait) implements ReplicationRequest {
    private static final Duration REPLICA_WAIT_MAX = Duration.ofSeconds(30);

    public Stop() {
      this(Duration.ZERO);
    }

    /**
     * The stop for a job of the core. A node that is giving its group up must stop at once.
     *
     * @param owner this node still owns the group, as after the failed start of another resource
     */
    public static Stop forJob(boolean owner, Duration limit) {
      return owner
          ? new Stop(Durations.shorter(REPLICA_WAIT_MAX, Durations.divide(limit, 4)))
          : new Stop();
    }
  }

  /** Asks whether a primary runs here. While it hangs, the answer waits for the stall time. */
  record Status() implements ReplicationRequest {}

  /**
   * Succeeds once a planned move can be decided from new checks of the synchronous replica,
   * whatever they have found. It fails if they take too long.
   *
   * @param target of the move; if it is another replica that is ready, it first becomes synchronous
   */
  record CheckReplica(Optional<NodeName> target) implements ReplicationRequest {}

  /** Replaces this node's data by a copy of the primary's. */
  record Copy() implements ReplicationRequest {}

  /**
   * Makes this node's data the database, and gives up the commits that it lacks.
   *
   * @param version of the record that the operator has been shown; 0 if there was none
   * @param quorumOff ha.cf has {@code quorum off}, so the request needs no majority
   */
  record AcceptLoss(long version, boolean quorumOff) implements ReplicationRequest {
    public AcceptLoss(long version) {
      this(version, /* quorumOff= */ false);
    }
  }

  /** How a request has ended. */
  enum Result {
    /** For {@link Status}: a primary runs. */
    SUCCEEDED,
    /** For {@link Status}: no primary runs. For {@link Start}: the record or a check forbids it. */
    NOT_RUNNING,
    /** Only for {@link Status}: the means of the inspection have failed. */
    UNKNOWN,
    FAILED
  }
}
