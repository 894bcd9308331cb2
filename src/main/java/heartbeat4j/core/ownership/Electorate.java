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
import heartbeat4j.core.message.OwnershipReport.Handing;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.policy.AddressLease;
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
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All members of the cluster, as this node sees them now. */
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
    private boolean homeAllowed = true;
    private boolean awayAllowed = true;
    private final OwnCondition condition;

    Electorate(
            Policy policy,
            Collection<Peer> peers,
            ConfigConsistency consistency,
            Transmitter transmitter,
            OwnCondition condition) {
        this.condition = condition;
        this.consistency = consistency;
        this.relay = new ReportRelay(this, consistency);
        this.dualOwnership = new DualOwnership(this, consistency);
        this.admin = new AdminRules(this, condition.admin());
        this.policy = policy;
        this.transmitter = transmitter;
        this.term = new VoteLease(policy);
        this.majority = new Majority(policy, members.values(), term);
        for (Peer peer : peers) {
            Duration wait = Durations.longer(untold(peer, policy), selfFence().initialWait());
            members.put(peer.name(), new PeerOwnershipState(peer, policy, wait));
        }
    }

    /**
     * One that has not told its wait may be restarting, for as long as that may take; by its
     * deadtime a former life of ours knows.
     */
    private static Duration untold(Peer peer, Policy policy) {
        Duration silence = peer.known() ? peer.deadtime() : policy.timing().initdead();
        OptionalInt lease = policy.lease().seconds(policy.timing());
        if (!peer.known() && !policy.asks() && lease.isPresent()) {
            silence = Durations.longer(silence, AddressLease.gone(lease.getAsInt()));
        }
        return Durations.longer(VoteLease.waitOf(policy), silence);
    }

    void setPolicy(Policy changed) {
        policy = changed;
        majority.setPolicy(changed);
        members.values().forEach(member -> member.setPolicy(changed));
        term.change(changed, nextBeat());
    }

    /** Whether this node takes groups, apart from its majority, and how well it is for them. */
    void lookAtSelf(boolean isWilling) {
        willing = isWilling;
        own = condition.checks().points();
        spreads = consistency.alike();
        agreed = consistency.agreed();
    }

    /** Updates what follows from the state of the links; comes before the groups are evaluated. */
    void settle(Moment now, Tiebreak tiebreak, Collection<Candidacy> candidacies) {
        tiebreakLost = tiebreak.undecided(now);
        dualOwnership.settle(now, candidacies);
        if (majority.decides()) {
            renewal.expiresAt(majority.recordQuorum(now), patience());
        } else {
            renewal.expiresAt(tiebreak.isolatedFrom(), patience());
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

    /** What the ping nodes allow; see {@link OwnershipProtocol#heedPings}. */
    void heedPings(boolean home, boolean away) {
        homeAllowed = home;
        awayAllowed = away;
    }

    /** Why a group does not go to a node that would be better for it. */
    Optional<String> pingsAgainst(NodeName node, boolean home) {
        return (home ? homeAllowed : awayAllowed)
                ? Optional.empty()
                : Optional.of(node + " reaches fewer ping nodes, or has not told how many");
    }

    /** The only other member, where there is but one. */
    Optional<PeerOwnershipState> onlyPeer() {
        return members.size() == 1
                ? Optional.of(members.values().iterator().next())
                : Optional.empty();
    }

    /** The only peer knows only sides: it waits for no turn, and takes only what it agreed to. */
    boolean translated() {
        return members.size() == 1 && any(PeerOwnershipState::translated);
    }

    DirtyGroups.Circumstances circumstances(
            Moment now, Phase phase, boolean isWilling, boolean chooses) {
        return new DirtyGroups.Circumstances(
                phase,
                isWilling,
                quorate(now),
                chooses,
                own,
                members.values().stream().map(member -> member.standing(now)).toList());
    }

    /** All live nodes have the same haresources. */
    boolean sameFiles() {
        return agreed;
    }

    boolean willing() {
        return willing;
    }

    NodeName self() {
        return policy.self();
    }

    /** Those of haresources. */
    List<GroupName> groups() {
        return policy.groups().stream().map(Group::name).toList();
    }

    Optional<PeerOwnershipState> member(NodeName name) {
        return Optional.ofNullable(members.get(name));
    }

    Collection<PeerOwnershipState> members() {
        return members.values();
    }

    /** No heartbeat of a lower number tells what this node decides now. */
    long nextBeat() {
        return transmitter.lastSent() + 1;
    }

    Duration patience() {
        return term.length();
    }

    /** Of all members. */
    Duration longestPatience() {
        Duration longest = patience();
        for (PeerOwnershipState member : members.values()) {
            longest = Durations.longer(longest, member.patience());
        }
        return longest;
    }

    /** Members that live and have not left; others have nothing to hear. */
    PeerAcknowledgements listeners() {
        List<PeerOwnershipState> living =
                members.values().stream().filter(PeerOwnershipState::present).toList();
        return new PeerAcknowledgements(
                living.stream()
                        .mapToLong(member -> member.informed() ? member.heardBeat() : 0)
                        .min()
                        .orElse(PeerAcknowledgements.NOBODY),
                living.stream()
                        .filter(PeerOwnershipState::plain)
                        .map(PeerOwnershipState::name)
                        .findFirst());
    }

    /** What this node says, with these words on the groups. */
    OwnershipReport voice(Moment now, List<OwnershipReport.Word> said) {
        List<OwnershipReport.Echo> heard = new ArrayList<>();
        for (PeerOwnershipState member : members()) {
            Peer peer = member.peer();
            if (peer.alive()) {
                heard.add(
                        new OwnershipReport.Echo(
                                peer.name(), peer.generation(), peer.lastStatusSequence()));
            }
        }
        Duration wait = Durations.longer(patience(), selfFence().advertisedWait());
        return new OwnershipReport(willing, quorate(now) && !tiebreakLost, wait, heard, said)
                .with(
                        new Connectivity(
                                renewal.retrying(now),
                                dualOwnership.declaredDead(),
                                relay.holders(now),
                                relay.reports()));
    }

    // ---- votes ----

    /** How many of the members are needed, and until when there are so many. */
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

    /** How many members have told that they vote for another node. */
    int votesElsewhere(GroupName group) {
        return (int) votersElsewhere(group).count();
    }

    /** A peer votes for a node that this one does not hear, and that may own the group. */
    boolean votesForUnheard(GroupName group) {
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

    /** Votes for a node that is not heard here; empty when its group is known to be owned. */
    String votesInTheWay(Moment now, Candidacy candidacy) {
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

    // ---- who resets a member ----

    /** Somebody who hears us has heard more of it: it is not silent, only out of our reach. */
    boolean heardElsewhere(PeerOwnershipState silent) {
        return echoes(silent)
                .anyMatch(echo -> silent.peer().isNews(echo.generation(), echo.beat()));
    }

    /** It is not fenced, so only the votes of those who hear it protect what it runs. */
    boolean heardOnlyElsewhere(PeerOwnershipState member) {
        return member.peer().dead() && heardElsewhere(member);
    }

    /** Resets alone keep two nodes from one group here, so that all must know who is off. */
    boolean reliesOnFences() {
        return !majority.decides() && policy.fence().isPresent();
    }

    /** Somebody hears a later life of it than any that is known here to be over. */
    boolean backElsewhere(PeerOwnershipState silent) {
        Generation over = silent.off() ? silent.offUpTo() : silent.peer().generation();
        return reliesOnFences()
                && silent.peer().dead()
                && echoes(silent).anyMatch(echo -> echo.generation().compareTo(over) > 0);
    }

    private Stream<OwnershipReport.Echo> echoes(PeerOwnershipState silent) {
        return members.values().stream()
                .filter(each -> each != silent)
                .flatMap(each -> each.voice().stream())
                .flatMap(said -> said.echo(silent.name()).stream());
    }

    /** A peer has yet to hear that it is back, and would take its groups without resetting it. */
    boolean believedOff(Moment now, NodeName node) {
        return reliesOnFences() && any(each -> !each.gone(now) && each.callsOff(node));
    }

    // ---- who should own a group ----

    /** Another node owns the group, or may still be running it. */
    boolean occupiedByOther(Moment now, GroupName group) {
        return any(member -> member.mayRun(now, group));
    }

    /** Another node asks for the group, or has it. */
    boolean wantedByOther(Moment now, GroupName group) {
        return any(member -> member.stance(now, group).inTheRace());
    }

    /** Asked for each group in a step, which is too often for a stream. */
    boolean any(Predicate<PeerOwnershipState> rule) {
        for (PeerOwnershipState member : members.values()) {
            if (rule.test(member)) {
                return true;
            }
        }
        return false;
    }

    /** The nodes that own the group, as far as this one knows; two only without quorum. */
    List<NodeName> owners(Moment now, Candidacy candidacy) {
        return policy.nodes().stream()
                .filter(node -> stance(now, node, candidacy) == Stance.OWNING)
                .toList();
    }

    private Stance stance(Moment now, NodeName node, Candidacy candidacy) {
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

    /** That node would take the group if it could. */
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
                ? Optional.of("could not start it lately")
                : admin.excludes(node, candidacy);
    }

    private Placement placement(Moment now, Candidacy candidacy) {
        List<Placement.Place> places = new ArrayList<>();
        for (NodeName node : candidates(candidacy)) {
            boolean owns = stance(now, node, candidacy) == Stance.OWNING;
            places.add(
                    new Placement.Place(
                            node, owns, unable(now, node, candidacy), points(node, candidacy)));
        }
        return new Placement(places);
    }

    /** See {@link Placement#verdict}. */
    Optional<Placement.Verdict> verdict(
            Moment now, Candidacy candidacy, Function<NodeName, Optional<String>> stays) {
        return placement(now, candidacy).verdict(heirs(candidacy), stays);
    }

    /** Groups are spread only while all nodes would spread them alike. */
    private List<NodeName> heirs(Candidacy candidacy) {
        return spreads ? candidacy.bundle().spread() : candidates(candidacy);
    }

    /** The other one of two has another haresources: what it does not take, it may not know. */
    boolean peerMayLackLines() {
        return members.size() == 1 && !policy.pair() && !agreed;
    }

    int place(Candidacy candidacy) {
        return candidates(candidacy).indexOf(self());
    }

    /** What speaks against that node; the worst of the groups counts. */
    int points(NodeName node, Candidacy candidacy) {
        HealthPenalty points =
                node.equals(self()) ? own : members.get(node).peer().fitness().points();
        return points.none()
                ? 0
                : candidacy.bundle().names().stream().mapToInt(points::of).max().orElse(0);
    }

    /** By how much that node is a better place for the group than this one. */
    int lead(NodeName node, Candidacy candidacy) {
        return HealthPenalty.lead(points(self(), candidacy), points(node, candidacy));
    }

    /** What speaks against this node, a clause; may be empty. */
    String against(Candidacy candidacy) {
        if (own.none()) {
            return "";
        }
        return candidacy.bundle().names().stream()
                .map(condition.checks()::against)
                .filter(why -> !why.isEmpty())
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** What speaks for that node, a clause. */
    String because(NodeName node, Candidacy candidacy) {
        return "%s; %s is %s"
                .formatted(against(candidacy), node, HealthPenalty.words(points(node, candidacy)));
    }

    SelfFence selfFence() {
        return condition.selfFence();
    }

    FailbackSchedule homecoming() {
        return condition.homecoming();
    }

    /** The node to which the group is being handed comes before all others. */
    private List<NodeName> order(Candidacy candidacy) {
        List<NodeName> order =
                Placement.byFitness(heirs(candidacy), node -> points(node, candidacy));
        handing(candidacy).map(Handing::to).filter(order::remove).ifPresent(order::addFirst);
        return order;
    }

    /** By this node, or by another one. */
    Optional<Handing> handing(Candidacy candidacy) {
        if (!any(PeerOwnershipState::handsOver)) {
            return candidacy.handing();
        }
        return candidacy
                .handing()
                .or(
                        () ->
                                members.values().stream()
                                        .flatMap(
                                                member -> member.handing(candidacy.name()).stream())
                                        .findFirst());
    }

    /** The nodes that may own a group; all when haresources here does not name it. */
    List<NodeName> order(Optional<Candidacy> candidacy) {
        return candidacy.map(this::order).orElseGet(policy::nodes);
    }

    private List<NodeName> before(List<NodeName> order) {
        int place = order.indexOf(self());
        return place < 0 ? order : order.subList(0, place);
    }

    /** How many others should take the group rather than this node. */
    int eligibleBefore(Moment now, Candidacy candidacy) {
        List<NodeName> order = order(candidacy);
        return (int) before(order).stream().filter(node -> eligible(now, node, candidacy)).count();
    }

    /**
     * The same at a cold start, where nobody has had the group yet. All begin at once when a switch
     * does: a node that is about to join, or whose cable is not well yet, would lose what belongs
     * to it.
     */
    int expectedBefore(Moment now, Candidacy candidacy) {
        List<NodeName> home = before(heirs(candidacy));
        // Two would wait for each other: its own node takes it, and hands it on if that is better.
        List<NodeName> order = members.size() == 1 ? home : before(order(candidacy));
        return (int)
                candidates(candidacy).stream()
                        .filter(node -> home.contains(node) || order.contains(node))
                        .filter(node -> expected(now, node, candidacy))
                        .count();
    }

    /** Another node that would take the group, or is about to join. */
    boolean expected(Moment now, NodeName node, Candidacy candidacy) {
        return !node.equals(self())
                && admin.excludes(node, candidacy).isEmpty()
                && (eligible(now, node, candidacy) || members.get(node).joins());
    }

    /** That node owns the group, and this one is the next that would take it. */
    boolean inherits(Moment now, Candidacy candidacy, NodeName owner) {
        if (onlyPeer().isPresent()) {
            return !candidacy.stance().occupies();
        }
        return owners(now, candidacy).equals(List.of(owner))
                && eligible(now, self(), candidacy)
                && before(order(candidacy)).stream()
                        .noneMatch(node -> !node.equals(owner) && eligible(now, node, candidacy));
    }

    boolean betterAsks(Moment now, Candidacy candidacy) {
        List<NodeName> order = order(candidacy);
        return before(order).stream()
                .anyMatch(
                        node ->
                                eligible(now, node, candidacy)
                                        && members.get(node).stance(now, candidacy.name())
                                                == Stance.ASKING);
    }

    /** Of two owners, that one comes before this node. */
    boolean preferred(Moment now, NodeName owner, Candidacy candidacy) {
        List<Placement.Place> both =
                placement(now, candidacy).places().stream()
                        .filter(it -> it.node().equals(owner) || it.node().equals(self()))
                        .toList();
        return new Placement(both).keeper().equals(Optional.of(owner));
    }

    /** Somebody else is there who may own the group, perhaps later. */
    boolean otherPresent(Candidacy candidacy) {
        return candidates(candidacy).stream()
                .filter(node -> !node.equals(self()))
                .anyMatch(node -> members.get(node).present());
    }

    /** The only other node, whatever it could not start lately: an order outranks that. */
    Optional<NodeName> readyOther(Candidacy candidacy) {
        return onlyPeer()
                .filter(PeerOwnershipState::ready)
                .map(PeerOwnershipState::name)
                .filter(
                        node ->
                                mayOwn(node, candidacy)
                                        && admin.excludes(node, candidacy).isEmpty());
    }

    /** The node to which the group is handed will take it. */
    boolean takes(Moment now, Handing handing, Candidacy candidacy) {
        return eligible(now, handing.to(), candidacy)
                || (handing.moved() && readyOther(candidacy).equals(Optional.of(handing.to())));
    }

    boolean otherEligible(Moment now, Candidacy candidacy) {
        return bestOther(now, candidacy).isPresent();
    }

    Optional<NodeName> bestOther(Moment now, Candidacy candidacy) {
        return placement(now, candidacy)
                .takers(heirs(candidacy))
                .filter(node -> !node.equals(self()))
                .findFirst();
    }

    /** The node to which the group goes home from here; one that is spread has but one home. */
    Optional<NodeName> bestBefore(Moment now, Candidacy candidacy) {
        Bundle bundle = candidacy.bundle();
        return bundle.home().equals(self())
                ? Optional.empty()
                : placement(now, candidacy)
                        .home(self())
                        .filter(node -> bundle.turn().isEmpty() || node.equals(bundle.home()));
    }

    /** Why that node may not take the group now, by what it says itself. */
    Optional<String> unready(Moment now, NodeName node, Candidacy candidacy) {
        Optional<String> unheard = unheard(now, node);
        if (unheard.isPresent()) {
            return unheard;
        }
        boolean unfit = members.get(node).stance(now, candidacy.name()) == Stance.UNFIT;
        return unfit
                ? Optional.of("it did not start on %s lately".formatted(node))
                : Optional.empty();
    }

    /** Why this node cannot tell now how that one is. */
    Optional<String> unsure(Moment now, NodeName node) {
        return unheard(now, node).or(() -> members.get(node).peer().fitness().unsure(node));
    }

    /** What that node said last may have been overtaken by what has hit this one. */
    private Optional<String> unheard(Moment now, NodeName node) {
        boolean heard =
                members.get(node).peer().heardLately(now) && !condition.health().unplugged();
        return heard ? Optional.empty() : Optional.of(node + " was not heard just now");
    }

    /** Why that node is no better than this one, for a group that could as well stay here. */
    Optional<String> worse(Moment now, NodeName node) {
        return unsure(now, node).or(() -> condition.health().worse(members.get(node).peer()));
    }

    /** How often a group may move before moves that nobody needs are held. */
    FlapLimit flaps() {
        return policy.flaps();
    }

    Failback failback() {
        return policy.failback();
    }

    boolean failsBack() {
        return policy.failback() != Failback.OFF;
    }

    /** All groups of which another node says that it hands them to this one. */
    List<GroupName> handedToUs() {
        return members.values().stream()
                .flatMap(member -> member.handedTo(self()).stream())
                .toList();
    }

    /** The word of the node that hands the group to this one. */
    Optional<Handing> handedToUs(GroupName group) {
        return members.values().stream()
                .flatMap(member -> member.handing(group).stream())
                .filter(handing -> handing.to().equals(self()))
                .findFirst();
    }
}
