package heartbeat4j.core.heartbeat3;

import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Failback;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.Outbox;
import heartbeat4j.core.Policy;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.ownership.Motive;
import heartbeat4j.core.ownership.Moves;
import heartbeat4j.core.ownership.Phase;

import java.util.Optional;

/** Judges who may begin a hand-over now, whether an operator, a script or the other node asks. */
final class Requests {
    /** As Heartbeat refuses it, and what to do. */
    static final String LEGACY =
            "Standby mode only implemented when nice_failback on:"
                    + " auto_failback is legacy here, say on or off instead";

    private final Policy policy;
    private final Transmitter transmitter;
    private final Outbox outbox;
    private final PeerSides other;
    private final Standby standby;
    private final SideHealth sides;

    Requests(
            Policy policy,
            Transmitter transmitter,
            Outbox outbox,
            PeerSides other,
            Standby standby,
            SideHealth sides) {
        this.policy = policy;
        this.transmitter = transmitter;
        this.outbox = outbox;
        this.other = other;
        this.standby = standby;
        this.sides = sides;
    }

    /** Returns why not, if not; the scope is from this node's viewpoint. */
    Optional<String> begin(Moment now, Phase phase, Holdings scope, Motive motive, String because) {
        if (scope == Holdings.NONE) {
            return Optional.of(Moves.NOTHING);
        }

        if (other.absent()) {
            return Optional.of("node %s is not there to take over".formatted(other.name()));
        }
        if (!phase.stable()) {
            return Optional.of("this node is " + phase.word());
        }
        if (!standby.idle()) {
            return Optional.of("a hand-over is going on: " + standby.word());
        }
        if (!other.ready()) {
            return Optional.of("node %s is in flux".formatted(other.name()));
        }
        standby.begin(now, scope, policy.self(), because, word(scope, motive));
        return Optional.empty();
    }

    /** A hand-over that nobody has ordered; when it cannot begin now, it is due again. */
    void begin(Moment now, Phase phase, PairRules.Offer offer) {
        begin(now, phase, offer.scope(), offer.motive(), offer.because());
    }

    private Optional<HandOverWord> word(Holdings scope, Motive motive) {
        return switch (motive) {
            case UNFIT, POINTS -> Optional.of(HandOverWord.HEALTH);
            case ORDER ->
                    sides.worseThere(scope) ? Optional.of(HandOverWord.ORDER) : Optional.empty();
            case FAILBACK, PING_NODES, FAILED_START -> Optional.empty();
        };
    }

    /** Returns why not, if not. */
    Optional<String> askForTakeover(Phase phase, String scope) {
        if (Holdings.asked(scope).isEmpty()) {
            return Moves.unknown(scope);
        }
        if (other.absent()) {
            return Optional.of("there is no other node to take over from");
        }
        if (!phase.stable() || !standby.idle()) {
            return Optional.of(
                    "this node is in transition: "
                            + (phase.stable() ? standby.word() : phase.word()));
        }
        Moves.sendTakeover(transmitter, outbox, scope);
        return Optional.empty();
    }

    /** The other node asks us to hand over. */
    void otherWants(Moment now, Phase phase, String scope) {
        Optional<Holdings> theirs = Holdings.asked(scope);
        if (theirs.isEmpty()) {
            outbox.announce(
                    ERROR, "hb_takeover of unknown resources [%s] ignored".formatted(scope));
            return;
        }
        String because = other.name() + " asked for them with hb_takeover";
        begin(now, phase, theirs.get().swapped(), Motive.ORDER, because)
                .ifPresent(
                        refusal ->
                                outbox.announce(
                                        WARN,
                                        "hb_takeover from %s ignored: %s"
                                                .formatted(other.name(), refusal)));
    }

    /** In legacy mode nothing is handed over as a whole. */
    static Optional<String> legacyRefusal(Policy policy) {
        boolean legacy = policy.failback() == Failback.LEGACY;
        return legacy ? Optional.of(LEGACY) : Optional.empty();
    }

    /** When both nodes ask for a hand-over at once, the later one in ha.cf gives way. */
    boolean weYield() {
        return other.claims()
                && policy.nodes().indexOf(policy.self()) > policy.nodes().indexOf(other.name());
    }
}
