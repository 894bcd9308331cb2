package heartbeat4j.protocol.membership;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.ClientEvent;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.PingNodes;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * The failure detector for ping nodes. They are local to this node: peers may be configured with
 * different ones.
 */
public final class PingMonitor {
  static final String PING = "ping";

  private static final String SENT_AT = "h4j_asked";
  private static final Pattern NANOS = Pattern.compile("[0-9]{1,18}");

  private static final class Watched {
    private final PingNodes.PingNode node;
    private String state = Peer.INIT;
    private Moment lastReply;

    Watched(PingNodes.PingNode node, Moment since) {
      this.node = node;
      this.lastReply = since;
    }

    boolean isDead() {
      return state.equals(Peer.DEAD);
    }
  }

  private final Outbox outbox;
  private Duration initialTimeout;
  private final Map<NodeName, Watched> watched = new LinkedHashMap<>();
  private PingNodes policy = PingNodes.NONE;
  private boolean allKnown;

  /**
   * Until each ping node has replied or is dead, the timeout is at least {@code initialTimeout}, as
   * it is for peers.
   */
  public PingMonitor(PingNodes policy, Outbox outbox, Moment now, Duration initialTimeout) {
    this.outbox = outbox;
    this.initialTimeout = initialTimeout;
    setPingNodes(now, policy);
  }

  /** The network is known to be up, so deadping applies from the start. */
  public void skipInitialTimeout() {
    initialTimeout = Duration.ZERO;
  }

  /** Applies a reload: existing ping nodes keep their state, and new ones get a full deadping. */
  public void setPingNodes(Moment now, PingNodes changed) {
    policy = changed;
    watched.keySet().removeIf(name -> changed.find(name).isEmpty());
    changed.nodes().forEach(node -> watched.putIfAbsent(node.name(), new Watched(node, now)));
  }

  /** Pings each node with a message in that node's name, which the reply echoes. */
  public void pingAll(Moment now) {
    for (PingNodes.PingNode node : policy.nodes()) {
      outbox.add(new Action.Ping(buildPingRequest(now, node.name(), node.kind())));
    }
  }

  /** Builds a ping request that carries its send time, so that the reply does too. */
  static Message buildPingRequest(Moment now, NodeName to, String kind) {
    Message body = Transmitter.unsequencedMessage(to, new Body.PingStatus(PING, kind));
    return new Message(
        body.header(), body.body(), List.of(new Message.Text(SENT_AT, Long.toString(now.nanos()))));
  }

  /** The send time echoed in a reply; long ago if it is missing or invalid. */
  public static Moment parseEchoedSendTime(Moment now, List<Message.Text> echo) {
    String nanos = Message.findFieldValue(echo, SENT_AT).orElse("");
    if (!NANOS.matcher(nanos).matches()) {
      return Moment.LONG_AGO;
    }
    Moment at = new Moment(Long.parseLong(nanos));
    return now.hasReached(at) ? at : Moment.LONG_AGO;
  }

  /** When each replying ping node becomes suspect: half of deadping after its last reply. */
  List<Moment> suspicionTimes() {
    Duration half = Durations.divide(policy.deadping(), 2);
    List<Moment> suspectFrom = new ArrayList<>();
    for (Watched node : watched.values()) {
      if (node.state.equals(PING)) {
        suspectFrom.add(node.lastReply.plus(half));
      }
    }
    return suspectFrom;
  }

  public void onReply(Moment now, NodeName name) {
    Watched node = watched.get(name);
    if (node == null) {
      return; // A reload removed it while the reply was in flight.
    }
    node.lastReply = now;
    if (node.state.equals(PING)) {
      return;
    }
    boolean first = node.state.equals(Peer.INIT);
    node.state = PING;
    outbox.log(INFO, "Link %s:%s up.".formatted(name, name));
    outbox.add(new Action.NotifyLink(name, new LinkName(name.text()), /* up= */ true));
    outbox.logDecision(
        INFO,
        "Status update for node %s: status ping".formatted(name),
        first ? "it replies to ping" : "it replies to ping again",
        "Ping node %s is reachable".formatted(name));
    Body body = new Body.PingStatus(PING, node.node.kind());
    outbox.add(new Action.RunHandler("NS_st", Transmitter.syntheticMessage(name, body)));
    notifyClients(
        new ClientEvent.Received(Transmitter.unsequencedMessage(name, body), /* changed= */ true));
  }

