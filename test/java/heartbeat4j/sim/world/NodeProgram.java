package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.RequestId;
import java.util.Optional;

/** The cluster software on a simulated machine: heartbeat4j, a Heartbeat 3.0.6 model, or a stub. */
public interface NodeProgram {
  /** The installed program; PASSIVE is a stub that does nothing. */
  enum Kind {
    HEARTBEAT4J,
    HEARTBEAT3,
    PASSIVE
  }

  /**
   * The program's own view of its state.
   *
   * @param holdings absent when the program does not know, as Heartbeat in legacy mode
   */
  record View(boolean settled, Optional<Holdings> holdings, String description) {}

  void packetArrived(Moment now, byte[] packet, LinkName link, String sender);

  void timePassed(Moment now);

  void scriptFinished(Moment now, JobId job, ScriptResult result);

  void onOperatorCommand(Moment now, RequestId request, Event.OperatorCommand command);

  void requestShutdown(Moment now, String reason);

  Moment wakeAt();

  boolean hasEnded();

  View view(Moment now);

  /** The status of heartbeat4j; empty for the other programs. */
  Optional<Status> status(Moment now);
}
