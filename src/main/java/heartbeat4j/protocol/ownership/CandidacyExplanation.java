package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.placement.BundlePlacement;
import heartbeat4j.protocol.placement.PlacementContext;
import heartbeat4j.protocol.safety.voting.Candidacy;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Explains a {@link Candidacy} to operators: who owns its groups, where they belong, and why. */
record CandidacyExplanation(
    Candidacy candidacy, BundlePlacement placement, PlacementContext context) {

  /** Adds the explanation to the status of one of its groups. */
  UnaryOperator<Status.GroupView> groupViewAnnotator(
      Moment now, Map<GroupName, List<NodeName>> owners) {
    String text = describeStance(now);
    boolean unfit = candidacy.stance() == Stance.UNFIT;
    boolean listsProblems =
        candidacy.stance() == Stance.IDLE || candidacy.stance() == Stance.OWNING;
    boolean damped = placement.preemption().isFlapDamped(now);
    Optional<Status.Wanted> wanted = placement.wantedOwner(now);
    return view ->
        view.withReason(
                Formats.joinClauses(
                    context
                        .voting()
                        .adminRules()
                        .describeRestriction(view.name(), candidacy.claim()),
                    listsProblems && context.health().isReasonALocalProblem(view)
                        ? ""
                        : view.reason(),
                    context.health().describeStartDelay(view.name()),
                    text))
            .withPlacement(
                Optional.of(new Status.Ownership(owners.get(view.name()), text, unfit, damped)),
                wanted.filter(_ -> !context.voting().adminRules().isDisabled(view.name())));
  }

  /** The reason for the current stance; may be empty. */
  String describeStance(Moment now) {
    Electorate electorate = context.voting().electorate();
    return switch (candidacy.stance()) {
      case IDLE ->
          Formats.joinClauses(
              context.voting().watchdog().unarmedReason().orElse(""),
              electorate.memberChange().blocksStarts()
                  ? "no group starts while the cluster settings change"
                  : "",
              context.health().describeLocalProblems(candidacy.claim()),
              describeBarredPeers(),
              describeBlockingVotes(now));
      case OWNING -> placement.preemption().describeReasonToStay(now);
      case ASKING ->
          Formats.joinClauses(
              "requesting ownership: %d of %d votes"
                  .formatted(candidacy.peerVoteCount() + 1, electorate.majority().votesNeeded()),
              candidacy.watchdogObstacle(now).orElse(""));
      case FOUND -> "found running on this node; requesting ownership";
      case RELEASING ->
          "releasing" + candidacy.claim().handover().map(it -> " to " + it.to()).orElse("");
      case UNFIT -> "it recently failed to start on this node";
    };
  }

  /** Names the live peers on which a required check fails; may be empty. */
  private String describeBarredPeers() {
    Electorate electorate = context.voting().electorate();
    String names =
        electorate.peers().stream()
            .filter(PeerOwnershipState::isLiveMember)
            .map(PeerOwnershipState::name)
            .filter(candidacy.claim()::mayBeOwnedBy)
            .filter(it -> electorate.failsRequiredCheck(it, candidacy.claim()))
            .filter(it -> !electorate.isOutdatedFor(it, candidacy.claim()))
            .map(NodeName::text)
            .collect(Collectors.joining(", "));
    return names.isEmpty() ? "" : "a required health check is failing on " + names;
  }

  /** Describes the votes for other nodes; empty if the group has a known owner. */
  private String describeBlockingVotes(Moment now) {
    Electorate electorate = context.voting().electorate();
    if (!electorate.ownersOf(now, candidacy.claim()).isEmpty()) {
      return "";
    }
    GroupName name = candidacy.name();
    return electorate
        .peersVotingForOthers(name)
        .map(voter ->
            "%s votes for %s".formatted(voter.name(), voter.reportedVote(name).orElseThrow()))
        .collect(Collectors.joining(", "));
  }
}
