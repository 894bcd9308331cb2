package heartbeat4j.core.ownership;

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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** What a peer has reported about each group, and whether it receives this node's heartbeats. */
final class PeerOwnershipState implements OnlyPeer {
    private static final Map<GroupName, OwnershipReport.Word> NOTHING = new LinkedHashMap<>();

    /** In place of the haresources checksum of a peer that has not sent one. */
    private static final String NO_CHECKSUM = "-";

    /** The part of the peer's state that affects all groups, for change detection. */
    record Standing(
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
            Duration patience,
            HealthReport fitness) {}

    /**
     * The peer's last reported votes; they stay valid after it shuts down or falls silent.
     *
     * @param life the peer's generation, counted from the first one seen
     * @param heardBeat the newest local heartbeat that it had acknowledged
     */
    private record Votes(long life, long heardBeat, Map<GroupName, OwnershipReport.Word> words) {}

    private final Peer peer;
    private Optional<OnlyPeer> translated = Optional.empty();
    private Optional<OwnershipReport> voice = Optional.empty();
    private Map<GroupName, OwnershipReport.Word> words = NOTHING;
    private List<OwnershipReport.Word> handings = List.of();
    private Votes votes = new Votes(0, 0, NOTHING);
    private long life;
    private boolean informed;
    private boolean believed;
    private Moment speaksSince = Moment.NEVER;
    private boolean left;
    private boolean off;
    private Generation offUpTo = Generation.UNKNOWN;
    private boolean awaitsFence;
    private boolean awaitsTiebreak;
    private boolean fenceable;
    private boolean abstains;
    private String haresources = NO_CHECKSUM;
    private Optional<Report> relayed = Optional.empty();
    private Generation knownOtherwise = Generation.UNKNOWN;
    private boolean plain;
    private long toldBy;
    private long heardBeat;
    private Moment heardUsAt = Moment.LONG_AGO;
    private Policy policy;
    private Duration patience;

    PeerOwnershipState(Peer peer, Policy policy, Duration patience) {
        this.peer = peer;
        this.policy = policy;
        this.patience = patience;
    }

    void setPolicy(Policy changed) {
        policy = changed;
    }

    @Override
    public Peer peer() {
        return peer;
    }

    /** Marks a legacy peer: its groups come as a {@link LegacyPeerReport}, the rest from here. */
    void translate(OnlyPeer heard) {
        translated = Optional.of(heard);
    }

    boolean translated() {
        return translated.isPresent();
    }

    OnlyPeer asHeard() {
        return translated.orElse(this);
    }

    Standing standing(Moment now) {
        return new Standing(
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
                patience,
                peer.fitness());
    }

    /** Whether the peer is alive and its report acknowledges this generation of this node. */
    boolean informed() {
        return informed && peer.alive();
    }

    /** Whether the peer is alive, and has neither shut down nor been fenced. */
    boolean present() {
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
        return !speaksSince.equals(Moment.NEVER) && now.reached(speaksSince.plus(time));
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
                        && (voice.filter(it -> !it.quorate()).isPresent()
                                || mustFenceUs(now, ours));
    }

    private boolean mustFenceUs(Moment now, Generation ours) {
        // An attempt that has already reset this machine may still be confirmed, until its timeout.
        boolean timedOut = policy.fence().filter(it -> peer.deafFor(now, it.limit())).isPresent();
        return peer.fence().silent().stream()
                .filter(it -> it.node().equals(policy.self()) && !it.off())
                .anyMatch(it -> timedOut || it.generation().equals(ours));
    }

    /** Whether the peer's report is current, and not a late or replayed heartbeat. */
    boolean believed() {
        return believed;
    }

    /** Whether the peer is alive but not yet ready to take groups. */
    boolean joins() {
        return present() && !ready();
    }

    @Override
    public boolean left() {
        return left;
    }

    @Override
    public boolean hasTold() {
        return informed;
    }

    @Override
    public boolean heardUsSince(Moment moment) {
        return heardUsAt.reached(moment);
    }

    @Override
    public Moment inTouchAt() {
        return heardUsAt;
    }

    @Override
    public boolean ours() {
        return !plain;
    }

    /** Whether the peer is active but sends no ownership report, as Heartbeat 3 does. */
    @Override
    public boolean plain() {
        return plain;
    }

    /** Sets whether the peer blocks takeover until it is fenced; silence alone proves nothing. */
    void awaitFence(boolean needed) {
        awaitsFence = needed;
    }

    boolean awaitsFence() {
        return awaitsFence;
    }

