package heartbeat4j.daemon;

import heartbeat4j.config.model.StartupSettings;
import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlLimits;
import heartbeat4j.daemon.control.plan.PlanInput;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.runtime.DaemonContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Answers the request of {@code ha plan}; the event loop only captures immutable values. */
final class SnapshotHandler {
  /** After this time the client has given up, and the request is dropped. */
  private static final Duration TIMEOUT = ControlLimits.DEFAULT.responseTimeout();

  private final DaemonContext context;
  private final DaemonComponents components;

  /** Further requests are refused: any user may send them, and the heap is small. */
  private final Semaphore slots = new Semaphore(2);

  SnapshotHandler(DaemonContext context, DaemonComponents components) {
    this.context = context;
    this.components = components;
  }

  /** Blocks, so it must be called on the thread of a control session. */
  ControlAnswer answerRequest() {
    if (!slots.tryAcquire()) {
      return new ControlAnswer.Refused("other snapshots are being taken; try again");
    }
    try {
      CompletableFuture<Optional<PlanInput>> captured = new CompletableFuture<>();
      context.eventLoop().post(engine -> capture(engine, captured));
      return captured
          .get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
          .<ControlAnswer>map(it -> ControlAnswer.Ok.of(it.toJson()))
          .orElseGet(() ->
              new ControlAnswer.Refused(
                  "the peer runs Heartbeat 3 or an earlier heartbeat4j"
                      + " release, which is not simulated"));
    } catch (ExecutionException e) {
      String cause = e.getCause().toString().replace('\n', ' ');
      return new ControlAnswer.Failed("internal error: " + cause);
    } catch (TimeoutException _) {
      return new ControlAnswer.Failed("the event loop did not respond");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return new ControlAnswer.Failed("the daemon is stopping");
    } finally {
      slots.release();
    }
  }

  private void capture(Engine engine, CompletableFuture<Optional<PlanInput>> captured) {
    try {
      captured.complete(buildPlanInput(engine));
    } catch (RuntimeException e) {
      // Capturing changes nothing, so a query that any user may send need not end the daemon.
      captured.completeExceptionally(e);
    }
  }

  private Optional<PlanInput> buildPlanInput(Engine engine) {
    return engine
        .clusterSnapshot(context.now())
        .map(snapshot ->
            new PlanInput(
                snapshot,
                StartupSettings.of(context.configuration()),
                components.auxiliaryServices().watchdog().isOpen(),
                context.options().manageResources()));
  }
}
