package heartbeat4j.protocol.membership;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.policy.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Estimates how reliable this node's failure detection is. Each sign of a local fault extends the
 * timeout for peers by one step, and each period without one takes a step back. The timeouts that
 * this node advertises are not extended by these steps.
 */
public final class LocalHealth {
  /** The highest level, at which peers are declared dead after three times deadtime. */
  public static final int WORST = HealthReport.HEALTH_MAX;

  /** The number of deadtimes without a fault that take one step back. */
  private static final int RECOVERY_DEADTIMES = 5;

  private static final Duration RECOVERY_PERIOD_MIN = Duration.ofSeconds(10);

  /** So long after its start, the JVM may still stall the event loop to load and compile code. */
  static final Duration WARM_UP = Duration.ofSeconds(3);

  /** On a busy host the JIT compiler needs longer; after this time, delays count as stalls. */
  static final Duration WARM_UP_MAX = Duration.ofMinutes(1);

  /** The shortest deadtime during {@link #WARM_UP}. */
  static final Duration WARM_UP_DEADTIME = Duration.ofMillis(250);

  private final TreeSet<LinkName> withoutCarrier = new TreeSet<>();
  private boolean noCarrier;
  private int steps;
  private int loggedScore;
  private Moment since = Moment.NEVER;
  private Moment lastFaultAt = Moment.LONG_AGO;
  private String lastFault = "";
  private Optional<Moment> warmUpEndsAt = Optional.empty();
  private Moment warmUpLimit = Moment.LONG_AGO;

  /**
   * Called when a daemon starts or rejoins. A rejoin writes to disk and runs rarely used code, so
   * with a short deadtime it would otherwise cause the next stall and the next rejoin.
   */
  public void beginWarmUp(Moment now) {
    warmUpEndsAt = Optional.of(now.plus(WARM_UP));
    warmUpLimit = now.plus(WARM_UP_MAX);
  }

  /** The deadtime that this node advertises, and by which it evaluates its own delays. */
  public Duration deadtimeWithWarmUp(Duration configured) {
    return warmUpEndsAt.isPresent() ? Durations.longer(configured, WARM_UP_DEADTIME) : configured;
  }

  /** A delay that only the warm-up makes harmless shows that the warm-up is still needed. */
  void prolongWarmUp(Moment now) {
    warmUpEndsAt = warmUpEndsAt.map(_ -> Moment.earlier(now.plus(WARM_UP), warmUpLimit));
  }

  // ---- signs of a local fault ----

  /** Records an event loop delay long enough to affect peers or address leases. */
  void recordStall(Moment now, Duration delay) {
    recordLocalFault(now, "event loop was %s late".formatted(Formats.roundedDuration(delay)));
  }

  /** Records that all peers and ping nodes have fallen silent at once. */
  void recordAllSilent(Moment now) {
    recordLocalFault(now, "all other nodes fell silent at once");
  }

  private void recordLocalFault(Moment now, String reason) {
    steps = Math.min(steps + 1, WORST);
    since = now;
    lastFaultAt = now;
    lastFault = reason;
  }

  /** Records the carrier state of a local heartbeat link. */
  public void setCarrier(LinkName link, boolean present, List<LinkName> links) {
    if (present || !links.contains(link)) {
      withoutCarrier.remove(link);
    } else {
      withoutCarrier.add(link);
    }
    noCarrier = !links.isEmpty() && withoutCarrier.containsAll(links);
  }

  /** Whether no heartbeat link has a carrier, so that nothing can be received. */
  public boolean hasNoCarrier() {
    return noCarrier;
  }

  // ---- derived state ----

  /** Lowers the level for each period that has passed without a fault. */
  public void decayScore(Moment now, Timing timing) {
    if (warmUpEndsAt.isPresent() && now.hasReached(warmUpEndsAt.get())) {
      warmUpEndsAt = Optional.empty();
    }
    while (steps > 0 && now.hasReached(since.plus(recoveryPeriod(timing)))) {
      steps--;
      since = since.plus(recoveryPeriod(timing));
    }
  }

