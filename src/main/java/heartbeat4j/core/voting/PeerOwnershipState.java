package heartbeat4j.core.voting;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Generation;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.AdminReport;
import heartbeat4j.core.message.ConfigDigest;
import heartbeat4j.core.message.Connectivity;
import heartbeat4j.core.message.Connectivity.Holder;
import heartbeat4j.core.message.Connectivity.Report;
import heartbeat4j.core.message.FencingState;
import heartbeat4j.core.message.HealthReport;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.policy.VoteLease;
import heartbeat4j.core.resource.GroupName;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What a peer has reported about each group, and whether it receives this node's heartbeats. */
public final class PeerOwnershipState implements OnlyPeer {
    private static final Map<GroupName, OwnershipReport.Entry> NOTHING = new LinkedHashMap<>();

    /** In place of the haresources checksum of a peer that has not sent one. */
    private static final String NO_CHECKSUM = "-";

    /** The part of the peer's state that affects all groups, for change detection. */
    public record Summary(
            boolean alive,
            boolean informed,
            boolean believed,
            boolean ready,
            boolean gone,
            boolean left,
            boolean off,
            boolean awaitsFence,
            boolean awaitsTiebreak,
            boolean abstains,
            boolean plain,
            Duration voteTimeout,
            HealthReport healthReport) {}

    /**
     * The peer's last reported votes; they stay valid after it shuts down or falls silent.
     *
     * @param incarnation the peer's generation, counted from the first one seen
     * @param acknowledged the newest local heartbeat that it had acknowledged
     */
    private record Votes(
            long incarnation, long acknowledged, Map<GroupName, OwnershipReport.Entry> entries) {}

    private final Peer peer;
    private Optional<OnlyPeer> translated = Optional.empty();
    private Optional<OwnershipReport> ownershipReport = Optional.empty();
    private Map<GroupName, OwnershipReport.Entry> entries = NOTHING;
    private List<OwnershipReport.Entry> handovers = List.of();
    private Votes votes = new Votes(0, 0, NOTHING);
    private long incarnation;

    /** Set by each report that acknowledges this generation of this node; cleared by any other. */
    private boolean informed;

    /**
     * Set once its reports cannot be late or replayed; cleared whenever its report is discarded.
     */
    private boolean believed;

    private Moment reportingSince = Moment.NEVER;

    /** Set by its shutdown notice; cleared when a newer generation becomes known. */
    private boolean left;

    /** Set by confirmed fencing; cleared when its heartbeats resume, here or on another node. */
    private boolean off;

    private Generation offUpTo = Generation.UNKNOWN;

    /**
     * Derived by the fencing rules in each step: it is dead, and blocks takeover until it is off.
     */
    private boolean awaitsFence;

    /** Derived in each step: it is dead, but the tie-breaker does not allow a takeover yet. */
    private boolean awaitsTiebreak;

    /** Derived by the fencing rules in each step; see {@link #fenceable()}. */
    private boolean fenceable;

    /** Derived by {@link #settleAbstention}: a group can be taken without its vote. */
    private boolean abstains;

    private String haresources = NO_CHECKSUM;
    private Optional<Report> relayed = Optional.empty();
    private Generation knownOtherwise = Generation.UNKNOWN;

    /** Set by an active heartbeat without a report; cleared by a report or a new generation. */
    private boolean plain;

    private long reportSequence;
    private long acknowledged;
    private Moment acknowledgedAt = Moment.LONG_AGO;
    private Policy policy;
    private Duration voteTimeout;

    /** Set by the first report of any generation of the peer, and never cleared. */
    private boolean voteTimeoutAdvertised;

    PeerOwnershipState(Peer peer, Policy policy, Duration voteTimeout) {
        this.peer = peer;
        this.policy = policy;
        this.voteTimeout = voteTimeout;
    }

    void setPolicy(Policy changed) {
        policy = changed;
    }

