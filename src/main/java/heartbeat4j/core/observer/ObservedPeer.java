package heartbeat4j.core.observer;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.LinkName;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.membership.Jitter;
import heartbeat4j.core.membership.Membership;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Message;

import java.time.Duration;
import java.util.Optional;

/** One node as a passive observer sees it: its liveness and the resources that it announces. */
final class ObservedPeer {
    /** The liveness of a node. */
    enum Life {
        /** No heartbeat was received, and the timeout has not expired. */
        UNHEARD,
        LIVE,
        /** It has announced its shutdown, but not its completion. */
        STOPPING,
        /** It has announced that all its resources have stopped. */
        GONE,
        DEAD
    }

    /** The significance of a message. */
    enum Worth {
        NOTHING,
        NEWS,
        /** The first heartbeat received from a node, or from its restarted daemon. */
        NEW_LIFE,
        /** A heartbeat of the same generation from a node that was declared dead. */
        RETURNED
    }

    private final Peer peer;
    private Life life = Life.UNHEARD;
    private Optional<Holdings> holdings = Optional.empty();
    private boolean stable;
    private long toldBy;
    private Moment since;

    ObservedPeer(NodeName name, Moment now, Duration deadtime) {
        peer = new Peer(name, now, deadtime, new Jitter(name.text().length()));
        since = now;
    }

    NodeName name() {
        return peer.name();
    }

    Peer peer() {
        return peer;
    }

    Life life() {
        return life;
    }

    boolean live() {
        return life == Life.LIVE;
    }

    /** Whether it is gone or dead. */
    boolean absent() {
        return life == Life.GONE || life == Life.DEAD;
    }

    /** Whether it takes part in the resource negotiation. */
    boolean joined() {
        return live() && peer.state().equals(Peer.ACTIVE);
    }

    /** The resource sets that it announced, from its viewpoint; absent before the first report. */
    Optional<Holdings> holdings() {
        return live() || life == Life.STOPPING ? holdings : Optional.empty();
    }

    boolean stable() {
        return joined() && stable;
    }

    /** When its liveness last changed, or it became active. */
    Moment since() {
        return since;
    }

    Moment diesAt() {
        return absent() ? Moment.NEVER : peer.lastStatus().plus(peer.deadtime());
    }

    boolean heardLately(Moment now) {
        Duration half = peer.deadtime().dividedBy(2);
        return peer.heard() && life != Life.UNHEARD && !now.reached(peer.lastStatus().plus(half));
    }

    Worth hear(Moment now, Message message, LinkName link, Duration retransmitDelay) {
        if (message.header().sequence() == 0) {
            return Worth.NOTHING;
        }
        Life before = life;
        boolean wasJoined = joined();
        Peer.Heard heard = peer.hear(now, message, link, retransmitDelay);
        if (heard.worth() != Peer.Worth.HEARTBEAT
                || !(message.body() instanceof Body.Status status)) {
            return heard.worth() == Peer.Worth.NEWS ? Worth.NEWS : Worth.NOTHING;
        }
        boolean newLife =
                heard.change() == Membership.LifeChange.FIRST_HEARD
                        || heard.change() == Membership.LifeChange.RESTARTED;
        heartbeat(now, status, newLife, wasJoined);
        return newLife ? Worth.NEW_LIFE : before == Life.DEAD ? Worth.RETURNED : Worth.NEWS;
    }

    private void heartbeat(Moment now, Body.Status status, boolean newLife, boolean wasJoined) {
        long sequence = peer.lastStatusSequence();
        if (newLife) {
            forget();
        }
        if (newLife || life == Life.DEAD || life == Life.UNHEARD) {
            enter(now, Life.LIVE);
        } else if (joined() && !wasJoined) {
            since = now;
        }
        status.claim().ifPresent(claim -> told(sequence, claim.holdings(), claim.stable()));
    }

    private void forget() {
        holdings = Optional.empty();
        stable = false;
        toldBy = 0;
    }

    /** The only place where the liveness changes. */
    private void enter(Moment now, Life next) {
        if (life != next) {
            life = next;
            since = now;
        }
        if (next == Life.DEAD) {
            peer.die(now);
            forget();
        }
    }

    void die(Moment now) {
        enter(now, Life.DEAD);
    }

    /** Forgets its state after all nodes were silent, since that may have changed unobserved. */
    void missed(Moment now) {
        forget();
        enter(now, Life.UNHEARD);
        peer.listenAnew(now);
    }

    /** A starting daemon holds nothing, unless it has reported otherwise. */
    void starting() {
        stable = false;
        if (holdings.isEmpty()) {
            holdings = Optional.of(Holdings.NONE);
        }
    }

    void reported(Moment now, long sequence, Body.ResourceReport report) {
        if (report.info().equals("shutdown") && life == Life.LIVE) {
            enter(now, Life.STOPPING);
        }
        if (report.claim().isPresent()) {
            told(sequence, report.claim().get().holdings(), report.claim().get().stable());
        } else if (report.full() || report.holdings() == Holdings.NONE) {
            told(sequence, report.holdings(), report.stable().orElse(stable));
        } else {
            Holdings sum = holdings.orElse(Holdings.NONE).plus(report.holdings());
            told(sequence, sum, report.stable().orElse(stable));
        }
    }

    /** Records a report, unless a newer one has overtaken it. */
    private void told(long sequence, Holdings announced, boolean isStable) {
        if (sequence > toldBy) {
            toldBy = sequence;
            holdings = Optional.of(announced);
            stable = isStable;
        }
    }

    void left(Moment now) {
        if (life == Life.LIVE || life == Life.STOPPING) {
            enter(now, Life.GONE);
        }
    }

    String word() {
        return switch (life) {
            case UNHEARD -> "not heard";
            case LIVE -> peer.state();
            case STOPPING -> "stopping";
            case GONE -> "gone";
            case DEAD -> Peer.DEAD;
        };
    }
}
