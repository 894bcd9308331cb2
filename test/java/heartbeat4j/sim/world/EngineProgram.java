package heartbeat4j.sim.world;

import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.RequestId;
import java.util.Optional;

/** Runs the real heartbeat4j engine as the program of a simulated machine. */
public record EngineProgram(Engine engine) implements NodeProgram {
  @Override
  public void packetArrived(Moment now, byte[] packet, LinkName link, String sender) {
    engine.onPacket(now, packet, link, sender);
  }

  @Override
  public void timePassed(Moment now) {
    engine.onTimePassed(now);
  }

  @Override
  public void scriptFinished(Moment now, JobId job, ScriptResult result) {
    engine.onScriptFinished(now, job, result);
  }

  @Override
  public void onOperatorCommand(Moment now, RequestId request, Event.OperatorCommand command) {
    engine.onOperatorCommand(now, request, command);
  }

  @Override
  public void requestShutdown(Moment now, String reason) {
    engine.requestShutdown(now, reason);
  }

  @Override
  public Moment wakeAt() {
    return engine.wakeAt();
  }

  @Override
  public boolean hasEnded() {
    return engine.hasEnded();
  }

  @Override
  public View view(Moment now) {
    Status status = engine.status(now);
    String words =
        "ours: %s, %s, %s, groups %s, sees %s"
            .formatted(
                status.phase(),
                status.settled() ? "settled" : "in transition",
                status.holdings(),
                status.groups().stream().map(g -> g.state()).toList(),
                status.nodes());
    return new View(status.settled(), Optional.of(status.holdings()), words);
  }

  @Override
  public Optional<Status> status(Moment now) {
    return Optional.of(engine.status(now));
  }
}
