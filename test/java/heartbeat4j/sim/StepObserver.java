package heartbeat4j.sim;

import heartbeat4j.core.Moment;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.StateChange;

import java.util.List;

/** Sees each step of a machine's core, as the history of a real daemon does. */
interface StepObserver {
    void onStep(Moment now, Event input, List<StateChange> changes, List<Action> actions);
}
