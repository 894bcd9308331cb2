package heartbeat4j.core.heartbeat3;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.StallDetector;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.message.OwnershipReport.Handover;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.voting.LegacyPeerReport;
import heartbeat4j.core.voting.Phase;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Votes on behalf of a peer that knows only local and foreign resource sets: for this node where
 * the peer's own rules will not take a set, and for the peer otherwise. All scopes are from this
 * node's viewpoint.
 */
final class LegacyVotes implements Standby.OwnershipOps {
    /** A Heartbeat 3 peer that is stable this long without its local groups will not take them. */
    private static final Duration ORPHAN_TIMEOUT = Duration.ofSeconds(10);

    private final LegacyResourceSets sides;
    private final ResourceTable resources;
    private final LegacyPeerState other;
    private final Heartbeat3Quirks quirks;
    private final Consumer<String> reporter;
    private Policy policy;
    private Moment now;
    private boolean stallFree;
    private Moment stalledAt;

    /** The peer has been stable once; later transitions do not make it ineligible. */
    private boolean peerJoined;

    private Moment orphanedSince = Moment.NEVER;

    /** The sets handed over to this node that the ownership protocol has not yet acquired. */
    private Holdings given = Holdings.NONE;

    /** The sets in a handover that an operator has moved here. */
    private Holdings manual = Holdings.NONE;

    LegacyVotes(
            Policy policy,
            LegacyResourceSets sides,
            ResourceTable resources,
            LegacyPeerState other,
            Heartbeat3Quirks quirks,
            Consumer<String> reporter,
            Moment now) {
        this.policy = policy;
        this.sides = sides;
        this.resources = resources;
        this.other = other;
        this.quirks = quirks;
        this.reporter = reporter;
        this.now = now;
        this.stalledAt = now;
    }

    void setPolicy(Policy changed) {
        policy = changed;
    }

    void beginStep(Moment moment, StallDetector pulse) {
        now = moment;
        stallFree = now.reached(pulse.detectFrom());
        stalledAt = stallFree ? stalledAt : now;
    }

    /** The peer has started, died or returned. */
    void forget() {
        peerJoined = false;
        given = Holdings.NONE;
        manual = Holdings.NONE;
        orphanedSince = Moment.NEVER;
    }

    /** Marks the sets of the coming handover that must stay here. */
    void expect(Holdings toStay) {
        manual = toStay;
    }

    Holdings mine() {
        return sides.kept().plus(given);
    }

    /**
     * Whether the peer's report acknowledges a heartbeat that is too recent for a takeover, and was
     * sent after this node's last stall.
     */
    private boolean current() {
        return stallFree
                && other.informed()
                && other.acknowledgesUs(now, policy.timing().deadtime())
                && other.acknowledgedSince(stalledAt);
    }

    /** Whether a joining node may rely on the peer's report. */
    boolean introduced() {
        return current() && other.reportReliable() && !other.outdated();
    }

    // ---- input to the ownership protocol ----

    /**
     * The ownership report that the peer would send now.
     *
     * @param joins this node was not stable before this step
     */
    LegacyPeerReport translate(Phase phase, boolean joins, Standby standby) {
        boolean idle = standby.idle();
        given = given.minus(sides.kept());
        if (other.absent()) {
            return new LegacyPeerReport(
                    /* informed= */ false, /* ready= */ false, other.gone(), List.of(), _ -> true);
        }
        if (quirks.groupwise()) {
            return groupwise(phase);
        }
        if (!(phase.decided() ? other.informed() : introduced())) {
            return unreported(phase);
        }
        Holdings theirs = other.holdings().swapped();
        given = given.minus(theirs);
        boolean calm = phase.stable() && idle && current() && other.ready();
        if (calm) {
            yieldUnstarted();
        }
        Holdings free = joins && introduced() ? sides.kept().plus(Holdings.LOCAL) : orphans(calm);
        // An unstable heartbeat4j peer may be stopping what a previous daemon left running.
        Stance has = other.claims() && !other.stable() ? Stance.FOUND : Stance.OWNING;
        boolean starts = phase.stable() && current() && (standby.moves() || !other.outdated());
        peerJoined |= other.ready() || !idle;
        return new LegacyPeerReport(
                /* informed= */ true,
                peerJoined && !other.leaving(),
                /* left= */ false,
                entries(theirs, has, free.plus(given).minus(theirs)),
                _ -> starts);
    }

