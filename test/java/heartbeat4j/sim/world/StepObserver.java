package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.StateChange;
import java.util.List;

/** Sees each step of a machine's core, as the history of a real daemon does. */
public interface StepObserver {
  void onStep(Moment now, Event input, List<StateChange> changes, List<Action> actions);
}
