package heartbeat4j.protocol.safety.fencing;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.FenceDevice;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.Wait;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The attempts to fence one node. They run one at a time with exponential backoff and never stop,
 * because nothing else is safe.
 *
 * <pre>
 * Idle --wanted--> Due --delay has elapsed----> Running --OK--> Confirmed
 *                   ^                              |                ^
 *                   +--failed: after 5 s, 10 s, ...+                |
 * any but Idle --an operator confirms it is off---------------------+
 * any --cancelled--> Idle: a running attempt is aborted and its result ignored
 * </pre>
 */
public final class Fence {
  /** The delay after the first failed attempt; it doubles after each further failure. */
  static final Duration RETRY = Duration.ofSeconds(5);

  static final Duration RETRY_MAX = Duration.ofSeconds(60);

  private sealed interface State {
    record Idle() implements State {}

    /** The next attempt may start at this time, provided the victim's silence is conclusive. */
    record Due(Moment from) implements State {}

    /** Only the result of this attempt counts. */
    record Running(FenceId attempt) implements State {}

    /** The node is off. */
    record Confirmed() implements State {}
  }

  /** What has caused the fencing; only silence must first become conclusive. */
  private enum Trigger {
    SILENCE,
    VICTIM,
    OPERATOR
  }

  private final NodeName victim;
  private final Supplier<FenceId> ids;
  private final Outbox outbox;
  private State state = new State.Idle();
  private Optional<FenceId> attemptInFlight = Optional.empty();
  private String reason = "";
  private String delayReason = "";
  private Trigger trigger = Trigger.SILENCE;
  private Moment silenceConclusiveAt = Moment.LONG_AGO;
  private long failures;
  private String lastFailure = "";

  public Fence(NodeName victim, Supplier<FenceId> ids, Outbox outbox) {
    this.victim = victim;
    this.ids = ids;
    this.outbox = outbox;
  }

  public NodeName victim() {
    return victim;
  }

  /**
   * Schedules fencing and resets the failure count.
   *
   * @param fenceReason passed to the fence device, as an argument of a fence script
   * @param delayReason why the first attempt is delayed; may be empty
   */
  public void schedule(Moment from, String fenceReason, String delayReason) {
    failures = 0;
    lastFailure = "";
    reason = fenceReason;
    this.delayReason = delayReason;
    trigger = Trigger.SILENCE;
    transitionTo(new State.Due(from));
  }

  /** Fences immediately, even if heartbeats arrive: the victim has requested it. */
  public void requestByVictim(Moment now, String fenceReason) {
    schedule(now, fenceReason, "");
    trigger = Trigger.VICTIM;
  }

  /** Fences immediately, even if heartbeats arrive: an operator has requested it. */
  public void requestByOperator(Moment now) {
    if (!isRunning()) {
      requestByVictim(now, "an operator asked for it");
    }
    trigger = Trigger.OPERATOR;
  }

  /** Whether the next attempt is based only on the victim's silence. */
  boolean isScheduledDueToSilence() {
    return state instanceof State.Due && trigger == Trigger.SILENCE;
  }

  /** Whether an operator requested this fencing, in which case nothing else cancels it. */
  public boolean isManual() {
    return trigger == Trigger.OPERATOR;
  }

  public boolean isRunning() {
    return state instanceof State.Running;
  }

  /** Cancels fencing and discards any confirmation. */
  public void cancel() {
    transitionTo(new State.Idle());
  }

  /** The only place where the state changes; aborts a running attempt. */
  private void transitionTo(State next) {
    if (isRunning()) {
      attemptInFlight.ifPresent(attempt -> outbox.add(new Action.CancelFence(attempt)));
    }
    if (next instanceof State.Running(FenceId attempt)) {
      attemptInFlight = Optional.of(attempt);
    }
    state = next;
  }

  /** Records an operator's confirmation that the node is off. */
  public void confirmByOperator() {
    transitionTo(new State.Confirmed());
  }

