package heartbeat4j.core.heartbeat3;

import static heartbeat4j.core.Invariants.check;
import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Formats;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.NodeUuid;
import heartbeat4j.core.Notice;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Body.AskResources.Step;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.step.Outbox;

import java.time.Duration;
import java.util.Optional;

/**
 * Heartbeat's standby exchange: the planned handover of groups from a releasing node to a taking
 * node. The scope is always from the releasing node's viewpoint.
 *
 * <pre>
 * releaser:  Idle --me--> Asked --other--> Releasing --all stopped, done--> Released --done--> Idle
 * taker:     Idle --me, we answer other--> Agreed --done--> Taking --all started, done--> Idle
 * </pre>
 *
 * A node that aborts the exchange signals this by reporting stable again; the peer then aborts too,
 * and the ownership protocol gives each group an owner.
 */
public final class Standby {
    /** How long the other node may take to answer, as in Heartbeat. */
    public static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

    /**
     * How long Heartbeat 3 may take to announce the release that it requested. It may have
     * cancelled before it received the agreement, and does not report that.
     */
    static final Duration RELEASE_LIMIT = Duration.ofSeconds(30);

    /** How long each later step may take with a node that does not repeat its state. */
    public static final Duration STEP_LIMIT = Duration.ofHours(1);

    /** This node's state in the exchange. */
    sealed interface Place {
        record Idle() implements Place {}

        record Asked(Holdings scope, Moment deadline) implements Place {}

        /** Releasing; of the scope this node held no more than {@code given}. */
        record Releasing(Holdings scope, Holdings given, Moment deadline, long since)
                implements Place {}

        record Released(Holdings scope, Moment deadline, long since) implements Place {}

        /** Waiting for the peer to release, which Heartbeat 3 announces. */
        record Agreed(Holdings scope, Moment deadline, long since, boolean announced)
                implements Place {}

        record Taking(Holdings scope, long since) implements Place {}
    }

    /** The effects of the exchange on ownership. */
    interface Hands {
        /** Releases these sets; returns those that were held. */
        Holdings release(Holdings ofMine);

        void take(Holdings asMine);

        boolean released(Holdings ofMine);

        boolean settled(Holdings ofMine);

        /** Whether a group in these sets fails to stop, and so cannot be handed over. */
        boolean blocked(Holdings ofMine);

        /** Reports the current holdings to the peer. */
        void report(String info);
    }

    private final Hands hands;
    private final Runnable calledOff;
    private final Transmitter transmitter;
    private final Outbox outbox;
    private Place place = new Place.Idle();

    /** A request has gone unanswered since the last handover; the answer may have been lost. */
    private boolean unanswered;

    /**
     * Starts in the idle state.
     *
     * @param calledOff called when this node cannot release what the peer waits for
     */
    Standby(Hands hands, Runnable calledOff, Transmitter transmitter, Outbox outbox) {
        this.calledOff = calledOff;
        this.hands = hands;
        this.transmitter = transmitter;
        this.outbox = outbox;
    }

    boolean idle() {
        return place instanceof Place.Idle;
    }

    /**
     * Whether a Heartbeat 3 peer is stopping or starting the groups, and would start them a second
     * time if this node shut down now.
     */
    boolean binds(PeerSides other) {
        boolean amidst =
                switch (place) {
                    case Place.Idle _, Place.Asked _, Place.Releasing _ -> false;
                    case Place.Released _, Place.Agreed _, Place.Taking _ -> true;
                };
        return amidst && other.plain();
    }

    /**
     * Whether both nodes have agreed, so that groups are stopping or starting here, or have been.
     */
    boolean moves() {
        return switch (place) {
            case Place.Idle _, Place.Asked _, Place.Agreed _ -> false;
            case Place.Releasing _, Place.Released _, Place.Taking _ -> true;
        };
    }

    /** Whether the peer may be waiting for a step that this node has not sent. */
    boolean owesAWord() {
        return unanswered || !(idle() || place instanceof Place.Released);
    }

    void delaysShutdown() {
        outbox.decide(WARN, "Shutdown delayed until current resource activity finishes.", word());
    }

    /** The sets that the peer has yet to stop before this node takes them. */
    Holdings coming() {
        return place instanceof Place.Agreed at ? at.scope().swapped() : Holdings.NONE;
    }

    String word() {
        return switch (place) {
            case Place.Idle _ -> "no handover";
            case Place.Asked(Holdings scope, _) -> "asked to release " + scope.word();
            case Place.Releasing(Holdings scope, _, _, _) -> "releasing " + scope.word();
            case Place.Released(Holdings scope, _, _) -> "released " + scope.word();
            case Place.Agreed(Holdings scope, _, _, _) ->
                    "waiting to take " + scope.swapped().word();
            case Place.Taking(Holdings scope, _) -> "taking " + scope.swapped().word();
        };
    }

