package heartbeat4j.sim.heartbeat3;

import heartbeat4j.daemon.engine.EngineConfig;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.RequestId;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.Time;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;

/**
 * A reduced model of Heartbeat 3.0.6, the C implementation, as one node of a pair. It covers
 * heartbeats, failure detection, delayed reading of input, local delivery of its own messages
 * before they are sent, and restarting itself. {@link Heartbeat3Resources} manages its resources.
 */
public final class Heartbeat3Node implements NodeProgram {
  private static final long NEVER = Long.MAX_VALUE;
  private static final long POLL = 250 * Time.MILLISECOND;
  private static final int LATENCY_MAX = 490;

  private final Heartbeat3Host host;
  private final Policy policy;
  private final Random random;
  private final Heartbeat3Transport transport;
  private final Heartbeat3PeerState peer;
  private final Heartbeat3Resources resources;
  private final Deque<Runnable> inbox = new ArrayDeque<>();
  private final NodeName other;
  private final long deadtime;
  private final long began;
  private long readAt = NEVER;
  private long beatAt;
  private long pollAt;
  private long ownBeatAt;
  private long nodesAskedAt = -Time.SECOND;
  private boolean nodesRequested;
  private boolean communicationUp;
  private boolean announced;
  private boolean announcesRestart;
  private long restartAt = NEVER;
  private long endAt = NEVER;
  private boolean startsAgain;
  private boolean ended;

  public Heartbeat3Node(Heartbeat3Host host, EngineConfig setup, Generation generation, long seed) {
    this.host = host;
    this.policy = setup.policy();
    this.random = new Random(seed);
    this.transport = new Heartbeat3Transport(host, setup, generation);
    this.other = policy.peers().getFirst();
    this.deadtime = policy.timing().deadtime().toNanos();
    this.began = now();
    this.peer = new Heartbeat3PeerState(random, began, deadtime);
    this.beatAt = began;
    this.pollAt = began;
    this.ownBeatAt = began;
    this.resources = new Heartbeat3Resources(this, policy, peer, host);
  }

  long now() {
    return host.now().nanos();
  }

  // ---- input, queued until the daemon polls ----

  @Override
  public void packetArrived(Moment now, byte[] packet, LinkName link, String sender) {
    enqueue(() -> transport.open(packet).ifPresent(this::onMessage));
  }

  /** A child or a tool wrote into the FIFO. */
  void writeToFifo(Runnable input) {
    enqueue(input);
  }

  private void enqueue(Runnable task) {
    inbox.add(task);
    if (readAt == NEVER) {
      readAt = now() + random.nextInt(LATENCY_MAX) * Time.MILLISECOND;
    }
  }

  @Override
  public void scriptFinished(Moment now, JobId job, ScriptResult result) {}

  @Override
  public void onOperatorCommand(Moment now, RequestId request, Event.OperatorCommand command) {
    writeToFifo(() -> resources.onOperatorCommand(command));
    host.replyToOperator(request, true, "written to the FIFO");
  }

  @Override
  public void requestShutdown(Moment now, String reason) {
    resources.requestStop();
  }

  @Override
  public void timePassed(Moment moment) {
    boolean timersFirst = random.nextInt(4) == 0;
    if (timersFirst) {
      runTimers();
    }
    if (now() >= readAt && !ended) {
      readAt = NEVER;
      while (!inbox.isEmpty() && !ended) {
        inbox.poll().run();
      }
    }
    if (!timersFirst) {
      runTimers();
    }
  }

  private void runTimers() {
    if (!ended && now() >= beatAt) {
      sendHeartbeat();
    }
    if (!ended && now() >= pollAt) {
      pollAt = now() + POLL;
      poll();
    }
  }

  @Override
  public Moment wakeAt() {
    return new Moment(Math.min(readAt, Math.min(beatAt, pollAt)));
  }

  // ---- heartbeats ----

  private void sendHeartbeat() {
    if (!announced) {
      announced = true;
      status("init");
    }
    status(communicationUp ? "active" : "up");
    beatAt = now() + policy.timing().keepalive().toNanos();
  }

  private void status(String state) {
    long own = deadtime / Time.MILLISECOND;
    if (announcesRestart) {
      own += 30_000;
    } else if (now() < began + 5 * Time.SECOND) {
      own += 2_000;
    }
    send(new Body.Status(state, OptionalLong.of(own), true, Optional.empty()));
    ownBeatAt = now();
  }

  private void poll() {
    for (long number : peer.takeDueRetransmissions(now())) {
      sendTo(other, new Body.Retransmit(number, number));
    }
    if (now() - ownBeatAt > deadtime && restartAt == NEVER && endAt == NEVER) {
      warn("No local heartbeat. Forcing restart.");
      restartAt = now();
    }
    checkPeerTimeout();
    tryToBecomeActive();
    resources.poll(communicationUp);
    if (now() >= restartAt) {
      restartAt = NEVER;
      startsAgain = true;
      resources.requestStop();
    }
    if (now() >= endAt) {
      end();
    }
  }

  private void checkPeerTimeout() {
    long limit =
        communicationUp
            ? peer.deadtime
            : Math.max(peer.deadtime, policy.timing().initdead().toNanos());
    if (!peer.isDead() && now() - peer.lastStatusAt > limit) {
      declareDead();
    }
  }

  private void declareDead() {
    warn("node %s: is dead".formatted(other));
    host.onPeerDied();
    peer.state = "dead";
    peer.resetSequence();
    if (communicationUp) {
      resources.onPeerDied();
    }
    peer.seenSinceDeath = false;
  }

