package heartbeat4j.daemon;

import heartbeat4j.config.model.ListenAddress;
import heartbeat4j.daemon.monitoring.MonitoringServer;
import heartbeat4j.daemon.monitoring.TakeoverStatistics;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Starts, moves and stops the listener of the {@code metrics} directive. Until the directive is
 * set, it has no thread and loads no class of the listener.
 */
final class MetricsService implements AutoCloseable {
  /** How often an address that cannot be bound is tried again. */
  private static final Duration RETRY = Duration.ofSeconds(2);

  private final DaemonContext context;
  private final DaemonComponents components;

  /** Loads classes and binds, which the event loop must not wait for. */
  private Optional<ScheduledExecutorService> worker = Optional.empty();

  private Optional<ListenAddress> address = Optional.empty();
  private Optional<MonitoringServer> server = Optional.empty();

  /** Present once the classes are loaded; keeps counting when the listener moves or stops. */
  private Optional<TakeoverStatistics> takeovers = Optional.empty();

  private boolean closed;
  private volatile Optional<StatusDocument.Helper> view = Optional.empty();

  MetricsService(DaemonContext context, DaemonComponents components) {
    this.context = context;
    this.components = components;
  }

  /** Applies the configuration before the event loop runs, and before jars may be replaced. */
  void start() {
    if (configuredAddress().isPresent()) {
      reconcileListener();
      applyConfiguration();
    }
  }

  /** Applies a reloaded configuration; on the event loop's thread. */
  void applyConfiguration() {
    if (worker.isEmpty() && configuredAddress().isPresent()) {
      ScheduledExecutorService created = Threads.scheduler(Threads.factory("metrics"));
      long millis = RETRY.toMillis();
      var _ =
          created.scheduleWithFixedDelay(
              this::reconcileListener, millis, millis, TimeUnit.MILLISECONDS);
      worker = Optional.of(created);
    }
    worker.ifPresent(it -> it.execute(this::reconcileListener));
  }

  private Optional<ListenAddress> configuredAddress() {
    return context.configuration().daemon().metrics();
  }

  private synchronized void reconcileListener() {
    Optional<ListenAddress> wanted = configuredAddress();
    if (!wanted.equals(address)) {
      stopListener();
      address = wanted;
      view = Optional.empty();
    }
    if (address.isPresent() && server.isEmpty() && !closed) {
      startListener(address.get());
    }
  }

  private void startListener(ListenAddress listenAddress) {
    try {
      if (takeovers.isEmpty()) {
        ClassPreloader.loadMetricsClasses();
        TakeoverStatistics created = new TakeoverStatistics();
        components.historyService().history().addListener(created);
        takeovers = Optional.of(created);
      }
      MonitoringServer opened =
          new MonitoringServer(
              new InetSocketAddress(listenAddress.address(), listenAddress.port()),
              DaemonStatusSource.of(context, components),
              takeovers.orElseThrow());
      server = Optional.of(opened);
      context.eventLoop().setTimerDelayObserver(opened::recordLoopDelay);
      context.prioritizeOtherThreads();
      view =
          Optional.of(
              StatusDocument.Helper.healthy(
                  "metrics " + listenAddress, HelperStatus.LISTENING, ""));
      context.log(Notice.Level.INFO, "metrics: listening on " + listenAddress);
    } catch (IOException e) {
      reportFailure(
          listenAddress, e.getMessage() + "; free the port, or change metrics in ha.cf and reload");
    } catch (LinkageError e) {
      reportFailure(listenAddress, "the installed files have changed (" + e + "); run ha restart");
    }
  }

  private void reportFailure(ListenAddress listenAddress, String reason) {
    var failure =
        StatusDocument.Helper.failed(
            Code.METRICS_NOT_LISTENING,
            "metrics " + listenAddress,
            HelperStatus.NOT_LISTENING,
            reason);
    if (!view.equals(Optional.of(failure))) {
      view = Optional.of(failure);
      context.log(Notice.Level.ERROR, "metrics: cannot listen on " + listenAddress + ": " + reason);
    }
  }

  private void stopListener() {
    if (server.isPresent()) {
      context.eventLoop().setTimerDelayObserver(_ -> {});
      server.get().close();
      server = Optional.empty();
      context.log(Notice.Level.INFO, "metrics: stopped listening on " + address.orElseThrow());
    }
  }

  /** The listener's row in the status; does not block. */
  Optional<StatusDocument.Helper> statusRow() {
    return view;
  }

  @Override
  public synchronized void close() {
    closed = true;
    worker.ifPresent(ScheduledExecutorService::shutdown);
    stopListener();
  }
}