    /**
     * Starts as the releasing node; the caller has checked that both nodes are ready.
     *
     * @param why the reason for a heartbeat4j peer, see {@link HandOverWord}
     */
    void begin(
            Moment now, Holdings scope, NodeName self, String because, Optional<HandOverWord> why) {
        enter(new Place.Asked(scope, now.plus(ANSWER_LIMIT)));
        outbox.decide(INFO, "%s wants to go standby [%s]".formatted(self, scope.word()), because);
        transmitter.sendForScript(
                new Body.AskResources(scope, Step.ME),
                Optional.empty(),
                NodeUuid.UNKNOWN,
                why.stream().map(HandOverWord::text).toList());
    }

    /**
     * Handles a step from the peer.
     *
     * @param mayAgree both nodes are settled enough for this node to start taking over
     * @param weYield this node yields if both nodes requested a handover at once
     * @return false if the peer's request was refused, so an earlier step of the peer may still
     *     arrive
     */
    boolean said(
            Moment now,
            PeerSides other,
            Message message,
            Body.AskResources words,
            boolean mayAgree,
            boolean weYield) {
        long sequence = message.header().sequence();
        switch (words.step()) {
            case ME -> {
                return askedByOther(now, other, message, words.scope(), mayAgree, weYield);
            }
            case OTHER -> otherAgreed(now, other, sequence, words, mayAgree);
            case DONE -> otherDone(other, sequence, words, mayAgree);
            case NOT -> {
                if (place instanceof Place.Asked) {
                    close(WARN, "Standby request refused", other.name() + " cannot take over now");
                }
            }
        }
        return true;
    }

    private boolean askedByOther(
            Moment now,
            PeerSides other,
            Message message,
            Holdings scope,
            boolean mayAgree,
            boolean weYield) {
        boolean free = idle() ? mayAgree : place instanceof Place.Asked && weYield;
        if (!free) {
            outbox.decide(
                    WARN,
                    "standby message [me] from %s ignored.  %s"
                            .formatted(
                                    other.name(),
                                    idle() ? "Other side is in flux." : "Standby in progress."),
                    idle() ? "one of the two nodes is not stable" : "this node is " + word());
            refuse(other, scope);
            return false;
        }
        Duration limit = other.plain() ? RELEASE_LIMIT : STEP_LIMIT;
        enter(
                new Place.Agreed(
                        scope, now.plus(limit), message.header().sequence(), !other.plain()));
        outbox.decide(
                INFO,
                "%s wants to go standby [%s]".formatted(other.name(), scope.word()),
                HandOverWord.of(message)
                        .map(HandOverWord::because)
                        .orElse("requested by an operator or by auto_failback on the peer"));
        transmitter.send(new Body.AskResources(scope, Step.OTHER));
        return true;
    }

    /** Heartbeat 3 knows no refusal; it times out after {@link #ANSWER_LIMIT}. */
    private void refuse(PeerSides other, Holdings scope) {
        if (other.claims()) {
            transmitter.sendTo(other.peer(), new Body.AskResources(scope, Step.NOT));
        }
    }

    /** Refuses a request that is late or for another generation, so that the peer need not wait. */
    void unheard(PeerSides other, Body.AskResources words) {
        if (words.step() == Step.ME) {
            refuse(other, words.scope());
        }
    }

    private void otherAgreed(
            Moment now, PeerSides other, long sequence, Body.AskResources words, boolean mayAgree) {
        // A Heartbeat 3 peer that has agreed waits for an hour, however late its answer arrives.
        boolean late = idle() && other.plain() && mayAgree;
        boolean asked = place instanceof Place.Asked(Holdings scope, _) && scope == words.scope();
        if (asked || late) {
            Holdings given = hands.release(words.scope());
            enter(new Place.Releasing(words.scope(), given, now.plus(STEP_LIMIT), sequence));
            hands.report("standby");
        } else {
            ignored("other", other);
        }
    }

    private void otherDone(
            PeerSides other, long sequence, Body.AskResources words, boolean mayAgree) {
        Holdings scope = words.scope();
        boolean agreed = place instanceof Place.Agreed(Holdings was, _, _, _) && was == scope;
        // A Heartbeat 3 peer that has released waits for an hour, and runs nothing meanwhile.
        boolean late = idle() && other.plain() && other.releasing() && mayAgree;
        if (agreed || late) {
            other.released(sequence, scope);
            enter(new Place.Taking(scope, sequence));
            outbox.decide(
                    INFO,
                    "standby: acquire [%s] resources from %s".formatted(scope.word(), other.name()),
                    "it has stopped them");
            hands.take(scope.swapped());
        } else if (place instanceof Place.Released(Holdings given, _, _) && given == scope) {
            other.took(sequence, scope.swapped());
            completed(other, scope);
        } else if (!idle()) {
            ignored("done", other);
        }
        // A "done" while idle is normal. A heartbeat4j peer's report may have overtaken it, and
        // Heartbeat 3 repeats it after taking over from a node that shuts down.
    }