  /** Becomes active once the peer was seen or is dead; a live peer is asked for its node list. */
  private void tryToBecomeActive() {
    if (communicationUp || !(peer.heard || peer.isDead())) {
      return;
    }
    if (peer.isDead()) {
      becomeActive();
    } else if (now() - nodesAskedAt >= Time.SECOND) {
      nodesAskedAt = now();
      nodesRequested = true;
      sendTo(other, new Body.RequestNodes());
    }
  }

  private void becomeActive() {
    communicationUp = true;
    info("Local status now set to: 'active'");
    status("active");
    resources.onCommunicationUp();
  }

  /** Called when all resources have stopped and "shutdone" has been sent. */
  void onResourcesStopped() {
    if (startsAgain) {
      announcesRestart = true;
      status("active");
      status("active");
      endAt = now() + Time.SECOND;
    } else {
      endAt = now() + 2 * Time.SECOND;
    }
  }

  private void end() {
    ended = true;
    if (startsAgain) {
      host.exitAndStartIn(policy.timing().deadtime().plusSeconds(1));
    } else {
      host.exit("Heartbeat shutdown complete.");
    }
  }

  // ---- receiving ----

  private void onMessage(Message message) {
    Message.Header header = message.header();
    if (!header.source().equals(other)) {
      return;
    }
    peer.heard = true;
    peer.seenSinceDeath = true;
    boolean toUs = header.destination().map(policy.self()::equals).orElse(true);
    if (header.sequence() == 0) {
      if (toUs) {
        transport.handleUnsequenced(now(), message.body(), peer).ifPresent(b -> sendTo(other, b));
      }
      return;
    }
    transport.setPeerUuid(header.uuid());
    boolean isStatus = message.body() instanceof Body.Status;
    if (header.generation().compareTo(peer.generation) < 0) {
      host.error(
          Heartbeat3Error.OLD_GENERATION,
          "should_drop_message: attempted replay attack [%s]?".formatted(other));
      return;
    }
    if (isStatus && header.generation().compareTo(peer.generation) > 0) {
      onNewPeerGeneration(header.generation());
    } else if (isStatus && peer.isDead() && !acceptReturningPeer(header.sequence())) {
      return;
    }
    if (!peer.acceptSequence(now(), header.sequence())) {
      return;
    }
    if (peer.shouldAcknowledge(header.sequence())) {
      sendTo(other, new Body.Ack(header.sequence()));
    }
    if (toUs) {
      dispatch(header.sequence(), message.body());
    }
  }

  private void onNewPeerGeneration(Generation generation) {
    if (!peer.generation.equals(Generation.UNKNOWN)) {
      info("Heartbeat restart on node " + other);
    }
    peer.generation = generation;
    peer.resetSequence();
    transport.onNewPeerGeneration();
    peer.lastStatusNumber = 0;
    peer.lastStatusAt = now();
  }

  /** Handles a dead peer that returns in the same generation: both sides of a partition restart. */
  private boolean acceptReturningPeer(long number) {
    if (number <= peer.lastStatusNumber) {
      return false;
    }
    // Heartbeat 3 logs this as CRIT, but it does not indicate a fault of the peer.
    warn("Cluster node %s returning after partition.".formatted(other));
    if (restartAt == NEVER && endAt == NEVER && !startsAgain) {
      restartAt = now() + 2 * Time.SECOND;
      status(communicationUp ? "active" : "up");
    }
    return true;
  }

  private void dispatch(long number, Body body) {
    switch (body) {
      case Body.Status(String state, OptionalLong dt, _, _, _, _, _, _, _, _, _, _, _, _) ->
          onHeartbeat(number, state, dt);
      case Body.RequestNodes _ ->
          sendTo(
              other,
              new Body.ReplyNodes(policy.nodes().stream().map(NodeName::text).toList(), List.of()));
      case Body.ReplyNodes _ -> {
        if (nodesRequested && !communicationUp) {
          becomeActive();
        }
      }
      default -> resources.onMessage(body, false);
    }
  }

  private void onHeartbeat(long number, String state, OptionalLong dt) {
    if (number <= peer.lastStatusNumber) {
      return;
    }
    boolean late = now() - peer.lastStatusAt > deadtime && peer.lastStatusNumber > 0;
    if (late) {
      warn("Late heartbeat: Node " + other);
      declareDead();
      peer.acceptSequence(now(), number);
    }
    peer.state = state;
    peer.seenSinceDeath = true;
    dt.ifPresent(millis -> peer.deadtime = millis * Time.MILLISECOND);
    peer.lastStatusAt = now();
    peer.lastStatusNumber = number;
    resources.tick();
  }

  // ---- sending ----

  /** Processes the message locally first, so messages that it triggers are sent before it. */
  void send(Body body) {
    Message message = transport.message(body, Optional.empty());
    resources.onMessage(body, true);
    transport.transmit(message);
  }

  void sendTo(NodeName to, Body body) {
    Message message = transport.message(body, Optional.of(to));
    if (to.equals(policy.self())) {
      resources.onMessage(body, true);
    }
    transport.transmit(message);
  }

  private void info(String line) {
    host.log(Notice.Level.INFO, line);
  }

  private void warn(String line) {
    host.log(Notice.Level.WARN, line);
  }

  @Override
  public boolean hasEnded() {
    return ended;
  }

  @Override
  public View view(Moment moment) {
    return resources.view(peer.state);
  }

  public boolean isLegacy() {
    return policy.failback() == Failback.LEGACY;
  }

  public Heartbeat3Resources resources() {
    return resources;
  }

  @Override
  public Optional<Status> status(Moment now) {
    return Optional.empty();
  }
}
