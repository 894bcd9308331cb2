package heartbeat4j.protocol.placement;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport.Handover;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.OwnershipReason;
import heartbeat4j.protocol.safety.voting.AdminRules;
import heartbeat4j.protocol.safety.voting.Bundle;
import heartbeat4j.protocol.safety.voting.Candidacy;
import heartbeat4j.protocol.safety.voting.ClaimState;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.Eligibility;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import heartbeat4j.protocol.safety.voting.Phase;
import heartbeat4j.protocol.safety.voting.Voting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** Validates and executes requests to move groups between live nodes. */
public final class Moves {
  /** The refusal to move a single group; the format argument is the cause. */
  public static final String GROUPS_MOVE_TOGETHER =
      "the groups of a node move together: %s; use hb_standby or hb_takeover";

  public static final String NO_RESOURCES_SPECIFIED =
      "no resources specified; use all, local or foreign";

  private final Voting voting;
  private final Ranking ranking;
  private final Electorate electorate;
  private final Function<GroupName, Optional<Candidacy>> candidacies;
  private final Function<Candidacy, Preemption> preemptions;
  private final Transmitter transmitter;
  private final Outbox outbox;

  /** The manual moves that wait for the holder of a disk. */
  private final Map<Candidacy, Waiting> waiting = new LinkedHashMap<>();

  private record Waiting(Handover handover, String detail, Moment until) {}

  public Moves(
      PlacementContext context,
      Function<GroupName, Optional<Candidacy>> candidacies,
      Function<Candidacy, Preemption> preemptions,
      Transmitter transmitter,
      Outbox outbox) {
    this.voting = context.voting();
    this.electorate = voting.electorate();
    this.ranking = context.ranking();
    this.candidacies = candidacies;
    this.preemptions = preemptions;
    this.transmitter = transmitter;
    this.outbox = outbox;
  }

  /**
   * Hands groups over to the best other node.
   *
   * @param moveReason groups that an operator moves do not fail back
   */
  public CommandResult beginHandover(
      Moment now, Phase phase, List<Candidacy> groups, MoveReason moveReason, String detail) {
    boolean manual = moveReason == MoveReason.OPERATOR;
    List<Candidacy> owned = groups.stream().filter(each -> each.stance() == Stance.OWNING).toList();
    if (!phase.isStable()) {
      return CommandResult.refused("this node is " + phase.label());
    }
    Optional<PeerOwnershipState> other = electorate.onlyPeer();
    if (electorate.peers().isEmpty()) {
      return CommandResult.refused("there is no other node to take over");
    }
    if (other.filter(it -> !it.isLiveMember()).isPresent()) {
      return CommandResult.refused(
          "node %s is not available to take over".formatted(other.orElseThrow().name()));
    }
    if (other.isPresent() && groups.stream().anyMatch(this::isInHandover)) {
      return CommandResult.refused("a handover is in progress");
    }
    if (owned.isEmpty()) {
      // In a pair the command names a target state, which already holds.
      return other.isPresent()
          ? CommandResult.accepted()
          : CommandResult.refused("this node owns none of these groups");
    }
    if (moveReason == MoveReason.FAILBACK && owned.stream().anyMatch(this::isDiskHeld)) {
      return CommandResult.refused(AdminRules.DISK_HELD);
    }
    List<Candidacy> movable = new ArrayList<>();
    for (Candidacy candidacy : owned) {
      if (chooseHandover(now, candidacy.claim(), moveReason).isPresent()) {
        movable.add(candidacy);
      }
    }
    Optional<String> adminRefusal = adminRefusal(owned, other.map(PeerOwnershipState::name));
    if (adminRefusal.isPresent() && (manual || movable.isEmpty())) {
      return CommandResult.refused(adminRefusal.get());
    }
    if (movable.isEmpty()) {
      return CommandResult.refused("no other node can take over now");
    }
    for (Candidacy each : movable) {
      Handover handover = chooseHandover(now, each.claim(), moveReason).orElseThrow();
      releaseOrWait(now, each, handover, moveReason, detail);
    }
    return CommandResult.accepted();
  }

