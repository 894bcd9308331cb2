package heartbeat4j.core.ownership;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Generation;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.ConfigConsistency;
import heartbeat4j.core.groups.FailbackSchedule;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.Connectivity;
import heartbeat4j.core.message.HealthPenalty;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.message.OwnershipReport.Handover;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.FlapLimit;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.policy.VoteLease;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** This node's view of all cluster members: their votes, eligibility and priority per group. */
final class Electorate {

    private final Map<NodeName, PeerOwnershipState> members = new LinkedHashMap<>();
    private final Transmitter transmitter;
    private final ConfigConsistency consistency;
    private final VoteLease term;
    private final Majority majority;
    private final ReportRelay relay;
    private final DualOwnership dualOwnership;
    private final AdminRules admin;
    private final VoteRenewal renewal = new VoteRenewal();
    private Policy policy;
    private boolean tiebreakLost;
    private boolean willing;
    private boolean spreads;
    private boolean agreed;
    private HealthPenalty own = HealthPenalty.NONE;
    private boolean failbackAllowed = true;
    private boolean healthMoveAllowed = true;
    private final LocalCondition condition;

    Electorate(
            Policy policy,
            Collection<Peer> peers,
            ConfigConsistency consistency,
            Transmitter transmitter,
            LocalCondition condition) {
        this.condition = condition;
        this.consistency = consistency;
        this.relay = new ReportRelay(this, consistency);
        this.dualOwnership = new DualOwnership(this, consistency);
        this.admin = new AdminRules(this, condition.admin());
        this.policy = policy;
        this.transmitter = transmitter;
        this.term = new VoteLease(policy);
        this.majority = new Majority(policy, members.values(), term, condition.members());
        for (Peer peer : peers) {
            Duration wait = StartupWait.initial(peer, policy, selfFence());
            members.put(peer.name(), new PeerOwnershipState(peer, policy, wait));
        }
    }

    void setPolicy(Policy changed) {
        policy = changed;
        majority.setPolicy(changed);
        members.values().forEach(member -> member.setPolicy(changed));
        term.change(changed, nextBeat());
    }

    /** Records whether this node takes groups (quorum aside), and its health penalties. */
    void updateSelf(boolean isWilling) {
        willing = isWilling;
        own = condition.checks().points();
        spreads = consistency.identical();
        agreed = consistency.agreed();
    }

    /** Updates the state that depends on connectivity; called before the groups are evaluated. */
    void settle(Moment now, Tiebreak tiebreak, Collection<Candidacy> candidacies) {
        tiebreakLost = tiebreak.undecided(now);
        StartupWait.settle(policy, this);
        dualOwnership.settle(now, candidacies);
        if (majority.decides()) {
            renewal.expiresAt(majority.recordQuorum(now), voteTimeout());
        } else {
            renewal.expiresAt(tiebreak.isolatedFrom(), voteTimeout());
            members.values()
                    .forEach(
                            it ->
                                    it.settleAbstention(
                                            now, transmitter.generation(), tiebreak.won(now)));
        }
    }

    ReportRelay relay() {
        return relay;
    }

    DualOwnership dualOwnership() {
        return dualOwnership;
    }

    AdminRules admin() {
        return admin;
    }

    VoteRenewal renewal() {
        return renewal;
    }

    /** Sets which moves the ping nodes allow; see {@link OwnershipProtocol#setPingLimits}. */
    void setPingLimits(boolean home, boolean away) {
        failbackAllowed = home;
        healthMoveAllowed = away;
    }

    /** Why the ping nodes prevent a move to an otherwise better node. */
    Optional<String> pingsAgainst(NodeName node, boolean home) {
        return (home ? failbackAllowed : healthMoveAllowed)
                ? Optional.empty()
                : Optional.of(node + " reaches fewer ping nodes, or has not reported its count");
    }

    /** The peer, if there is exactly one. */
    Optional<PeerOwnershipState> onlyPeer() {
        return members.size() == 1
                ? Optional.of(members.values().iterator().next())
                : Optional.empty();
    }

    /**
     * Whether the only peer uses Heartbeat 3's protocol: it does not wait for higher-priority
     * nodes, and takes only what it has agreed to take.
     */
    boolean translated() {
        return members.size() == 1 && any(PeerOwnershipState::translated);
    }

    DirtyGroups.GlobalInputs globalInputs(
            Moment now, Phase phase, boolean isWilling, boolean chooses) {
        return new DirtyGroups.GlobalInputs(
                phase,
                isWilling,
                quorate(now),
                chooses,
                memberChange().holdsStarts(),
                memberChange().evictsGroups(),
                own,
                members.values().stream().map(member -> member.summary(now)).toList());
    }