    @Override
    public Peer peer() {
        return peer;
    }

    /** Marks a legacy peer: its groups come as a {@link LegacyPeerReport}, the rest from here. */
    public void translate(OnlyPeer heard) {
        translated = Optional.of(heard);
    }

    public boolean translated() {
        return translated.isPresent();
    }

    public OnlyPeer asOnlyPeer() {
        return translated.orElse(this);
    }

    public Summary summary(Moment now) {
        return new Summary(
                peer.alive(),
                informed,
                believed,
                ready(),
                gone(now),
                left,
                off,
                awaitsFence,
                awaitsTiebreak,
                abstains,
                plain,
                voteTimeout,
                peer.health());
    }

    /** Whether the peer is alive and its report acknowledges this generation of this node. */
    public boolean informed() {
        return informed && peer.alive();
    }

    /** Whether the peer is alive, and has neither shut down nor been fenced. */
    public boolean present() {
        return peer.alive() && !left && !off;
    }

    /**
     * Its daemon has not reported what runs there, and it has not been fenced or waited out. So any
     * resource may be active there, under any haresources. A Heartbeat 3 never reports its file.
     */
    boolean unreported(Moment now) {
        return (translated() ? peer.dead() : !believed && !plain) && !gone(now);
    }

    /** Its present generation has been reporting for at least that long. */
    boolean reportsFor(Moment now, Duration time) {
        return !reportingSince.equals(Moment.NEVER) && now.reached(reportingSince.plus(time));
    }

    /** Whether taking a group requires this peer's vote when no majority decides. */
    boolean mustAgree() {
        return present() && !abstains;
    }

    /**
     * A peer that receives nothing from this node cannot vote. Its vote is not needed while it
     * reports that it cannot take anything itself.
     *
     * @param tiebreakerReached by this node, or there is none
     */
    void settleAbstention(Moment now, Generation ours, boolean tiebreakerReached) {
        abstains =
                tiebreakerReached
                        && !translated()
                        && present()
                        && deaf(now)
                        && (ownershipReport.filter(it -> !it.quorate()).isPresent()
                                || mustFenceUs(now, ours));
    }

    private boolean mustFenceUs(Moment now, Generation ours) {
        // An attempt that has already reset this machine may still be confirmed, until its timeout.
        boolean timedOut = policy.fence().filter(it -> peer.oneWayFor(now, it.limit())).isPresent();
        return peer.fence().silent().stream()
                .filter(it -> it.node().equals(policy.self()) && !it.off())
                .anyMatch(it -> timedOut || it.generation().equals(ours));
    }

    /** Whether the peer's report is current, and not a late or replayed heartbeat. */
    public boolean believed() {
        return believed;
    }

    /** Whether the peer is alive but not yet ready to take groups. */
    public boolean joins() {
        return present() && !ready();
    }

    @Override
    public boolean left() {
        return left;
    }

    @Override
    public boolean hasReported() {
        return informed;
    }

    @Override
    public boolean acknowledgedSince(Moment moment) {
        return acknowledgedAt.reached(moment);
    }

    @Override
    public Moment lastContactAt() {
        return acknowledgedAt;
    }

    @Override
    public boolean isHeartbeat4j() {
        return !plain;
    }

    /** Whether the peer is active but sends no ownership report, as Heartbeat 3 does. */
    @Override
    public boolean isHeartbeat3() {
        return plain;
    }

    /** Sets whether the peer blocks takeover until it is fenced; silence alone proves nothing. */
    public void awaitFence(boolean needed) {
        awaitsFence = needed;
    }

    public boolean awaitsFence() {
        return awaitsFence;
    }

    /** A majority decides, and some node can fence this peer: its silence frees nothing. */
    boolean fenceable() {
        return fenceable;
    }

    public void setFenceable(boolean deviceExists) {
        fenceable = deviceExists && policy.majorityDecides();
    }