  private void releaseOrWait(
      Moment now, Candidacy group, Handover to, MoveReason reason, String detail) {
    if (to.manual() && isDiskHeld(group)) {
      waiting.put(group, new Waiting(to, detail, now.plus(Group.HOLDER_WAIT)));
      outbox.log(WARN, "the move of %s waits for the holder of its disk".formatted(group.bundle()));
    } else {
      group.release(now, Optional.of(to), reason.toOwnershipReason(), detail);
    }
  }

  private boolean isDiskHeld(Candidacy group) {
    return voting.adminRules().isDiskHeld(group.claim());
  }

  /** Begins or cancels the waiting moves; returns whether the wait of one has ended. */
  public boolean continueWaitingMoves(Moment now, Phase phase) {
    return waiting.entrySet().removeIf(it -> endWait(now, phase, it.getKey(), it.getValue()));
  }

  private boolean endWait(Moment now, Phase phase, Candidacy group, Waiting move) {
    if (now.hasReached(move.until) || !phase.isStable() || group.stance() != Stance.OWNING) {
      outbox.log(WARN, "the waiting move of %s is cancelled".formatted(group.bundle()));
      return true;
    }
    boolean ready =
        !isDiskHeld(group)
            && !electorate.memberChange().blocksStarts()
            && adminRefusal(List.of(group), Optional.of(move.handover.to())).isEmpty()
            && voting.eligibility().canTargetAcceptHandover(now, move.handover, group.claim());
    if (ready) {
      group.release(now, Optional.of(move.handover), OwnershipReason.OPERATOR, move.detail);
    }
    return ready;
  }

  /** An operator's move may also go to a peer on which the last start has failed. */
  private Optional<Handover> chooseHandover(Moment now, ClaimState claim, MoveReason moveReason) {
    boolean manual = moveReason == MoveReason.OPERATOR;
    Optional<NodeName> best = ranking.bestEligiblePeer(now, claim);
    return (manual ? best.or(() -> voting.eligibility().onlyPeerIfReady(now, claim)) : best)
        .map(to -> new Handover(to, manual, Duration.ZERO));
  }

  private Optional<String> adminRefusal(List<Candidacy> moved, Optional<NodeName> to) {
    List<ClaimState> claims = moved.stream().map(Candidacy::claim).toList();
    return voting
        .adminRules()
        .moveRefusal(claims, to)
        .or(() -> to.flatMap(node -> requiredCheckRefusal(claims, node)));
  }

  private Optional<String> requiredCheckRefusal(List<ClaimState> moved, NodeName to) {
    String text =
        "%1$s cannot take %2$s: a required health check is failing; run ha status on %1$s";
    String outdated = "%s cannot take %s: it " + Eligibility.IS_OUTDATED;
    return moved.stream()
        .filter(it -> electorate.failsRequiredCheck(to, it))
        .findFirst()
        .map(it -> (electorate.isOutdatedFor(to, it) ? outdated : text).formatted(to, it.bundle()));
  }

  /**
   * Requests groups from the only peer, as Heartbeat does.
   *
   * @param scope the argument of hb_takeover, which the peer interprets
   */
  public CommandResult requestTakeover(
      Moment now, Phase phase, String scope, List<Candidacy> groups) {
    if (electorate.onlyPeer().filter(PeerOwnershipState::isLiveMember).isEmpty()) {
      return CommandResult.refused("there is no other node to take over from");
    }
    if (!phase.isStable()) {
      return CommandResult.refused("this node is in transition: " + phase.label());
    }
    Optional<String> adminRefusal = adminRefusal(groups, Optional.of(electorate.self()));
    if (adminRefusal.isPresent()) {
      return CommandResult.refused(adminRefusal.get());
    }
    groups.forEach(each -> each.retryFailedStart(now));
    sendTakeoverRequest(transmitter, outbox, scope);
    return CommandResult.accepted();
  }

  private boolean isInHandover(Candidacy candidacy) {
    return candidacy.stance() == Stance.RELEASING
        || (candidacy.stance() != Stance.OWNING
            && electorate.incomingHandover(candidacy.name()).isPresent());
  }

  /** Handles the only peer's request for these groups. */
  public void onTakeoverRequested(Moment now, Phase phase, List<Candidacy> groups) {
    PeerOwnershipState requester = electorate.onlyPeer().orElseThrow();
    groups.forEach(each -> requester.report().clearStartFailure(each.name()));
    NodeName other = requester.name();
    CommandResult result =
        beginHandover(
            now,
            phase,
            groups,
            MoveReason.OPERATOR,
            other + " requested the handover with hb_takeover");
    if (result instanceof CommandResult.Refused(String refusal, _)) {
      outbox.log(WARN, "hb_takeover from %s ignored: %s".formatted(other, refusal));
    }
  }

