package heartbeat4j.core.placement;

import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.CommandResult;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.NodeUuid;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.message.OwnershipReport.Handover;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.OwnershipReason;
import heartbeat4j.core.voting.Bundle;
import heartbeat4j.core.voting.Candidacy;
import heartbeat4j.core.voting.ClaimState;
import heartbeat4j.core.voting.Electorate;
import heartbeat4j.core.voting.PeerOwnershipState;
import heartbeat4j.core.voting.Phase;
import heartbeat4j.core.voting.Voting;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Validates and executes requests to move groups between live nodes. */
public final class Moves {
    /** The refusal to move a single group; the format argument is the cause. */
    public static final String TOGETHER =
            "the groups of a node move together: %s; use hb_standby or hb_takeover";

    public static final String NOTHING = "no resources specified; use all, local or foreign";

    private final Voting voting;
    private final Ranking ranking;
    private final Electorate electorate;
    private final Function<GroupName, Optional<Candidacy>> candidacies;
    private final Transmitter transmitter;
    private final Outbox outbox;

    public Moves(
            PlacementContext context,
            Function<GroupName, Optional<Candidacy>> candidacies,
            Transmitter transmitter,
            Outbox outbox) {
        this.voting = context.voting();
        this.electorate = voting.electorate();
        this.ranking = context.ranking();
        this.candidacies = candidacies;
        this.transmitter = transmitter;
        this.outbox = outbox;
    }

    /**
     * Hands groups over to the best other node.
     *
     * @param motive groups that an operator moves do not fail back
     */
    public CommandResult giveAway(
            Moment now, Phase phase, List<Candidacy> groups, MoveReason motive, String because) {
        boolean manual = motive == MoveReason.OPERATOR;
        List<Candidacy> owned =
                groups.stream().filter(each -> each.stance() == Stance.OWNING).toList();
        if (!phase.stable()) {
            return CommandResult.refused("this node is " + phase.label());
        }
        Optional<PeerOwnershipState> other = electorate.onlyPeer();
        if (electorate.members().isEmpty()) {
            return CommandResult.refused("there is no other node to take over");
        }
        if (other.filter(it -> !it.present()).isPresent()) {
            return CommandResult.refused(
                    "node %s is not available to take over".formatted(other.orElseThrow().name()));
        }
        if (other.isPresent() && groups.stream().anyMatch(this::inHandover)) {
            return CommandResult.refused("a handover is in progress");
        }
        if (owned.isEmpty()) {
            // In a pair the command names a target state, which already holds.
            return other.isPresent()
                    ? CommandResult.accepted()
                    : CommandResult.refused("this node owns none of these groups");
        }
        List<Candidacy> movable = new ArrayList<>();
        for (Candidacy candidacy : owned) {
            if (nextOwner(now, candidacy.claim(), motive).isPresent()) {
                movable.add(candidacy);
            }
        }
        Optional<String> barred = restriction(owned, other.map(PeerOwnershipState::name));
        if (barred.isPresent() && (manual || movable.isEmpty())) {
            return CommandResult.refused(barred.get());
        }
        if (movable.isEmpty()) {
            return CommandResult.refused("no other node can take over now");
        }
        movable.forEach(
                each ->
                        each.release(
                                now,
                                nextOwner(now, each.claim(), motive),
                                motive.released(),
                                because));
        return CommandResult.accepted();
    }

    /** An operator's move may also go to a peer on which the last start has failed. */
    private Optional<Handover> nextOwner(Moment now, ClaimState claim, MoveReason motive) {
        boolean manual = motive == MoveReason.OPERATOR;
        Optional<NodeName> best = ranking.bestOther(now, claim);
        return (manual ? best.or(() -> voting.eligibility().readyOther(claim)) : best)
                .map(to -> new Handover(to, manual, Duration.ZERO));
    }

    private Optional<String> restriction(List<Candidacy> moved, Optional<NodeName> to) {
        return voting.admin().refusal(moved.stream().map(Candidacy::claim).toList(), to);
    }

    /**
     * Requests groups from the only peer, as Heartbeat does.
     *
     * @param scope the argument of hb_takeover, which the peer interprets
     */
    public CommandResult requestTakeover(
            Moment now, Phase phase, String scope, List<Candidacy> groups) {
        if (electorate.onlyPeer().filter(PeerOwnershipState::present).isEmpty()) {
            return CommandResult.refused("there is no other node to take over from");
        }
        if (!phase.stable()) {
            return CommandResult.refused("this node is in transition: " + phase.label());
        }
        Optional<String> barred = restriction(groups, Optional.of(electorate.self()));
        if (barred.isPresent()) {
            return CommandResult.refused(barred.get());
        }
        groups.forEach(each -> each.tryAgain(now));
        sendTakeover(transmitter, outbox, scope);
        return CommandResult.accepted();
    }

    private boolean inHandover(Candidacy candidacy) {
        return candidacy.stance() == Stance.RELEASING
                || (candidacy.stance() != Stance.OWNING
                        && electorate.handedToUs(candidacy.name()).isPresent());
    }

    /** Handles the only peer's request for these groups. */
    public void takeoverRequested(Moment now, Phase phase, List<Candidacy> groups) {
        PeerOwnershipState requester = electorate.onlyPeer().orElseThrow();
        groups.forEach(each -> requester.wants(each.name()));
        NodeName other = requester.name();
        CommandResult result =
                giveAway(
                        now,
                        phase,
                        groups,
                        MoveReason.OPERATOR,
                        other + " requested the handover with hb_takeover");
        if (result instanceof CommandResult.Refused(String refusal)) {
            outbox.announce(WARN, "hb_takeover from %s ignored: %s".formatted(other, refusal));
        }
    }

