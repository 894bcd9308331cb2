package heartbeat4j.protocol.membership;

import static heartbeat4j.protocol.model.Invariants.check;
import static heartbeat4j.protocol.model.Notice.Level.CRIT;
import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.StateChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The peer table and failure detector. It derives up, late and dead from heartbeats and their
 * absence, and accepts each message of each generation once.
 */
public final class Membership {
  /** The verdict on a received message. */
  public sealed interface Arrival {
    /**
     * The message is discarded.
     *
     * @param reason one of a few constants, which are the keys of the counters in the status JSON
     */
    record Ignored(String reason) implements Arrival {}

    /**
     * The message is to be processed.
     *
     * @param toUs false when it is addressed to another node
     * @param change what the message reveals about the sender's generation
     */
    record Accepted(Peer peer, boolean toUs, PeerChange change) implements Arrival {}
  }

  /** What a heartbeat revealed about its sender. */
  public enum PeerChange {
    NONE,
    /** The first heartbeat that this generation of the local node has received from it. */
    FIRST_SEEN,
    /** Its daemon started again. */
    RESTARTED,
    /** It was declared dead, but it had only been silent. */
    RETURNED
  }

  /** The reason under which a node counts its own looped-back packets. */
  public static final String OWN_PACKET = "our own packet";

  /** The number of unknown node names that are logged; further ones are dropped silently. */
  private static final int UNKNOWN_NODES_MAX = 16;

  /** The number of a peer's messages per acknowledgement, as in Heartbeat 3. */
  private static final int ACK_EVERY = 10;

  /** The cap on that interval, which grows with the cluster as every node receives each ack. */
  private static final int ACK_EVERY_MAX = Peer.UNACKNOWLEDGED_MAX / 2;

  private final Map<NodeName, Peer> peers = new LinkedHashMap<>();

  /** The values of {@link #peers}, which every step reads several times. */
  private List<Peer> peerList;

  private final TreeSet<NodeName> unknownNodes = new TreeSet<>();
  private final TreeSet<NodeName> dismissed = new TreeSet<>();
  private final TreeMap<String, Long> ignoredCounts = new TreeMap<>();
  private final CurrentPolicy policy;
  private final Outbox outbox;
  private final Transmitter transmitter;
  private final long ackEvery;
  private boolean communicationUp;
  private LocalHealth health = new LocalHealth();
  private final Duration initialTimeout;

  public Membership(
      CurrentPolicy policy,
      Transmitter transmitter,
      Outbox outbox,
      Moment now,
      Duration initialTimeout,
      SortedMap<NodeName, PreviousGeneration.PeerMemory> remembered) {
    this.policy = policy;
    this.transmitter = transmitter;
    this.outbox = outbox;
    this.initialTimeout = initialTimeout;
    this.ackEvery = Math.clamp((long) ACK_EVERY * policy.get().peers().size(), 1, ACK_EVERY_MAX);
    long seed = transmitter.generation().number();
    for (NodeName name : policy.get().peers()) {
      seed = seed * 31 + name.text().length();
      Peer peer = new Peer(name, now, policy.get().timing().deadtime(), new Jitter(seed));
      Optional.ofNullable(remembered.get(name)).ifPresent(peer::restore);
      peers.put(name, peer);
    }
    this.peerList = List.copyOf(peers.values());
  }

  /** What each known peer last advertised, for this node's next generation. */
  public SortedMap<NodeName, PreviousGeneration.PeerMemory> peerSnapshotsForRejoin() {
    SortedMap<NodeName, PreviousGeneration.PeerMemory> all = new TreeMap<>();
    peers().stream()
        .filter(Peer::wasSeenByAnyGeneration)
        .forEach(peer -> all.put(peer.name(), peer.snapshotForRejoin()));
    return all;
  }

  public void setLocalHealth(LocalHealth own) {
    health = own;
  }

  public void checkInvariants() {
    for (Peer peer : peers.values()) {
      int missing = peer.receiveWindow().missingCount();
      check(missing <= ReceiveWindow.MISSING_MAX, "%d missing sequence numbers", missing);
    }
  }

