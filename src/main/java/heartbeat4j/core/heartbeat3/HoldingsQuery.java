package heartbeat4j.core.heartbeat3;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.policy.Failback;

import java.time.Duration;
import java.util.Optional;

/**
 * Queries a Heartbeat 3 peer for its resources until it responds, since it reports only on request,
 * and waits while the peer may be about to restart.
 *
 * <p>When Heartbeat 3 receives a heartbeat from a node that it had declared dead, it releases
 * everything and restarts two seconds later. Yielding to it earlier would leave the groups without
 * an owner. A peer that does not restart has taken over and will never yield, so this node does.
 */
final class HoldingsQuery {
    /** The interval between queries; Heartbeat 3 may take half a second to read its input. */
    static final Duration PAUSE = Duration.ofSeconds(3);

    /** The wait for the peer's restart: two seconds, plus its latency and its scripts. */
    static final Duration RESTART_WAIT = Duration.ofSeconds(10);

    /** In legacy mode the peer reports only the end of its shutdown, not the start. */
    static final Duration LEGACY_RESTART_WAIT = Duration.ofSeconds(60);

    /** An active peer that acknowledges this many queries without responding is in legacy mode. */
    static final int QUERIES_MAX = 3;

    private final Transmitter transmitter;
    private final Reports reports;
    private Moment askAt = Moment.NEVER;
    private Moment doubtUntil = Moment.NEVER;
    private Moment conflictSince = Moment.NEVER;
    private Moment wake = Moment.NEVER;
    private boolean takenForDead;
    private boolean undisturbed;
    private int unanswered;
    private long lastQuery;

    HoldingsQuery(Transmitter transmitter, Reports reports) {
        this.transmitter = transmitter;
        this.reports = reports;
    }

    /** The peer has started or ended a generation. */
    void forget() {
        askAt = Moment.NEVER;
        doubtUntil = Moment.NEVER;
        conflictSince = Moment.NEVER;
        takenForDead = false;
        undisturbed = false;
        unanswered = 0;
        lastQuery = 0;
    }

    /** The peer is back from the dead; if it had declared this node dead too, it will restart. */
    void returned(Moment now, LegacyPeerState other) {
        forget();
        doubt(now, other, RESTART_WAIT);
    }

    /** The peer has reported that it declared this node dead. */
    void takenForDead(Moment now, LegacyPeerState other, Failback failback) {
        boolean legacy = failback == Failback.LEGACY;
        takenForDead = true;
        if (legacy || doubtUntil.equals(Moment.NEVER)) {
            doubt(now, other, legacy ? LEGACY_RESTART_WAIT : RESTART_WAIT);
        }
    }

    private void doubt(Moment now, LegacyPeerState other, Duration timeout) {
        if (other.isHeartbeat3()) {
            doubtUntil = now.plus(timeout);
            other.doubt(true);
        }
    }

    /** Repeats the query, which the peer may have missed. */
    void askAgain() {
        askAt = new Moment(0);
    }

    /** Whether the peer was declared dead here but not the reverse, so it has kept its groups. */
    boolean undisturbed() {
        return undisturbed;
    }

    /** Whether the peer ignores the queries, and so negotiates only single groups. */
    boolean unanswered() {
        return unanswered >= QUERIES_MAX;
    }

    /** No queries are sent before this node has joined, or while it shuts down. */
    void suspend() {
        wake = Moment.NEVER;
    }

    /**
     * Sends the query that is due.
     *
     * @param failback legacy mode has no queries
     * @return the reason if this node must release everything and rejoin
     */
    Optional<String> settle(Moment now, LegacyPeerState other, Holdings mine, Failback failback) {
        boolean asks = failback != Failback.LEGACY;
        wake = Moment.NEVER;
        if (!other.isHeartbeat3() || other.absent() || other.leaving()) {
            return Optional.empty();
        }
        if (!doubtUntil.equals(Moment.NEVER)) {
            return settleDoubt(now, other);
        }
        if (asks && !other.informed() && !unanswered()) {
            ask(now, other);
        }
        return conflict(now, other, mine);
    }

    private Optional<String> settleDoubt(Moment now, LegacyPeerState other) {
        if (!now.reached(doubtUntil)) {
            wake = doubtUntil;
            return Optional.empty();
        }
        doubtUntil = Moment.NEVER;
        askAt = now;
        wake = now;
        other.doubt(false);
        undisturbed = !takenForDead;
        return takenForDead
                ? Optional.of(other.name() + " has declared this node dead and has taken over")
                : Optional.empty();
    }

    private void ask(Moment now, LegacyPeerState other) {
        if (askAt.equals(Moment.NEVER)) {
            askAt = now.plus(PAUSE);
        } else if (now.reached(askAt)) {
            // Count each query separately: a returning peer also acknowledges messages that it
            // missed.
            boolean heard = lastQuery > 0 && other.peer().acknowledged() >= lastQuery;
            unanswered += heard ? 1 : 0;
            transmitter.send(new Body.Starting());
            other.asked();
            lastQuery = transmitter.lastSent();
            reports.again();
            askAt = now.plus(PAUSE);
        }
        wake = askAt;
    }

    private Optional<String> conflict(Moment now, LegacyPeerState other, Holdings mine) {
        if (!other.informed() || !mine.local() || !other.holdings().foreign()) {
            conflictSince = Moment.NEVER;
            return Optional.empty();
        }
        conflictSince = Moment.earlier(conflictSince, now);
        wake = Moment.earlier(wake, conflictSince.plus(RESTART_WAIT));
        return now.reached(conflictSince.plus(RESTART_WAIT))
                ? Optional.of(other.name() + " has taken over the groups of this node")
                : Optional.empty();
    }

    Moment wakeAt() {
        return wake;
    }
}