    /**
     * Whether the peer is silent here, and has neither reported everything stopped nor been fenced.
     */
    private boolean unclean() {
        return awaitsFence || (fenceable && peer.dead() && !off && !left && mayHold());
    }

    /** Restores the peer's generation as a previous daemon on this host stored it. */
    public void restore(Generation stored) {
        knownOtherwise = stored;
    }

    boolean hasAdvertisedVoteTimeout() {
        return voteTimeoutAdvertised;
    }

    /** For a peer without a report: sets its vote timeout. */
    public void assume(Duration timeout) {
        voteTimeout = timeout;
    }

    /** For a peer without a report: records that it holds nothing. */
    public void assumeIdle() {
        believed = true;
    }

    /** The peer's newest known generation. */
    public Generation generation() {
        return knownOtherwise.compareTo(peer.generation()) > 0 ? knownOtherwise : peer.generation();
    }

    /** Sets whether the peer blocks takeover because this node may be the isolated one. */
    public void awaitTiebreak(boolean undecided) {
        awaitsTiebreak = undecided;
    }

    /** Whether the peer was fenced and has sent no heartbeat since. */
    public boolean off() {
        return off;
    }

    /** The newest generation that is known to be off. */
    public Generation offUpTo() {
        return offUpTo;
    }

    /** Records that fencing or an operator has confirmed the end of all generations up to this. */
    public void confirmOff(Generation incarnation) {
        off = true;
        offUpTo = incarnation;
        awaitsFence = false;
        forgetReport();
    }

    /** The peer's heartbeats have resumed. */
    public void returned() {
        off = false;
    }

    /** Other nodes receive a newer generation, so the peer's fencing or shutdown is obsolete. */
    public void returnedElsewhere() {
        off = false;
        left = false;
    }

    /** Whether this peer last reported the node as fenced or shut down. */
    boolean reportsOff(NodeName node) {
        return peer.fence().silent().stream().anyMatch(it -> it.off() && it.node().equals(node));
    }

    /** Whether the peer requests fencing because one of its resources failed to stop. */
    public boolean requestsFencing() {
        return peer.alive() && peer.fence().requestsFencing();
    }

    @Override
    public boolean mayHold() {
        return !believed || holdsAny() || peer.admin().filter(AdminReport::unprobed).isPresent();
    }

    private boolean holdsAny() {
        return haresources.equals(Holder.UNDEFINED)
                || entries.values().stream().anyMatch(entry -> entry.stance().holdsVotes());
    }

    /** See {@link Holder#haresources}. */
    String haresources() {
        return haresources;
    }

    /** It may run resources that the file with this checksum assigns to other groups. */
    boolean holdsByOtherFile(String checksum) {
        boolean same = haresources.equals(checksum) && !checksum.equals(Holder.UNDEFINED);
        return !same
                && !haresources.equals(NO_CHECKSUM)
                && !checksum.equals(NO_CHECKSUM)
                && holdsAny();
    }

    /**
     * Records the configuration of its newest heartbeat.
     *
     * @param readable this node could tell which groups the heartbeat reports on
     */
    public void applyDigest(ConfigDigest files, boolean readable) {
        boolean reloading = files.held().filter(held -> !held.runs().isEmpty()).isPresent();
        haresources =
                reloading || !readable
                        ? Holder.UNDEFINED
                        : files.sums().getOrDefault(ConfigDigest.GROUPS, NO_CHECKSUM);
    }

    /** From its last heartbeat; absent from an earlier release. */
    Optional<Connectivity> connectivity() {
        return ownershipReport.flatMap(OwnershipReport::connectivity);
    }

    /** It receives heartbeats from this node, but none from that one. */
    public boolean misses(NodeName node) {
        return informed()
                && ownershipReport.orElseThrow().echoes().size() < policy.nodes().size() - 1
                && ownershipReport.orElseThrow().echo(node).isEmpty();
    }