  /** Whether all peers have advertised that they probe for addresses before acquiring them. */
  public boolean allPeersProbeAddresses() {
    for (Peer peer : peers.values()) {
      if (!peer.probesAddresses()) {
        return false;
      }
    }
    return !peers.isEmpty();
  }

  public List<Peer> peers() {
    return peerList;
  }

  public void sendTo(NodeName name, Body body) {
    Peer peer = peers.get(name);
    if (peer != null) {
      transmitter.sendTo(peer, body);
    }
  }

  /** Unknown until a message from that node is received. */
  public NodeUuid uuidOf(NodeName name) {
    Peer peer = peers.get(name);
    if (name.equals(policy.get().self())) {
      return transmitter.uuid();
    }
    return peer == null ? NodeUuid.UNKNOWN : peer.uuid();
  }

  /** Accepts messages from a node that is not in ha.cf, or from one that was dismissed. */
  void addPeer(Moment now, NodeName name) {
    dismissed.remove(name);
    Jitter jitter = new Jitter(transmitter.generation().number() + peers.size());
    peers.putIfAbsent(name, new Peer(name, now, policy.get().timing().deadtime(), jitter));
    peerList = List.copyOf(peers.values());
  }

  /** Ignores a dead node from now on; if it is in ha.cf, it stays in the table as dead. */
  void removeOrIgnorePeer(NodeName name) {
    if (policy.get().nodes().contains(name)) {
      dismissed.add(name);
    } else {
      peers.remove(name);
      peerList = List.copyOf(peers.values());
    }
  }

  /** Whether the node has sent heartbeats and is not dead. */
  boolean isAlive(NodeName name) {
    Peer peer = peers.get(name);
    return peer != null && peer.isAlive();
  }

  public Arrival receive(Moment now, Message message, LinkName link) {
    Arrival arrival = filterAndApplyMessage(now, message, link);
    if (arrival instanceof Arrival.Ignored(String reason)) {
      ignoredCounts.merge(reason, 1L, Long::sum);
    }
    return arrival;
  }

  /** The number of discarded messages, by reason. */
  public SortedMap<String, Long> ignoredMessageCounts() {
    return new TreeMap<>(ignoredCounts);
  }

  private Arrival filterAndApplyMessage(Moment now, Message message, LinkName link) {
    Message.Header header = message.header();
    if (header.source().equals(policy.get().self())) {
      return new Arrival.Ignored(OWN_PACKET);
    }
    Peer peer = peers.get(header.source());
    if (peer == null || dismissed.contains(header.source())) {
      return rejectUnknownNode(header.source());
    }
    boolean byName = header.destination().map(policy.get().self()::equals).orElse(true);
    if (header.sequence() == 0) {
      return new Arrival.Accepted(peer, byName, PeerChange.NONE);
    }
    String state = peer.state();
    Duration silence = now.since(peer.lastHeartbeatAt());
    Peer.Receipt receipt =
        peer.receive(now, message, link, policy.get().timing().retransmitDelay());
    if (receipt.change() == PeerChange.RESTARTED) {
      outbox.log(INFO, "Heartbeat restart on node " + peer.name());
      transmitter.onPeerRestarted(peer);
    }
    if (receipt.linkCameUp()) {
      outbox.log(INFO, "Link %s:%s up.".formatted(peer.name(), link));
      outbox.add(new Action.NotifyLink(peer.name(), link, /* up= */ true));
    }
    if (receipt.classification() == Peer.Classification.HEARTBEAT) {
      logLateOrReturningPeer(peer, silence, receipt.change());
      reportStateChange(peer, state, message);
    }
    return switch (receipt.classification()) {
      case HEARTBEAT, MESSAGE ->
          acceptMessage(peer, message, isAddressedToUs(header, byName), receipt.change());
      case OLD_GENERATION -> rejectReplay(peer, header);
      case BEFORE_A_HEARTBEAT -> new Arrival.Ignored("before the first heartbeat of its life");
      case ARRIVED_BEFORE -> new Arrival.Ignored("arrived before");
      case ARRIVED_ELSEWHERE -> new Arrival.Ignored("arrived over another link");
    };
  }