    /** A majority decides, and some node can fence this peer: its silence frees nothing. */
    boolean fenceable() {
        return fenceable;
    }

    void setFenceable(boolean deviceExists) {
        fenceable = deviceExists && policy.majorityDecides();
    }

    /**
     * Whether the peer is silent here, and has neither reported everything stopped nor been fenced.
     */
    private boolean unclean() {
        return awaitsFence || (fenceable && peer.dead() && !off && !left && mayHold());
    }

    /** Restores the peer's generation as a previous daemon on this host stored it. */
    void restore(Generation stored) {
        knownOtherwise = stored;
    }

    /** The peer's newest known generation. */
    Generation generation() {
        return knownOtherwise.compareTo(peer.generation()) > 0 ? knownOtherwise : peer.generation();
    }

    /** Sets whether the peer blocks takeover because this node may be the isolated one. */
    void awaitTiebreak(boolean undecided) {
        awaitsTiebreak = undecided;
    }

    /** Whether the peer was fenced and has sent no heartbeat since. */
    boolean off() {
        return off;
    }

    /** The newest generation that is known to be off. */
    Generation offUpTo() {
        return offUpTo;
    }

    /** Records that fencing or an operator has confirmed the end of all generations up to this. */
    void confirmOff(Generation life) {
        off = true;
        offUpTo = life;
        awaitsFence = false;
        forgetWords();
    }

    /** The peer's heartbeats have resumed. */
    void returned() {
        off = false;
    }

    /** Other nodes receive a newer generation, so the peer's fencing or shutdown is obsolete. */
    void returnedElsewhere() {
        off = false;
        left = false;
    }

    /** Whether this peer last reported the node as fenced or shut down. */
    boolean callsOff(NodeName node) {
        return peer.fence().silent().stream().anyMatch(it -> it.off() && it.node().equals(node));
    }

    /** Whether the peer requests fencing because one of its resources failed to stop. */
    boolean asksForFence() {
        return peer.alive() && peer.fence().me();
    }

    @Override
    public boolean mayHold() {
        return !believed || holdsAny() || peer.admin().filter(AdminReport::unprobed).isPresent();
    }