    /** Its newest report, for nodes that do not receive its heartbeats. */
    Optional<Report> report() {
        if (!believed || relayed.isPresent()) {
            return relayed.filter(_ -> believed);
        }
        List<OwnershipReport.Entry> claims =
                entries.values().stream()
                        .filter(it -> it.stance().holdsVotes())
                        .map(
                                it ->
                                        new OwnershipReport.Entry(
                                                it.group(),
                                                it.stance(),
                                                Optional.empty(),
                                                Optional.empty()))
                        .toList();
        return Optional.of(
                new Report(name(), peer.generation(), reportSequence, haresources, claims));
    }

    /** Accepts a newer report of this peer from another node; returns the groups it changes. */
    Collection<GroupName> relayed(Moment now, Report report) {
        boolean ended =
                (off || left) && report.generation().compareTo(off ? offUpTo : generation()) <= 0;
        boolean newer =
                peer.isNewer(report.generation(), report.beat())
                        && relayed.map(it -> report.follows(it.generation(), it.beat()))
                                .orElse(true);
        if (!fenceable || !peer.dead() || ended || !newer) {
            return List.of();
        }
        returnedElsewhere();
        relayed = Optional.of(report);
        haresources = report.haresources();
        believed |= keepsReporting(now);
        if (believed || report.generation().compareTo(knownOtherwise) > 0) {
            knownOtherwise = report.generation();
        }
        Map<GroupName, OwnershipReport.Entry> before = entries;
        keep(report.claims());
        return OwnershipReport.differences(before, entries);
    }

    /** This peer's fencing entry for a node that it does not reach. */
    public Optional<FencingState.Silent> silent(NodeName node) {
        return informed()
                ? peer.fence().silent().stream().filter(it -> it.node().equals(node)).findFirst()
                : Optional.empty();
    }

    /** Whether the peer can be assumed to run nothing, regardless of any votes. */
    public boolean gone(Moment now) {
        boolean silent = peer.dead() && now.reached(peer.lastStatus().plus(voteTimeout()));
        return left || off || (silent && !unclean() && !awaitsTiebreak);
    }

    /** Whether the peer is dead and will be {@link #gone} once its vote timeout has passed. */
    public boolean missed(Moment now) {
        return peer.dead() && !unclean() && !awaitsTiebreak && !gone(now);
    }

    /** When {@link #gone} becomes true by silence alone. */
    public Moment goneAt() {
        return left || off || unclean() || awaitsTiebreak
                ? Moment.NEVER
                : peer.lastStatus().plus(voteTimeout());
    }

    /** Starts a new peer generation: its earlier reports are void, but votes for it remain. */
    public void beginGeneration() {
        forgetReport();
        incarnation++;
        left = false;
        off = false;
        plain = false;
        reportSequence = 0;
        acknowledged = 0;
    }

    public void leave() {
        left = true;
        forgetReport();
    }

    private void forgetReport() {
        relayed = Optional.empty();
        abstains = false;
        ownershipReport = Optional.empty();
        entries = NOTHING;
        handovers = List.of();
        informed = false;
        believed = false;
        reportingSince = Moment.NEVER;
    }

    public void markHeartbeat3() {
        plain = true;
    }