  private Arrival acceptMessage(Peer peer, Message message, boolean toUs, PeerChange change) {
    sendAckIfDue(peer, message.header().sequence());
    if (toUs && message.body() instanceof Body.ShutdownDone && peer.recordShutdown()) {
      outbox.recordStateChange(new StateChange.PeerLeft(peer.name()));
      runDeadStatusHandler(peer);
    }
    return new Arrival.Accepted(peer, toUs, change);
  }

  private Arrival rejectReplay(Peer peer, Message.Header header) {
    outbox.log(
        WARN,
        "should_drop_message: attempted replay attack [%s]? [gen = %s, curgen = %s]"
            .formatted(peer.name(), header.generation(), peer.generation()));
    return new Arrival.Ignored("of an older life");
  }

  private Arrival rejectUnknownNode(NodeName name) {
    if (unknownNodes.size() < UNKNOWN_NODES_MAX && unknownNodes.add(name)) {
      outbox.log(
          ERROR,
          "process_status_message: bad node [%s] in message: it is not among the".formatted(name)
              + " node lines of ha.cf");
    }
    return new Arrival.Ignored("of a node that ha.cf does not name");
  }

  /** The uuid decides where it is given, as in Heartbeat; otherwise the name. */
  private boolean isAddressedToUs(Message.Header header, boolean byName) {
    return header.destinationUuid().isKnown()
        ? header.destinationUuid().equals(transmitter.uuid())
        : byName;
  }

  private void sendAckIfDue(Peer peer, long sequence) {
    if (sequence % ackEvery == transmitter.generation().number() % ackEvery) {
      peer.receiveWindow()
          .takeDueAcknowledgement()
          .ifPresent(upTo -> transmitter.sendTo(peer, new Body.Ack(upTo)));
    }
  }

  private void logLateOrReturningPeer(Peer peer, Duration silence, PeerChange change) {
    if (change == PeerChange.RETURNED) {
      outbox.logDecision(
          CRIT,
          "Cluster node %s returning after partition.".formatted(peer.name()),
          "it was silent for %s but has not restarted".formatted(Formats.seconds(silence)),
          "Node %s is in contact again".formatted(peer.name()));
    } else if (change == PeerChange.NONE
        && silence.compareTo(health.extendTimeout(policy.get().timing().warntime())) > 0) {
      outbox.log(
          WARN,
          "Late heartbeat: Node %s: interval %d ms".formatted(peer.name(), silence.toMillis()));
    }
  }

  private void reportStateChange(Peer peer, String before, Message heartbeat) {
    if (!peer.state().equals(before)) {
      outbox.logDecision(
          INFO,
          "Status update for node %s: status %s".formatted(peer.name(), peer.state()),
          "",
          "Node %s is %s"
              .formatted(peer.name(), peer.state().equals(Peer.INIT) ? "starting" : peer.state()));
      outbox.recordStateChange(new StateChange.PeerStatus(peer.name(), peer.state()));
      outbox.add(new Action.RunHandler("status", heartbeat));
    }
  }

  /** Declares peers dead whose timeout has expired; called when no input is waiting. */
  public List<Peer> detectFailures(Moment now, StallDetector stallDetector) {
    List<Peer> died = new ArrayList<>();
    for (Peer peer : peers.values()) {
      if (!peer.isDead() && now.hasReached(failureDeadlineOf(peer, stallDetector))) {
        declareDead(now, peer);
        died.add(peer);
      }
      detectDeadLinks(now, peer, stallDetector);
    }
    return died;
  }

  /** When the peer will be declared dead if it stays silent. */
  public Moment failureDeadlineOf(Peer peer, StallDetector stallDetector) {
    if (peer.awaitReason().isPresent()) {
      return Moment.NEVER;
    }
    return Moment.later(
        peer.lastHeartbeatAt().plus(failureTimeoutFor(peer)), stallDetector.detectionResumesAt());
  }

