package heartbeat4j.core.heartbeat3;

import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Failback;
import heartbeat4j.core.Fitness;
import heartbeat4j.core.GroupName;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Message;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.Outbox;
import heartbeat4j.core.Policy;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.ownership.Ipfail;
import heartbeat4j.core.ownership.Motive;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The rules of ownership between two live nodes: what a stable node should hold, given what the
 * other one told, and when it should offer a hand-over by itself.
 */
final class PairRules {
    /** A hand-over that this node should begin. */
    record Offer(Holdings scope, Motive motive, String because) {
        /** Both sides at once, for the reason of the first. */
        Offer with(Offer first) {
            return new Offer(first.scope.plus(scope), first.motive, first.because);
        }
    }

    /** Between two offers of what runs here; the other node may refuse while it is in flux. */
    private static final Duration OFFER_PAUSE = Duration.ofSeconds(1);

    /** A C node that is stable without its own groups has lost them for good. */
    private static final Duration ORPHAN_PATIENCE = Duration.ofSeconds(10);

    private final Outbox outbox;
    private final ResourceTable resources;
    private final SideHealth sides;
    private final VoluntaryMoves moves;
    private final Map<GroupName, Moment> offeredAfterFailure = new TreeMap<>();
    private Policy policy;
    private Moment orphanedSince = Moment.NEVER;
    private boolean failbackDue;
    private String homeIs = "back";
    private boolean homeAllowed = true;
    private boolean awayAllowed = true;
    private boolean lent;
    private Moment offerFrom = new Moment(0);

    PairRules(
            Policy policy,
            Outbox outbox,
            ResourceTable resources,
            SideHealth sides,
            VoluntaryMoves moves) {
        this.policy = policy;
        this.outbox = outbox;
        this.resources = resources;
        this.sides = sides;
        this.moves = moves;
    }

    void setPolicy(Policy changed) {
        policy = changed;
    }

    /** We hold the other's groups only because it was not there. */
    void oweFailback() {
        failbackDue = true;
        homeIs = "back";
    }

    boolean owesFailback() {
        return failbackDue;
    }

    /** False while the other node is known, or may turn out, to reach less of the network. */
    void heedPings(boolean home, boolean away) {
        homeAllowed = home;
        awayAllowed = away;
    }

    /** The other node gives groups to this one; it may say why. */
    void given(Holdings scope, Message message, PeerSides other) {
        Optional<HandOverWord> word = HandOverWord.of(message);
        if (word.equals(Optional.of(HandOverWord.HEALTH)) && scope.local()) {
            failbackDue = true;
            homeIs = "well again";
        }
        // A Heartbeat does not say; but by itself it gives back no more than our own groups.
        boolean ordered = other.plain() && scope.local() && !Ipfail.sent(message);
        if (word.equals(Optional.of(HandOverWord.ORDER)) || ordered) {
            sides.ordered(scope.swapped());
        }
    }

    /**
     * Of what a former daemon left running here, what the other node holds by now. Of two that
     * start at once, the preferred owner goes on.
     */
    Holdings takenMeanwhile(Holdings found, PeerSides other) {
        Holdings theirs = other.holdings().swapped();
        boolean settled = other.plain() || other.stable();
        return found.common(settled ? theirs : theirs.common(Holdings.FOREIGN));
    }

    /** What a node holds that has joined, and runs nothing that the other holds. */
    Holdings firstHoldings(Holdings mine, PeerSides other) {
        if (other.holdings().foreign()) {
            outbox.decide(
                    INFO,
                    "Local Resource acquisition completed. (none)",
                    "%s holds our groups".formatted(other.name()));
            return mine;
        }
        outbox.decide(
                INFO,
                "Acquiring our local resources",
                "%s does not hold them".formatted(other.name()));
        return mine.plus(Holdings.LOCAL);
    }

    /** What this node should hold from now on. */
    Holdings holdings(Moment now, Holdings mine, PeerSides other, boolean mayTake) {
        Holdings kept = yieldToDeaf(now, mine, other);
        if (!other.informed()) {
            return kept;
        }
        kept = yieldDoubled(kept, other);
        return mayTake && other.ready()
                ? withOrphans(now, yieldUnstarted(kept, other), other)
                : kept;
    }

    /** It does not hear us and took what we hold: only we can end that. */
    private Holdings yieldToDeaf(Moment now, Holdings mine, PeerSides other) {
        Duration patience = policy.timing().keepalives(3);
        Holdings taken = other.takenDeafly(now, patience).swapped();
        if (taken.disjoint(mine)) {
            return mine;
        }
        Holdings kept = mine.minus(taken);
        outbox.decide(
                ERROR,
                "Both machines own our resources! Releasing [%s]"
                        .formatted(mine.minus(kept).word()),
                "%s does not hear us and has taken over".formatted(other.name()));
        return kept;
    }

    /**
     * Both hold the same groups, as after a partition: the one that is fit keeps them, of two alike
     * the preferred owner.
     */
    private Holdings yieldDoubled(Holdings mine, PeerSides other) {
        // One of ours that is not stable yet may be stopping what a former daemon left running.
        boolean open = other.claims() && !other.stable();
        Holdings doubled = open ? Holdings.NONE : mine.common(other.holdings().swapped());
        Holdings kept = mine;
        if (doubled.foreign()
                && !fitter(Holdings.FOREIGN, other).equals(Optional.of(policy.self()))) {
            outbox.decide(
                    ERROR,
                    "Both machines own foreign resources! Releasing [foreign]",
                    "%s holds them too and is their preferred owner".formatted(other.name()));
            failbackDue = false;
            kept = kept.minus(Holdings.FOREIGN);
        }
        if (doubled.local() && fitter(Holdings.LOCAL, other).equals(Optional.of(other.name()))) {
            outbox.decide(
                    ERROR,
                    "Both machines own our resources! Releasing [local]",
                    "%s holds them too, and only that is fit for them".formatted(other.name()));
            kept = kept.minus(Holdings.LOCAL);
        }
        return kept;
    }