    /** Applies a report unless a newer one is known; returns the groups that it changes. */
    public Collection<GroupName> applyReport(
            long sequence, OwnershipReport incoming, NodeName self, Transmitter we) {
        if (sequence <= reportSequence || left || off) {
            return List.of();
        }
        reportSequence = sequence;
        plain = false;
        Collection<GroupName> news = List.of();
        if (ownershipReport.isEmpty()
                || relayed.isPresent()
                || !incoming.entries().equals(ownershipReport.get().entries())) {
            Map<GroupName, OwnershipReport.Entry> before = entries;
            keep(incoming.entries());
            news = OwnershipReport.differences(before, entries);
        }
        ownershipReport = Optional.of(incoming);
        relayed = Optional.empty();
        voteTimeout = incoming.voteTimeout();
        voteTimeoutAdvertised = true;
        Optional<OwnershipReport.Echo> echo =
                incoming.echo(self).filter(it -> it.generation().equals(we.generation()));
        informed = echo.isPresent();
        believed |= keepsReporting(peer.lastStatus()) || informed;
        peer.setReceivesUs(peer.lastStatus(), informed);
        if (informed) {
            acknowledged = echo.get().beat();
            Moment at = we.beatAt(acknowledged);
            acknowledgedAt =
                    at.equals(Moment.NEVER) ? acknowledgedAt : Moment.later(acknowledgedAt, at);
        }
        // Until a restarted peer has received a heartbeat, its earlier votes stand or expire.
        if (acknowledged > 0 || informed) {
            votes = new Votes(incarnation, acknowledged, informed ? entries : NOTHING);
        }
        return news;
    }

    /** Applies a translated report. Its votes hold for this step; a dead peer's entries remain. */
    public void applyReport(Moment now, LegacyPeerReport incoming) {
        if (off || !peer.alive()) {
            return;
        }
        left = incoming.left();
        voteTimeout = peer.health().tiebreakWait().orElse(VoteLease.waitOf(policy));
        keep(incoming.entries());
        ownershipReport =
                Optional.of(
                        new OwnershipReport(
                                incoming.ready(),
                                /* quorate= */ true,
                                voteTimeout,
                                List.of(),
                                incoming.entries()));
        informed = incoming.informed();
        believed = !entries.isEmpty();
        acknowledgedAt = now;
        votes = new Votes(incarnation, Long.MAX_VALUE, informed ? entries : NOTHING);
    }

    private void keep(List<OwnershipReport.Entry> incoming) {
        entries = new LinkedHashMap<>();
        incoming.forEach(entry -> entries.putIfAbsent(entry.group(), entry));
        handovers = entries.values().stream().filter(it -> it.handover().isPresent()).toList();
    }

    /** A counter that increases with each new generation of the peer. */
    public long incarnation() {
        return incarnation;
    }

    /**
     * Whether this peer has voted for the node, which can rely on the vote for a while even if this
     * peer fails.
     *
     * @param since the vote must acknowledge at least this local heartbeat
     * @param minIncarnation the vote must come from this generation of the peer or a later one
     */
    public boolean hasVoted(GroupName group, NodeName node, long since, long minIncarnation) {
        OwnershipReport.Entry entry = votes.entries().get(group);
        return entry != null
                && votes.acknowledged() >= since
                && votes.incarnation() >= minIncarnation
                && entry.vote().equals(Optional.of(node));
    }

    /**
     * A delayed heartbeat may be the first that this generation receives. So a peer's report counts
     * once it acknowledges this node, or once the peer has kept reporting for a vote timeout.
     */
    private boolean keepsReporting(Moment heardAt) {
        reportingSince = Moment.earlier(reportingSince, heardAt);
        return heardAt.reached(reportingSince.plus(voteTimeout()));
    }

    /** Discounts the reports so far, because a recording can play for any length of time. */
    public void restartReportingPeriod() {
        reportingSince = Moment.NEVER;
    }

    /**
     * The silence after which the peer has stopped its groups and its virtual IPs may be probed.
     */
    public Duration voteTimeout() {
        // If ownership does not depend on vote leases, it is enough that the peer is dead.
        boolean applyReport = VoteLease.counts(policy) || !peer.known();
        return Durations.longer(
                peer.addressesGone(policy).orElse(Duration.ZERO),
                applyReport ? voteTimeout : peer.deadtime());
    }

    /** The sequence number of the newest local heartbeat that the peer has acknowledged. */
    public long acknowledged() {
        return acknowledged;
    }

    /** When the newest acknowledged local heartbeat was sent. */
    Moment acknowledgedAt() {
        return acknowledgedAt;
    }

