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
import java.util.TreeMap;

/** What a peer has reported about each group, and whether it receives this node's heartbeats. */
public final class PeerOwnershipState implements OnlyPeer {
    private static final Map<GroupName, OwnershipReport.Entry> NO_ENTRIES = new LinkedHashMap<>();

    /** In place of the haresources checksum of a peer that has not sent one. */
    private static final String NO_CHECKSUM = "-";

    /** The part of the peer's state that affects all groups, for change detection. */
    public record Summary(
            boolean alive,
            boolean acknowledgesUs,
            boolean reportCurrent,
            boolean ready,
            boolean gone,
            boolean shutDown,
            boolean confirmedOff,
            boolean awaitsFence,
            boolean awaitsTiebreak,
            boolean abstains,
            boolean heartbeat3,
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
    private Optional<OnlyPeer> legacyPeer = Optional.empty();
    private Optional<OwnershipReport> ownershipReport = Optional.empty();
    private Map<GroupName, OwnershipReport.Entry> entries = NO_ENTRIES;
    private List<OwnershipReport.Entry> handovers = List.of();
    private List<GroupName> ownedBundles = List.of();
    private Votes votes = new Votes(0, 0, NO_ENTRIES);
    private long incarnation;

    /** For each node that its report acknowledges, when that acknowledgement last advanced. */
    private final Map<NodeName, Moment> echoAdvancedAt = new TreeMap<>();

    /** Set by each report that acknowledges this generation of this node; cleared by any other. */
    private boolean acknowledgesUs;

    /**
     * Set once its reports cannot be late or replayed; cleared whenever its report is discarded.
     */
    private boolean reportCurrent;

    private Moment reportingSince = Moment.NEVER;

    /** Set by its shutdown notice; cleared when a newer generation becomes known. */
    private boolean shutDown;

    /** Set by confirmed fencing; cleared when its heartbeats resume, here or on another node. */
    private boolean confirmedOff;

    private Generation offUpTo = Generation.UNKNOWN;
    private OffEvidence offEvidence = OffEvidence.PEER_REPORT;

    /**
     * Derived by the fencing rules in each step: it is dead, and blocks takeover until it is off.
     */
    private boolean awaitsFence;

    /** Derived in each step: it is dead, but the tie-breaker does not allow a takeover yet. */
    private boolean awaitsTiebreak;

    /** Derived by the fencing rules in each step; see {@link #isFenceable()}. */
    private boolean fenceable;

    /** Derived by {@link #updateAbstention}: a group can be taken without its vote. */
    private boolean abstains;

    private String haresourcesChecksum = NO_CHECKSUM;
    private Optional<Report> relayedReport = Optional.empty();
    private Generation storedOrRelayedGeneration = Generation.UNKNOWN;

    /** Set by an active heartbeat without a report; cleared by a report or a new generation. */
    private boolean heartbeat3;

    private long reportSequence;
    private long acknowledgedSequence;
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

    /**
     * Marks the peer as using Heartbeat 3's protocol. Its claims then arrive as a {@link
     * LegacyPeerReport}, and {@link #asOnlyPeer} returns the given state.
     */
    public void setLegacyPeer(OnlyPeer legacyState) {
        legacyPeer = Optional.of(legacyState);
    }

    public boolean usesLegacyProtocol() {
        return legacyPeer.isPresent();
    }

    public OnlyPeer asOnlyPeer() {
        return legacyPeer.orElse(this);
    }

    public Summary summaryForChangeDetection(Moment now) {
        return new Summary(
                peer.isAlive(),
                acknowledgesUs,
                reportCurrent,
                isReadyToOwnGroups(),
                isGone(now),
                shutDown,
                confirmedOff,
                awaitsFence,
                awaitsTiebreak,
                abstains,
                heartbeat3,
                voteTimeout,
                peer.healthReport());
    }

    /** Whether the peer is alive and its report acknowledges this generation of this node. */
    public boolean hasTwoWayContact() {
        return acknowledgesUs && peer.isAlive();
    }

    /** Whether the peer is alive, and has neither shut down nor been fenced. */
    public boolean isLiveMember() {
        return peer.isAlive() && !shutDown && !confirmedOff;
    }

    /**
     * Whether any resource may be active on the peer, under any haresources: it has sent no current
     * report and is not {@linkplain #isGone gone}. Heartbeat 3 never reports its file, so a legacy
     * peer counts only while it is dead.
     */
    boolean hasUnknownResources(Moment now) {
        return (usesLegacyProtocol() ? peer.isDead() : !reportCurrent && !heartbeat3)
                && !isGone(now);
    }

    /** Whether the peer's present generation has been reporting for at least that long. */
    boolean hasReportedFor(Moment now, Duration time) {
        return !reportingSince.equals(Moment.NEVER) && now.hasReached(reportingSince.plus(time));
    }

    /** Whether taking a group requires this peer's vote when no majority decides. */
    boolean isVoteRequired() {
        return isLiveMember() && !abstains;
    }

    /**
     * A peer that receives nothing from this node cannot vote. Its vote is not needed while it
     * reports that it cannot take anything itself.
     *
     * @param tiebreakerReached whether this node reaches the tie-breaker, or none is configured
     */
    void updateAbstention(Moment now, Generation ownGeneration, boolean tiebreakerReached) {
        abstains =
                tiebreakerReached
                        && !usesLegacyProtocol()
                        && isLiveMember()
                        && hasOneWayLink(now)
                        && (ownershipReport.filter(it -> !it.quorate()).isPresent()
                                || mustFenceUs(now, ownGeneration));
    }

    private boolean mustFenceUs(Moment now, Generation ownGeneration) {
        // An attempt that has already reset this machine may still be confirmed, until its timeout.
        boolean timedOut =
                policy.fenceDevice()
                        .filter(it -> peer.hasOneWayLinkFor(now, it.limit()))
                        .isPresent();
        return peer.fencingState().silent().stream()
                .filter(it -> it.node().equals(policy.self()) && !it.off())
                .anyMatch(it -> timedOut || it.generation().equals(ownGeneration));
    }

    /** Whether the peer's report is current, and not a late or replayed heartbeat. */
    public boolean isReportCurrent() {
        return reportCurrent;
    }

    /** Whether the peer is alive but not yet ready to take groups. */
    public boolean isJoining() {
        return isLiveMember() && !isReadyToOwnGroups();
    }

    @Override
    public boolean hasShutDown() {
        return shutDown;
    }

    @Override
    public boolean hasReportedToThisGeneration() {
        return acknowledgesUs;
    }

    @Override
    public boolean hasAcknowledgedSince(Moment moment) {
        return acknowledgedAt.hasReached(moment);
    }

    @Override
    public Moment lastContactAt() {
        return acknowledgedAt;
    }

    @Override
    public boolean isHeartbeat4j() {
        return !heartbeat3;
    }

    /** Whether the peer is active but sends no ownership report, as Heartbeat 3 does. */
    @Override
    public boolean isHeartbeat3() {
        return heartbeat3;
    }

    /** Sets whether the peer blocks takeover until it is fenced; silence alone proves nothing. */
    public void setAwaitsFence(boolean needed) {
        awaitsFence = needed;
    }

    public boolean awaitsFence() {
        return awaitsFence;
    }

    /**
     * Whether a majority is required and some node can fence this peer. If so, silence alone does
     * not release the peer's groups.
     */
    boolean isFenceable() {
        return fenceable;
    }

    public void setFenceable(boolean deviceExists) {
        fenceable = deviceExists && policy.requiresMajority();
    }

    /**
     * Whether the peer is silent here, and has neither reported everything stopped nor been fenced.
     */
    private boolean isUnclean() {
        return awaitsFence
                || (fenceable && peer.isDead() && !confirmedOff && !shutDown && mayHoldResources());
    }

    /** Restores the peer's generation as a previous daemon on this host stored it. */
    public void restoreGeneration(Generation stored) {
        storedOrRelayedGeneration = stored;
    }

    boolean hasAdvertisedVoteTimeout() {
        return voteTimeoutAdvertised;
    }

    /** For a peer without a report: sets its vote timeout. */
    public void assumeVoteTimeout(Duration timeout) {
        voteTimeout = timeout;
    }

    /** For a peer without a report: records that it holds nothing. */
    public void assumeIdle() {
        reportCurrent = true;
    }

    /** The peer's newest known generation. */
    public Generation newestKnownGeneration() {
        return storedOrRelayedGeneration.compareTo(peer.generation()) > 0
                ? storedOrRelayedGeneration
                : peer.generation();
    }

    /** Sets whether the peer blocks takeover because this node may be the isolated one. */
    public void setAwaitsTiebreak(boolean undecided) {
        awaitsTiebreak = undecided;
    }

    /** Whether the peer was confirmed off, and has sent no heartbeat since. */
    public boolean isConfirmedOff() {
        return confirmedOff;
    }

    /** The newest generation that is known to be off. */
    public Generation lastGenerationKnownOff() {
        return offUpTo;
    }

    /** Meaningful while the peer {@linkplain #isConfirmedOff is confirmed off}. */
    public OffEvidence offEvidence() {
        return offEvidence;
    }

    /** Records that all generations up to this one have ended. */
    public void confirmOff(Generation generation, OffEvidence evidence) {
        offEvidence = evidence;
        confirmedOff = true;
        offUpTo = generation;
        peer.stopAwaiting();
        awaitsFence = false;
        forgetReport();
    }

    /**
     * Discards the confirmation that the peer is off, because its heartbeats have resumed or a
     * newer generation is known.
     */
    public void clearConfirmedOff() {
        confirmedOff = false;
    }

    /** Other nodes receive a newer generation, so the peer's fencing or shutdown is obsolete. */
    public void onRestartedElsewhere() {
        confirmedOff = false;
        shutDown = false;
    }

    /** Whether this peer last reported the node as fenced or shut down. */
    boolean reportsNodeOff(NodeName node) {
        return peer.fencingState().silent().stream()
                .anyMatch(it -> it.off() && it.node().equals(node));
    }

    /** Whether the peer requests fencing because one of its resources failed to stop. */
    public boolean requestsFencing() {
        return peer.isAlive() && peer.fencingState().requestsFencing();
    }

    @Override
    public boolean mayHoldResources() {
        return !reportCurrent
                || claimsAnyGroup()
                || peer.adminReport().filter(AdminReport::hasUnprobedTargets).isPresent();
    }

    private boolean claimsAnyGroup() {
        return haresourcesChecksum.equals(Holder.UNDEFINED)
                || entries.values().stream().anyMatch(entry -> entry.stance().holdsVotes());
    }

    /** See {@link Holder#haresources}. */
    String haresourcesChecksum() {
        return haresourcesChecksum;
    }

    /**
     * Whether the peer may run resources that the haresources with this checksum assigns to other
     * groups.
     */
    boolean mayHoldUnderOtherConfig(String checksum) {
        boolean same = haresourcesChecksum.equals(checksum) && !checksum.equals(Holder.UNDEFINED);
        return !same
                && !haresourcesChecksum.equals(NO_CHECKSUM)
                && !checksum.equals(NO_CHECKSUM)
                && claimsAnyGroup();
    }

    /**
     * Records the configuration of its newest heartbeat.
     *
     * @param readable this node could tell which groups the heartbeat reports on
     */
    public void applyConfigDigest(ConfigDigest digest, boolean readable) {
        boolean reloading = digest.held().filter(held -> !held.runs().isEmpty()).isPresent();
        haresourcesChecksum =
                reloading || !readable
                        ? Holder.UNDEFINED
                        : digest.sums().getOrDefault(ConfigDigest.GROUPS, NO_CHECKSUM);
    }

    /** The connectivity in the peer's last heartbeat; earlier releases do not send it. */
    Optional<Connectivity> connectivity() {
        return ownershipReport.flatMap(OwnershipReport::connectivity);
    }

    /** Whether the peer receives heartbeats from this node, but none from the given node. */
    public boolean missesHeartbeatsOf(NodeName node) {
        return hasTwoWayContact()
                && ownershipReport.orElseThrow().echoes().size() < policy.nodes().size() - 1
                && ownershipReport.orElseThrow().findEcho(node).isEmpty();
    }

    /** Whether the peer has sent a report, even one that does not acknowledge this node. */
    public boolean hasReported() {
        return ownershipReport.isPresent();
    }

    /** When the peer last reported a new heartbeat of the node; empty if it receives none. */
    public Optional<Moment> lastReceptionOf(NodeName node) {
        return ownershipReport.flatMap(it -> it.findEcho(node)).map(_ -> echoAdvancedAt.get(node));
    }

    /** Its newest report, for nodes that do not receive its heartbeats. */
    Optional<Report> reportToRelay() {
        if (!reportCurrent || relayedReport.isPresent()) {
            return relayedReport.filter(_ -> reportCurrent);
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
                new Report(name(), peer.generation(), reportSequence, haresourcesChecksum, claims));
    }

    /** Accepts a newer report of this peer from another node; returns the groups it changes. */
    Collection<GroupName> applyRelayedReport(Moment now, Report report) {
        boolean ended =
                (confirmedOff || shutDown)
                        && report.generation()
                                        .compareTo(confirmedOff ? offUpTo : newestKnownGeneration())
                                <= 0;
        boolean newer =
                peer.isNewerHeartbeat(report.generation(), report.beat())
                        && relayedReport
                                .map(it -> report.isNewerThan(it.generation(), it.beat()))
                                .orElse(true);
        if (!fenceable || !peer.isDead() || ended || !newer) {
            return List.of();
        }
        onRestartedElsewhere();
        relayedReport = Optional.of(report);
        haresourcesChecksum = report.haresources();
        reportCurrent |= recordReportAndCheckPeriod(now);
        if (reportCurrent || report.generation().compareTo(storedOrRelayedGeneration) > 0) {
            storedOrRelayedGeneration = report.generation();
        }
        Map<GroupName, OwnershipReport.Entry> before = entries;
        setEntries(report.claims());
        return OwnershipReport.changedGroups(before, entries);
    }

    /** This peer's fencing entry for a node that it does not reach. */
    public Optional<FencingState.Silent> fencingEntryFor(NodeName node) {
        return hasTwoWayContact()
                ? peer.fencingState().silent().stream()
                        .filter(it -> it.node().equals(node))
                        .findFirst()
                : Optional.empty();
    }

    /** Whether the peer can be assumed to run nothing, regardless of any votes. */
    public boolean isGone(Moment now) {
        boolean silent =
                peer.isDead() && now.hasReached(peer.lastHeartbeatAt().plus(voteTimeout()));
        return shutDown || confirmedOff || (silent && !isUnclean() && !awaitsTiebreak);
    }

    /** Whether the peer is dead and will be {@link #isGone} once its vote timeout has passed. */
    public boolean isAwaitingVoteTimeout(Moment now) {
        return peer.isDead() && !isUnclean() && !awaitsTiebreak && !isGone(now);
    }

    /** When {@link #isGone} becomes true by silence alone. */
    public Moment goneAt() {
        return shutDown || confirmedOff || isUnclean() || awaitsTiebreak
                ? Moment.NEVER
                : peer.lastHeartbeatAt().plus(voteTimeout());
    }

    /** Starts a new peer generation: its earlier reports are void, but votes for it remain. */
    public void beginGeneration() {
        forgetReport();
        incarnation++;
        shutDown = false;
        confirmedOff = false;
        heartbeat3 = false;
        reportSequence = 0;
        acknowledgedSequence = 0;
    }

    public void recordShutdown() {
        shutDown = true;
        forgetReport();
    }

    private void forgetReport() {
        relayedReport = Optional.empty();
        abstains = false;
        ownershipReport = Optional.empty();
        entries = NO_ENTRIES;
        handovers = List.of();
        ownedBundles = List.of();
        acknowledgesUs = false;
        reportCurrent = false;
        reportingSince = Moment.NEVER;
    }

    public void markHeartbeat3() {
        heartbeat3 = true;
    }

    /** Applies a report unless a newer one is known; returns the groups that it changes. */
    public Collection<GroupName> applyReport(
            long sequence, OwnershipReport incoming, NodeName self, Transmitter transmitter) {
        if (sequence <= reportSequence || shutDown || confirmedOff) {
            return List.of();
        }
        reportSequence = sequence;
        heartbeat3 = false;
        Collection<GroupName> changedGroups = List.of();
        if (ownershipReport.isEmpty()
                || relayedReport.isPresent()
                || !incoming.entries().equals(ownershipReport.get().entries())) {
            Map<GroupName, OwnershipReport.Entry> before = entries;
            setEntries(incoming.entries());
            changedGroups = OwnershipReport.changedGroups(before, entries);
        }
        recordAdvancedEchoes(incoming);
        ownershipReport = Optional.of(incoming);
        relayedReport = Optional.empty();
        voteTimeout = incoming.voteTimeout();
        voteTimeoutAdvertised = true;
        Optional<OwnershipReport.Echo> echo =
                incoming.findEcho(self)
                        .filter(it -> it.generation().equals(transmitter.generation()));
        acknowledgesUs = echo.isPresent();
        reportCurrent |= recordReportAndCheckPeriod(peer.lastHeartbeatAt()) || acknowledgesUs;
        peer.setReceivesOurHeartbeats(peer.lastHeartbeatAt(), acknowledgesUs);
        if (acknowledgesUs) {
            acknowledgedSequence = echo.get().beat();
            Moment sentAt = transmitter.heartbeatSentAt(acknowledgedSequence);
            acknowledgedAt =
                    sentAt.equals(Moment.NEVER)
                            ? acknowledgedAt
                            : Moment.later(acknowledgedAt, sentAt);
        }
        // Until a restarted peer has received a heartbeat, its earlier votes stand or expire.
        if (acknowledgedSequence > 0 || acknowledgesUs) {
            votes =
                    new Votes(
                            incarnation,
                            acknowledgedSequence,
                            acknowledgesUs ? entries : NO_ENTRIES);
        }
        return changedGroups;
    }

    private void recordAdvancedEchoes(OwnershipReport incoming) {
        for (OwnershipReport.Echo echo : incoming.echoes()) {
            Optional<OwnershipReport.Echo> before =
                    ownershipReport.flatMap(it -> it.findEcho(echo.node()));
            boolean unchanged =
                    before.isPresent()
                            && before.get().beat() == echo.beat()
                            && before.get().generation().equals(echo.generation());
            if (!unchanged && policy.nodes().contains(echo.node())) {
                echoAdvancedAt.put(echo.node(), peer.lastHeartbeatAt());
            }
        }
    }

    /** Applies a translated report. Its votes hold for this step; a dead peer's entries remain. */
    public void applyReport(Moment now, LegacyPeerReport incoming) {
        if (confirmedOff || !peer.isAlive()) {
            return;
        }
        shutDown = incoming.shutDown();
        voteTimeout = peer.healthReport().tiebreakWait().orElse(VoteLease.timeoutOf(policy));
        setEntries(incoming.entries());
        ownershipReport =
                Optional.of(
                        new OwnershipReport(
                                incoming.ready(),
                                /* quorate= */ true,
                                voteTimeout,
                                List.of(),
                                incoming.entries()));
        acknowledgesUs = incoming.acknowledgesUs();
        reportCurrent = !entries.isEmpty();
        acknowledgedAt = now;
        votes = new Votes(incarnation, Long.MAX_VALUE, acknowledgesUs ? entries : NO_ENTRIES);
    }

    private void setEntries(List<OwnershipReport.Entry> incoming) {
        entries = new LinkedHashMap<>();
        incoming.forEach(entry -> entries.putIfAbsent(entry.group(), entry));
        handovers = entries.values().stream().filter(it -> it.handover().isPresent()).toList();
        ownedBundles =
                entries.values().stream()
                        .filter(it -> it.stance() == Stance.OWNING)
                        .map(OwnershipReport.Entry::group)
                        .toList();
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
    public boolean hasVotedFor(GroupName group, NodeName node, long since, long minIncarnation) {
        OwnershipReport.Entry entry = votes.entries().get(group);
        return entry != null
                && votes.acknowledged() >= since
                && votes.incarnation() >= minIncarnation
                && entry.vote().equals(Optional.of(node));
    }

    /**
     * Records the arrival of a report; returns true once the peer has been reporting for a vote
     * timeout. The first heartbeat that this generation receives may be a delayed one, so a report
     * that does not acknowledge this node counts only after that period.
     */
    private boolean recordReportAndCheckPeriod(Moment receivedAt) {
        reportingSince = Moment.earlier(reportingSince, receivedAt);
        return receivedAt.hasReached(reportingSince.plus(voteTimeout()));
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
        boolean usesVoteTimeout = VoteLease.isEnforced(policy) || !peer.wasSeenByAnyGeneration();
        return Durations.longer(
                peer.addressExpiryDelay(policy).orElse(Duration.ZERO),
                usesVoteTimeout ? voteTimeout : peer.deadtime());
    }

    /** The sequence number of the newest local heartbeat that the peer has acknowledged. */
    public long acknowledgedSequence() {
        return acknowledgedSequence;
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
        return entry == null || entry.stance() == Stance.IDLE || isGone(now)
                ? Stance.IDLE
                : entry.stance();
    }

    /** Whether the peer may be running the group; one that has not reported may run anything. */
    public boolean mayBeRunning(Moment now, GroupName group) {
        // Without majority voting, it may have taken anything since its last report.
        boolean mayHaveAcquired = !policy.requiresMajority() && peer.isDead() && !isGone(now);
        // A restart voids its report, but stops none of its resources.
        boolean restarted = voteTimeoutAdvertised && ownershipReport.isEmpty() && !isGone(now);
        if (mayHaveAcquired || (!reportCurrent && (restarted || isUnclean() || isLiveMember()))) {
            return true;
        }
        Stance stance = stance(now, group);
        return awaitsFence ? stance.holdsVotes() : stance.mayBeRunning();
    }

    public Optional<NodeName> reportedVote(GroupName group) {
        return entryIfInContact(group).flatMap(OwnershipReport.Entry::vote);
    }

    /** Clears the peer's recent start failure, because the peer requests the group itself. */
    public void clearStartFailure(GroupName group) {
        OwnershipReport.Entry last = entries.get(group);
        if (last != null && last.stance() == Stance.UNFIT) {
            entries.put(
                    group,
                    new OwnershipReport.Entry(group, Stance.IDLE, last.vote(), last.handover()));
        }
    }

    /** The bundles whose {@link #stance} is OWNING. */
    List<GroupName> ownedBundles(Moment now) {
        return isGone(now) ? List.of() : ownedBundles;
    }

    /** The groups that the peer last reported running or stopping. */
    public List<GroupName> heldBundles() {
        return entries.values().stream()
                .filter(entry -> entry.stance().mayBeRunning())
                .map(OwnershipReport.Entry::group)
                .toList();
    }

    /** Whether a current report says that the peer runs or is stopping the group. */
    boolean isKnownToHold(Moment now, GroupName group) {
        return reportCurrent && stance(now, group).mayBeRunning();
    }

    /**
     * Whether the peer has reported receiving no heartbeats from this node for too long to be a
     * network delay.
     */
    boolean hasOneWayLink(Moment now) {
        return reportCurrent
                && peer.hasOneWayLinkFor(
                        now, policy.timing().keepaliveIntervals(Peer.RECONNECT_BEATS));
    }

    public boolean hasHandovers() {
        return !handovers.isEmpty();
    }

    public Optional<OwnershipReport.Handover> reportedHandover(GroupName group) {
        return entryIfInContact(group).flatMap(OwnershipReport.Entry::handover);
    }

    /** The groups that the peer is handing over to the node. */
    List<GroupName> bundlesHandedTo(NodeName node) {
        return hasTwoWayContact()
                ? handovers.stream()
                        .filter(entry -> entry.handover().orElseThrow().to().equals(node))
                        .map(OwnershipReport.Entry::group)
                        .toList()
                : List.of();
    }

    private Optional<OwnershipReport.Entry> entryIfInContact(GroupName group) {
        return hasTwoWayContact() ? Optional.ofNullable(entries.get(group)) : Optional.empty();
    }

    public Optional<OwnershipReport> ownershipReport() {
        return hasTwoWayContact() ? ownershipReport : Optional.empty();
    }

    /** Whether the peer reports that it takes groups and has quorum. */
    public boolean isReadyToOwnGroups() {
        return notReadyReason().isEmpty();
    }

    /**
     * Why the peer would not take a group, as a phrase that follows its name, such as "is dead".
     */
    public Optional<String> notReadyReason() {
        if (!hasTwoWayContact()) {
            return Optional.of(
                    peer.isDead() || confirmedOff
                            ? "is dead"
                            : shutDown ? "has shut down" : noReportReason());
        }
        return notReadyReason(
                ownershipReport.orElseThrow().ready(), ownershipReport.orElseThrow().quorate());
    }

    private String noReportReason() {
        if (!peer.isAlive()) {
            return "has sent no heartbeat yet";
        }
        return usesLegacyProtocol()
                ? "has not reported its resources"
                : "receives no heartbeats from this node";
    }

    /** The same phrase for any node with these flags. */
    public static Optional<String> notReadyReason(boolean ready, boolean quorate) {
        return ready && quorate
                ? Optional.empty()
                : Optional.of(ready ? "has no quorum" : "is starting or stopping");
    }
}
