package heartbeat4j.core.ownership;

import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Formats;
import heartbeat4j.core.Moment;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.TiebreakerWatch;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.Wait;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The rule for two nodes with a tie-breaker, written once. A node that is in touch neither with the
 * other one nor with any of these addresses for {@link #hold} stops its groups. The other one takes
 * them {@link #wait} after the last heartbeat that it has heard, and only while enough of these
 * addresses answer what it asked them after that heartbeat. The hold is less than half of the wait:
 * the rest is for the stop scripts and for the drift of clocks. The wait covers an address lease.
 */
final class Tiebreak {
    private final Optional<OnlyPeer> other;
    private final BooleanSupplier certain;
    private final TiebreakerWatch watch;
    private final Outbox outbox;
    private final Moment began;
    private Policy policy;
    private Moment listensUntil = Moment.LONG_AGO;
    private boolean said;
    private boolean warned;

    /**
     * Begins with this life.
     *
     * @param certain the silent node is known to run nothing, whatever its silence means
     */
    Tiebreak(
            Policy policy,
            Optional<OnlyPeer> other,
            BooleanSupplier certain,
            TiebreakerWatch watch,
            Outbox outbox,
            Moment began) {
        this.policy = policy;
        this.other = other;
        this.certain = certain;
        this.watch = watch;
        this.outbox = outbox;
        this.began = began;
    }

    void setPolicy(Policy changed) {
        policy = changed;
    }

    boolean inForce() {
        return watch.policy().configured() && other.isPresent();
    }

    // ---- the owner ----

    /** So long after it was last in touch with anybody a node gives up what it runs. */
    private Duration hold() {
        return policy.tiebreakHold();
    }

    /** Told in each heartbeat; see {@link #wait}. */
    Optional<Duration> patience() {
        return inForce() ? Optional.of(policy.tiebreakWait()) : Optional.empty();
    }

    /** In touch with nobody, this node must assume that its groups are about to be taken. */
    boolean isolated(Moment now) {
        return inForce() && now.reached(isolatedFrom());
    }

    /** When that happens unless the peer or a tie-breaker answers; never without a tie-breaker. */
    Moment isolatedFrom() {
        if (!inForce()) {
            return Moment.NEVER;
        }
        Moment touch = Moment.later(other.orElseThrow().inTouchAt(), watch.newest());
        return Moment.later(touch, began).plus(hold());
    }

    String isolation() {
        return "neither %s nor a tie-breaker was reached for %s"
                .formatted(other.orElseThrow().name(), Formats.seconds(hold()));
    }

    // ---- the taker ----

    /** So long after its last heartbeat an isolated node has stopped what it ran. */
    private Duration wait(Peer peer) {
        Duration told = peer.fitness().patience().orElse(policy.tiebreakWait());
        return Durations.longer(peer.addressesGone(policy).orElse(Duration.ZERO), told);
    }

    /** The other node is silent and may run its groups. */
    private boolean concerns(OnlyPeer node) {
        return inForce() && node.peer().dead() && !node.left() && !certain.getAsBoolean();
    }

    /** The silent node's groups must not be taken yet, nor must it be reset. */
    boolean undecided(Moment now) {
        return other.filter(this::concerns).isPresent()
                && (!won(now) || !now.reached(listensUntil));
    }

    /** The silent node's groups must not be taken yet. */
    boolean awaited(Moment now) {
        return other.filter(this::concerns)
                .filter(it -> undecided(now) || !now.reached(takenFrom(it.peer())))
                .isPresent();
    }

    private Moment takenFrom(Peer peer) {
        return peer.lastStatus().plus(wait(peer));
    }

    /** What operators are told while a node that is cut off may not have stopped its groups. */
    Optional<Wait> waits(Moment now, String what) {
        return other.filter(this::concerns)
                .filter(it -> !undecided(now) && !now.reached(takenFrom(it.peer())))
                .map(
                        it ->
                                Wait.until(
                                        takenFrom(it.peer()),
                                        what,
                                        "if %s is only cut off, it has stopped them"
                                                .formatted(it.name())));
    }

    /** Enough tie-breakers answer, or none is configured. */
    boolean won(Moment now) {
        return !inForce() || reached(now) >= needed();
    }

    private int needed() {
        return watch.policy().needed();
    }

    /** Those that answer now; while the other one is missed, what it was asked before is void. */
    private int reached(Moment now) {
        Moment lately = new Moment(now.nanos() - hold().toNanos());
        Moment silent =
                other.filter(this::concerns)
                        .map(it -> it.peer().lastStatus())
                        .orElse(Moment.LONG_AGO);
        return watch.reached(Moment.later(lately, silent));
    }

    Moment wakeAt(Moment now, boolean holds) {
        if (!inForce()) {
            return Moment.NEVER;
        }
        Moment wake = holds && !isolated(now) ? isolatedFrom() : Moment.NEVER;
        Moment taken =
                other.filter(this::concerns)
                        .map(it -> takenFrom(it.peer()))
                        .filter(from -> !now.reached(from))
                        .orElse(Moment.NEVER);
        return Moment.earlier(wake, taken);
    }

    // ---- what operators see ----

    /** Says once why nothing is taken. */
    void settle(Moment now) {
        boolean missed = other.filter(this::concerns).isPresent();
        if (missed && !won(now)) {
            // When the network returns, a ping reply may overtake the heartbeat of the new owner.
            listensUntil = now.plus(policy.timing().keepalives(Peer.DEAF_BEATS));
        }
        if (missed && undecided(now) != said) {
            outbox.decide(
                    said ? INFO : WARN,
                    said
                            ? "A tie-breaker is reached"
                            : "Groups of %s are not taken".formatted(other.get().name()),
                    words(now));
        }
        said = missed && undecided(now);
        if (inForce() && !warned && other.get().plain()) {
            warned = true;
            outbox.announce(
                    WARN,
                    "tiebreaker: %s runs Heartbeat 3, asks no tie-breaker and stops nothing;"
                                    .formatted(other.get().name())
                            + " only this node keeps to it");
        }
    }

    /** Empty without a tie-breaker. */
    String words(Moment now) {
        return inForce()
                ? "%d of %d tie-breakers answer here, %d needed"
                        .formatted(reached(now), watch.policy().addresses().size(), needed())
                : "";
    }
}
