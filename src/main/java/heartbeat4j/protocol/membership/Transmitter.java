package heartbeat4j.protocol.membership;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Assigns sequence numbers to this node's messages, and serves retransmission requests. */
public final class Transmitter {
  /** The retransmission history; older packets are refused ("seqno too low"). As in Heartbeat. */
  static final int HISTORY_MAX = 500;

  /** The most packets resent per request; the peer requests the rest again. As in Heartbeat. */
  static final int RETRANSMIT_MAX = 50;

  /** How many heartbeats' send times are kept; an echo of an older one proves nothing. */
  private static final int HEARTBEAT_TIMES_MAX = 128;

  /** A packet is not resent twice within the retransmit delay minus this slack. */
  private static final Duration RETRANSMIT_SLACK = Duration.ofMillis(10);

  private final CurrentPolicy policy;
  private final NodeUuid uuid;
  private final Generation generation;
  private final Outbox outbox;
  private final Map<Long, Moment> retransmitted = new TreeMap<>();
  private final LinkedHashMap<Long, Moment> heartbeatTimes = new LinkedHashMap<>();
  private final TreeSet<Long> reportSequences = new TreeSet<>();
  private final Map<NodeName, Long> sentBeforeRestart = new TreeMap<>();
  private long lastSent;

  /** Set before the first message of a generation that a rejoin begins. */
  private boolean rejoined;

  public Transmitter(CurrentPolicy policy, NodeUuid uuid, Generation generation, Outbox outbox) {
    check(generation.number() > 0, "generation %s", generation);
    this.policy = policy;
    this.uuid = uuid;
    this.generation = generation;
    this.outbox = outbox;
  }

  public void markRejoined() {
    rejoined = true;
  }

  public boolean hasRejoined() {
    return rejoined;
  }

  public Generation generation() {
    return generation;
  }

  NodeUuid uuid() {
    return uuid;
  }

  public void send(Body body) {
    sendAndTrackReports(body, Optional.empty(), NodeUuid.UNKNOWN);
  }

  /** Returns the sent message, because local handlers receive it too. */
  public Message sendToAll(Body body) {
    return sendWithExtraFields(body, Optional.empty(), NodeUuid.UNKNOWN, List.of());
  }

  /** Returns the sent message, because local handlers receive it too. */
  public Message sendWithExtraFields(
      Body body, Optional<NodeName> to, NodeUuid toUuid, List<Message.Text> extra) {
    Message sent = buildMessage(body, to, toUuid, extra, allocateSequence(body));
    outbox.add(new Action.Send(sent));
    return sent;
  }

  public void sendTo(Peer peer, Body body) {
    sendAndTrackReports(body, Optional.of(peer.name()), peer.uuid());
  }

  public void sendTo(Peer peer, Body body, List<Message.Text> extra) {
    Optional<NodeName> to = Optional.of(peer.name());
    outbox.add(new Action.Send(buildMessage(body, to, peer.uuid(), extra, allocateSequence(body))));
  }

  private void sendAndTrackReports(Body body, Optional<NodeName> to, NodeUuid toUuid) {
    if (body instanceof Body.ResourceReport || body instanceof Body.Starting) {
      reportSequences.add(lastSent + 1);
      reportSequences.removeIf(sequence -> sequence <= lastSent - HISTORY_MAX);
    }
    outbox.add(new Action.Send(buildMessage(body, to, toUuid, List.of(), allocateSequence(body))));
  }

  private Message buildMessage(
      Body body, Optional<NodeName> to, NodeUuid toUuid, List<Message.Text> extra, long sequence) {
    Message.Header header =
        new Message.Header(
            policy.get().self(),
            uuid,
            sequence,
            generation,
            0,
            "",
            policy.get().packetTtl(),
            to,
            toUuid);
    return new Message(header, body, extra);
  }

  /** A synthetic message from another node, for handlers; it is never sent. */
  static Message syntheticMessage(NodeName source, Body body) {
    return messageFrom(source, 1, body);
  }

  /** An unsequenced message in the name of a ping node. */
  static Message unsequencedMessage(NodeName source, Body body) {
    return messageFrom(source, 0, body);
  }

  private static Message messageFrom(NodeName source, long sequence, Body body) {
    return new Message(
        new Message.Header(
            source,
            NodeUuid.UNKNOWN,
            sequence,
            Generation.UNKNOWN,
            0,
            "",
            0,
            Optional.empty(),
            NodeUuid.UNKNOWN),
        body,
        List.of());
  }

  private long allocateSequence(Body body) {
    return body.isSequenced() ? ++lastSent : 0;
  }

  /** Sends a heartbeat and records its send time. */
  public void sendHeartbeat(Moment now, Body.Status status) {
    send(status);
    heartbeatTimes.put(lastSent, now);
    if (heartbeatTimes.size() > HEARTBEAT_TIMES_MAX) {
      heartbeatTimes.pollFirstEntry();
    }
  }

  /** When the heartbeat with this number was sent; NEVER when it is not known any more. */
  public Moment heartbeatSentAt(long sequence) {
    return heartbeatTimes.getOrDefault(sequence, Moment.NEVER);
  }

  /**
   * Excludes all earlier messages from retransmission to this peer. Heartbeat 3 would otherwise act
   * on a handover that was meant for its previous generation.
   */
  void onPeerRestarted(Peer peer) {
    sentBeforeRestart.put(peer.name(), lastSent);
  }

  /** Resends the requested packets, or replies that they are unavailable. */
  public void retransmit(Moment now, Peer requester, Body.Retransmit request) {
    long last = Math.min(request.last(), request.first() + RETRANSMIT_MAX - 1);
    for (long sequence = request.first(); sequence <= last; sequence++) {
      if (sequence > lastSent || sequence <= requester.acknowledgedSequence()) {
        continue;
      }
      if (sequence <= lastSent - HISTORY_MAX
          || sequence <= sentBeforeRestart.getOrDefault(requester.name(), 0L)) {
        sendTo(requester, new Body.CannotRetransmit(sequence, "seqno too low"));
      } else if (mayRetransmit(now, sequence)) {
        retransmitted.put(sequence, now);
        outbox.add(new Action.Resend(sequence));
      }
    }
    retransmitted.keySet().removeIf(sequence -> sequence <= lastSent - HISTORY_MAX);
  }

  /** Whether the request covers an earlier report of this node's resources. */
  public boolean coversResourceReport(Body.Retransmit request) {
    Long first = reportSequences.ceiling(request.first());
    return first != null && first <= request.last();
  }

  private boolean mayRetransmit(Moment now, long sequence) {
    Moment before = retransmitted.get(sequence);
    Duration pause = policy.get().timing().retransmitDelay().minus(RETRANSMIT_SLACK);
    return before == null || now.since(before).compareTo(pause) >= 0;
  }

  /** The sequence number of the last heartbeat. */
  public long lastHeartbeatSequence() {
    return heartbeatTimes.isEmpty() ? 0 : heartbeatTimes.lastEntry().getKey();
  }

  public long lastSentSequence() {
    return lastSent;
  }
}
