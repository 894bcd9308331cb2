package heartbeat4j.sim.checks;

import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.RequestId;
import heartbeat4j.sim.world.NodeProgram;
import java.util.Optional;

/** A daemon that does nothing, so that a test of the verifier can script all its actions. */
public record PassiveProgram() implements NodeProgram {
  @Override
  public void packetArrived(Moment now, byte[] packet, LinkName link, String sender) {}

  @Override
  public void timePassed(Moment now) {}

  @Override
  public void scriptFinished(Moment now, JobId job, ScriptResult result) {}

  @Override
  public void onOperatorCommand(Moment now, RequestId request, Event.OperatorCommand command) {}

  @Override
  public void requestShutdown(Moment now, String reason) {}

  @Override
  public Moment wakeAt() {
    return Moment.NEVER;
  }

  @Override
  public boolean hasEnded() {
    return false;
  }

  @Override
  public View view(Moment now) {
    return new View(false, Optional.empty(), "a puppet");
  }

  @Override
  public Optional<Status> status(Moment now) {
    return Optional.empty();
  }
}
