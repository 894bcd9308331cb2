package heartbeat4j.daemon;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.HistoryIndex;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.history.ClockReading;
import heartbeat4j.daemon.history.EventKind;
import heartbeat4j.daemon.history.History;
import heartbeat4j.daemon.history.HistoryEvent;
import heartbeat4j.daemon.history.PeerHistoryExchange;
import heartbeat4j.daemon.history.RecentHistory;
import heartbeat4j.daemon.history.StepRecorder;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.PeerVersion;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.step.FenceResult;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Connects the history to the event loop, the control socket and the heartbeat links. */
final class HistoryService {
  /** These three limits add up to less than a command waits for its answer. */
  private static final long PERMIT_WAIT_MILLIS = 1000;

  private static final long LOOP_WAIT_MILLIS = 1000;
  private static final Duration FETCH_TIMEOUT = Duration.ofMillis(2500);

  private static final Body.Custom MESSAGE = new Body.Custom(PeerHistoryExchange.TYPE);

  private final DaemonContext context;
  private final String self;
  private final History history;
  private final StepRecorder recorder;
  private final PeerHistoryExchange exchange;

  /** Any local user may query, so one page is built and one is fetched at a time. */
  private final Semaphore localPermit = new Semaphore(1, true);

  private final Semaphore peerPermit = new Semaphore(1, true);

  HistoryService(DaemonContext context) {
    this.context = context;
    this.self = context.configuration().self().text();
    this.history =
        new History(
            self, context.options().paths().state(), line -> context.log(Notice.Level.WARN, line));
    this.recorder = new StepRecorder(history);
    this.exchange = new PeerHistoryExchange(self, this::redactedPage, this::sendOutOfBand);
  }

  History history() {
    return history;
  }

  /** For the event loop's thread only. */
  StepRecorder recorder() {
    return recorder;
  }

  /** On any thread. */
  void onAddressAnnounced(Resource address) {
    context.runOnEventLoop(
        () -> history.runCatchingErrors(() -> recorder.onAddressAnnounced(address)));
  }

  void onFenceDeviceTested(Optional<NodeName> node, FenceResult result) {
    history.record(
        HistoryEvent.of(EventKind.FENCE_TEST)
            .withPeer(node.map(NodeName::text).orElse(""))
            .withOutcome(result.verdict() == FenceResult.Verdict.OK ? "passed" : "failed")
            .withDetail(result.reason()));
  }

  private String redactedPage(long seconds, long before) {
    return history.encodeRedactedPage(seconds, before, context.configuration().groups());
  }

  private void sendOutOfBand(List<Message.Text> fields) {
    context.eventLoop().post(engine -> engine.sendOutOfBand(context.now(), MESSAGE, fields));
  }

  /** Handles an out-of-band message from a peer, on the loop's thread. */
  void onOutOfBandMessage(Message message) {
    if (message.body().equals(MESSAGE)) {
      String peer = message.header().source().text();
      long generation = message.header().generation().number();
      history.runCatchingErrors(() -> exchange.onMessage(peer, generation, message.extra()));
    }
  }

  /** Records a request that changes state; returns the callback that also records a refusal. */
  Consumer<ControlAnswer> recordCommand(
      ControlRequest request, SocketChannel client, Consumer<ControlAnswer> reply) {
    List<HistoryEvent> command = new ArrayList<>();
    history.runCatchingErrors(() ->
        CommandEvents.of(request, context.configuration().groups())
            .map(it -> it.withUser(SocketUser.displayName(client)))
            .ifPresent(command::add));
    if (command.isEmpty()) {
      return reply;
    }
    history.record(command.getFirst());
    return answer -> {
      if (answer instanceof ControlAnswer.Refused(String reason, _)) {
        recordFailure(command.getFirst(), "refused", reason);
      } else if (answer instanceof ControlAnswer.Failed(String reason)) {
        recordFailure(command.getFirst(), "failed", reason);
      }
      reply.accept(answer);
    };
  }

  private void recordFailure(HistoryEvent command, String outcome, String reason) {
    history.record(
        HistoryEvent.of(EventKind.COMMAND_FAILED)
            .withSubject(command.subject())
            .withGroup(command.group())
            .withPeer(command.peer())
            .withUser(command.user())
            .withOutcome(outcome)
            .withDetail(reason));
  }

  /**
   * Answers a query; blocks the client's thread.
   *
   * @param privileged the client may read script output and removed resources' arguments
   */
  ControlAnswer answerQuery(ControlRequest.History request, boolean privileged) {
    if (request.node().isEmpty()) {
      return new ControlAnswer.Ok(index().lines());
    }
    boolean local = request.node().equals(self);
    Semaphore permit = local ? localPermit : peerPermit;
    try {
      if (!permit.tryAcquire(PERMIT_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
        return new ControlAnswer.Refused("other history queries are running; try again");
      }
      try {
        return local
            ? ControlAnswer.Ok.of(
                privileged
                    ? history.encodePage(request.seconds(), request.before())
                    : redactedPage(request.seconds(), request.before()))
            : fetchFromPeer(request);
      } finally {
        permit.release();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return new ControlAnswer.Failed("interrupted");
    }
  }

  /** A reader for the daemon's own use; it shares the limits of the commands. */
  RecentHistory newReader() {
    return new RecentHistory(
        ClockReading.system(), node -> (seconds, before) -> readPage(node, seconds, before));
  }

  private String readPage(String node, long seconds, long before) throws IOException {
    ControlAnswer answer =
        answerQuery(new ControlRequest.History(node, seconds, before), /* privileged= */ false);
    if (answer instanceof ControlAnswer.Ok ok) {
      return String.join("", ok.lines());
    }
    throw new IOException("the history of " + node + " is unavailable");
  }

  private HistoryIndex index() {
    Configuration configuration = context.configuration();
    Stream<String> all = configuration.nodes().stream().map(NodeName::text);
    return new HistoryIndex(
        Stream.concat(Stream.of(self), all).distinct().toList(),
        configuration.groups(),
        configuration.labels());
  }

  private ControlAnswer fetchFromPeer(ControlRequest.History request) throws InterruptedException {
    CompletableFuture<Optional<String>> obstacle = new CompletableFuture<>();
    context
        .eventLoop()
        .post(engine -> obstacle.complete(peerUnavailableReason(engine, request.node())));
    Optional<String> reason =
        obstacle
            .completeOnTimeout(
                Optional.of("the local event loop does not respond"),
                LOOP_WAIT_MILLIS,
                TimeUnit.MILLISECONDS)
            .join();
    if (reason.isPresent()) {
      return new ControlAnswer.Refused(reason.get());
    }
    return exchange
        .fetchPage(request.node(), request.seconds(), request.before(), FETCH_TIMEOUT)
        .filter(ControlRequest::isSingleArgument)
        .<ControlAnswer>map(ControlAnswer.Ok::of)
        .orElseGet(() -> new ControlAnswer.Refused("it did not respond"));
  }

  /** Why that node is not queried. */
  private static Optional<String> peerUnavailableReason(Engine engine, String node) {
    Optional<Peer> peer =
        engine.peers().stream().filter(it -> it.name().text().equals(node)).findFirst();
    if (peer.filter(Peer::isAlive).filter(it -> !it.hasShutDownCleanly()).isEmpty()) {
      return Optional.of("it is down or unreachable");
    }
    String version = peer.get().version();
    return version.equals(PeerVersion.HEARTBEAT_3)
        ? Optional.of("it runs version " + version + ", which keeps no history")
        : Optional.empty();
  }
}
