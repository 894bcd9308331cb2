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
    sealed interface State {
        record Idle() implements State {}

        record Asked(Holdings scope, Moment deadline) implements State {}

        /** Releasing; of the scope this node held no more than {@code given}. */
        record Releasing(Holdings scope, Holdings given, Moment deadline, long since)
                implements State {}

        record Released(Holdings scope, Moment deadline, long since) implements State {}

        /** Waiting for the peer to release, which Heartbeat 3 announces. */
        record Agreed(Holdings scope, Moment deadline, long since, boolean announced)
                implements State {}

        record Taking(Holdings scope, long since) implements State {}
    }

    /** The effects of the exchange on ownership. */
    interface OwnershipOps {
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

    private final OwnershipOps ownership;
    private final Runnable onCancel;
    private final Transmitter transmitter;
    private final Outbox outbox;
    private State state = new State.Idle();

    /** A request has gone unanswered since the last handover; the answer may have been lost. */
    private boolean unanswered;

    /**
     * Starts in the idle state.
     *
     * @param onCancel called when this node cannot release what the peer waits for
     */
    Standby(OwnershipOps ownership, Runnable onCancel, Transmitter transmitter, Outbox outbox) {
        this.onCancel = onCancel;
        this.ownership = ownership;
        this.transmitter = transmitter;
        this.outbox = outbox;
    }

    boolean idle() {
        return state instanceof State.Idle;
    }

    /**
     * Whether a Heartbeat 3 peer is stopping or starting the groups, and would start them a second
     * time if this node shut down now.
     */
    boolean binds(LegacyPeerState other) {
        boolean amidst =
                switch (state) {
                    case State.Idle _, State.Asked _, State.Releasing _ -> false;
                    case State.Released _, State.Agreed _, State.Taking _ -> true;
                };
        return amidst && other.isHeartbeat3();
    }

    /**
     * Whether both nodes have agreed, so that groups are stopping or starting here, or have been.
     */
    boolean moves() {
        return switch (state) {
            case State.Idle _, State.Asked _, State.Agreed _ -> false;
            case State.Releasing _, State.Released _, State.Taking _ -> true;
        };
    }

    /** Whether the peer may be waiting for a step that this node has not sent. */
    boolean owesStep() {
        return unanswered || !(idle() || state instanceof State.Released);
    }

    void delaysShutdown() {
        outbox.decide(
                WARN, "Shutdown delayed until current resource activity finishes.", describe());
    }

    /** The sets that the peer has yet to stop before this node takes them. */
    Holdings coming() {
        return state instanceof State.Agreed at ? at.scope().swapped() : Holdings.NONE;
    }

    String describe() {
        return switch (state) {
            case State.Idle _ -> "no handover";
            case State.Asked(Holdings scope, _) -> "asked to release " + scope.word();
            case State.Releasing(Holdings scope, _, _, _) -> "releasing " + scope.word();
            case State.Released(Holdings scope, _, _) -> "released " + scope.word();
            case State.Agreed(Holdings scope, _, _, _) ->
                    "waiting to take " + scope.swapped().word();
            case State.Taking(Holdings scope, _) -> "taking " + scope.swapped().word();
        };
    }

    /**
     * Starts as the releasing node; the caller has checked that both nodes are ready.
     *
     * @param why the reason for a heartbeat4j peer, see {@link HandoverReason}
     */
    void begin(
            Moment now,
            Holdings scope,
            NodeName self,
            String because,
            Optional<HandoverReason> why) {
        enter(new State.Asked(scope, now.plus(ANSWER_LIMIT)));
        outbox.decide(INFO, "%s wants to go standby [%s]".formatted(self, scope.word()), because);
        transmitter.sendForScript(
                new Body.AskResources(scope, Step.ME),
                Optional.empty(),
                NodeUuid.UNKNOWN,
                why.stream().map(HandoverReason::text).toList());
    }

    /**
     * Handles a step from the peer.
     *
     * @param mayAgree both nodes are settled enough for this node to start taking over
     * @param weYield this node yields if both nodes requested a handover at once
     * @return false if the peer's request was refused, so an earlier step of the peer may still
     *     arrive
     */
    boolean receive(
            Moment now,
            LegacyPeerState other,
            Message message,
            Body.AskResources request,
            boolean mayAgree,
            boolean weYield) {
        long sequence = message.header().sequence();
        switch (request.step()) {
            case ME -> {
                return requestedByPeer(now, other, message, request.scope(), mayAgree, weYield);
            }
            case OTHER -> otherAgreed(now, other, sequence, request, mayAgree);
            case DONE -> otherDone(other, sequence, request, mayAgree);
            case NOT -> {
                if (state instanceof State.Asked) {
                    close(WARN, "Standby request refused", other.name() + " cannot take over now");
                }
            }
        }
        return true;
    }

    private boolean requestedByPeer(
            Moment now,
            LegacyPeerState other,
            Message message,
            Holdings scope,
            boolean mayAgree,
            boolean weYield) {
        boolean free = idle() ? mayAgree : state instanceof State.Asked && weYield;
        if (!free) {
            outbox.decide(
                    WARN,
                    "standby message [me] from %s ignored.  %s"
                            .formatted(
                                    other.name(),
                                    idle() ? "Other side is in flux." : "Standby in progress."),
                    idle() ? "one of the two nodes is not stable" : "this node is " + describe());
            refuse(other, scope);
            return false;
        }
        Duration limit = other.isHeartbeat3() ? RELEASE_LIMIT : STEP_LIMIT;
        enter(
                new State.Agreed(
                        scope,
                        now.plus(limit),
                        message.header().sequence(),
                        !other.isHeartbeat3()));
        outbox.decide(
                INFO,
                "%s wants to go standby [%s]".formatted(other.name(), scope.word()),
                HandoverReason.of(message)
                        .map(HandoverReason::because)
                        .orElse("requested by an operator or by auto_failback on the peer"));
        transmitter.send(new Body.AskResources(scope, Step.OTHER));
        return true;
    }

    /** Heartbeat 3 knows no refusal; it times out after {@link #ANSWER_LIMIT}. */
    private void refuse(LegacyPeerState other, Holdings scope) {
        if (other.claims()) {
            transmitter.sendTo(other.peer(), new Body.AskResources(scope, Step.NOT));
        }
    }

    /** Refuses a request that is late or for another generation, so that the peer need not wait. */
    void rejectStale(LegacyPeerState other, Body.AskResources request) {
        if (request.step() == Step.ME) {
            refuse(other, request.scope());
        }
    }

    private void otherAgreed(
            Moment now,
            LegacyPeerState other,
            long sequence,
            Body.AskResources request,
            boolean mayAgree) {
        // A Heartbeat 3 peer that has agreed waits for an hour, however late its answer arrives.
        boolean late = idle() && other.isHeartbeat3() && mayAgree;
        boolean asked = state instanceof State.Asked(Holdings scope, _) && scope == request.scope();
        if (asked || late) {
            Holdings given = ownership.release(request.scope());
            enter(new State.Releasing(request.scope(), given, now.plus(STEP_LIMIT), sequence));
            ownership.report("standby");
        } else {
            ignored("other", other);
        }
    }

    private void otherDone(
            LegacyPeerState other, long sequence, Body.AskResources request, boolean mayAgree) {
        Holdings scope = request.scope();
        boolean agreed = state instanceof State.Agreed(Holdings was, _, _, _) && was == scope;
        // A Heartbeat 3 peer that has released waits for an hour, and runs nothing meanwhile.
        boolean late = idle() && other.isHeartbeat3() && other.releasing() && mayAgree;
        if (agreed || late) {
            other.released(sequence, scope);
            enter(new State.Taking(scope, sequence));
            outbox.decide(
                    INFO,
                    "standby: acquire [%s] resources from %s".formatted(scope.word(), other.name()),
                    "it has stopped them");
            ownership.take(scope.swapped());
        } else if (state instanceof State.Released(Holdings given, _, _) && given == scope) {
            other.took(sequence, scope.swapped());
            completed(other, scope);
        } else if (!idle()) {
            ignored("done", other);
        }
        // A "done" while idle is normal. A heartbeat4j peer's report may have overtaken it, and
        // Heartbeat 3 repeats it after taking over from a node that shuts down.
    }

    private void completed(LegacyPeerState other, Holdings scope) {
        close(
                INFO,
                "Other node completed standby takeover of %s resources.".formatted(scope.word()),
                other.name() + " has started them");
    }

    private void ignored(String describe, LegacyPeerState other) {
        outbox.announce(
                ERROR,
                "Ignored standby message '%s' from %s in state %s"
                        .formatted(describe, other.name(), describe()));
    }

    /** Advances when scripts have finished, and closes an exchange that the peer has abandoned. */
    void settle(Moment now, LegacyPeerState other) {
        switch (state) {
            case State.Idle _ -> {}
            case State.Asked(_, Moment deadline) -> {
                if (now.reached(deadline)) {
                    unanswered = true;
                    close(
                            WARN,
                            "No reply to standby request.  Standby request cancelled.",
                            "%s did not respond within %s"
                                    .formatted(other.name(), Formats.seconds(ANSWER_LIMIT)));
                }
            }
            case State.Releasing releasing -> settleReleasing(now, other, releasing);
            case State.Released(Holdings scope, Moment deadline, long since) -> {
                if (other.reportedHoldingAfter(since, scope.swapped())) {
                    completed(other, scope);
                } else {
                    closedByOther(now, other, deadline, since);
                }
            }
            case State.Agreed agreed -> settleAgreed(now, other, agreed);
            case State.Taking(Holdings scope, long since) -> settleTaking(other, scope, since);
        }
    }

    private void settleTaking(LegacyPeerState other, Holdings scope, long since) {
        if (ownership.settled(scope.swapped())) {
            enter(new State.Idle());
            if (other.isHeartbeat3()) {
                // Keep Heartbeat 3's message order, or its audit finds groups without an owner.
                ownership.report("");
            }
            outbox.announce(
                    INFO, "Standby resource acquisition done [%s].".formatted(scope.word()));
            transmitter.send(new Body.AskResources(scope, Step.DONE));
        } else if (other.reportedHoldingAfter(since, scope)) {
            close(
                    WARN,
                    "Standby resource acquisition cancelled.",
                    other.name() + " declared this node dead and has taken the resources back");
        }
    }

    private void settleAgreed(Moment now, LegacyPeerState other, State.Agreed at) {
        if (other.releasing() && !at.announced()) {
            enter(
                    new State.Agreed(
                            at.scope(), now.plus(STEP_LIMIT), at.since(), /* announced= */ true));
        } else {
            closedByOther(now, other, at.deadline(), at.since());
        }
    }

    private void settleReleasing(Moment now, LegacyPeerState other, State.Releasing at) {
        if (closedByOther(now, other, at.deadline(), at.since())) {
            return;
        }
        if (ownership.released(at.scope())) {
            enter(new State.Released(at.scope(), at.deadline(), at.since()));
            outbox.announce(
                    INFO, "Local standby process completed [%s].".formatted(at.scope().word()));
            transmitter.send(new Body.AskResources(at.scope(), Step.DONE));
        } else if (ownership.blocked(at.scope())) {
            close(ERROR, "Standby request cancelled.", "a resource failed to stop on this node");
            ownership.take(at.given());
            onCancel.run();
        }
    }

    private boolean closedByOther(Moment now, LegacyPeerState other, Moment deadline, long since) {
        if (now.reached(deadline)) {
            close(WARN, "Standby request cancelled.", "timed out waiting for the peer");
            return true;
        }
        if (other.claims()
                && other.informed()
                && other.stable()
                && other.reportSequence() > since) {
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
    private void enter(State next) {
        boolean follows =
                switch (next) {
                    case State.Idle _ -> true;
                    case State.Asked _ -> idle();
                    case State.Releasing _ -> idle() || state instanceof State.Asked;
                    case State.Released _ -> state instanceof State.Releasing;
                    case State.Agreed _ ->
                            idle() || state instanceof State.Asked || state instanceof State.Agreed;
                    case State.Taking _ -> idle() || state instanceof State.Agreed;
                };
        check(follows, "illegal handover transition from %s to %s", state, next);
        state = next;
        unanswered &= !moves();
    }

    private void close(Notice.Level level, String line, String because) {
        enter(new State.Idle());
        outbox.decide(level, line, because);
    }

    Moment wakeAt() {
        return switch (state) {
            case State.Idle _, State.Taking _ -> Moment.NEVER;
            case State.Asked(_, Moment deadline) -> deadline;
            case State.Releasing(_, _, Moment deadline, _) -> deadline;
            case State.Released(_, Moment deadline, _) -> deadline;
            case State.Agreed(_, Moment deadline, _, _) -> deadline;
        };
    }
}
