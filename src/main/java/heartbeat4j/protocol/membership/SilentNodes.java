package heartbeat4j.protocol.membership;

import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.step.HostEvidence;
import heartbeat4j.protocol.model.step.Outbox;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Diagnoses heartbeats that are missing, from a peer whose host is up or from this node at a peer,
 * and heartbeats that arrive too late to be of use.
 */
public final class SilentNodes {
  /** How long evidence is valid; the probes repeat every few seconds. */
  private static final Duration EVIDENCE_VALIDITY = Duration.ofSeconds(20);

  /** The number of heartbeats that may be missed without a warning. */
  private static final int MISSED_HEARTBEATS_MAX = 3;

  private static final String ONE_WAY =
      "the peer reports a one-way link failure: check its firewall and the route to it";

  private static final String IGNORES =
      "it has not responded since this node started: if this node was restored from a backup"
          + " and the peer logs \"attempted replay attack\", write its curgen to"
          + " /var/lib/heartbeat/hb_generation here (with hbgenmethod time, correct the"
          + " clock) and restart; otherwise packets to it are lost";

  private static final String LATE =
      "it acknowledges heartbeats later than deadtime, so what it reports may be outdated: check"
          + " the network for congestion";

  private record Diagnosis(String headline, String cause) {}

  private record Seen(String detail, Moment at) {}

  private final Outbox outbox;
  private final RollbackDetector rollback;
  private final Map<NodeName, Map<HostEvidence, Seen>> evidenceByNode = new TreeMap<>();
  private final Map<NodeName, String> logged = new TreeMap<>();

  public SilentNodes(Outbox outbox, RollbackDetector rollback) {
    this.outbox = outbox;
    this.rollback = rollback;
  }

  /**
   * Records evidence about a node's host.
   *
   * @param detail the value for the evidence's message; may be empty
   */
  public void recordEvidence(Moment now, NodeName node, HostEvidence evidence, String detail) {
    evidenceByNode
        .computeIfAbsent(node, _ -> new EnumMap<>(HostEvidence.class))
        .put(evidence, new Seen(detail, now));
  }

  /** Notes outdated heartbeats of a dead peer, which the replay filter has rejected. */
  public void onMessageRejected(Moment now, Message message, Collection<Peer> peers) {
    Message.Header header = message.header();
    for (Peer peer : peers) {
      if (peer.isDead()
          && peer.name().equals(header.source())
          && message.body() instanceof Body.Status
          // A second copy of its last heartbeat is not outdated.
          && !peer.isNewerHeartbeat(header.generation(), header.sequence() + 1)) {
        recordEvidence(now, peer.name(), HostEvidence.OLD_GENERATION, peer.generation().toString());
      }
    }
  }

  /** Logs each diagnosis once for as long as it applies. */
  public void logDiagnoses(Moment now, Collection<Peer> peers, Timing timing) {
    for (Peer peer : peers) {
      Optional<Diagnosis> diagnosis = diagnose(now, peer, timing);
      if (diagnosis.isEmpty()) {
        logged.remove(peer.name());
        continue;
      }
      String cause = diagnosis.get().cause();
      if (!cause.equals(logged.put(peer.name(), cause))) {
        outbox.logDecision(WARN, diagnosis.get().headline(), cause);
      }
    }
  }

  private Optional<Diagnosis> diagnose(Moment now, Peer peer, Timing timing) {
    if (peer.hasAcknowledgedLateFor(timing.keepaliveIntervals(MISSED_HEARTBEATS_MAX))) {
      return Optional.of(
          new Diagnosis("Heartbeats to or from node %s are delayed.".formatted(peer.name()), LATE));
    }
    String headline =
        peer.isAlive()
            ? "Node %s receives no heartbeats from this node."
            : "No heartbeats are received from node %s.";
    return findCauseOfLoss(now, peer, timing)
        .map(cause -> new Diagnosis(headline.formatted(peer.name()), cause));
  }

  private Optional<String> findCauseOfLoss(Moment now, Peer peer, Timing timing) {
    Duration timeout = timing.keepaliveIntervals(MISSED_HEARTBEATS_MAX);
    if (rollback.suspectsRollback(now, peer, timing)) {
      return Optional.of(IGNORES);
    }
    if (peer.isAlive()) {
      return !rollback.mayRejectUsSilently(peer)
              && peer.hasOneWayLinkFor(now, Durations.longer(timeout, timing.deadtime()))
          ? Optional.of(ONE_WAY)
          : Optional.empty();
    }
    if (!now.hasReached(peer.lastHeartbeatAt().plus(timeout))) {
      return Optional.empty();
    }
    return evidenceByNode
        .getOrDefault(peer.name(), new EnumMap<>(HostEvidence.class))
        .entrySet()
        .stream()
        .filter(evidence ->
            !peer.hasShutDownCleanly() || evidence.getKey() == HostEvidence.OLD_GENERATION)
        .filter(evidence -> isEvidenceCurrent(now, evidence.getValue(), peer))
        .map(evidence -> evidence.getKey().describe(evidence.getValue().detail()))
        .findFirst();
  }

  /** Evidence from before the peer's last heartbeat says nothing about the silence since. */
  private static boolean isEvidenceCurrent(Moment now, Seen evidence, Peer peer) {
    return !now.hasReached(evidence.at().plus(EVIDENCE_VALIDITY))
        && !peer.lastHeartbeatAt().hasReached(evidence.at());
  }

  /** The current diagnoses by node name, for operators. */
  public SortedMap<String, String> diagnoses() {
    SortedMap<String, String> diagnosis = new TreeMap<>();
    logged.forEach((node, sentence) -> diagnosis.put(node.text(), sentence));
    return diagnosis;
  }
}
