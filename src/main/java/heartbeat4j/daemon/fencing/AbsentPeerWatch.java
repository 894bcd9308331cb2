package heartbeat4j.daemon.fencing;

import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.protocol.membership.AwaitReason;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Lets a node of a pair that has started alone go on once the fence device reports the peer as off.
 * A peer that is on may be running the groups behind a broken link, so it must not be fenced.
 *
 * @param askDevice passes on whether the node is off, on the event loop's thread
 */
record AbsentPeerWatch(DaemonContext context, BiConsumer<NodeName, Consumer<Boolean>> askDevice) {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /** After a power failure, the peer may be switched on at any time within initdead. */
  void start() {
    pollAfter(context.configuration().timing().initdead());
  }

  private void pollAfter(Duration delay) {
    context.eventLoop().schedule(delay, this::poll);
  }

  private void poll(Engine engine) {
    engine.peers().stream()
        .filter(it -> it.awaitReason().equals(Optional.of(AwaitReason.WAIT_FOR_ALL)))
        .map(Peer::name)
        .findFirst()
        .ifPresent(node -> {
          if (context.configuration().fencing().waitsOnlyWhilePeerIsOn()) {
            askDevice.accept(node, off -> onAnswer(engine, node, off));
          } else {
            pollAfter(INTERVAL);
          }
        });
  }

  private void onAnswer(Engine engine, NodeName node, boolean off) {
    if (off) {
      context.log(Notice.Level.INFO, "The fence device reports %s as off".formatted(node));
      engine.onPeerReportedOff(context.now(), node);
    } else {
      pollAfter(INTERVAL);
    }
  }
}
