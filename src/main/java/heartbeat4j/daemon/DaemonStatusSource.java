package heartbeat4j.daemon;

import heartbeat4j.balancer.DirectorView;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.Directive;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.history.HistoryReport;
import heartbeat4j.daemon.history.RecentHistory;
import heartbeat4j.daemon.monitoring.StatusSource;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads the daemon's state for the metrics listener. */
final class DaemonStatusSource implements StatusSource {
  private final DaemonContext context;
  private final DaemonComponents components;
  private final RecentHistory history;

  private DaemonStatusSource(DaemonContext context, DaemonComponents components) {
    this.context = context;
    this.components = components;
    this.history = components.historyService().newReader();
  }

  /** Returns the interface, so that verifying a caller loads no class of the listener. */
  static StatusSource of(DaemonContext context, DaemonComponents components) {
    return new DaemonStatusSource(context, components);
  }

  @Override
  public Moment now() {
    return context.now();
  }

  @Override
  public CompletableFuture<NodeState> requestNodeState() {
    CompletableFuture<NodeState> answer = new CompletableFuture<>();
    context.eventLoop().postWithoutBlocking(engine -> completeWithNodeState(engine, answer));
    return answer;
  }

  /**
   * After a stall the core still owns groups that a peer has taken over, until its timers have run.
   * The loop runs them before it handles an event that is queued now.
   */
  private void completeWithNodeState(Engine engine, CompletableFuture<NodeState> answer) {
    // A takeover needs a stall of at least half of deadtime.
    Duration overdueMax = Durations.divide(context.configuration().timing().deadtime(), 4);
    if (now().hasReached(engine.wakeAt().plus(overdueMax))) {
      context.eventLoop().postWithoutBlocking(later -> completeWithNodeState(later, answer));
      return;
    }
    try {
      answer.complete(
          new NodeState(
              components.buildStatus(engine),
              context.configuration().groups(),
              engine.areHeartbeatsSuspended(),
              context.configuration().parameter(Directive.CLUSTER).orElse(""),
              context.configuration().quorum().witnesses(),
              components.replication().views()));
    } catch (RuntimeException e) {
      // A request from the network must not end the daemon.
      answer.completeExceptionally(e);
    }
  }

  @Override
  public CompletableFuture<List<DirectorView.Service>> requestVirtualServices() {
    return components.director().requestServiceViews();
  }

  @Override
  public CompletableFuture<Moves> requestMoves() {
    return CompletableFuture.supplyAsync(this::readMoves, Threads.threadPerTask("history-reader"));
  }

  private Moves readMoves() {
    Configuration configuration = context.configuration();
    List<String> owners =
        configuration.nodes().stream()
            .filter(it -> !configuration.quorum().isWitness(it))
            .map(NodeName::text)
            .toList();
    HistoryReport report = history.read(owners, configuration.groups());
    return new Moves(
        report.failovers(),
        report.sources().stream()
            .filter(it -> !it.included())
            .map(HistoryReport.Source::node)
            .toList());
  }
}
