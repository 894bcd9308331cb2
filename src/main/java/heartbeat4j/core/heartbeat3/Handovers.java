package heartbeat4j.core.heartbeat3;

import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.CommandResult;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.message.HealthReport;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.ownership.RuleContext;
import heartbeat4j.core.placement.MoveReason;
import heartbeat4j.core.placement.Moves;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.voting.Phase;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Starts the handovers that the ownership protocol, an operator or a legacy peer requests, once
 * both nodes are ready.
 */
final class Handovers {
    /** The interval between offers; the peer may refuse while it is in transition. */
    private static final Duration OFFER_PAUSE = Duration.ofSeconds(1);

    private final RuleContext context;
    private final LegacyPeerState other;
    private final Standby standby;
    private final CancelledHandover broken;
    private final LegacyResourceSets sides;
    private final Map<Holdings, Moment> offeredAfterFailure = new TreeMap<>();
    private Policy policy;
    private Moment offerFrom = Moment.LONG_AGO;
    private Moment healthySince = Moment.NEVER;
    private boolean lent;
    private boolean failbackAllowed = true;
    private boolean healthMoveAllowed = true;

    Handovers(
            Policy policy,
            RuleContext context,
            LegacyPeerState other,
            Standby standby,
            CancelledHandover broken,
            LegacyResourceSets sides) {
        this.policy = policy;
        this.context = context;
        this.other = other;
        this.standby = standby;
        this.broken = broken;
        this.sides = sides;
    }

    void setPolicy(Policy changed) {
        policy = changed;
    }

    /** See {@link heartbeat4j.core.ownership.OwnershipProtocol#setPingLimits}. */
    void setPingLimits(boolean home, boolean away) {
        failbackAllowed = home;
        healthMoveAllowed = away;
    }

    private Phase phase() {
        return context.stage().phase();
    }

    /** Heartbeat's refusal of a manual handover in legacy mode, with the remedy. */
    Optional<String> legacyRefusal() {
        return Optional.of(
                        "Standby mode only implemented when nice_failback on:"
                                + " auto_failback is legacy; set it to on or off")
                .filter(_ -> policy.failback() == Failback.LEGACY);
    }

    /** Starts a handover. The scope is from this node's viewpoint. */
    CommandResult begin(Moment now, Holdings scope, MoveReason motive, String because) {
        if (scope == Holdings.NONE) {
            return CommandResult.refused(Moves.NOTHING);
        }
        if (other.absent()) {
            return CommandResult.refused(
                    "node %s is not available to take over".formatted(other.name()));
        }
        if (!phase().stable()) {
            return CommandResult.refused("this node is " + phase().label());
        }
        if (!standby.idle()) {
            return CommandResult.refused("a handover is in progress: " + standby.describe());
        }
        if (!other.ready() || broken.pending()) {
            return CommandResult.refused("node %s is in transition".formatted(other.name()));
        }
        standby.begin(now, scope, policy.self(), because, reasonFor(scope, motive));
        return CommandResult.accepted();
    }

    private Optional<HandoverReason> reasonFor(Holdings scope, MoveReason motive) {
        return switch (motive) {
            case HEALTH -> Optional.of(HandoverReason.HEALTH);
            case OPERATOR ->
                    Optional.of(HandoverReason.ORDER)
                            .filter(_ -> !scope.disjoint(sides.healthierHere()));
            case FAILBACK, PING_NODES, FAILED_START -> Optional.empty();
        };
    }

    /** Sends hb_takeover. */
    CommandResult askForTakeover(String scope) {
        Optional<String> invalid = Moves.unknown(scope);
        if (invalid.isPresent()) {
            return CommandResult.refused(invalid.get());
        }
        if (other.absent()) {
            return CommandResult.refused("there is no other node to take over from");
        }
        if (!phase().stable() || !standby.idle()) {
            return CommandResult.refused(
                    "this node is in transition: "
                            + (phase().stable() ? standby.describe() : phase().label()));
        }
        Moves.sendTakeover(context.transmitter(), context.outbox(), scope);
        return CommandResult.accepted();
    }

    // ---- peer requests ----