  /** Requests these groups from their owners. */
  public CommandResult requestTakeover(Phase phase, List<Candidacy> groups) {
    if (!phase.isStable()) {
      return CommandResult.refused("this node is " + phase.label());
    }
    List<Candidacy> notOwned =
        groups.stream().filter(each -> each.stance() == Stance.IDLE).toList();
    if (notOwned.isEmpty()) {
      return CommandResult.refused("this node already owns these groups");
    }
    Optional<String> adminRefusal = adminRefusal(notOwned, Optional.of(electorate.self()));
    if (adminRefusal.isPresent()) {
      return CommandResult.refused(adminRefusal.get());
    }
    notOwned.forEach(
        each -> sendMoveRequests(each, electorate.self(), Duration.ZERO, "hb_takeover"));
    return CommandResult.accepted();
  }

  /** Executes {@code ha move}. */
  public CommandResult executeMove(Moment now, Phase phase, Event.OperatorCommand.Move command) {
    Candidacy candidacy = candidacies.apply(command.group()).orElse(null);
    if (candidacy == null) {
      return CommandResult.refused(
          command
              .group()
              .notFoundMessage(electorate.policy().groups().stream().map(Group::name).toList()));
    }
    if (candidacy.bundle().isNodeExcludedFromGroup(command.to(), command.group())) {
      return CommandResult.refused(
          "%s cannot own group %s; its line in haresources does not list that node"
              .formatted(command.to(), command.group()));
    }
    if (phase.isStable()
        && command.to().equals(electorate.self())
        && electorate.ownersOf(now, candidacy.claim()).equals(List.of(command.to()))) {
      return keep(now, candidacy, command);
    }
    Optional<String> refusal = moveRefusal(now, phase, candidacy, command.to());
    if (refusal.isPresent()) {
      return CommandResult.refused(refusal.get());
    }
    if (candidacy.stance() == Stance.OWNING) {
      handOverManually(now, candidacy, command.to(), command.left(), command.reason());
    } else {
      sendMoveRequests(candidacy, command.to(), command.left(), command.reason());
    }
    return CommandResult.accepted();
  }

  /** A move to the owner keeps the group there, as if that move had brought it. */
  private CommandResult keep(Moment now, Candidacy group, Event.OperatorCommand.Move command) {
    NodeName self = electorate.self();
    // Maintenance is no obstacle, because nothing moves.
    Optional<String> refusal =
        adminRefusal(List.of(), Optional.of(self))
            .or(() -> requiredCheckRefusal(List.of(group.claim()), self));
    if (refusal.isPresent()) {
      return CommandResult.refused(refusal.get());
    }
    boolean cancelled = waiting.remove(group) != null;
    if (!preemptions.apply(group).keep(now, command.left()) && !cancelled) {
      return new CommandResult.Unchanged("%s owns group %s".formatted(self, command.group()));
    }
    outbox.logDecision(INFO, "Keeping " + group.bundle() + " here", "an operator requested it");
    return CommandResult.accepted();
  }

  /** Sends one request per part, since the owner may hold the parts separately. */
  private void sendMoveRequests(
      Candidacy candidacy, NodeName to, Duration lifetime, String reason) {
    for (GroupName part : candidacy.bundle().parts()) {
      transmitter.send(new Body.MoveRequest(part, to, lifetime, reason, OptionalLong.empty()));
    }
  }

  /** Requests a part without which this node cannot take what a peer is handing over. */
  public void requestOmittedBundlePart(GroupName part, Handover handover) {
    String reason = "it shares a resource with a group that moves";
    transmitter.send(
        new Body.MoveRequest(part, handover.to(), handover.left(), reason, OptionalLong.empty()));
  }