    /** Whether all live nodes have the same haresources. */
    boolean sameFiles() {
        return agreed;
    }

    boolean willing() {
        return willing;
    }

    NodeName self() {
        return policy.self();
    }

    /** The groups in haresources. */
    List<GroupName> groups() {
        return policy.groups().stream().map(Group::name).toList();
    }

    Optional<PeerOwnershipState> member(NodeName name) {
        return Optional.ofNullable(members.get(name));
    }

    Collection<PeerOwnershipState> members() {
        return members.values();
    }

    /** The sequence number of the first heartbeat that can carry a decision made now. */
    long nextBeat() {
        return transmitter.lastSent() + 1;
    }

    Duration voteTimeout() {
        return term.length();
    }

    /** The longest vote timeout of any member. */
    Duration longestVoteTimeout() {
        Duration longest = voteTimeout();
        for (PeerOwnershipState member : members.values()) {
            longest = Durations.longer(longest, member.voteTimeout());
        }
        return longest;
    }

    /** The acknowledgements of the peers that are alive and have not shut down. */
    PeerAcknowledgements acknowledgements() {
        List<PeerOwnershipState> living =
                members.values().stream().filter(PeerOwnershipState::present).toList();
        return new PeerAcknowledgements(
                living.stream()
                        .mapToLong(member -> member.informed() ? member.acknowledged() : 0)
                        .min()
                        .orElse(PeerAcknowledgements.NOBODY),
                living.stream()
                        .filter(PeerOwnershipState::isHeartbeat3)
                        .map(PeerOwnershipState::name)
                        .findFirst());
    }

    /** Builds this node's ownership report from these group entries. */
    OwnershipReport ownReport(Moment now, List<OwnershipReport.Entry> entries) {
        List<OwnershipReport.Echo> heard = new ArrayList<>();
        for (PeerOwnershipState member : members()) {
            Peer peer = member.peer();
            if (peer.alive()) {
                heard.add(
                        new OwnershipReport.Echo(
                                peer.name(), peer.generation(), peer.lastStatusSequence()));
            }
        }
        Duration wait = Durations.longer(voteTimeout(), selfFence().advertisedWait());
        return new OwnershipReport(willing, quorate(now) && !tiebreakLost, wait, heard, entries)
                .with(
                        new Connectivity(
                                renewal.retrying(now),
                                dualOwnership.declaredDead(),
                                relay.holders(now),
                                relay.reports()));
    }

    // ---- votes ----

    /** The vote and quorum arithmetic. */
    Majority majority() {
        return majority;
    }

    boolean quorate(Moment now) {
        return majority.quorate(now);
    }

    Moment wakeAt(Moment now) {
        Moment wake = quorate(now) ? majority.quorateUntil() : Moment.NEVER;
        for (PeerOwnershipState member : members.values()) {
            if (member.peer().dead() && !member.gone(now)) {
                wake = Moment.earlier(wake, member.goneAt());
            }
        }
        return wake;
    }

    /** The number of peers that vote for a node other than this one. */
    int votesElsewhere(GroupName group) {
        return (int) votersElsewhere(group).count();
    }

    /** Whether a peer votes for a node that is unreachable from here and may own the group. */
    boolean votesForUnreachable(GroupName group) {
        return any(
                voter ->
                        voter.vote(group)
                                .flatMap(this::member)
                                .filter(it -> !it.peer().alive())
                                .isPresent());
    }

    private Stream<PeerOwnershipState> votersElsewhere(GroupName group) {
        return members.values().stream()
                .filter(each -> each.vote(group).filter(to -> !to.equals(self())).isPresent());
    }

    /** Describes the votes for other nodes; empty if the group has a known owner. */
    String blockingVotes(Moment now, Candidacy candidacy) {
        return owners(now, candidacy).isEmpty()
                ? votersElsewhere(candidacy.name())
                        .map(
                                each ->
                                        "%s votes for %s"
                                                .formatted(
                                                        each.name(),
                                                        each.vote(candidacy.name()).orElseThrow()))
                        .collect(Collectors.joining(", "))
                : "";
    }

    // ---- fencing ----

    /** Whether a peer has received newer heartbeats from the node: it is only unreachable here. */
    boolean reachableElsewhere(PeerOwnershipState silent) {
        return echoes(silent)
                .anyMatch(echo -> silent.peer().isNewer(echo.generation(), echo.beat()));
    }

