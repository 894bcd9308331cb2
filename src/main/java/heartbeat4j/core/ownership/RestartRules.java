package heartbeat4j.core.ownership;

import static heartbeat4j.core.Notice.Level.INFO;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.fencing.Fences;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.RestartState;
import heartbeat4j.core.membership.RestartState.AbsentPeer;
import heartbeat4j.core.membership.RestartState.Reason;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.policy.AddressLease;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.voting.Candidacies;
import heartbeat4j.core.voting.Candidacy;
import heartbeat4j.core.voting.Electorate;
import heartbeat4j.core.voting.PeerOwnershipState;
import heartbeat4j.core.voting.Voting;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides whether the cluster survives a planned restart of this daemon, and what the next daemon
 * inherits about absent peers and manual moves.
 *
 * <p>Inheriting is as safe as losing all packets for the length of the restart. A peer that boots
 * meanwhile waits for this node for longer than the restart may take, or needs a majority without
 * it. Its first heartbeat shows a newer generation, which voids what was inherited.
 */
public final class RestartRules {
    /** The heartbeats that announce the restart when no peer is alive to acknowledge it. */
    public static final int UNACKED_BEATS = 3;

    private final Policy policy;
    private final BundleTable table;
    private final Voting voting;
    private final Electorate electorate;
    private final Candidacies candidacies;
    private final Fences fences;
    private final RuleContext context;

    RestartRules(Policy policy, BundleTable table, Fences fences, RuleContext context) {
        this.policy = policy;
        this.table = table;
        this.voting = table.voting();
        this.electorate = voting.electorate();
        this.candidacies = table.candidacies();
        this.fences = fences;
        this.context = context;
    }

    // ---- refusals ----

    /** Why a restart would stop a group or leave it unmanaged, and what to do about it. */
    public Optional<String> obstacle(Moment now) {
        if (!context.stage().phase().stable()) {
            return Optional.empty();
        }
        return electorate.members().stream()
                .flatMap(it -> lostMajority(now, it).or(() -> unresolved(now, it)).stream())
                .findFirst()
                .or(
                        () ->
                                electorate
                                        .memberChange()
                                        .dependentOwner()
                                        .map(RestartRules::unfinishedChange));
    }

    /** Whether a shutdown would stop groups here, none of which another node could take. */
    public boolean lastOwner(Moment now) {
        List<Candidacy> stopped =
                candidacies.all().stream()
                        .filter(it -> holds(it) && !voting.admin().pinned(it.claim()))
                        .toList();
        return !stopped.isEmpty()
                && stopped.stream()
                        .noneMatch(it -> voting.eligibility().otherEligible(now, it.claim()));
    }

    private static boolean holds(Candidacy candidacy) {
        return candidacy.stance().occupies() && !candidacy.bundle().empty();
    }

    private Optional<String> lostMajority(Moment now, PeerOwnershipState owner) {
        Optional<OwnershipReport> report = owner.ownershipReport();
        if (!electorate.majority().decides() || report.isEmpty() || !runsGroups(owner)) {
            return Optional.empty();
        }
        List<NodeName> missing =
                electorate.members().stream()
                        .filter(it -> it != owner && !keepsVoting(now, it, report.get()))
                        .map(PeerOwnershipState::name)
                        .toList();
        if (electorate.members().size() - missing.size() >= electorate.majority().votesNeeded()) {
            return Optional.empty();
        }
        String names = String.join(", ", missing.stream().map(NodeName::text).toList());
        return Optional.of(
                ("%s would lose its majority and stop its groups, because it also lacks the vote"
                                + " of %s; repeat the restart when that node is back")
                        .formatted(owner.name(), names));
    }

    private static String unfinishedChange(NodeName owner) {
        return ("%s would stop its groups, because it needs this node until the change"
                        + " of the cluster settings is complete; \"ha status\" names the next step")
                .formatted(owner);
    }

    private boolean runsGroups(PeerOwnershipState member) {
        return !candidacies.bundles().groupsOf(member.occupied()).isEmpty()
                || (!electorate.sameFiles() && !member.occupied().isEmpty());
    }

    /** The owner counts a voter as alive until its deadtime, although it may already have left. */
    private boolean keepsVoting(Moment now, PeerOwnershipState voter, OwnershipReport owner) {
        Peer peer = voter.peer();
        boolean leaves =
                !voter.present()
                        || !peer.recentlySeen(now)
                        || AddressLease.announcesRestart(peer.deadtime(), policy.timing());
        return owner.echo(voter.name()).isPresent() && !(peer.alive() && leaves);
    }