  /**
   * Lets the other resource set follow one that an outdated node hands over with a changed line.
   * The change may have assigned that line to the other set, without which the peer would not start
   * it. Returns whether a set has been released.
   */
  public boolean completeHandoverOfOutdatedNode(Moment now, Collection<Candidacy> sets) {
    if (!electorate.policy().movesWholeResourceSets()
        || !electorate.outdatedNodes().contains(electorate.self())) {
      return false;
    }
    Optional<Handover> handover =
        sets.stream()
            .map(Candidacy::claim)
            .flatMap(set ->
                set.handover().filter(it -> electorate.mayHaveOtherLine(it.to(), set)).stream())
            .findFirst();
    if (handover.isEmpty()) {
      return false;
    }
    List<Candidacy> following =
        sets.stream()
            .filter(it -> it.stance() == Stance.OWNING)
            .filter(it -> voting.eligibility().isEligible(now, handover.get().to(), it.claim()))
            .toList();
    following.forEach(
        it -> it.release(now, handover, OwnershipReason.CONFIGURATION, "this node is outdated"));
    return !following.isEmpty();
  }

  private Optional<String> moveRefusal(Moment now, Phase phase, Candidacy candidacy, NodeName to) {
    if (!phase.isStable()) {
      return Optional.of("this node is " + phase.label());
    }
    Bundle bundle = candidacy.bundle();
    if (bundle.isEmpty()
        || (bundle.isWholeResourceSet() && bundle.groups().size() > bundle.parts().size())) {
      return Optional.of(
          GROUPS_MOVE_TOGETHER.formatted(
              "\"groups_move alone\" on both nodes would separate them"));
    }
    GroupName group = bundle.groupNames().getFirst();
    if (!candidacy.claim().mayBeOwnedBy(to)) {
      return Optional.of(
          "%s cannot own group %s; allowed nodes: %s".formatted(to, group, bundle.order()));
    }
    Optional<String> adminRefusal = adminRefusal(List.of(candidacy), Optional.of(to));
    if (adminRefusal.isPresent()) {
      return adminRefusal;
    }
    Optional<NodeName> owner = electorate.ownersOf(now, candidacy.claim()).stream().findFirst();
    if (owner.isEmpty()) {
      return Optional.of("group %s currently has no owner".formatted(group));
    }
    if (owner.get().equals(to)) {
      return Optional.of("%s already owns group %s".formatted(to, group));
    }
    return voting.eligibility().isEligible(now, to, candidacy.claim())
        ? Optional.empty()
        : Optional.of(
            "%s cannot take group %s now: it is dead, is stopping, has no quorum"
                    .formatted(to, group)
                + " or recently failed to start the group");
  }

  /** Handles a move command that a peer has forwarded. */
  public void onMoveRequested(
      Moment now, Phase phase, NodeName requester, Body.MoveRequest request) {
    Candidacy candidacy = candidacies.apply(request.group()).orElse(null);
    if (candidacy == null || candidacy.stance() != Stance.OWNING) {
      return;
    }
    Optional<String> refusal = moveRefusal(now, phase, candidacy, request.to());
    if (refusal.isPresent()) {
      outbox.log(
          WARN,
          "move of %s to %s, requested on %s, ignored: %s"
              .formatted(request.group(), request.to(), requester, refusal.get()));
      return;
    }
    handOverManually(now, candidacy, request.to(), request.left(), request.reason());
  }

  private void handOverManually(
      Moment now, Candidacy candidacy, NodeName to, Duration lifetime, String reason) {
    String detail = "moved by an operator" + (reason.isEmpty() ? "" : ": " + reason);
    Handover handover = new Handover(to, /* manual= */ true, lifetime);
    releaseOrWait(now, candidacy, handover, MoveReason.OPERATOR, detail);
  }

  /** Sends hb_takeover to the peer and to the local handlers. */
  public static void sendTakeoverRequest(Transmitter transmitter, Outbox outbox, String scope) {
    Message sent =
        transmitter.sendWithExtraFields(
            new Body.TakeoverRequest(scope), Optional.empty(), NodeUuid.UNKNOWN, List.of());
    outbox.add(new Action.RunHandler("hb_takeover", sent));
  }

  /** The refusal of an invalid hb_takeover argument, if any. */
  public static Optional<String> unknownScopeRefusal(String scope) {
    return Holdings.parseTakeoverScope(scope).isPresent()
        ? Optional.empty()
        : Optional.of(
            "unknown resource set \"%s\"; use all, local, foreign or failback".formatted(scope));
  }
}