    /**
     * The peer's reported stance, valid until it is gone, even if it does not receive this node.
     */
    public Stance stance(Moment now, GroupName group) {
        OwnershipReport.Entry entry = entries.get(group);
        return entry == null || gone(now) ? Stance.IDLE : entry.stance();
    }

    /** Whether the peer may be running the group; one that has not reported may run anything. */
    public boolean mayRun(Moment now, GroupName group) {
        // Without majority voting, it may have taken anything since its last report.
        boolean open = !policy.majorityDecides() && peer.dead() && !gone(now);
        // A restart voids its report, but stops none of its resources.
        boolean restarted = voteTimeoutAdvertised && ownershipReport.isEmpty() && !gone(now);
        if (open || (!believed && (restarted || unclean() || present()))) {
            return true;
        }
        Stance stance = stance(now, group);
        return awaitsFence ? stance.holdsVotes() : stance.occupies();
    }

    public Optional<NodeName> vote(GroupName group) {
        return entry(group).flatMap(OwnershipReport.Entry::vote);
    }

    /** Clears the peer's recent start failure, because the peer requests the group itself. */
    public void wants(GroupName group) {
        OwnershipReport.Entry last = entries.get(group);
        if (last != null && last.stance() == Stance.UNFIT) {
            entries.put(
                    group,
                    new OwnershipReport.Entry(group, Stance.IDLE, last.vote(), last.handover()));
        }
    }

    /** The groups that the peer last reported running or stopping. */
    public List<GroupName> occupied() {
        return entries.values().stream()
                .filter(entry -> entry.stance().occupies())
                .map(OwnershipReport.Entry::group)
                .toList();
    }

    /** Whether a current report says that the peer runs or is stopping the group. */
    boolean hasTaken(Moment now, GroupName group) {
        return believed && stance(now, group).occupies();
    }

    /** It reports no heartbeats from this node, for too long to be a network delay. */
    boolean deaf(Moment now) {
        return believed && peer.oneWayFor(now, policy.timing().keepalives(Peer.RECONNECT_BEATS));
    }

    public boolean handsOver() {
        return !handovers.isEmpty();
    }

    public Optional<OwnershipReport.Handover> handover(GroupName group) {
        return entry(group).flatMap(OwnershipReport.Entry::handover);
    }

    /** The groups that the peer is handing over to the node. */
    List<GroupName> handedTo(NodeName node) {
        return informed()
                ? handovers.stream()
                        .filter(entry -> entry.handover().orElseThrow().to().equals(node))
                        .map(OwnershipReport.Entry::group)
                        .toList()
                : List.of();
    }

    private Optional<OwnershipReport.Entry> entry(GroupName group) {
        return informed() ? Optional.ofNullable(entries.get(group)) : Optional.empty();
    }

    public Optional<OwnershipReport> ownershipReport() {
        return informed() ? ownershipReport : Optional.empty();
    }

    /** Whether the peer reports that it takes groups and has quorum. */
    public boolean ready() {
        return unready().isEmpty();
    }

    /** Why the peer would not take a group: a predicate, as in "bob is dead". */
    public Optional<String> unready() {
        if (!informed()) {
            return Optional.of(
                    peer.dead() || off ? "is dead" : left ? "has shut down" : noReportReason());
        }
        return unready(
                ownershipReport.orElseThrow().ready(), ownershipReport.orElseThrow().quorate());
    }

    private String noReportReason() {
        if (!peer.alive()) {
            return "has sent no heartbeat yet";
        }
        return translated()
                ? "has not reported its resources"
                : "receives no heartbeats from this node";
    }

    /** The same predicate for any node with these flags. */
    public static Optional<String> unready(boolean ready, boolean quorate) {
        return ready && quorate
                ? Optional.empty()
                : Optional.of(ready ? "has no quorum" : "is starting or stopping");
    }
}
