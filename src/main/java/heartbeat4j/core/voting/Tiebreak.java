package heartbeat4j.core.voting;

import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Formats;
import heartbeat4j.core.Moment;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.TiebreakerMonitor;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.Wait;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The tie-breaker rule for two nodes. A node that reaches neither its peer nor any tie-breaker for
 * {@link #hold} stops its groups. The peer takes them over {@link #wait} after the last heartbeat
 * it received, and only while enough tie-breakers answer pings sent after that heartbeat. The hold
 * time is less than half of the wait; the rest is for stop scripts and clock drift. The wait also
 * covers an address lease.
 */
public final class Tiebreak {
    private final Optional<OnlyPeer> other;
    private final BooleanSupplier runsNothing;
    private final TiebreakerMonitor watch;
    private final Outbox outbox;
    private final Moment began;
    private Policy policy;
    private Moment listensUntil = Moment.LONG_AGO;

    /** Set when a delayed takeover is logged; cleared when the delay ends. */
    private boolean logged;

    /** Set for good by the warning that a Heartbeat 3 peer ignores the tie-breaker. */
    private boolean warned;

    /**
     * Created once per generation.
     *
     * @param runsNothing whether the silent peer is known to run nothing
     */
    public Tiebreak(
            Policy policy,
            Optional<OnlyPeer> other,
            BooleanSupplier runsNothing,
            TiebreakerMonitor watch,
            Outbox outbox,
            Moment began) {
        this.policy = policy;
        this.other = other;
        this.runsNothing = runsNothing;
        this.watch = watch;
        this.outbox = outbox;
        this.began = began;
    }

    public void setPolicy(Policy changed) {
        policy = changed;
    }

    boolean inForce() {
        return watch.policy().configured() && other.isPresent();
    }

    // ---- the owner ----

    /** How long an isolated node keeps its groups. */
    private Duration hold() {
        return policy.tiebreakHold();
    }

    /** The wait that each heartbeat advertises; see {@link #wait}. */
    public Optional<Duration> advertisedWait() {
        return inForce() ? Optional.of(policy.tiebreakWait()) : Optional.empty();
    }

    /** Whether this node is isolated and must assume that the peer is about to take over. */
    public boolean isolated(Moment now) {
        return inForce() && now.reached(isolatedFrom());
    }

    /**
     * When this node is isolated unless the peer or a tie-breaker answers; NEVER if none is set.
     */
    Moment isolatedFrom() {
        if (!inForce()) {
            return Moment.NEVER;
        }
        Moment touch = Moment.later(other.orElseThrow().lastContactAt(), watch.newest());
        return Moment.later(touch, began).plus(hold());
    }

    public String isolation() {
        return "neither %s nor a tie-breaker has been reachable for %s"
                .formatted(other.orElseThrow().name(), Formats.seconds(hold()));
    }

    // ---- the node that takes over ----

    /** The time after its last heartbeat by which an isolated peer has stopped its groups. */
    private Duration wait(Peer peer) {
        Duration told = peer.health().tiebreakWait().orElse(policy.tiebreakWait());
        return Durations.longer(peer.addressesGone(policy).orElse(Duration.ZERO), told);
    }

    /** Whether the peer is silent and may be running its groups. */
    private boolean concerns(OnlyPeer node) {
        return inForce() && node.peer().dead() && !node.left() && !runsNothing.getAsBoolean();
    }

    /** Whether the silent peer must be neither taken over from nor fenced yet. */
    public boolean undecided(Moment now) {
        return other.filter(this::concerns).isPresent()
                && (!won(now) || !now.reached(listensUntil));
    }

    /** Whether the silent peer's groups must not be taken over yet. */
    public boolean awaited(Moment now) {
        return other.filter(this::concerns)
                .filter(it -> undecided(now) || !now.reached(takenFrom(it.peer())))
                .isPresent();
    }

    private Moment takenFrom(Peer peer) {
        return peer.lastStatus().plus(wait(peer));
    }

    /** The wait that is shown while an isolated peer may not have stopped its groups. */
    public Optional<Wait> waits(Moment now, String what) {
        return other.filter(this::concerns)
                .filter(it -> !undecided(now) && !now.reached(takenFrom(it.peer())))
                .map(
                        it ->
                                Wait.until(
                                        takenFrom(it.peer()),
                                        what,
                                        "%s may only be isolated; its time to stop them ends"
                                                .formatted(it.name())));
    }

    /** Whether enough tie-breakers answer, or none is configured. */
    boolean won(Moment now) {
        return !inForce() || reached(now) >= needed();
    }

    private int needed() {
        return watch.policy().needed();
    }

    /**
     * The reachable tie-breakers; pings sent before a silent peer's last heartbeat do not count.
     */
    private int reached(Moment now) {
        Moment lately = new Moment(now.nanos() - hold().toNanos());
        Moment silent =
                other.filter(this::concerns)
                        .map(it -> it.peer().lastStatus())
                        .orElse(Moment.LONG_AGO);
        return watch.reached(Moment.later(lately, silent));
    }

    public Moment wakeAt(Moment now, boolean holds) {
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

    /** Updates the state, and logs once why the takeover is delayed. */
    public void settle(Moment now) {
        boolean missed = other.filter(this::concerns).isPresent();
        if (missed && !won(now)) {
            // When the network returns, a ping reply may overtake the heartbeat of the new owner.
            listensUntil = now.plus(policy.timing().keepalives(Peer.RECONNECT_BEATS));
        }
        if (missed && undecided(now) != logged) {
            outbox.decide(
                    logged ? INFO : WARN,
                    logged
                            ? "The tie-breaker is reachable"
                            : "Takeover from %s is delayed".formatted(other.get().name()),
                    describe(now));
        }
        logged = missed && undecided(now);
        if (inForce() && !warned && other.get().isHeartbeat3()) {
            warned = true;
            outbox.announce(
                    WARN,
                    "tiebreaker: %s runs Heartbeat 3, which ignores the tie-breaker and"
                                    .formatted(other.get().name())
                            + " keeps its groups when isolated; only this node applies the rule");
        }
    }

    /** The tie-breaker counts for messages; empty without a tie-breaker. */
    public String describe(Moment now) {
        return inForce()
                ? "%d of %d tie-breakers reachable, %d required"
                        .formatted(reached(now), watch.policy().addresses().size(), needed())
                : "";
    }
}