  /** Declares ping nodes dead whose timeout has expired; called when no input is waiting. */
  public void detectFailures(Moment now, StallDetector stallDetector) {
    for (Watched node : watched.values()) {
      if (!node.isDead() && now.hasReached(failureDeadlineOf(node, stallDetector))) {
        declareDead(now, node, stallDetector);
      }
    }
  }

  private Moment failureDeadlineOf(Watched node, StallDetector stallDetector) {
    Duration timeout = timeout(stallDetector.localHealth());
    return Moment.later(node.lastReply.plus(timeout), stallDetector.detectionResumesAt());
  }

  public boolean isAnyDead() {
    for (Watched node : watched.values()) {
      if (node.state.equals(Peer.DEAD)) {
        return true;
      }
    }
    return false;
  }

  private Duration timeout(LocalHealth health) {
    Duration deadping = health.extendTimeout(policy.deadping());
    return allKnown ? deadping : Durations.longer(deadping, initialTimeout);
  }

  private void declareDead(Moment now, Watched node, StallDetector stallDetector) {
    NodeName name = node.node.name();
    boolean answeredBefore = node.state.equals(PING);
    node.state = Peer.DEAD;
    outbox.logDecision(
        WARN,
        "node %s: is dead".formatted(name),
        "no ping reply was received for %s; the timeout is %s"
            .formatted(
                Formats.seconds(now.since(node.lastReply)),
                Formats.seconds(timeout(stallDetector.localHealth()))),
        "Ping node %s is unreachable".formatted(name));
    if (answeredBefore) {
      outbox.log(INFO, "Link %s:%s dead.".formatted(name, name));
      outbox.add(new Action.NotifyLink(name, new LinkName(name.text()), /* up= */ false));
    }
    Body dead =
        new Body.Status(Peer.DEAD, OptionalLong.empty(), /* protocol= */ false, Optional.empty());
    Message.Text kind = new Message.Text("info", node.node.kind());
    Message message =
        new Message(Transmitter.syntheticMessage(name, dead).header(), dead, List.of(kind));
    outbox.add(new Action.RunHandler("status", message));
    notifyClients(new ClientEvent.NodeDied(name, node.node.kind()));
  }

  private void notifyClients(ClientEvent event) {
    outbox.add(new Action.NotifyClients(event));
  }

  /** Records when each ping node has replied or is dead. */
  public void updateAllRepliedOrDied() {
    allKnown |= watched.values().stream().noneMatch(n -> n.state.equals(Peer.INIT));
  }

  /**
   * True once {@link #updateAllRepliedOrDied} has found every ping node known; stays true. As in
   * Heartbeat, a node does not join earlier.
   */
  public boolean haveAllRepliedOrDied() {
    return allKnown;
  }

  public int pingNodeCount() {
    return watched.size();
  }

  public int reachableCount() {
    return (int) watched.values().stream().filter(n -> n.state.equals(PING)).count();
  }

  /** The status of a ping node; its only link is named after it. */
  public StatusDocument.Node view(Moment now, NodeName name) {
    Watched node = watched.get(name);
    boolean answers = node.state.equals(PING);
    return StatusDocument.Node.of(
        name,
        Status.Kind.PING,
        node.state,
        Generation.UNKNOWN,
        answers ? OptionalLong.of(now.since(node.lastReply).toMillis()) : OptionalLong.empty(),
        Optional.empty(),
        List.of(new StatusDocument.Link(name.text(), answers)));
  }

  public Moment wakeAt(StallDetector stallDetector) {
    Moment wake = Moment.NEVER;
    for (Watched node : watched.values()) {
      if (!node.isDead()) {
        wake = Moment.earlier(wake, failureDeadlineOf(node, stallDetector));
      }
    }
    return wake;
  }
}
