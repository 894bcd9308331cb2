package heartbeat4j.protocol.replication.register;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.Ballot;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.StoredCopy;
import heartbeat4j.protocol.replication.model.Voters;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One change of the record by this member, in the two rounds of single-value Paxos. It is attempted
 * again with a higher ballot until a majority has stored it.
 *
 * <pre>
 * WAITING ---> PREPARING ---> ACCEPTING ---> CHOSEN
 *    ^-------------+--------------+  a member has promised a higher ballot
 * </pre>
 */
public final class Proposal {
  private static final Duration RESEND_MIN = Duration.ofMillis(50);
  private static final Duration RESEND_MAX = Duration.ofMillis(250);
  private static final int BACKOFF_DOUBLINGS_MAX = 6;

  private enum Phase {
    WAITING,
    PREPARING,
    ACCEPTING,
    CHOSEN
  }

  /** What a proposal needs from its register. */
  interface Host {
    Ballot nextBallot();

    List<NodeName> members();

    /** Sends to all members, this one included, but not before the present call has returned. */
    void send(ReplicationMessage message);

    /** Applies what accompanies every change; the base was accepted with that ballot. */
    ReplicationRecord complete(ReplicationRecord changed, Ballot base);
  }

  private final RecordChange change;
  private final Host host;
  private final Duration backoff;
  private final SortedMap<NodeName, StoredCopy> answers = new TreeMap<>();
  private Phase phase = Phase.WAITING;
  private Ballot ballot = Ballot.NONE;
  private Optional<ReplicationRecord> proposed = Optional.empty();
  private Moment dueAt = Moment.LONG_AGO;
  private Duration resendInterval = RESEND_MIN;
  private int refusals;

  /**
   * Creates a proposal that begins with the next {@link #onTimePassed}.
   *
   * @param backoff the first wait after a refusal; it must differ between the members
   */
  Proposal(RecordChange change, Host host, Duration backoff) {
    this.change = change;
    this.host = host;
    this.backoff = backoff;
  }

  /** The record that a majority has stored, which may be unchanged; absent until then. */
  public Optional<ReplicationRecord> result() {
    return proposed.filter(_ -> phase == Phase.CHOSEN);
  }

  void onTimePassed(Moment now) {
    if (!now.hasReached(dueAt)) {
      return;
    }
    if (phase == Phase.WAITING) {
      ballot = host.nextBallot();
      proposed = Optional.empty();
      beginRound(now, Phase.PREPARING);
    } else {
      resendInterval = Durations.shorter(RESEND_MAX, Durations.multiply(resendInterval, 2));
      sendRequest(now);
    }
  }

  private void beginRound(Moment now, Phase round) {
    phase = round;
    answers.clear();
    resendInterval = RESEND_MIN;
    sendRequest(now);
  }

  private void sendRequest(Moment now) {
    dueAt = now.plus(resendInterval);
    host.send(
        phase == Phase.PREPARING
            ? new ReplicationMessage.Prepare(ballot)
            : new ReplicationMessage.Accept(ballot, proposed.orElseThrow()));
  }

  void onAnswer(Moment now, NodeName member, StoredCopy copy) {
    if (phase == Phase.PREPARING && copy.promised().equals(ballot)) {
      answers.put(member, copy);
      computeProposed().ifPresent(record -> beginAccepting(now, record));
    } else if (phase == Phase.ACCEPTING && copy.accepted().equals(ballot)) {
      answers.put(member, copy);
      if (proposed.orElseThrow().voters().isMajority(answeringCopies())) {
        phase = Phase.CHOSEN;
        dueAt = Moment.NEVER;
      }
    } else if (isInRound() && copy.promised().isHigherThan(ballot)) {
      phase = Phase.WAITING;
      dueAt =
          now.plus(Durations.multiply(backoff, 1L << Math.min(refusals++, BACKOFF_DOUBLINGS_MAX)));
    }
  }

  /**
   * Absent until the promises suffice. The voters are those of the newest record among them. No
   * majority suffices for a record of an earlier epoch, because a forced record has replaced it.
   */
  private Optional<ReplicationRecord> computeProposed() {
    StoredCopy newest =
        answers.values().stream().max(Comparator.comparing(StoredCopy::accepted)).orElseThrow();
    Map<NodeName, Long> copies = answeringCopies();
    if (newest.accepted().epoch() == ballot.epoch()
        && newest.record().filter(it -> it.voters().isMajority(copies)).isPresent()) {
      return newest.record().map(base -> host.complete(change.applyTo(base), newest.accepted()));
    }
    return copies.keySet().containsAll(host.members())
        ? change.replaceLost(newest.record(), Voters.of(copies))
        : Optional.empty();
  }

  private void beginAccepting(Moment now, ReplicationRecord record) {
    proposed = Optional.of(record);
    beginRound(now, Phase.ACCEPTING);
  }

  private Map<NodeName, Long> answeringCopies() {
    Map<NodeName, Long> copies = new TreeMap<>();
    answers.forEach((member, copy) -> copies.put(member, copy.id()));
    return copies;
  }

  private boolean isInRound() {
    return phase == Phase.PREPARING || phase == Phase.ACCEPTING;
  }

  boolean wasRefused() {
    return refusals > 0;
  }

  Ballot ballot() {
    return ballot;
  }

  Moment wakeAt() {
    return dueAt;
  }
}
