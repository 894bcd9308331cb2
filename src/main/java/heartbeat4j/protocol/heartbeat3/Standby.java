package heartbeat4j.protocol.heartbeat3;

import static heartbeat4j.protocol.model.Invariants.check;
import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Body.AskResources.Step;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.step.Outbox;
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
   * How long Heartbeat 3 may take to announce the release that it requested. It may have cancelled
   * before it received the agreement, and does not report that.
   */
  static final Duration RELEASE_LIMIT = Duration.ofSeconds(30);

  /** How long each later step may take with a node that does not repeat its state. */
  public static final Duration STEP_LIMIT = Duration.ofHours(1);

  /** This node's state in the exchange. */
  sealed interface State {
    record Idle() implements State {}

    record Asked(Holdings scope, Moment deadline) implements State {}

    /** Releasing; of the scope this node held no more than {@code given}. */
    record Releasing(Holdings scope, Holdings given, Moment deadline, long sinceSequence)
        implements State {}

    record Released(Holdings scope, Moment deadline, long sinceSequence) implements State {}

    /** Waiting for the peer to release, which Heartbeat 3 announces. */
    record Agreed(Holdings scope, Moment deadline, long sinceSequence, boolean announced)
        implements State {}

    record Taking(Holdings scope, long sinceSequence) implements State {}
  }

  /** The effects of the exchange on ownership. */
  interface OwnershipOps {
    /** Releases these sets; returns those that were held. */
    Holdings release(Holdings scope);

    void take(Holdings scope);

    boolean isReleased(Holdings scope);

    boolean hasFinishedAcquiring(Holdings scope);

    /** Whether a group in these sets fails to stop, and so cannot be handed over. */
    boolean isBlockedByFailedStop(Holdings scope);

    /** Reports the current holdings to the peer. */
    void reportHoldings(String info);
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

  boolean isIdle() {
    return state instanceof State.Idle;
  }

  /**
   * Whether a Heartbeat 3 peer is stopping or starting the groups, and would start them a second
   * time if this node shut down now.
   */
  boolean mustDelayShutdown(LegacyPeerState peerState) {
    boolean peerIsActing =
        switch (state) {
          case State.Idle _, State.Asked _, State.Releasing _ -> false;
          case State.Released _, State.Agreed _, State.Taking _ -> true;
        };
    return peerIsActing && peerState.isHeartbeat3();
  }

  /** Whether both nodes have agreed, so that groups are stopping or starting here, or have been. */
  boolean isMovingGroups() {
    return switch (state) {
      case State.Idle _, State.Asked _, State.Agreed _ -> false;
      case State.Releasing _, State.Released _, State.Taking _ -> true;
    };
  }

  /** Whether the peer may be waiting for a step that this node has not sent. */
  boolean mayPeerBeWaiting() {
    return unanswered || !(isIdle() || state instanceof State.Released);
  }

  void logShutdownDelay() {
    outbox.logDecision(
        WARN,
        "Shutdown delayed until current resource activity finishes.",
        describeState(),
        "The shutdown waits for a handover");
  }

  /** The sets that the peer has yet to stop before this node takes them. */
  Holdings incomingSets() {
    return state instanceof State.Agreed current
        ? current.scope().fromOtherViewpoint()
        : Holdings.NONE;
  }

  String describeState() {
    return switch (state) {
      case State.Idle _ -> "no handover";
      case State.Asked(Holdings scope, _) -> "asked to release " + scope.word();
      case State.Releasing(Holdings scope, _, _, _) -> "releasing " + scope.word();
      case State.Released(Holdings scope, _, _) -> "released " + scope.word();
      case State.Agreed(Holdings scope, _, _, _) ->
          "waiting to take " + scope.fromOtherViewpoint().word();
      case State.Taking(Holdings scope, _) -> "taking " + scope.fromOtherViewpoint().word();
    };
  }

  /**
   * Starts as the releasing node; the caller has checked that both nodes are ready.
   *
   * @param handoverReason the reason for a heartbeat4j peer, see {@link HandoverReason}
   */
  void requestHandover(
      Moment now,
      Holdings scope,
      NodeName self,
      String reason,
      Optional<HandoverReason> handoverReason) {
    transitionTo(new State.Asked(scope, now.plus(ANSWER_LIMIT)));
    outbox.logDecision(
        INFO,
        "%s wants to go standby [%s]".formatted(self, scope.word()),
        reason,
        "Handing over " + scope.describeFor(self));
    transmitter.sendWithExtraFields(
        new Body.AskResources(scope, Step.ME),
        Optional.empty(),
        NodeUuid.UNKNOWN,
        handoverReason.stream().map(HandoverReason::toMessageField).toList());
  }

  /**
   * Handles a step from the peer.
   *
   * @param mayAgree both nodes are settled enough for this node to start taking over
   * @param shouldYield this node yields if both nodes requested a handover at once
   * @return false if the peer's request was refused, so an earlier step of the peer may still
   *     arrive
   */
  boolean handlePeerStep(
      Moment now,
      LegacyPeerState peerState,
      Message message,
      Body.AskResources request,
      boolean mayAgree,
      boolean shouldYield) {
    long sequence = message.header().sequence();
    switch (request.step()) {
      case ME -> {
        return onPeerRequest(now, peerState, message, request.scope(), mayAgree, shouldYield);
      }
      case OTHER -> onPeerAgreed(now, peerState, sequence, request, mayAgree);
      case DONE -> onPeerDone(peerState, sequence, request, mayAgree);
      case NOT -> {
        if (state instanceof State.Asked) {
          cancelExchange(
              WARN, "Standby request refused", peerState.name() + " cannot take over now");
        }
      }
    }
    return true;
  }

  private boolean onPeerRequest(
      Moment now,
      LegacyPeerState peerState,
      Message message,
      Holdings scope,
      boolean mayAgree,
      boolean shouldYield) {
    boolean free = isIdle() ? mayAgree : state instanceof State.Asked && shouldYield;
    if (!free) {
      outbox.logDecision(
          WARN,
          "standby message [me] from %s ignored.  %s"
              .formatted(
                  peerState.name(), isIdle() ? "Other side is in flux." : "Standby in progress."),
          isIdle() ? "one of the two nodes is not stable" : "this node is " + describeState(),
          "Refusing a handover from " + peerState.name());
      sendRefusal(peerState, scope);
      return false;
    }
    Duration limit = peerState.isHeartbeat3() ? RELEASE_LIMIT : STEP_LIMIT;
    transitionTo(
        new State.Agreed(
            scope, now.plus(limit), message.header().sequence(), !peerState.isHeartbeat3()));
    outbox.logDecision(
        INFO,
        "%s wants to go standby [%s]".formatted(peerState.name(), scope.word()),
        HandoverReason.of(message)
            .map(HandoverReason::description)
            .orElse("requested by an operator or by auto_failback on the peer"),
        peerState.name() + " hands over " + scope.describeFor(peerState.name()));
    transmitter.send(new Body.AskResources(scope, Step.OTHER));
    return true;
  }

  /** Heartbeat 3 knows no refusal; it times out after {@link #ANSWER_LIMIT}. */
  private void sendRefusal(LegacyPeerState peerState, Holdings scope) {
    if (peerState.sendsClaims()) {
      transmitter.sendTo(peerState.peer(), new Body.AskResources(scope, Step.NOT));
    }
  }

  /** Refuses a request that is late or for another generation, so that the peer need not wait. */
  void rejectStaleRequest(LegacyPeerState peerState, Body.AskResources request) {
    if (request.step() == Step.ME) {
      sendRefusal(peerState, request.scope());
    }
  }

  private void onPeerAgreed(
      Moment now,
      LegacyPeerState peerState,
      long sequence,
      Body.AskResources request,
      boolean mayAgree) {
    // A Heartbeat 3 peer that has agreed waits for an hour, however late its answer arrives.
    boolean late = isIdle() && peerState.isHeartbeat3() && mayAgree;
    boolean asked = state instanceof State.Asked(Holdings scope, _) && scope == request.scope();
    if (asked || late) {
      Holdings given = ownership.release(request.scope());
      transitionTo(new State.Releasing(request.scope(), given, now.plus(STEP_LIMIT), sequence));
      ownership.reportHoldings("standby");
    } else {
      logIgnoredStep("other", peerState);
    }
  }

  private void onPeerDone(
      LegacyPeerState peerState, long sequence, Body.AskResources request, boolean mayAgree) {
    Holdings scope = request.scope();
    boolean agreed =
        state instanceof State.Agreed(Holdings agreedScope, _, _, _) && agreedScope == scope;
    // A Heartbeat 3 peer that has released waits for an hour, and runs nothing meanwhile.
    boolean late = isIdle() && peerState.isHeartbeat3() && peerState.isReleasing() && mayAgree;
    if (agreed || late) {
      peerState.recordReleased(sequence, scope);
      transitionTo(new State.Taking(scope, sequence));
      outbox.logDecision(
          INFO,
          "standby: acquire [%s] resources from %s".formatted(scope.word(), peerState.name()),
          "it has stopped them",
          "Taking over " + scope.describeFor(peerState.name()));
      ownership.take(scope.fromOtherViewpoint());
    } else if (state instanceof State.Released(Holdings given, _, _) && given == scope) {
      peerState.recordTaken(sequence, scope.fromOtherViewpoint());
      completeHandover(peerState, scope);
    } else if (!isIdle()) {
      logIgnoredStep("done", peerState);
    }
    // A "done" while idle is normal. A heartbeat4j peer's report may have overtaken it, and
    // Heartbeat 3 repeats it after taking over from a node that shuts down.
  }

  private void completeHandover(LegacyPeerState peerState, Holdings scope) {
    transitionTo(new State.Idle());
    outbox.logDecision(
        INFO,
        "Other node completed standby takeover of %s resources.".formatted(scope.word()),
        peerState.name() + " has started them",
        "The handover is complete");
  }

  private void logIgnoredStep(String stepName, LegacyPeerState peerState) {
    outbox.log(
        ERROR,
        "Ignored standby message '%s' from %s in state %s"
            .formatted(stepName, peerState.name(), describeState()));
  }

  /** Advances when scripts have finished, and closes an exchange that the peer has abandoned. */
  void advance(Moment now, LegacyPeerState peerState) {
    switch (state) {
      case State.Idle _ -> {}
      case State.Asked(_, Moment deadline) -> {
        if (now.hasReached(deadline)) {
          unanswered = true;
          cancelExchange(
              WARN,
              "No reply to standby request.  Standby request cancelled.",
              "%s did not respond within %s"
                  .formatted(peerState.name(), Formats.seconds(ANSWER_LIMIT)));
        }
      }
      case State.Releasing releasing -> advanceReleasing(now, peerState, releasing);
      case State.Released(Holdings scope, Moment deadline, long sinceSequence) -> {
        if (peerState.hasReportedHoldingAfter(sinceSequence, scope.fromOtherViewpoint())) {
          completeHandover(peerState, scope);
        } else {
          endIfAbandoned(now, peerState, deadline, sinceSequence);
        }
      }
      case State.Agreed agreed -> advanceAgreed(now, peerState, agreed);
      case State.Taking(Holdings scope, long sinceSequence) ->
          advanceTaking(peerState, scope, sinceSequence);
    }
  }

  private void advanceTaking(LegacyPeerState peerState, Holdings scope, long sinceSequence) {
    if (ownership.hasFinishedAcquiring(scope.fromOtherViewpoint())) {
      transitionTo(new State.Idle());
      if (peerState.isHeartbeat3()) {
        // Keep Heartbeat 3's message order, or its audit finds groups without an owner.
        ownership.reportHoldings("");
      }
      outbox.log(INFO, "Standby resource acquisition done [%s].".formatted(scope.word()));
      transmitter.send(new Body.AskResources(scope, Step.DONE));
    } else if (peerState.hasReportedHoldingAfter(sinceSequence, scope)) {
      cancelExchange(
          WARN,
          "Standby resource acquisition cancelled.",
          peerState.name() + " declared this node dead and has taken the resources back");
    }
  }

  private void advanceAgreed(Moment now, LegacyPeerState peerState, State.Agreed current) {
    if (peerState.isReleasing() && !current.announced()) {
      transitionTo(
          new State.Agreed(
              current.scope(),
              now.plus(STEP_LIMIT),
              current.sinceSequence(),
              /* announced= */ true));
    } else {
      endIfAbandoned(now, peerState, current.deadline(), current.sinceSequence());
    }
  }

  private void advanceReleasing(Moment now, LegacyPeerState peerState, State.Releasing current) {
    if (endIfAbandoned(now, peerState, current.deadline(), current.sinceSequence())) {
      return;
    }
    if (ownership.isReleased(current.scope())) {
      transitionTo(
          new State.Released(current.scope(), current.deadline(), current.sinceSequence()));
      outbox.log(INFO, "Local standby process completed [%s].".formatted(current.scope().word()));
      transmitter.send(new Body.AskResources(current.scope(), Step.DONE));
    } else if (ownership.isBlockedByFailedStop(current.scope())) {
      cancelExchange(ERROR, "Standby request cancelled.", "a resource failed to stop on this node");
      ownership.take(current.given());
      onCancel.run();
    }
  }

  private boolean endIfAbandoned(
      Moment now, LegacyPeerState peerState, Moment deadline, long sinceSequence) {
    if (now.hasReached(deadline)) {
      cancelExchange(WARN, "Standby request cancelled.", "timed out waiting for the peer");
      return true;
    }
    if (peerState.sendsClaims()
        && peerState.hasValidReport()
        && peerState.isStable()
        && peerState.reportSequence() > sinceSequence) {
      cancelExchange(
          WARN, "Standby request cancelled.", peerState.name() + " has abandoned the handover");
      return true;
    }
    return false;
  }

  /** Cancels the exchange: the peer died, shut down or restarted, or this node is stopping. */
  void cancel(String reason) {
    unanswered = false;
    if (!isIdle()) {
      cancelExchange(INFO, "Cancelling pending standby operation", reason);
    }
  }

  /** The only place where the state changes; a late Heartbeat 3 step may enter it halfway. */
  private void transitionTo(State next) {
    boolean legal =
        switch (next) {
          case State.Idle _ -> true;
          case State.Asked _ -> isIdle();
          case State.Releasing _ -> isIdle() || state instanceof State.Asked;
          case State.Released _ -> state instanceof State.Releasing;
          case State.Agreed _ ->
              isIdle() || state instanceof State.Asked || state instanceof State.Agreed;
          case State.Taking _ -> isIdle() || state instanceof State.Agreed;
        };
    check(legal, "illegal handover transition from %s to %s", state, next);
    state = next;
    unanswered &= !isMovingGroups();
  }

  private void cancelExchange(Notice.Level level, String line, String reason) {
    transitionTo(new State.Idle());
    outbox.logDecision(level, line, reason, "The handover is cancelled");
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