    /**
     * Such a node is not fenced, so only the votes of the peers that reach it protect its groups.
     */
    boolean reachableOnlyElsewhere(PeerOwnershipState member) {
        return member.peer().dead() && reachableElsewhere(member);
    }

    /** Whether only fencing prevents dual ownership, so that all nodes must know who is off. */
    boolean reliesOnFences() {
        return !majority.decides() && policy.fence().isPresent();
    }

    /** Whether a peer receives a newer generation of the node than any known here to have ended. */
    boolean backElsewhere(PeerOwnershipState silent) {
        Generation over = silent.off() ? silent.offUpTo() : silent.peer().generation();
        return reliesOnFences()
                && silent.peer().dead()
                && echoes(silent).anyMatch(echo -> echo.generation().compareTo(over) > 0);
    }

    private Stream<OwnershipReport.Echo> echoes(PeerOwnershipState silent) {
        return members.values().stream()
                .filter(each -> each != silent)
                .flatMap(each -> each.ownershipReport().stream())
                .flatMap(entries -> entries.echo(silent.name()).stream());
    }

    /** Whether a peer still considers the node off, and would take over without fencing it. */
    boolean believedOff(Moment now, NodeName node) {
        return reliesOnFences() && any(each -> !each.gone(now) && each.reportsOff(node));
    }

    // ---- who should own a group ----

    /** Whether another node owns the group or may still be running it. */
    boolean occupiedByOther(Moment now, GroupName group) {
        return any(member -> member.mayRun(now, group));
    }

    /** Whether another node requests or holds the group. */
    boolean wantedByOther(Moment now, GroupName group) {
        return any(member -> member.stance(now, group).holdsVotes());
    }

    /** A loop, because this runs for each group in each step, which is too often for a stream. */
    boolean any(Predicate<PeerOwnershipState> rule) {
        for (PeerOwnershipState member : members.values()) {
            if (rule.test(member)) {
                return true;
            }
        }
        return false;
    }

    /** The known owners of the group; there can be two only without quorum. */
    List<NodeName> owners(Moment now, Candidacy candidacy) {
        return policy.nodes().stream()
                .filter(node -> stance(now, node, candidacy) == Stance.OWNING)
                .toList();
    }

    Stance stance(Moment now, NodeName node, Candidacy candidacy) {
        return node.equals(self())
                ? candidacy.stance()
                : members.get(node).stance(now, candidacy.name());
    }

    List<NodeName> candidates(Candidacy candidacy) {
        return candidacy.bundle().order();
    }

    boolean mayOwn(NodeName node, Candidacy candidacy) {
        return candidates(candidacy).contains(node);
    }

    /** Whether the node is allowed and able to take the group now. */
    boolean eligible(Moment now, NodeName node, Candidacy candidacy) {
        return mayOwn(node, candidacy) && unable(now, node, candidacy).isEmpty();
    }

    private Optional<String> unable(Moment now, NodeName node, Candidacy candidacy) {
        if (selfFence().lacksWatchdog(member(node))) {
            return Optional.of("has no armed watchdog");
        }
        Optional<String> unready =
                node.equals(self())
                        ? PeerOwnershipState.unready(willing, quorate(now))
                        : members.get(node).unready();
        if (unready.isPresent()) {
            return unready;
        }
        return stance(now, node, candidacy) == Stance.UNFIT
                ? Optional.of("recently failed to start it")
                : excludes(node, candidacy);
    }

    /** Why the node may not take the bundle: a predicate, as in "bob is in standby". */
    Optional<String> excludes(NodeName node, Candidacy candidacy) {
        return memberChange().holdsStarts()
                ? Optional.of("waits for a change of the cluster settings")
                : admin.excludes(node, candidacy);
    }

    Placement placement(Moment now, Candidacy candidacy) {
        List<Placement.Candidate> places = new ArrayList<>();
        for (NodeName node : candidates(candidacy)) {
            boolean owns = stance(now, node, candidacy) == Stance.OWNING;
            places.add(
                    new Placement.Candidate(
                            node, owns, unable(now, node, candidacy), penalty(node, candidacy)));
        }
        return new Placement(places);
    }

    /** See {@link Placement#verdict}. */
    Optional<Placement.Verdict> verdict(
            Moment now, Candidacy candidacy, Function<NodeName, Optional<String>> stays) {
        return placement(now, candidacy).verdict(takeoverOrder(candidacy), stays);
    }

    /** The takeover order. Groups are spread only while all nodes would compute the same spread. */
    private List<NodeName> takeoverOrder(Candidacy candidacy) {
        return spreads ? candidacy.bundle().spread() : candidates(candidacy);
    }

