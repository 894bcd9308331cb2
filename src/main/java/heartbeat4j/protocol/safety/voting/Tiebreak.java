package heartbeat4j.protocol.safety.voting;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.TiebreakerMonitor;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.Wait;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The tie-breaker rule for two nodes. A node that reaches neither its peer nor any tie-breaker for
 * {@link #holdTime} stops its groups. The peer takes them over {@link #takeoverWait} after the last
 * heartbeat it received, and only while enough tie-breakers answer pings sent after that heartbeat.
 * The hold time is less than half of the wait; the rest is for stop scripts and clock drift. The
 * wait also covers an address lease.
 */
public final class Tiebreak {
  private final CurrentPolicy policy;
  private final Optional<OnlyPeer> onlyPeer;
  private final BooleanSupplier runsNothing;
  private final TiebreakerMonitor monitor;
  private final Outbox outbox;
  private final Moment startedAt;
  private Moment undecidedUntil = Moment.LONG_AGO;

  /** Set when a delayed takeover is logged; cleared when the delay ends. */
  private boolean delayLogged;

  /** Set for good by the warning that a Heartbeat 3 peer ignores the tie-breaker. */
  private boolean heartbeat3Warned;

  /**
   * Created once per generation.
   *
   * @param runsNothing whether the silent peer is known to run nothing
   */
  public Tiebreak(
      CurrentPolicy policy,
      Optional<OnlyPeer> onlyPeer,
      BooleanSupplier runsNothing,
      TiebreakerMonitor monitor,
      Outbox outbox,
      Moment startedAt) {
    this.policy = policy;
    this.onlyPeer = onlyPeer;
    this.runsNothing = runsNothing;
    this.monitor = monitor;
    this.outbox = outbox;
    this.startedAt = startedAt;
  }

  boolean isEnabled() {
    return monitor.policy().isConfigured() && onlyPeer.isPresent();
  }

  // ---- the owner ----

  /** How long an isolated node keeps its groups. */
  private Duration holdTime() {
    return policy.get().voteHoldTime();
  }

  /** The wait that each heartbeat advertises; see {@link #takeoverWait}. */
  public Optional<Duration> advertisedTakeoverWait() {
    return isEnabled() ? Optional.of(policy.get().enforcedVoteTimeout()) : Optional.empty();
  }

  /** Whether this node is isolated and must assume that the peer is about to take over. */
  public boolean isIsolated(Moment now) {
    return isEnabled() && now.hasReached(isolatedFrom());
  }

  /** When this node is isolated unless the peer or a tie-breaker answers; NEVER if none is set. */
  Moment isolatedFrom() {
    if (!isEnabled()) {
      return Moment.NEVER;
    }
    Moment lastContactAt =
        Moment.later(onlyPeer.orElseThrow().lastContactAt(), monitor.lastReachedAt());
    return Moment.later(lastContactAt, startedAt).plus(holdTime());
  }

  /** Whether the isolation that ended the previous generation continues. */
  public boolean isStillIsolated() {
    return isEnabled()
        && monitor.isUnansweredSinceIsolation()
        && !onlyPeer.orElseThrow().lastContactAt().hasReached(startedAt);
  }

  public String isolationReason() {
    return "neither %s nor a tie-breaker has been reachable for %s"
        .formatted(onlyPeer.orElseThrow().name(), Formats.seconds(holdTime()));
  }

  // ---- the node that takes over ----

  /** The time after its last heartbeat by which an isolated peer has stopped its groups. */
  private Duration takeoverWait(Peer peer) {
    Duration advertised =
        peer.healthReport().tiebreakWait().orElse(policy.get().enforcedVoteTimeout());
    return Durations.longer(
        peer.addressExpiryDelay(policy.get()).orElse(Duration.ZERO), advertised);
  }

  /** Whether the peer is silent and may be running its groups. */
  private boolean isDeadButMayRunGroups(OnlyPeer node) {
    return isEnabled()
        && node.peer().isDead()
        && !node.hasShutDown()
        && !runsNothing.getAsBoolean();
  }

  /** Whether the silent peer must be neither taken over from nor fenced yet. */
  public boolean mayThisNodeBeIsolated(Moment now) {
    return onlyPeer.filter(this::isDeadButMayRunGroups).isPresent()
        && (!reachesEnoughTiebreakers(now) || !now.hasReached(undecidedUntil));
  }

  /** Whether the silent peer's groups must not be taken over yet. */
  public boolean blocksTakeover(Moment now) {
    return onlyPeer
        .filter(this::isDeadButMayRunGroups)
        .filter(it -> mayThisNodeBeIsolated(now) || !now.hasReached(takeoverAt(it.peer())))
        .isPresent();
  }

  private Moment takeoverAt(Peer peer) {
    return peer.lastHeartbeatAt().plus(takeoverWait(peer));
  }

  /** The wait that is shown while an isolated peer may not have stopped its groups. */
  public Optional<Wait> pendingTakeoverWait(Moment now, String subject) {
    return onlyPeer
        .filter(this::isDeadButMayRunGroups)
        .filter(it -> !mayThisNodeBeIsolated(now) && !now.hasReached(takeoverAt(it.peer())))
        .map(it ->
            Wait.until(
                takeoverAt(it.peer()),
                subject,
                "%s may only be isolated; its time to stop them ends".formatted(it.name())));
  }

  /** Whether enough tie-breakers answer, or none is configured. */
  boolean reachesEnoughTiebreakers(Moment now) {
    return !isEnabled() || countReachable(now) >= repliesNeeded();
  }

  private int repliesNeeded() {
    return monitor.policy().repliesNeeded();
  }

  /** The reachable tie-breakers; pings sent before a silent peer's last heartbeat do not count. */
  private int countReachable(Moment now) {
    Moment holdStart = now.minus(holdTime());
    Moment lastHeartbeatAt =
        onlyPeer
            .filter(this::isDeadButMayRunGroups)
            .map(it -> it.peer().lastHeartbeatAt())
            .orElse(Moment.LONG_AGO);
    return monitor.countReachedSince(Moment.later(holdStart, lastHeartbeatAt));
  }

  public Moment wakeAt(Moment now, boolean holdsGroups) {
    if (!isEnabled()) {
      return Moment.NEVER;
    }
    Moment wake = holdsGroups && !isIsolated(now) ? isolatedFrom() : Moment.NEVER;
    Moment takeoverAt =
        onlyPeer
            .filter(this::isDeadButMayRunGroups)
            .map(it -> takeoverAt(it.peer()))
            .filter(from -> !now.hasReached(from))
            .orElse(Moment.NEVER);
    return Moment.earlier(wake, takeoverAt);
  }

  // ---- what operators see ----

  /** Updates the state, and logs once why the takeover is delayed. */
  public void updateTakeoverDelay(Moment now) {
    boolean peerSilent = onlyPeer.filter(this::isDeadButMayRunGroups).isPresent();
    if (peerSilent && !reachesEnoughTiebreakers(now)) {
      // When the network returns, a ping reply may overtake the heartbeat of the new owner.
      undecidedUntil = now.plus(policy.get().timing().keepaliveIntervals(Peer.RECONNECT_BEATS));
    }
    if (peerSilent && mayThisNodeBeIsolated(now) != delayLogged) {
      outbox.logDecision(
          delayLogged ? INFO : WARN,
          delayLogged
              ? "The tie-breaker is reachable"
              : "Takeover from %s is delayed".formatted(onlyPeer.get().name()),
          describeReachability(now));
    }
    delayLogged = peerSilent && mayThisNodeBeIsolated(now);
    if (isEnabled() && !heartbeat3Warned && onlyPeer.get().isHeartbeat3()) {
      heartbeat3Warned = true;
      outbox.log(
          WARN,
          "tiebreaker: %s runs Heartbeat 3, which ignores the tie-breaker and"
                  .formatted(onlyPeer.get().name())
              + " keeps its groups when isolated; only this node applies the rule");
    }
  }

  /** The tie-breaker counts for messages; empty without a tie-breaker. */
  public String describeReachability(Moment now) {
    return isEnabled()
        ? "%d of %d tie-breakers reachable, %d required"
            .formatted(countReachable(now), monitor.policy().addresses().size(), repliesNeeded())
        : "";
  }
}