    /** Handles the peer's hb_takeover. */
    void takeoverRequested(Moment now, String scope) {
        Outbox outbox = context.outbox();
        Optional<Holdings> theirs = Holdings.parseRequest(scope);
        if (theirs.isEmpty()) {
            outbox.announce(
                    ERROR, "hb_takeover of unknown resources [%s] ignored".formatted(scope));
            return;
        }
        String because = other.name() + " requested the handover with hb_takeover";
        CommandResult result = begin(now, theirs.get().swapped(), MoveReason.OPERATOR, because);
        if (result instanceof CommandResult.Refused(String why)) {
            outbox.announce(WARN, "hb_takeover from %s ignored: %s".formatted(other.name(), why));
        }
    }

    /** When both nodes request a handover at once, the later one in ha.cf yields. */
    boolean weYield() {
        return other.claims()
                && policy.nodes().indexOf(policy.self()) > policy.nodes().indexOf(other.name());
    }

    /** The offered sets that count as moved by an operator: all that have no other known cause. */
    Holdings manualSets(Holdings asMine, Message request) {
        Optional<HandoverReason> reasonFor = HandoverReason.of(request);
        if (reasonFor.isPresent()) {
            return reasonFor.get() == HandoverReason.ORDER ? asMine : Holdings.NONE;
        }
        // On its own, Heartbeat 3 hands over only this node's local groups.
        if (other.isHeartbeat3() && asMine.foreign() && !Ipfail.sent(request)) {
            return asMine;
        }
        return asMine.minus(sides.healthierOnPeer());
    }

    // ---- automatic handovers ----

    /**
     * Starts the handover that is due; one that cannot start now is retried.
     *
     * @param heard the peer knows that this node is stable
     */
    void settle(Moment now, boolean heard) {
        boolean well = !other.absent() && !sides.healthierOnPeer().local();
        healthySince = well ? Moment.earlier(healthySince, now) : Moment.NEVER;
        offeredAfterFailure.keySet().removeIf(context.resources()::run);
        if (!heard || !phase().stable() || !standby.idle() || !other.ready()) {
            return;
        }
        lent &= !sides.kept().local();
        List<LegacyResourceSets.Offer> due =
                sides.offers().stream().filter(it -> due(now, it)).toList();
        if (other.miscounts()) {
            requestLocal(now);
        } else if (!due.isEmpty()) {
            offer(now, due);
        } else if (wantsFailback(now)) {
            requestLocal(now);
        }
    }

    private void requestLocal(Moment now) {
        if (now.reached(offerFrom)) {
            offerFrom = now.plus(Standby.ANSWER_LIMIT);
            askForTakeover("local");
        }
    }

    /** Heartbeat 3 does not report its own start failures, so a failed group is offered rarely. */
    private boolean due(Moment now, LegacyResourceSets.Offer offer) {
        Moment from =
                offer.motive() == MoveReason.FAILED_START
                        ? offeredAfterFailure
                                .getOrDefault(offer.scope(), Moment.LONG_AGO)
                                .plus(HealthReport.FAILED_START_TIMEOUT)
                        : offerFrom;
        return now.reached(from) && context.resources().firstBlocked(offer.scope()).isEmpty();
    }

    /** Both sets move in one handover if this node is less healthy for both. */
    private void offer(Moment now, List<LegacyResourceSets.Offer> due) {
        LegacyResourceSets.Offer first = due.getFirst();
        boolean health = first.motive() == MoveReason.HEALTH;
        Holdings scope =
                health && due.getLast().motive() == MoveReason.HEALTH
                        ? first.scope().plus(due.getLast().scope())
                        : first.scope();
        if (begin(now, scope, first.motive(), first.because()).isAccepted()) {
            offerFrom = now.plus(OFFER_PAUSE);
            lent |= health && scope.local();
            if (first.motive() == MoveReason.FAILED_START) {
                offeredAfterFailure.put(scope, now);
            }
        }
    }

    /** Heartbeat 3 does not return groups that this node handed over while unhealthy. */
    private boolean wantsFailback(Moment now) {
        return lent
                && other.isHeartbeat3()
                && failbackAllowed
                && healthMoveAllowed
                && policy.failback() == Failback.ON
                && now.reached(healthySince)
                && context.condition()
                        .failbackSchedule()
                        .held(now, policy.self(), healthySince)
                        .isEmpty();
    }
}