  /** Applies the result of an attempt; returns false if the attempt was obsolete. */
  public boolean onAttemptEnded(Moment now, FenceId attempt, FenceResult result) {
    if (attemptInFlight.equals(Optional.of(attempt))) {
      attemptInFlight = Optional.empty();
    }
    if (!state.equals(new State.Running(attempt))) {
      return false;
    }
    switch (result.verdict()) {
      case OK -> {
        outbox.logDecision(INFO, "Fencing of node %s confirmed".formatted(victim), "");
        transitionTo(new State.Confirmed());
      }
      case BAD, BAD_HOST -> {
        Duration retryDelay = retryDelayAfter(failures);
        failures++;
        // An operator's request covers one attempt.
        if (trigger == Trigger.OPERATOR) {
          trigger = Trigger.SILENCE;
        }
        lastFailure = result.reason();
        delayReason = "";
        outbox.logDecision(
            ERROR,
            "STONITH of %s failed.  Retrying...".formatted(victim),
            ("%s; next attempt in %s; takeover is blocked; if you are sure"
                    + " that the node is off, run: ha fence-confirm %s")
                .formatted(result.reason(), Formats.seconds(retryDelay), victim),
            "Fencing of node %s has failed".formatted(victim));
        transitionTo(new State.Due(now.plus(retryDelay)));
      }
    }
    return true;
  }

  /** 5, 10, 20, 40 seconds, then a minute each time. */
  public static Duration retryDelayAfter(long failures) {
    return Durations.shorter(Durations.multiply(RETRY, 1L << Math.min(failures, 4)), RETRY_MAX);
  }

  /**
   * Starts the attempt that is due, once any aborted attempt has ended.
   *
   * @param conclusiveAt when the victim's silence becomes conclusive, because this node has run
   *     without a stall for long enough
   */
  public void startIfDue(Moment now, Moment conclusiveAt, FenceDevice device) {
    silenceConclusiveAt = conclusiveAt;
    if (!now.hasReached(nextAttemptAt()) || attemptInFlight.isPresent()) {
      return;
    }
    FenceId attempt = ids.get();

    transitionTo(new State.Running(attempt));
    outbox.add(new Action.Fence(attempt, victim, reason, device.limit()));
  }

  /** The time of the next attempt; NEVER if none is due. */
  private Moment nextAttemptAt() {
    if (!(state instanceof State.Due(Moment from))) {
      return Moment.NEVER;
    }
    return trigger == Trigger.SILENCE ? Moment.later(from, silenceConclusiveAt) : from;
  }

  public Moment wakeAt() {
    return attemptInFlight.isPresent() ? Moment.NEVER : nextAttemptAt();
  }

  public boolean isPending() {
    return state instanceof State.Due || state instanceof State.Running;
  }

  public boolean isConfirmed() {
    return state instanceof State.Confirmed;
  }

  /** The status of a pending fencing operation. */
  public Optional<Status.Fence> pendingStatus(Moment now, FenceDevice device) {
    if (!isPending()) {
      return Optional.empty();
    }
    Optional<Duration> next =
        state instanceof State.Due && !now.hasReached(nextAttemptAt())
            ? Optional.of(nextAttemptAt().since(now))
            : Optional.empty();
    return Optional.of(
        new Status.Fence(
            victim,
            device.name(),
            failures + 1,
            lastFailure,
            next,
            next.isPresent() ? describeDelay(now) : ""));
  }

  /** The wait after a stall, during which the victim's silence proves nothing. */
  public Optional<Wait> waitAfterLocalStall(Moment now) {
    return isPending() && !isRunning() && hasStalledRecently(now)
        ? Optional.of(
            Wait.until(
                silenceConclusiveAt,
                "Node %s is not fenced".formatted(victim),
                "this node stalled and must first listen for a full deadtime, which ends"))
        : Optional.empty();
  }

  private boolean hasStalledRecently(Moment now) {
    return trigger == Trigger.SILENCE && !now.hasReached(silenceConclusiveAt);
  }

  private String describeDelay(Moment now) {
    return hasStalledRecently(now)
        ? "this node stalled and must first listen for a full deadtime"
        : delayReason;
  }
}
