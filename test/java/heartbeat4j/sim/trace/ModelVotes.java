package heartbeat4j.sim.trace;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Entry;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Checks one daemon generation's votes for its peers against rules 1, 6, 7 and M1. */
final class ModelVotes {
  /** The model's {@code vote}, from the first heartbeat that carries it. */
  private static final class Vote {
    final ModelPeer holder;

    /** Why rule 1 has allowed freeing it at some time since a heartbeat last carried it. */
    Optional<ModelStep> release = Optional.empty();

    boolean withheld;

    Vote(ModelPeer holder) {
      this.holder = holder;
    }
  }

  private final ModelView view;
  private final Consumer<ModelStep> checked;
  private final Map<GroupName, Vote> votes = new LinkedHashMap<>();

  ModelVotes(ModelView view, Consumer<ModelStep> checked) {
    this.view = view;
    this.checked = checked;
  }

  /** Call before the view of the peer changes: the next heartbeat may show a release only later. */
  void noteReleases(ModelPeer peer) {
    votes.forEach((group, vote) -> {
      if (vote.holder == peer) {
        noteRelease(group, vote);
      }
    });
  }

  private void noteRelease(GroupName group, Vote vote) {
    if (vote.release.isPresent()) {
      return;
    }
    if (vote.holder.isOff()) {
      vote.release = Optional.of(ModelStep.VOTE_FREED_BY_CONFIRMATION);
    } else if (!vote.holder.claims(group)) {
      vote.release = Optional.of(ModelStep.VOTE_FREED_BY_REPORT);
    } else if (view.isGone(vote.holder)) {
      vote.release = Optional.of(ModelStep.VOTE_FREED_BY_SILENCE);
    }
  }

  /** Whether this node's vote may be its own. */
  boolean isFree(GroupName group) {
    Vote vote = votes.get(group);
    if (vote != null) {
      noteRelease(group, vote);
    }
    return vote == null || vote.release.isPresent();
  }

  void forget() {
    votes.clear();
  }

  /**
   * Checks the votes in a heartbeat.
   *
   * @param settled the heartbeat reports no change of the settings
   */
  void checkHeartbeat(List<Entry> entries, boolean settled) {
    Map<GroupName, NodeName> reported = new LinkedHashMap<>();
    entries.forEach(it -> it.vote().ifPresent(node -> reported.put(it.group(), node)));
    votes
        .entrySet()
        .removeIf(it -> checkVoteEnded(it.getKey(), it.getValue(), reported.get(it.getKey())));
    reported.forEach(
        (group, node) -> view.peer(node).ifPresent(peer -> cast(group, peer, settled)));
  }

  private boolean checkVoteEnded(GroupName group, Vote vote, NodeName next) {
    NodeName holder = vote.holder.name();
    if (holder.equals(next)) {
      return false;
    }
    if (isFree(group)) {
      checked.accept(vote.release.orElseThrow());
      return true;
    }
    if (next != null) {
      throw view.violation(
          "1", "moves its vote for %s from %s, which still claims it, to %s", group, holder, next);
    }
    if (vote.holder.stance(group) != Stance.ASKING
        && vote.holder.relayedStance(group) != Stance.ASKING) {
      throw view.violation(
          "1",
          "drops its vote for %s, although %s may run the group and is not gone",
          group,
          holder);
    }
    if (!vote.withheld) {
      vote.withheld = true;
      checked.accept(ModelStep.VOTE_WITHHELD);
    }
    return false;
  }

  private void cast(GroupName group, ModelPeer peer, boolean settled) {
    votes.put(group, new Vote(peer));
    if (!peer.isReportCurrent()
        || peer.stance(group) != Stance.ASKING
        || peer.relayedStance(group) != Stance.ASKING) {
      return;
    }
    String vote = "votes for the candidate %s for %s".formatted(peer.name(), group);
    Optional<NodeName> unreported = view.unreportedToVoter();
    if (unreported.isPresent()) {
      throw view.violation("6", "%s before %s has reported or is gone", vote, unreported.get());
    }
    Optional<NodeName> rival = view.conflictingPeerForVote(group, peer.name());
    if (rival.isPresent()) {
      throw view.violation("7", "%s while %s may run the group", vote, rival.get());
    }
    if (!settled || view.foreignPeer().isPresent()) {
      throw view.violation("M1", "%s while the settings differ", vote);
    }
    checked.accept(ModelStep.VOTE_FOR_CANDIDATE);
  }
}