  static Duration recoveryPeriod(Timing timing) {
    return Durations.longer(
        Durations.multiply(timing.deadtime(), RECOVERY_DEADTIMES), RECOVERY_PERIOD_MIN);
  }

  public Moment wakeAt(Timing timing) {
    Moment wake = steps > 0 ? since.plus(recoveryPeriod(timing)) : Moment.NEVER;
    return timing.deadtime().compareTo(WARM_UP_DEADTIME) < 0
        ? Moment.earlier(wake, warmUpEndsAt.orElse(Moment.NEVER))
        : wake;
  }

  /** 0 is healthy. Peers prefer to hand groups to nodes whose score is no worse than theirs. */
  public int score() {
    return Math.min(steps + (withoutCarrier.isEmpty() ? 0 : 1), WORST);
  }

  /** Why the peer is a worse place for a group than this node, if its score is higher. */
  public Optional<String> degradedPeerReason(Peer peer) {
    int peerScore = peer.healthReport().health();
    return peerScore > score()
        ? Optional.of(
            "the local health of %s is degraded (level %d, here %d)"
                .formatted(peer.name(), peerScore, score()))
        : Optional.empty();
  }

  /**
   * One link without a carrier says nothing about the other links. If none has one, that counts as
   * one step only: the peer at the other end of the only cable may have lost power.
   */
  private int timeoutExtensionSteps() {
    return Math.min(steps + (noCarrier ? 1 : 0), WORST);
  }

  /** The timeout for peers, extended according to local health. */
  Duration extendTimeout(Duration timeout) {
    return extendTimeout(deadtimeWithWarmUp(timeout), timeoutExtensionSteps());
  }

  private static Duration extendTimeout(Duration timeout, int steps) {
    return steps == 0 ? timeout : Durations.divide(Durations.multiply(timeout, 2 + steps), 2);
  }

  /** The timeout that a node with the worst local health applies. */
  public static Duration longestTimeout(Duration timeout) {
    return extendTimeout(timeout, WORST);
  }

  /**
   * How much later a dead peer may declare this node dead in turn, given that peer's timeout and
   * score; never negative. If fencing was deferred until long after both declarations, as by
   * maintenance, both nodes count from its end, so this node's own lateness no longer matters.
   */
  public Duration detectionLag(Moment now, Peer peer, Duration peerTimeout, int score) {
    Duration latest = extendTimeout(peerTimeout, Math.max(score, score()));
    boolean deferred = now.hasReached(peer.lastHeartbeatAt().plus(latest).plus(peer.deadtime()));
    Duration lateness = deferred ? Duration.ZERO : peer.timeoutExtension();
    return Durations.longer(latest.minus(peer.deadtime()).minus(lateness), Duration.ZERO);
  }

  /**
   * The time of the last local fault. Carrier losses are excluded, as they often affect both ends.
   */
  public Moment lastFaultAt() {
    return lastFaultAt;
  }

  /** A log message if the score has changed since the last call. */
  public Optional<String> pollScoreChangeMessage(Moment now, Timing timing) {
    if (score() == loggedScore) {
      return Optional.empty();
    }
    loggedScore = score();
    return Optional.of(loggedScore == 0 ? "local health is back to normal" : describe(now, timing));
  }

  /** The description for operators; empty while healthy. */
  public String describe(Moment now, Timing timing) {
    if (score() == 0) {
      return "";
    }
    List<String> signs = new ArrayList<>();
    if (steps > 0) {
      String ago = Formats.timeAgo(now.since(lastFaultAt));
      signs.add(lastFault + (ago.isEmpty() ? "" : " " + ago));
    }
    withoutCarrier.forEach(link -> signs.add(link + " has no carrier"));
    String extended =
        timeoutExtensionSteps() == 0
            ? ""
            : "; deadtime %s instead of %s"
                .formatted(
                    Formats.seconds(extendTimeout(timing.deadtime())),
                    Formats.seconds(timing.deadtime()));
    return "local health is degraded (level %d of %d): %s%s"
        .formatted(score(), WORST, String.join(", ", signs), extended);
  }
}