    private boolean holdsAny() {
        return haresources.equals(Holder.UNDEFINED)
                || words.values().stream().anyMatch(word -> word.stance().inTheRace());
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
    void toldFiles(ConfigDigest files, boolean readable) {
        boolean reloading = files.held().filter(held -> !held.runs().isEmpty()).isPresent();
        haresources =
                reloading || !readable
                        ? Holder.UNDEFINED
                        : files.sums().getOrDefault(ConfigDigest.GROUPS, NO_CHECKSUM);
    }

    /** From its last heartbeat; absent from an earlier release. */
    Optional<Connectivity> connectivity() {
        return voice.flatMap(OwnershipReport::connectivity);
    }

    /** It receives heartbeats from this node, but none from that one. */
    boolean misses(NodeName node) {
        return informed()
                && voice.orElseThrow().heard().size() < policy.nodes().size() - 1
                && voice.orElseThrow().echo(node).isEmpty();
    }

    /** Its newest report, for nodes that do not receive its heartbeats. */
    Optional<Report> report() {
        if (!believed || relayed.isPresent()) {
            return relayed.filter(_ -> believed);
        }
        List<OwnershipReport.Word> claims =
                words.values().stream()
                        .filter(it -> it.stance().inTheRace())
                        .map(
                                it ->
                                        new OwnershipReport.Word(
                                                it.group(),
                                                it.stance(),
                                                Optional.empty(),
                                                Optional.empty()))
                        .toList();
        return Optional.of(new Report(name(), peer.generation(), toldBy, haresources, claims));
    }

    /** Accepts a newer report of this peer from another node; returns the groups it changes. */
    Collection<GroupName> relayed(Moment now, Report report) {
        boolean ended =
                (off || left) && report.generation().compareTo(off ? offUpTo : generation()) <= 0;
        boolean newer =
                peer.isNews(report.generation(), report.beat())
                        && relayed.map(it -> report.follows(it.generation(), it.beat()))
                                .orElse(true);
        if (!fenceable || !peer.dead() || ended || !newer) {
            return List.of();
        }
        returnedElsewhere();
        relayed = Optional.of(report);
        haresources = report.haresources();
        believed |= speaksOn(now);
        if (believed || report.generation().compareTo(knownOtherwise) > 0) {
            knownOtherwise = report.generation();
        }
        Map<GroupName, OwnershipReport.Word> before = words;
        keep(report.claims());
        return differences(before, words);
    }

    /** This peer's fencing entry for a node that it does not reach. */
    Optional<FencingState.Silent> silent(NodeName node) {
        return informed()
                ? peer.fence().silent().stream().filter(it -> it.node().equals(node)).findFirst()
                : Optional.empty();
    }

    /** Whether the peer can be assumed to run nothing, regardless of any votes. */
    boolean gone(Moment now) {
        boolean silent = peer.dead() && now.reached(peer.lastStatus().plus(patience()));
        return left || off || (silent && !unclean() && !awaitsTiebreak);
    }

    /** Whether the peer is dead and will be {@link #gone} once its vote timeout has passed. */
    boolean missed(Moment now) {
        return peer.dead() && !unclean() && !awaitsTiebreak && !gone(now);
    }

    /** When {@link #gone} becomes true by silence alone. */
    Moment goneAt() {
        return left || off || unclean() || awaitsTiebreak
                ? Moment.NEVER
                : peer.lastStatus().plus(patience());
    }

    /** Starts a new peer generation: its earlier reports are void, but votes for it remain. */
    void beginLife() {
        forgetWords();
        life++;
        left = false;
        off = false;
        plain = false;
        toldBy = 0;
        heardBeat = 0;
    }

    void leave() {
        left = true;
        forgetWords();
    }

    private void forgetWords() {
        relayed = Optional.empty();
        abstains = false;
        voice = Optional.empty();
        words = NOTHING;
        handings = List.of();
        informed = false;
        believed = false;
        speaksSince = Moment.NEVER;
    }

    void heardPlain() {
        plain = true;
    }

    /** Applies a report unless a newer one is known; returns the groups that it changes. */
    Collection<GroupName> told(long sequence, OwnershipReport said, NodeName self, Transmitter we) {
        if (sequence <= toldBy || left || off) {
            return List.of();
        }
        toldBy = sequence;
        plain = false;
        Collection<GroupName> news = List.of();
        if (voice.isEmpty() || relayed.isPresent() || !said.words().equals(voice.get().words())) {
            Map<GroupName, OwnershipReport.Word> before = words;
            keep(said.words());
            news = differences(before, words);
        }
        voice = Optional.of(said);
        relayed = Optional.empty();
        patience = said.patience();
        Optional<OwnershipReport.Echo> echo =
                said.echo(self).filter(it -> it.generation().equals(we.generation()));
        informed = echo.isPresent();
        believed |= speaksOn(peer.lastStatus()) || informed;
        peer.hears(peer.lastStatus(), informed);
        if (informed) {
            heardBeat = echo.get().beat();
            Moment at = we.beatAt(heardBeat);
            heardUsAt = at.equals(Moment.NEVER) ? heardUsAt : Moment.later(heardUsAt, at);
        }
        votes = new Votes(life, heardBeat, informed ? words : NOTHING);
        return news;
    }

    /** Applies a translated report. Its votes hold for this step; a dead peer's entries remain. */
    void told(Moment now, LegacyPeerReport said) {
        if (off || !peer.alive()) {
            return;
        }
        left = said.left();
        patience = peer.fitness().patience().orElse(VoteLease.waitOf(policy));
        keep(said.words());
        voice =
                Optional.of(
                        new OwnershipReport(said.ready(), true, patience, List.of(), said.words()));
        informed = said.informed();
        believed = !words.isEmpty();
        heardUsAt = now;
        votes = new Votes(life, Long.MAX_VALUE, informed ? words : NOTHING);
    }

    private void keep(List<OwnershipReport.Word> said) {
        words = new LinkedHashMap<>();
        said.forEach(word -> words.putIfAbsent(word.group(), word));
        handings = words.values().stream().filter(it -> it.handing().isPresent()).toList();
    }

    private static Collection<GroupName> differences(
            Map<GroupName, OwnershipReport.Word> before,
            Map<GroupName, OwnershipReport.Word> after) {
        Set<GroupName> groups = new LinkedHashSet<>(before.keySet());
        groups.addAll(after.keySet());
        groups.removeIf(group -> Objects.equals(before.get(group), after.get(group)));
        return groups;
    }

    /** A counter that increases with each new generation of the peer. */
    long life() {
        return life;
    }

    /**
     * Whether this peer has voted for the node, which can rely on the vote for a while even if this
     * peer fails.
     *
     * @param since the vote must acknowledge at least this local heartbeat
     * @param inLife the vote must come from this generation of the peer or a later one
     */
    boolean promised(GroupName group, NodeName node, long since, long inLife) {
        OwnershipReport.Word word = votes.words().get(group);
        return word != null
                && votes.heardBeat() >= since
                && votes.life() >= inLife
                && word.vote().equals(Optional.of(node));
    }

    /**
     * A delayed heartbeat may be the first that this generation receives. So a peer's report counts
     * once it acknowledges this node, or once the peer has kept reporting for a vote timeout.
     */
    private boolean speaksOn(Moment heardAt) {
        speaksSince = Moment.earlier(speaksSince, heardAt);
        return heardAt.reached(speaksSince.plus(patience()));
    }

    /**
     * The silence after which the peer has stopped its groups and its virtual IPs may be probed.
     */
    Duration patience() {
        // If ownership does not depend on vote leases, it is enough that the peer is dead.
        boolean told = VoteLease.counts(policy) || !peer.known();
        return Durations.longer(
                peer.addressesGone(policy).orElse(Duration.ZERO),
                told ? patience : peer.deadtime());
    }

    /** The sequence number of the newest local heartbeat that the peer has acknowledged. */
    long heardBeat() {
        return heardBeat;
    }

    /** When the newest acknowledged local heartbeat was sent. */
    Moment heardUsAt() {
        return heardUsAt;
    }

    /**
     * The peer's reported stance, valid until it is gone, even if it does not receive this node.
     */
    Stance stance(Moment now, GroupName group) {
        OwnershipReport.Word word = words.get(group);
        return word == null || gone(now) ? Stance.IDLE : word.stance();
    }

    /** Whether the peer may be running the group; one that has not reported may run anything. */
    boolean mayRun(Moment now, GroupName group) {
        // Without majority voting, it may have taken anything since its last report.
        boolean open = !policy.majorityDecides() && peer.dead() && !gone(now);
        if (open || (!believed && (unclean() || present()))) {
            return true;
        }
        Stance stance = stance(now, group);
        return awaitsFence ? stance.inTheRace() : stance.occupies();
    }

    Optional<NodeName> vote(GroupName group) {
        return word(group).flatMap(OwnershipReport.Word::vote);
    }

    /** Clears the peer's recent start failure, because the peer requests the group itself. */
    void wants(GroupName group) {
        OwnershipReport.Word last = words.get(group);
        if (last != null && last.stance() == Stance.UNFIT) {
            words.put(
                    group,
                    new OwnershipReport.Word(group, Stance.IDLE, last.vote(), last.handing()));
        }
    }

    /** The groups that the peer last reported running or stopping. */
    List<GroupName> occupied() {
        return words.values().stream()
                .filter(word -> word.stance().occupies())
                .map(OwnershipReport.Word::group)
                .toList();
    }

    /** Whether a current report says that the peer runs or is stopping the group. */
    boolean hasTaken(Moment now, GroupName group) {
        return believed && stance(now, group).occupies();
    }

    /** It reports no heartbeats from this node, for too long to be a network delay. */
    boolean deaf(Moment now) {
        return believed && peer.deafFor(now, policy.timing().keepalives(Peer.DEAF_BEATS));
    }

    boolean handsOver() {
        return !handings.isEmpty();
    }

    Optional<OwnershipReport.Handing> handing(GroupName group) {
        return word(group).flatMap(OwnershipReport.Word::handing);
    }

    /** The groups that the peer is handing over to the node. */
    List<GroupName> handedTo(NodeName node) {
        return informed()
                ? handings.stream()
                        .filter(word -> word.handing().orElseThrow().to().equals(node))
                        .map(OwnershipReport.Word::group)
                        .toList()
                : List.of();
    }

    private Optional<OwnershipReport.Word> word(GroupName group) {
        return informed() ? Optional.ofNullable(words.get(group)) : Optional.empty();
    }

    Optional<OwnershipReport> voice() {
        return informed() ? voice : Optional.empty();
    }

    /** Whether the peer reports that it takes groups and has quorum. */
    boolean ready() {
        return unready().isEmpty();
    }

    /** Why the peer would not take a group: a predicate, as in "bob is dead". */
    Optional<String> unready() {
        if (!informed()) {
            return Optional.of(peer.dead() || off ? "is dead" : left ? "has shut down" : unheard());
        }
        return unready(voice.orElseThrow().ready(), voice.orElseThrow().quorate());
    }

    private String unheard() {
        if (!peer.alive()) {
            return "has sent no heartbeat yet";
        }
        return translated()
                ? "has not reported its resources"
                : "receives no heartbeats from this node";
    }

    /** The same predicate for any node with these flags. */
    static Optional<String> unready(boolean ready, boolean quorate) {
        return ready && quorate
                ? Optional.empty()
                : Optional.of(ready ? "has no quorum" : "is starting or stopping");
    }
}