    /** The peer may run anything; sets that it holds without receiving this node are taken over. */
    private LegacyPeerReport unreported(Phase phase) {
        Holdings taken =
                other.takenWithoutContact(now, policy.timing().keepalives(Peer.RECONNECT_BEATS))
                        .swapped();
        boolean doubled = phase.stable() && !taken.disjoint(sides.kept());
        return new LegacyPeerReport(
                /* informed= */ false,
                /* ready= */ false,
                /* left= */ false,
                doubled ? entries(taken, Stance.OWNING, Holdings.NONE) : List.of(),
                _ -> false);
    }

    /** Without resource reports, each node owns its local groups and requests them individually. */
    private LegacyPeerReport groupwise(Phase phase) {
        if (!phase.stable()) {
            return unreported(phase);
        }
        keepOnly(quirks.holdings(sides.kept()));
        Holdings theirs = Holdings.FOREIGN.minus(sides.kept()).minus(sides.releasing());
        boolean known = stallFree && !other.doubted();
        Set<GroupName> awaited = quirks.awaited();
        return new LegacyPeerReport(
                /* informed= */ true,
                /* ready= */ true,
                /* left= */ false,
                entries(theirs, Stance.OWNING, sides.kept().plus(Holdings.LOCAL)),
                group -> known && !awaited.contains(group));
    }

    /** Releases all other sets to the peer, as Heartbeat 1's failback requires. */
    void keepOnly(Holdings kept) {
        sides.cede(
                now,
                Holdings.ALL.minus(kept),
                other.name() + " has returned and takes back its local groups");
    }

    /** Heartbeat 3 never yields what it took from a node that it believed dead. */
    private void yieldUnstarted() {
        if (other.isHeartbeat3()
                && other.holdings().foreign()
                && resources.released(Holdings.LOCAL)
                && resources.failed(Holdings.LOCAL).isEmpty()) {
            sides.cede(
                    now,
                    Holdings.LOCAL,
                    other.name() + " took over first, and nothing has been started on this node");
        }
    }

    /** A stable peer does not take this node's set unasked, and Heartbeat 3 not even its own. */
    private Holdings orphans(boolean calm) {
        boolean lost =
                calm && other.isHeartbeat3() && !mine().foreign() && !other.holdings().local();
        orphanedSince = lost ? Moment.earlier(orphanedSince, now) : Moment.NEVER;
        return other.outdated()
                ? Holdings.NONE
                : Holdings.of(calm, lost && now.reached(orphanedSince.plus(ORPHAN_TIMEOUT)));
    }

    private List<OwnershipReport.Entry> entries(Holdings theirs, Stance has, Holdings free) {
        sides.tryAgain(now, free);
        Holdings unfit = other.peer().health().failedStarts().swapped();
        List<OwnershipReport.Entry> entries = new ArrayList<>();
        for (Holdings side : List.of(Holdings.LOCAL, Holdings.FOREIGN)) {
            Stance lacks = side.disjoint(unfit) ? Stance.IDLE : Stance.UNFIT;
            // Only the peer's heartbeats show that it hands a set over because of a failed start.
            boolean stays = !side.disjoint(manual.minus(unfit));
            Handover toUs = new Handover(policy.self(), stays, Duration.ZERO);
            entries.add(
                    new OwnershipReport.Entry(
                            sides.name(side),
                            side.disjoint(theirs) ? lacks : has,
                            Optional.of(side.disjoint(free) ? other.name() : policy.self()),
                            Optional.of(toUs).filter(_ -> !side.disjoint(given))));
        }
        return entries;
    }

    // ---- handover effects ----

    @Override
    public Holdings release(Holdings ofMine) {
        Holdings held = mine().common(ofMine);
        given = given.minus(ofMine);
        manual = Holdings.NONE;
        sides.handOver(now, ofMine, other.name() + " has agreed to take over");
        return held;
    }

    @Override
    public void take(Holdings asMine) {
        given = given.plus(asMine);
    }

    @Override
    public boolean released(Holdings ofMine) {
        return resources.released(ofMine);
    }

    @Override
    public boolean settled(Holdings ofMine) {
        Holdings open = given.common(ofMine).minus(sides.kept());
        return (open == Holdings.NONE || blocked(open)) && resources.settled(ofMine);
    }

    @Override
    public boolean blocked(Holdings ofMine) {
        return resources.firstBlocked(ofMine).isPresent();
    }

    @Override
    public void report(String info) {
        reporter.accept(info);
    }
}
