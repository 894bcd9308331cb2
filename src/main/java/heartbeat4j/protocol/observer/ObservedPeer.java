package heartbeat4j.protocol.observer;

import heartbeat4j.protocol.membership.Jitter;
import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import java.time.Duration;
import java.util.Optional;

/** One node as a passive observer sees it: its liveness and the resources that it announces. */
final class ObservedPeer {
  /** The liveness of a node. */
  enum Presence {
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
  enum Significance {
    NOTHING,
    NEWS,
    /** The first heartbeat received from a node, or from its restarted daemon. */
    NEW_GENERATION,
    /** A heartbeat of the same generation from a node that was declared dead. */
    RETURNED
  }

  private final Peer peer;
  private Presence presence = Presence.UNHEARD;
  private Optional<Holdings> holdings = Optional.empty();
  private boolean stable;
  private long reportSequence;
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

  Presence presence() {
    return presence;
  }

  boolean isLive() {
    return presence == Presence.LIVE;
  }

  /** Whether it is gone or dead. */
  boolean isDeadOrShutDown() {
    return presence == Presence.GONE || presence == Presence.DEAD;
  }

  /** Whether it takes part in the resource negotiation. */
  boolean hasJoined() {
    return isLive() && peer.state().equals(Peer.ACTIVE);
  }

  /** The resource sets that it announced, from its viewpoint; absent before the first report. */
  Optional<Holdings> holdings() {
    return isLive() || presence == Presence.STOPPING ? holdings : Optional.empty();
  }

  boolean isStable() {
    return hasJoined() && stable;
  }

  /** When its liveness last changed, or it became active. */
  Moment presenceChangedAt() {
    return since;
  }

  Moment failureDeadline() {
    return isDeadOrShutDown() ? Moment.NEVER : peer.lastHeartbeatAt().plus(peer.deadtime());
  }

  boolean wasRecentlySeen(Moment now) {
    Duration half = Durations.divide(peer.deadtime(), 2);
    return peer.hasBeenSeen()
        && presence != Presence.UNHEARD
        && !now.hasReached(peer.lastHeartbeatAt().plus(half));
  }

  Significance receive(Moment now, Message message, LinkName link, Duration retransmitDelay) {
    if (message.header().sequence() == 0) {
      return Significance.NOTHING;
    }
    Presence before = presence;
    boolean wasJoined = hasJoined();
    Peer.Receipt receipt = peer.receive(now, message, link, retransmitDelay);
    if (receipt.classification() != Peer.Classification.HEARTBEAT
        || !(message.body() instanceof Body.Status status)) {
      return receipt.classification() == Peer.Classification.MESSAGE
          ? Significance.NEWS
          : Significance.NOTHING;
    }
    boolean newGeneration =
        receipt.change() == Membership.PeerChange.FIRST_SEEN
            || receipt.change() == Membership.PeerChange.RESTARTED;
    onHeartbeat(now, status, newGeneration, wasJoined);
    return newGeneration
        ? Significance.NEW_GENERATION
        : before == Presence.DEAD ? Significance.RETURNED : Significance.NEWS;
  }

  private void onHeartbeat(
      Moment now, Body.Status status, boolean newGeneration, boolean wasJoined) {
    long sequence = peer.lastHeartbeatSequence();
    if (newGeneration) {
      clearReport();
    }
    if (newGeneration || presence == Presence.DEAD || presence == Presence.UNHEARD) {
      transitionTo(now, Presence.LIVE);
    } else if (hasJoined() && !wasJoined) {
      since = now;
    }
    status.claim().ifPresent(claim -> recordReport(sequence, claim.holdings(), claim.stable()));
  }

  private void clearReport() {
    holdings = Optional.empty();
    stable = false;
    reportSequence = 0;
  }

  /** The only place where the liveness changes. */
  private void transitionTo(Moment now, Presence next) {
    if (presence != next) {
      presence = next;
      since = now;
    }
    if (next == Presence.DEAD) {
      peer.markDead(now);
      clearReport();
    }
  }

  void markDead(Moment now) {
    transitionTo(now, Presence.DEAD);
  }

  /** Forgets its state after all nodes were silent, since that may have changed unobserved. */
  void resetAfterSilence(Moment now) {
    clearReport();
    transitionTo(now, Presence.UNHEARD);
    peer.restartTimeout(now);
  }

  /** A starting daemon holds nothing, unless it has reported otherwise. */
  void onStarting() {
    stable = false;
    if (holdings.isEmpty()) {
      holdings = Optional.of(Holdings.NONE);
    }
  }

  void onResourceReport(Moment now, long sequence, Body.ResourceReport report) {
    if (report.info().equals("shutdown") && presence == Presence.LIVE) {
      transitionTo(now, Presence.STOPPING);
    }
    if (report.claim().isPresent()) {
      recordReport(sequence, report.claim().get().holdings(), report.claim().get().stable());
    } else if (report.full() || report.holdings() == Holdings.NONE) {
      recordReport(sequence, report.holdings(), report.stable().orElse(stable));
    } else {
      Holdings sum = holdings.orElse(Holdings.NONE).plus(report.holdings());
      recordReport(sequence, sum, report.stable().orElse(stable));
    }
  }

  /** Records a report, unless a newer one has overtaken it. */
  private void recordReport(long sequence, Holdings announced, boolean isStable) {
    if (sequence > reportSequence) {
      reportSequence = sequence;
      holdings = Optional.of(announced);
      stable = isStable;
    }
  }

  void onShutdownDone(Moment now) {
    if (presence == Presence.LIVE || presence == Presence.STOPPING) {
      transitionTo(now, Presence.GONE);
    }
  }

  String stateText() {
    return switch (presence) {
      case UNHEARD -> "not heard";
      case LIVE -> peer.state();
      case STOPPING -> "stopping";
      case GONE -> "gone";
      case DEAD -> Peer.DEAD;
    };
  }
}