    private void completed(PeerSides other, Holdings scope) {
        close(
                INFO,
                "Other node completed standby takeover of %s resources.".formatted(scope.word()),
                other.name() + " has started them");
    }

    private void ignored(String word, PeerSides other) {
        outbox.announce(
                ERROR,
                "Ignored standby message '%s' from %s in state %s"
                        .formatted(word, other.name(), word()));
    }

    /** Advances when scripts have finished, and closes an exchange that the peer has abandoned. */
    void settle(Moment now, PeerSides other) {
        switch (place) {
            case Place.Idle _ -> {}
            case Place.Asked(_, Moment deadline) -> {
                if (now.reached(deadline)) {
                    unanswered = true;
                    close(
                            WARN,
                            "No reply to standby request.  Standby request cancelled.",
                            "%s did not respond within %s"
                                    .formatted(other.name(), Formats.seconds(ANSWER_LIMIT)));
                }
            }
            case Place.Releasing releasing -> settleReleasing(now, other, releasing);
            case Place.Released(Holdings scope, Moment deadline, long since) -> {
                if (other.holdsAsToldAfter(since, scope.swapped())) {
                    completed(other, scope);
                } else {
                    closedByOther(now, other, deadline, since);
                }
            }
            case Place.Agreed agreed -> settleAgreed(now, other, agreed);
            case Place.Taking(Holdings scope, long since) -> settleTaking(other, scope, since);
        }
    }

    private void settleTaking(PeerSides other, Holdings scope, long since) {
        if (hands.settled(scope.swapped())) {
            enter(new Place.Idle());
            if (other.plain()) {
                // Keep Heartbeat 3's message order, or its audit finds groups without an owner.
                hands.report("");
            }
            outbox.announce(
                    INFO, "Standby resource acquisition done [%s].".formatted(scope.word()));
            transmitter.send(new Body.AskResources(scope, Step.DONE));
        } else if (other.holdsAsToldAfter(since, scope)) {
            close(
                    WARN,
                    "Standby resource acquisition cancelled.",
                    other.name() + " declared this node dead and has taken the resources back");
        }
    }

    private void settleAgreed(Moment now, PeerSides other, Place.Agreed at) {
        if (other.releasing() && !at.announced()) {
            enter(new Place.Agreed(at.scope(), now.plus(STEP_LIMIT), at.since(), true));
        } else {
            closedByOther(now, other, at.deadline(), at.since());
        }
    }

    private void settleReleasing(Moment now, PeerSides other, Place.Releasing at) {
        if (closedByOther(now, other, at.deadline(), at.since())) {
            return;
        }
        if (hands.released(at.scope())) {
            enter(new Place.Released(at.scope(), at.deadline(), at.since()));
            outbox.announce(
                    INFO, "Local standby process completed [%s].".formatted(at.scope().word()));
            transmitter.send(new Body.AskResources(at.scope(), Step.DONE));
        } else if (hands.blocked(at.scope())) {
            close(ERROR, "Standby request cancelled.", "a resource failed to stop on this node");
            hands.take(at.given());
            calledOff.run();
        }
    }

    private boolean closedByOther(Moment now, PeerSides other, Moment deadline, long since) {
        if (now.reached(deadline)) {
            close(WARN, "Standby request cancelled.", "timed out waiting for the peer");
            return true;
        }
        if (other.claims() && other.informed() && other.stable() && other.toldBy() > since) {
            close(WARN, "Standby request cancelled.", other.name() + " has abandoned the handover");
            return true;
        }
        return false;
    }

    /** Cancels the exchange: the peer died, shut down or restarted, or this node is stopping. */
    void cancel(String because) {
        unanswered = false;
        if (!idle()) {
            close(INFO, "Cancelling pending standby operation", because);
        }
    }

    /** The only place where the state changes; a late Heartbeat 3 step may enter it halfway. */
    private void enter(Place next) {
        boolean follows =
                switch (next) {
                    case Place.Idle _ -> true;
                    case Place.Asked _ -> idle();
                    case Place.Releasing _ -> idle() || place instanceof Place.Asked;
                    case Place.Released _ -> place instanceof Place.Releasing;
                    case Place.Agreed _ ->
                            idle() || place instanceof Place.Asked || place instanceof Place.Agreed;
                    case Place.Taking _ -> idle() || place instanceof Place.Agreed;
                };
        check(follows, "illegal handover transition from %s to %s", place, next);
        place = next;
        unanswered &= !moves();
    }

    private void close(Notice.Level level, String line, String because) {
        enter(new Place.Idle());
        outbox.decide(level, line, because);
    }

    Moment wakeAt() {
        return switch (place) {
            case Place.Idle _, Place.Taking _ -> Moment.NEVER;
            case Place.Asked(_, Moment deadline) -> deadline;
            case Place.Releasing(_, _, Moment deadline, _) -> deadline;
            case Place.Released(_, Moment deadline, _) -> deadline;
            case Place.Agreed(_, Moment deadline, _, _) -> deadline;
        };
    }
}
