package heartbeat4j.protocol.heartbeat3;

import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.policy.Failback;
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
  static final Duration QUERY_INTERVAL = Duration.ofSeconds(3);

  /** The wait for the peer's restart: two seconds, plus its latency and its scripts. */
  static final Duration RESTART_WAIT = Duration.ofSeconds(10);

  /** In legacy mode the peer reports only the end of its shutdown, not the start. */
  static final Duration LEGACY_RESTART_WAIT = Duration.ofSeconds(60);

  /** An active peer that acknowledges this many queries without responding is in legacy mode. */
  static final int QUERIES_MAX = 3;

  private final Transmitter transmitter;
  private final Reports reports;
  private Moment nextQueryAt = Moment.NEVER;
  private Moment restartExpectedUntil = Moment.NEVER;
  private Moment conflictSince = Moment.NEVER;
  private Moment wake = Moment.NEVER;
  private boolean declaredDeadByPeer;
  private boolean peerKeptGroups;
  private int unansweredCount;
  private long lastQuery;

  HoldingsQuery(Transmitter transmitter, Reports reports) {
    this.transmitter = transmitter;
    this.reports = reports;
  }

  /** The peer has started or ended a generation. */
  void reset() {
    nextQueryAt = Moment.NEVER;
    restartExpectedUntil = Moment.NEVER;
    conflictSince = Moment.NEVER;
    declaredDeadByPeer = false;
    peerKeptGroups = false;
    unansweredCount = 0;
    lastQuery = 0;
  }

  /**
   * A peer that was declared dead has returned. If it had declared this node dead too, it will
   * restart.
   */
  void onPeerReturned(Moment now, LegacyPeerState peerState) {
    reset();
    expectPeerRestart(now, peerState, RESTART_WAIT);
  }

  /** The peer has reported that it declared this node dead. */
  void onDeclaredDeadByPeer(Moment now, LegacyPeerState peerState, Failback failback) {
    boolean legacy = failback == Failback.LEGACY;
    declaredDeadByPeer = true;
    if (legacy || restartExpectedUntil.equals(Moment.NEVER)) {
      expectPeerRestart(now, peerState, legacy ? LEGACY_RESTART_WAIT : RESTART_WAIT);
    }
  }

  private void expectPeerRestart(Moment now, LegacyPeerState peerState, Duration timeout) {
    if (peerState.isHeartbeat3()) {
      restartExpectedUntil = now.plus(timeout);
      peerState.setRestartExpected(true);
    }
  }

  /** Repeats the query, which the peer may have missed. */
  void repeatQuery() {
    nextQueryAt = new Moment(0);
  }

  /** Whether the peer was declared dead here but not the reverse, so it has kept its groups. */
  boolean hasPeerKeptGroups() {
    return peerKeptGroups;
  }

  /** Whether the peer ignores the queries, and so negotiates only single groups. */
  boolean isUnanswered() {
    return unansweredCount >= QUERIES_MAX;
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
  Optional<String> evaluate(
      Moment now, LegacyPeerState peerState, Holdings ownHoldings, Failback failback) {
    boolean sendsQueries = failback != Failback.LEGACY;
    wake = Moment.NEVER;
    if (!peerState.isHeartbeat3() || peerState.isDeadOrShutDown() || peerState.isShuttingDown()) {
      return Optional.empty();
    }
    if (!restartExpectedUntil.equals(Moment.NEVER)) {
      return evaluateRestartWait(now, peerState);
    }
    if (sendsQueries && !peerState.hasValidReport() && !isUnanswered()) {
      queryIfDue(now, peerState);
    }
    return evaluateConflict(now, peerState, ownHoldings);
  }

  private Optional<String> evaluateRestartWait(Moment now, LegacyPeerState peerState) {
    if (!now.hasReached(restartExpectedUntil)) {
      wake = restartExpectedUntil;
      return Optional.empty();
    }
    restartExpectedUntil = Moment.NEVER;
    nextQueryAt = now;
    wake = now;
    peerState.setRestartExpected(false);
    peerKeptGroups = !declaredDeadByPeer;
    return declaredDeadByPeer
        ? Optional.of(peerState.name() + " has declared this node dead and has taken over")
        : Optional.empty();
  }

  private void queryIfDue(Moment now, LegacyPeerState peerState) {
    if (nextQueryAt.equals(Moment.NEVER)) {
      nextQueryAt = now.plus(QUERY_INTERVAL);
    } else if (now.hasReached(nextQueryAt)) {
      // Count each query separately: a returning peer also acknowledges messages that it
      // missed.
      boolean acknowledged = lastQuery > 0 && peerState.peer().acknowledgedSequence() >= lastQuery;
      unansweredCount += acknowledged ? 1 : 0;
      transmitter.send(new Body.Starting());
      peerState.onQuerySent();
      lastQuery = transmitter.lastSentSequence();
      reports.forceNextReport();
      nextQueryAt = now.plus(QUERY_INTERVAL);
    }
    wake = nextQueryAt;
  }

  private Optional<String> evaluateConflict(
      Moment now, LegacyPeerState peerState, Holdings ownHoldings) {
    if (!peerState.hasValidReport()
        || !ownHoldings.includesLocal()
        || !peerState.holdings().includesForeign()) {
      conflictSince = Moment.NEVER;
      return Optional.empty();
    }
    conflictSince = Moment.earlier(conflictSince, now);
    wake = Moment.earlier(wake, conflictSince.plus(RESTART_WAIT));
    return now.hasReached(conflictSince.plus(RESTART_WAIT))
        ? Optional.of(peerState.name() + " has taken over the groups of this node")
        : Optional.empty();
  }

  Moment wakeAt() {
    return wake;
  }
}
