package heartbeat4j.protocol.replication.model;

import heartbeat4j.protocol.model.NodeName;
import java.util.List;
import java.util.Optional;

/**
 * A message about one database, to all other members. Any of them may be lost, delayed or replayed.
 */
public sealed interface ReplicationMessage {
  /** Round 1: asks for the member's copy, and for its promise to refuse lower ballots. */
  record Prepare(Ballot ballot) implements ReplicationMessage {}

  /** Round 2: asks the member to store the record. */
  record Accept(Ballot ballot, ReplicationRecord record) implements ReplicationMessage {}

  /**
   * Answers both rounds with the copy that is on the member's disk. A promise that is higher than
   * the proposer's ballot is a refusal.
   */
  record Answer(StoredCopy copy) implements ReplicationMessage {}

  /** Asks the primary to make that replica synchronous, because the group is to move there. */
  record MoveTarget(NodeName node) implements ReplicationMessage {}

  /** Asks the synchronous replica for checks that begin after it has first seen this number. */
  record CheckRequest(long question) implements ReplicationMessage {}

  /** Answers each request; {@code passed} is false while the checks run, and if they fail. */
  record CheckAnswer(long question, boolean passed) implements ReplicationMessage {}

  /**
   * A member's state, sent every second and after a change. No commit depends on it for its safety.
   *
   * @param copyId the identifier of its {@link StoredCopy}
   * @param accepted the ballot of the record on its disk
   * @param lineage the number of the lineage to which {@code floor} belongs; 0 if it knows none
   * @param floor the highest position that it knows to be on every named node
   * @param detail the cause of the condition, as a clause; may be empty
   * @param eligible whether it could become primary; absent until it knows
   * @param secured see {@link DatabaseState}
   * @param lags on a primary, its connected replicas
   * @param readiness the result of its checks of itself
   * @param address see {@link DatabaseState}
   */
  record Report(
      long copyId,
      Ballot accepted,
      long lineage,
      LogPosition floor,
      ServerCondition condition,
      String detail,
      Optional<Boolean> eligible,
      LogPosition secured,
      List<ReplicaLag> lags,
      ServerReadiness readiness,
      KeptLog keptLog,
      String address)
      implements ReplicationMessage {
    public Report {
      lags = List.copyOf(lags);
    }
  }
}
