package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation;
import java.util.Optional;

/** Stops a server that is, or is about to be, the primary. It needs no majority. */
final class PrimaryStop implements RequestTask {
  private final ReplicationContext context;
  private final LocalServer server;
  private final long inspection;
  private Optional<LocalServer.Call> stop = Optional.empty();

  PrimaryStop(ReplicationContext context) {
    this.context = context;
    this.server = context.server();
    this.inspection = server.inspectAgain();
  }

  @Override
  public Optional<Ending> advance(Moment now) {
    if (stop.isEmpty() && context.isUnmanaged()) {
      return Ending.succeeded("");
    }
    if (server.isBusy()) {
      return Optional.empty();
    }
    if (stop.isPresent()) {
      return stop.get().failure().map(Ending::failed).orElseGet(() -> Ending.succeeded(""));
    }
    // A primary that hangs would only delay the inspection.
    boolean mayBePrimary = server.latest().filter(this::mayBePrimary).isPresent();
    boolean inspected = server.hasEnded(inspection);
    if (mayBePrimary || (inspected && server.failure().isPresent())) {
      boolean stalled =
          server.isUnresponsiveFor(LocalServer.PLANNED_STALL_TIME)
              || server.isBusyWithoutProgressFor(LocalServer.PLANNED_STALL_TIME);
      stop = Optional.of(stalled ? server.kill(now) : server.run(new DriverOperation.Stop()));
      return Optional.empty();
    }
    return inspected && server.current().isPresent() ? Ending.succeeded("") : Optional.empty();
  }

  /** A replica that the record names as primary may be replaying its log for a promotion. */
  private boolean mayBePrimary(ServerInspection observed) {
    boolean named =
        context
            .register()
            .bestKnown()
            .filter(it -> it.primary().equals(context.self()))
            .isPresent();
    DatabaseState state = observed.state();
    return !context.isForeign(observed)
        && state.data() != Data.RESTORING
        && (state.data() == Data.PRIMARY
            || (state.isRunning() && (named || state.data() != Data.REPLICA)));
  }
}