    /** A Heartbeat knows nothing of it. */
    private Optional<NodeName> fitter(Holdings side, PeerSides other) {
        return other.claims() ? sides.onlyFit(side, policy.self()) : Optional.empty();
    }

    /** A Heartbeat never yields what it took from a node that it believed dead. */
    private Holdings yieldUnstarted(Holdings mine, PeerSides other) {
        boolean theirs = other.plain() && other.holdings().foreign();
        boolean begun =
                !resources.released(Holdings.LOCAL) || resources.failed(Holdings.LOCAL).isPresent();
        if (!theirs || !mine.local() || begun) {
            return mine;
        }
        outbox.decide(
                WARN,
                "Local resources are left to the other node",
                "%s took them before they were started here".formatted(other.name()));
        return mine.minus(Holdings.LOCAL);
    }

    private Holdings withOrphans(Moment now, Holdings mine, PeerSides other) {
        boolean theirs = other.plain() && !mine.foreign() && !other.holdings().local();
        orphanedSince = theirs ? Moment.earlier(orphanedSince, now) : Moment.NEVER;
        if (theirs && now.reached(orphanedSince.plus(ORPHAN_PATIENCE))) {
            outbox.decide(
                    WARN,
                    "Acquiring foreign resources",
                    other.name() + " does not hold its groups and will not take them by itself");
            return mine.plus(Holdings.FOREIGN);
        }
        boolean orphaned = !mine.local() && !other.holdings().foreign();
        if (!orphaned || !resources.released(Holdings.LOCAL)) {
            return mine;
        }
        outbox.decide(INFO, "Acquiring our local resources", "nobody holds them");
        return mine.plus(Holdings.LOCAL);
    }

    /** A hand-over to begin now, when no other is going on and the other node is ready. */
    Optional<Offer> offer(Moment now, Holdings mine, PeerSides other) {
        failbackDue &= mine.foreign();
        lent &= !mine.local();
        if (!now.reached(offerFrom)) {
            return offerFailed(now, mine, other);
        }
        Optional<Offer> offer = toTheFitter(now, mine, other).or(() -> failback(now, other));
        if (offer.isPresent()) {
            offerFrom = now.plus(OFFER_PAUSE);
            return offer;
        }
        return offerFailed(now, mine, other);
    }

    /** What speaks against this node speaks less against the other one. */
    private Optional<Offer> toTheFitter(Moment now, Holdings mine, PeerSides other) {
        Optional<Offer> offer = Optional.empty();
        for (Holdings side : List.of(Holdings.LOCAL, Holdings.FOREIGN)) {
            Optional<Motive> motive = sides.better(side);
            boolean may = awayAllowed && !side.disjoint(mine) && resources.blocked(side).isEmpty();
            if (may
                    && motive.isPresent()
                    && moves.refusal(now, side, other, motive.get()).isEmpty()) {
                Offer found = new Offer(side, motive.get(), sides.because(side));
                offer = Optional.of(offer.map(found::with).orElse(found));
            }
        }
        lent |= offer.filter(it -> it.scope().local()).isPresent();
        return offer;
    }

    private Optional<Offer> failback(Moment now, PeerSides other) {
        boolean begin =
                failbackDue
                        && homeAllowed
                        && policy.failback() != Failback.OFF
                        && moves.refusal(now, Holdings.FOREIGN, other, Motive.FAILBACK).isEmpty();
        return begin
                ? Optional.of(
                        new Offer(
                                Holdings.FOREIGN,
                                Motive.FAILBACK,
                                "auto_failback: %s is %s".formatted(other.name(), homeIs)))
                : Optional.empty();
    }

    /**
     * Groups that this node gave to a Heartbeat because of its own health: that does not give them
     * back by itself.
     */
    boolean wantsHome(Moment now, Holdings mine, PeerSides other) {
        boolean asks =
                lent
                        && !mine.local()
                        && other.plain()
                        && homeAllowed
                        && awayAllowed
                        && policy.failback() == Failback.ON
                        && now.reached(offerFrom)
                        && sides.awayFromHome(Holdings.LOCAL, policy.self()).isEmpty();
        if (asks) {
            offerFrom = now.plus(Standby.ANSWER_LIMIT);
        }
        return asks;
    }

    /** A group that does not start here is offered to the other node, and again much later. */
    private Optional<Offer> offerFailed(Moment now, Holdings mine, PeerSides other) {
        offeredAfterFailure.keySet().removeIf(resources::running);
        for (Holdings side : List.of(Holdings.LOCAL, Holdings.FOREIGN)) {
            Optional<GroupName> failed = resources.failed(side);
            boolean held = !side.disjoint(mine);
            boolean due = held && failed.isPresent() && mayOffer(now, failed.get());
            if (due && moves.refusal(now, side, other, Motive.FAILED_START).isEmpty()) {
                offeredAfterFailure.put(failed.get(), now);
                return Optional.of(
                        new Offer(
                                side,
                                Motive.FAILED_START,
                                "group %s does not start here".formatted(failed.get())));
            }
        }
        return Optional.empty();
    }

    private boolean mayOffer(Moment now, GroupName failed) {
        Moment before = offeredAfterFailure.get(failed);
        return before == null || now.reached(before.plus(Fitness.UNFIT_FOR));
    }
}