    /** The next daemon would wait for this peer, and meanwhile monitor no group. */
    private Optional<String> unresolved(Moment now, PeerOwnershipState member) {
        if (!member.peer().dead() || reason(now, member).isPresent()) {
            return Optional.empty();
        }
        boolean awaitsOperator = voting.watchdog().awaitsOperator(member);
        if (!awaitsOperator && candidacies.all().stream().noneMatch(RestartRules::holds)) {
            return Optional.empty();
        }
        String remedy;
        if (electorate.reachableElsewhere(member)) {
            remedy = "only other nodes receive its heartbeats, so repair the link first";
        } else if (awaitsOperator || member.awaitsFence()) {
            remedy =
                    "wait until it is fenced, or power it off and run: ha fence-confirm "
                            + member.name();
        } else {
            remedy = "repeat the restart when its vote timeout has passed";
        }
        return Optional.of(
                "%s is silent and may still run resources; %s".formatted(member.name(), remedy));
    }

    // ---- inheritance ----

    /** The state for the next daemon, which is due by {@code until}. */
    public RestartState state(Moment now, Moment until) {
        // Without a live peer, "until" counts from the first announcement, but a peer that boots
        // now waits from the last one.
        boolean alone = !electorate.any(PeerOwnershipState::present);
        return new RestartState(
                alone ? until.plus(policy.timing().keepalives(UNACKED_BEATS)) : until,
                electorate.majority().decides(),
                electorate.members().stream()
                        .flatMap(it -> reason(now, it).map(why -> absent(it, why)).stream())
                        .toList(),
                manualMoves());
    }

    private Map<GroupName, Moment> manualMoves() {
        Map<GroupName, Moment> moves = new TreeMap<>();
        for (Candidacy candidacy : candidacies.all()) {
            table.placementOf(candidacy)
                    .manualMoveEnd()
                    .ifPresent(
                            end ->
                                    candidacy
                                            .bundle()
                                            .names()
                                            .forEach(group -> moves.put(group, end)));
        }
        return moves;
    }

    private Optional<Reason> reason(Moment now, PeerOwnershipState member) {
        if (fences.settled(member)) {
            return Optional.of(member.off() ? Reason.OFF : Reason.SHUT_DOWN);
        }
        if (member.left()
                || member.off()
                || !member.gone(now)
                || electorate.reachableElsewhere(member)
                || voting.watchdog().awaitsOperator(member)) {
            return Optional.empty();
        }
        // With a device, a pair does not count a peer as gone that could have acquired a group.
        boolean guarded =
                electorate.majority().decides()
                        || (electorate.reliesOnFences() && electorate.onlyPeer().isPresent());
        return Optional.of(
                guarded && !member.asOnlyPeer().mayHold() ? Reason.IDLE : Reason.TIMED_OUT);
    }

    private static AbsentPeer absent(PeerOwnershipState member, Reason reason) {
        Peer peer = member.peer();
        return new AbsentPeer(
                member.name(),
                reason,
                peer.generation(),
                peer.lastStatusSequence(),
                peer.lastStatus(),
                member.voteTimeout(),
                member.off() ? member.offUpTo() : member.generation());
    }

    /** Applies the previous daemon's state; names that are no longer members are ignored. */
    public void inherit(RestartState state) {
        context.stage().inheritManualMoves(state.manualMoves());
        boolean sameRules =
                electorate.majority().decides()
                        ? state.majorityDecided()
                        : !state.majorityDecided() && electorate.onlyPeer().isPresent();
        for (AbsentPeer absent : state.peers()) {
            electorate.member(absent.name()).ifPresent(it -> inherit(it, absent, sameRules));
        }
    }

    private void inherit(PeerOwnershipState member, AbsentPeer absent, boolean sameRules) {
        boolean idle = absent.reason() == Reason.IDLE && sameRules;
        boolean ended = absent.reason() == Reason.SHUT_DOWN || absent.reason() == Reason.OFF;
        if (!ended && !idle && !(sameRules && policy.quorum().selfFence())) {
            // Nothing has stopped it: it may run groups behind a partition that has just healed.
            member.assume(member.peer().deadtime());
            member.peer().limitStartupWait(member.peer().deadtime());
            return;
        }
        member.peer().inherit(absent);
        if (absent.upTo().compareTo(member.generation()) > 0) {
            member.restore(absent.upTo());
        }
        member.assume(absent.voteTimeout());
        if (idle) {
            member.assumeIdle();
        }
        String because =
                switch (absent.reason()) {
                    case SHUT_DOWN -> {
                        member.leave();
                        yield "it had shut down cleanly";
                    }
                    case OFF -> {
                        member.confirmOff(absent.upTo());
                        yield "it was confirmed off";
                    }
                    case IDLE -> "it was dead and held no group";
                    case TIMED_OUT -> "it was dead";
                };
        context.outbox()
                .decide(
                        INFO,
                        "Not waiting for node %s".formatted(member.name()),
                        because + " before the restart");
    }
}
