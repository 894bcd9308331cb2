package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Entry;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;

/**
 * A peer's last votes, and the heartbeat of this node that they answer. Unlike its {@link
 * PeerReport}, they stay valid after the peer shuts down, restarts or falls silent.
 */
public final class PeerVotes {
  /**
   * @param incarnation of the generation that cast them
   * @param acknowledged the newest local heartbeat that it had acknowledged
   */
  private record Cast(long incarnation, long acknowledged, Map<GroupName, Entry> entries) {}

  private Cast cast = new Cast(0, 0, Collections.emptyMap());
  private long incarnation;
  private long acknowledgedSequence;
  private Moment acknowledgedAt = Moment.LONG_AGO;

  void beginGeneration() {
    incarnation++;
    acknowledgedSequence = 0;
  }

  /**
   * @param sentAt when the acknowledged heartbeat was sent; NEVER if that is no longer known
   */
  void record(Map<GroupName, Entry> entries, long sequence, Moment sentAt) {
    acknowledgedSequence = sequence;
    if (!sentAt.equals(Moment.NEVER)) {
      acknowledgedAt = Moment.later(acknowledgedAt, sentAt);
    }
    cast = new Cast(incarnation, sequence, entries);
  }

  /** Until a restarted peer has received a heartbeat, its earlier votes stand or expire. */
  void onUnacknowledgedReport() {
    if (acknowledgedSequence > 0) {
      cast = new Cast(incarnation, acknowledgedSequence, Collections.emptyMap());
    }
  }

  /** The votes of a translated report answer every request, but hold only for this step. */
  void recordTranslated(Moment now, Map<GroupName, Entry> entries) {
    acknowledgedAt = now;
    cast = new Cast(incarnation, Long.MAX_VALUE, entries);
  }

  /**
   * Whether the peer has voted for the node, which can rely on the vote for a while even if the
   * peer fails.
   *
   * @param since the vote must acknowledge at least this local heartbeat
   * @param minIncarnation the vote must come from this generation of the peer or a later one
   */
  public boolean hasVotedFor(GroupName group, NodeName node, long since, long minIncarnation) {
    Entry entry = cast.entries().get(group);
    return entry != null
        && cast.acknowledged() >= since
        && cast.incarnation() >= minIncarnation
        && entry.vote().equals(Optional.of(node));
  }

  /** A counter that increases with each new generation of the peer. */
  public long incarnation() {
    return incarnation;
  }

  /** The sequence number of the newest local heartbeat that the peer has acknowledged. */
  public long acknowledgedSequence() {
    return acknowledgedSequence;
  }

  /** When the newest acknowledged local heartbeat was sent. */
  Moment acknowledgedAt() {
    return acknowledgedAt;
  }
}