    /** Whether the only peer has a different haresources, and so may not know a group. */
    boolean peerMayLackLines() {
        return members.size() == 1 && !policy.pair() && !agreed;
    }

    int place(Candidacy candidacy) {
        return candidates(candidacy).indexOf(self());
    }

    /** The node's health penalty for the bundle: the highest of its groups. */
    int penalty(NodeName node, Candidacy candidacy) {
        HealthPenalty penalty =
                node.equals(self()) ? own : members.get(node).peer().health().penalty();
        return penalty.none()
                ? 0
                : candidacy.bundle().names().stream().mapToInt(penalty::of).max().orElse(0);
    }

    /** How much lower the node's penalty for the bundle is than this node's. */
    int lead(NodeName node, Candidacy candidacy) {
        return HealthPenalty.lead(penalty(self(), candidacy), penalty(node, candidacy));
    }

    /** A clause that lists this node's health problems for the bundle; may be empty. */
    String healthProblems(Candidacy candidacy) {
        if (own.none()) {
            return "";
        }
        return candidacy.bundle().names().stream()
                .map(condition.checks()::failures)
                .filter(why -> !why.isEmpty())
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** A clause that explains a health-based move to the node. */
    String because(NodeName node, Candidacy candidacy) {
        return "%s; %s is %s"
                .formatted(
                        healthProblems(candidacy),
                        node,
                        HealthPenalty.describe(penalty(node, candidacy)));
    }

    SelfFence selfFence() {
        return condition.selfFence();
    }

    MemberChange memberChange() {
        return condition.members();
    }

    FailbackSchedule failbackSchedule() {
        return condition.failbackSchedule();
    }

    /** The nodes by priority; the target of a handover comes first. */
    private List<NodeName> order(Candidacy candidacy) {
        List<NodeName> order =
                Placement.byHealth(takeoverOrder(candidacy), node -> penalty(node, candidacy));
        handover(candidacy).map(Handover::to).filter(order::remove).ifPresent(order::addFirst);
        return order;
    }

    /** The pending handover of the bundle, by this node or by a peer. */
    Optional<Handover> handover(Candidacy candidacy) {
        if (!any(PeerOwnershipState::handsOver)) {
            return candidacy.handover();
        }
        return candidacy
                .handover()
                .or(
                        () ->
                                members.values().stream()
                                        .flatMap(
                                                member ->
                                                        member.handover(candidacy.name()).stream())
                                        .findFirst());
    }

    /** The allowed owners of a group; all nodes if the local haresources does not list it. */
    List<NodeName> order(Optional<Candidacy> candidacy) {
        return candidacy.map(this::order).orElseGet(policy::nodes);
    }

    private List<NodeName> before(List<NodeName> order) {
        int place = order.indexOf(self());
        return place < 0 ? order : order.subList(0, place);
    }

    /** The number of eligible nodes with a higher priority than this node. */
    int eligibleBefore(Moment now, Candidacy candidacy) {
        List<NodeName> order = order(candidacy);
        return (int) before(order).stream().filter(node -> eligible(now, node, candidacy)).count();
    }

    /**
     * Like {@link #eligibleBefore}, for a cold start, when the group has never had an owner. Nodes
     * often start together, as when a switch comes up, so joining nodes count too: otherwise a node
     * whose link is not yet stable would lose its groups.
     */
    int expectedBefore(Moment now, Candidacy candidacy) {
        List<NodeName> home = before(takeoverOrder(candidacy));
        // Two nodes would wait for each other: the preferred node takes the group, and hands it
        // over if the peer is healthier.
        List<NodeName> order = members.size() == 1 ? home : before(order(candidacy));
        return (int)
                candidates(candidacy).stream()
                        .filter(node -> home.contains(node) || order.contains(node))
                        .filter(node -> expected(now, node, candidacy))
                        .count();
    }

    /** Whether the node is a peer that is eligible for the group or is about to join. */
    boolean expected(Moment now, NodeName node, Candidacy candidacy) {
        return !node.equals(self())
                && excludes(node, candidacy).isEmpty()
                && (eligible(now, node, candidacy) || members.get(node).joins());
    }

    /** Whether this node is next in line for a group that the given node owns. */
    boolean isSuccessor(Moment now, Candidacy candidacy, NodeName owner) {
        if (onlyPeer().isPresent()) {
            return !candidacy.stance().occupies();
        }
        return owners(now, candidacy).equals(List.of(owner))
                && eligible(now, self(), candidacy)
                && before(order(candidacy)).stream()
                        .noneMatch(node -> !node.equals(owner) && eligible(now, node, candidacy));
    }

    boolean betterNodeRequests(Moment now, Candidacy candidacy) {
        List<NodeName> order = order(candidacy);
        return before(order).stream()
                .anyMatch(
                        node ->
                                eligible(now, node, candidacy)
                                        && members.get(node).stance(now, candidacy.name())
                                                == Stance.ASKING);
    }

    /** Whether the other owner has priority over this node in a dual ownership. */
    boolean preferred(Moment now, NodeName owner, Candidacy candidacy) {
        List<Placement.Candidate> both =
                placement(now, candidacy).candidates().stream()
                        .filter(it -> it.node().equals(owner) || it.node().equals(self()))
                        .toList();
        return new Placement(both).keeper().equals(Optional.of(owner));
    }

    /** Whether a live peer is an allowed owner, even if it is not eligible yet. */
    boolean otherPresent(Candidacy candidacy) {
        return candidates(candidacy).stream()
                .filter(node -> !node.equals(self()))
                .anyMatch(node -> members.get(node).present());
    }

    /**
     * The only peer if it is ready, ignoring recent start failures, which a manual move overrides.
     */
    Optional<NodeName> readyOther(Candidacy candidacy) {
        return onlyPeer()
                .filter(PeerOwnershipState::ready)
                .map(PeerOwnershipState::name)
                .filter(node -> mayOwn(node, candidacy) && excludes(node, candidacy).isEmpty());
    }

    /** Whether the target of the handover will take the group. */
    boolean takes(Moment now, Handover handover, Candidacy candidacy) {
        return eligible(now, handover.to(), candidacy)
                || (handover.manual() && readyOther(candidacy).equals(Optional.of(handover.to())));
    }

    boolean otherEligible(Moment now, Candidacy candidacy) {
        return bestOther(now, candidacy).isPresent();
    }

    Optional<NodeName> bestOther(Moment now, Candidacy candidacy) {
        return placement(now, candidacy)
                .eligible(takeoverOrder(candidacy))
                .filter(node -> !node.equals(self()))
                .findFirst();
    }

    /** The failback target. A spread bundle fails back only to its preferred node. */
    Optional<NodeName> failbackTarget(Moment now, Candidacy candidacy) {
        Bundle bundle = candidacy.bundle();
        return bundle.preferred().equals(self())
                ? Optional.empty()
                : placement(now, candidacy)
                        .failbackTarget(self())
                        .filter(
                                node ->
                                        bundle.spreadIndex().isEmpty()
                                                || node.equals(bundle.preferred()));
    }

    /** Why the peer should not take the group now, according to its heartbeats. */
    Optional<String> unready(Moment now, NodeName node, Candidacy candidacy) {
        Optional<String> staleReport = staleReport(now, node);
        if (staleReport.isPresent()) {
            return staleReport;
        }
        boolean unfit = members.get(node).stance(now, candidacy.name()) == Stance.UNFIT;
        return unfit
                ? Optional.of("it recently failed to start on %s".formatted(node))
                : Optional.empty();
    }

    /** Why the peer's current health is unknown. */
    Optional<String> unsure(Moment now, NodeName node) {
        return staleReport(now, node).or(() -> members.get(node).peer().health().unsure(node));
    }

    /** The peer's last report may predate a fault that has hit both nodes. */
    private Optional<String> staleReport(Moment now, NodeName node) {
        boolean heard =
                members.get(node).peer().recentlySeen(now) && !condition.health().unplugged();
        return heard ? Optional.empty() : Optional.of("no recent heartbeat from " + node);
    }

    /** Why the peer is no better than this node, for an optional move. */
    Optional<String> worse(Moment now, NodeName node) {
        return unsure(now, node).or(() -> condition.health().worse(members.get(node).peer()));
    }

    /** How often a group may move before optional moves are suppressed. */
    FlapLimit flaps() {
        return policy.flaps();
    }

    Failback failback() {
        return policy.failback();
    }

    boolean failsBack() {
        return policy.failback() != Failback.OFF;
    }

    /** The groups that peers report handing over to this node. */
    List<GroupName> handedToUs() {
        return members.values().stream()
                .flatMap(member -> member.handedTo(self()).stream())
                .toList();
    }

    /** A peer's handover of the group to this node. */
    Optional<Handover> handedToUs(GroupName group) {
        return members.values().stream()
                .flatMap(member -> member.handover(group).stream())
                .filter(handover -> handover.to().equals(self()))
                .findFirst();
    }
}