    /** Requests these groups from their owners. */
    public CommandResult requestTakeover(Phase phase, List<Candidacy> groups) {
        if (!phase.stable()) {
            return CommandResult.refused("this node is " + phase.label());
        }
        List<Candidacy> foreign =
                groups.stream().filter(each -> each.stance() == Stance.IDLE).toList();
        if (foreign.isEmpty()) {
            return CommandResult.refused("this node already owns these groups");
        }
        Optional<String> barred = restriction(foreign, Optional.of(electorate.self()));
        if (barred.isPresent()) {
            return CommandResult.refused(barred.get());
        }
        foreign.forEach(each -> request(each, electorate.self(), Duration.ZERO, "hb_takeover"));
        return CommandResult.accepted();
    }

    /** Executes {@code ha move}. */
    public CommandResult order(Moment now, Phase phase, Event.OperatorCommand.Move order) {
        Candidacy candidacy = candidacies.apply(order.group()).orElse(null);
        if (candidacy == null) {
            return CommandResult.refused(
                    order.group()
                            .notFoundMessage(
                                    electorate.policy().groups().stream()
                                            .map(Group::name)
                                            .toList()));
        }
        if (candidacy.bundle().excludes(order.to(), order.group())) {
            return CommandResult.refused(
                    "%s cannot own group %s; its line in haresources does not list that node"
                            .formatted(order.to(), order.group()));
        }
        Optional<String> refusal = refusal(now, phase, candidacy, order.to());
        if (refusal.isPresent()) {
            return CommandResult.refused(refusal.get());
        }
        if (candidacy.stance() == Stance.OWNING) {
            handOver(now, candidacy, order.to(), order.left(), order.reason());
        } else {
            request(candidacy, order.to(), order.left(), order.reason());
        }
        return CommandResult.accepted();
    }

    /** Sends one request per part, since the owner may hold the parts separately. */
    private void request(Candidacy candidacy, NodeName to, Duration left, String reason) {
        for (GroupName part : candidacy.bundle().parts()) {
            transmitter.send(new Body.MoveRequest(part, to, left, reason));
        }
    }

    /** Requests a part without which this node cannot take what a peer is handing over. */
    public void takeAlong(GroupName part, Handover handing) {
        String reason = "it shares a resource with a group that moves";
        transmitter.send(new Body.MoveRequest(part, handing.to(), handing.left(), reason));
    }

    private Optional<String> refusal(Moment now, Phase phase, Candidacy candidacy, NodeName to) {
        if (!phase.stable()) {
            return Optional.of("this node is " + phase.label());
        }
        Bundle bundle = candidacy.bundle();
        if (bundle.empty()
                || (bundle.wholeResourceSet() && bundle.groups().size() > bundle.parts().size())) {
            return Optional.of(
                    TOGETHER.formatted("\"groups_move alone\" on both nodes would separate them"));
        }
        GroupName group = bundle.names().getFirst();
        if (!candidacy.claim().mayBeOwnedBy(to)) {
            return Optional.of(
                    "%s cannot own group %s; allowed nodes: %s"
                            .formatted(to, group, bundle.order()));
        }
        Optional<String> barred = restriction(List.of(candidacy), Optional.of(to));
        if (barred.isPresent()) {
            return barred;
        }
        Optional<NodeName> owner = electorate.owners(now, candidacy.claim()).stream().findFirst();
        if (owner.isEmpty()) {
            return Optional.of("group %s currently has no owner".formatted(group));
        }
        if (owner.get().equals(to)) {
            return Optional.of("%s already owns group %s".formatted(to, group));
        }
        return voting.eligibility().eligible(now, to, candidacy.claim())
                ? Optional.empty()
                : Optional.of(
                        "%s cannot take group %s now: it is dead, is stopping, has no quorum"
                                        .formatted(to, group)
                                + " or recently failed to start the group");
    }

    /** Handles a move command that a peer has forwarded. */
    public void moveRequested(
            Moment now, Phase phase, NodeName requester, Body.MoveRequest request) {
        Candidacy candidacy = candidacies.apply(request.group()).orElse(null);
        if (candidacy == null || candidacy.stance() != Stance.OWNING) {
            return;
        }
        Optional<String> refusal = refusal(now, phase, candidacy, request.to());
        if (refusal.isPresent()) {
            outbox.announce(
                    WARN,
                    "move of %s to %s, requested on %s, ignored: %s"
                            .formatted(request.group(), request.to(), requester, refusal.get()));
            return;
        }
        handOver(now, candidacy, request.to(), request.left(), request.reason());
    }

    private static void handOver(
            Moment now, Candidacy candidacy, NodeName to, Duration left, String reason) {
        String because = "moved by an operator" + (reason.isEmpty() ? "" : ": " + reason);
        candidacy.release(
                now,
                Optional.of(new Handover(to, /* manual= */ true, left)),
                OwnershipReason.OPERATOR,
                because);
    }

    /** Sends hb_takeover to the peer and to the local handlers. */
    public static void sendTakeover(Transmitter transmitter, Outbox outbox, String scope) {
        Message sent =
                transmitter.sendForScript(
                        new Body.TakeoverRequest(scope),
                        Optional.empty(),
                        NodeUuid.UNKNOWN,
                        List.of());
        outbox.add(new Action.RunHandler("hb_takeover", sent));
    }

    /** The refusal of an invalid hb_takeover argument, if any. */
    public static Optional<String> unknown(String scope) {
        return Holdings.parseRequest(scope).isPresent()
                ? Optional.empty()
                : Optional.of(
                        "unknown resource set \"%s\"; use all, local, foreign or failback"
                                .formatted(scope));
    }
}