  public Duration failureTimeoutFor(Peer peer) {
    return Durations.longer(unextendedTimeoutFor(peer), health.extendTimeout(peer.deadtime()));
  }

  private Duration unextendedTimeoutFor(Peer peer) {
    Duration initial = communicationUp ? Duration.ZERO : peer.startupWait(initialTimeout);
    return Durations.longer(initial, peer.deadtime());
  }

  private void declareDead(Moment now, Peer peer) {
    boolean announcedShutdown = peer.markDead(now);
    peer.setTimeoutExtension(failureTimeoutFor(peer).minus(unextendedTimeoutFor(peer)));
    outbox.logDecision(
        WARN,
        "node %s: is dead".formatted(peer.name()),
        "no heartbeat was received for %s; the timeout is %s"
            .formatted(
                Formats.seconds(now.since(peer.lastHeartbeatAt())),
                Formats.seconds(failureTimeoutFor(peer))),
        "Node %s is %s"
            .formatted(peer.name(), announcedShutdown ? "offline after its shutdown" : "dead"));
    if (!announcedShutdown) {
      Optional<Duration> silence =
          peer.hasBeenSeen() ? Optional.of(now.since(peer.lastHeartbeatAt())) : Optional.empty();
      outbox.recordStateChange(new StateChange.PeerDead(peer.name(), silence));
      runDeadStatusHandler(peer);
    }
  }

  /** Runs rc.d/status once per departure; a clean shutdown is followed by a timeout too. */
  private void runDeadStatusHandler(Peer peer) {
    Body dead =
        new Body.Status(Peer.DEAD, OptionalLong.empty(), /* protocol= */ false, Optional.empty());
    outbox.add(new Action.RunHandler("status", Transmitter.syntheticMessage(peer.name(), dead)));
  }

  private void detectDeadLinks(Moment now, Peer peer, StallDetector stallDetector) {
    if (!now.hasReached(stallDetector.detectionResumesAt())) {
      return;
    }
    for (Map.Entry<LinkName, Peer.LinkState> link : peer.links().entrySet()) {
      Peer.LinkState reception = link.getValue();
      if (reception.isUp() && reception.isSilentFor(now, failureTimeoutFor(peer))) {
        reception.markDown();
        outbox.log(WARN, "Link %s:%s dead.".formatted(peer.name(), link.getKey()));
        outbox.add(new Action.NotifyLink(peer.name(), link.getKey(), /* up= */ false));
      }
    }
  }

  /** Requests the retransmission of missing messages. */
  public void requestRetransmissions(Moment now) {
    Duration delay = policy.get().timing().retransmitDelay();
    Duration deadtime = policy.get().timing().deadtime();
    Duration timeout = deadtime.plus(deadtime);
    for (Peer peer : peers.values()) {
      if (peer.isDead()) {
        continue;
      }
      for (long sequence : peer.receiveWindow().takeDueRequests(now, delay, timeout)) {
        transmitter.sendTo(peer, new Body.Retransmit(sequence, sequence));
      }
    }
  }

  /** Records when every configured node has sent a heartbeat or is dead. */
  public void updateCommunicationUp() {
    if (!communicationUp) {
      communicationUp = peers.values().stream().allMatch(p -> p.hasBeenSeen() || p.isDead());
    }
  }

  /** True once {@link #updateCommunicationUp} has found every node known; stays true. */
  public boolean isCommunicationUp() {
    return communicationUp;
  }

  public Moment wakeAt(StallDetector stallDetector) {
    Moment wake = Moment.NEVER;
    for (Peer peer : peers.values()) {
      if (!peer.isDead()) {
        wake = Moment.earlier(wake, failureDeadlineOf(peer, stallDetector));
        wake = Moment.earlier(wake, peer.receiveWindow().wakeAt());
      }
      for (Peer.LinkState link : peer.links().values()) {
        if (link.isUp()) {
          Moment lost = link.lastReceived().plus(failureTimeoutFor(peer));
          wake = Moment.earlier(wake, Moment.later(lost, stallDetector.detectionResumesAt()));
        }
      }
    }
    return wake;
  }
}
