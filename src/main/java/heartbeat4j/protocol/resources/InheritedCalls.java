package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Keeps the calls of a new generation from overlapping those that the previous one has left
 * running, such as a monitor's during a reload that changes the nodes. Nobody needs the result of
 * an inherited call, so it is aborted as soon as it is in the way.
 */
final class InheritedCalls {
  private final Outbox outbox;
  private final Consumer<Action.RunScript> calls;

  /** The running calls of this generation, which the next one would inherit. */
  private final Map<JobId, Action.RunScript> launched = new TreeMap<>();

  private final Map<JobId, Action.RunScript> inherited = new TreeMap<>();
  private final Set<JobId> aborted = new TreeSet<>();

  /** The calls that wait for the end of an aborted one. */
  private final List<Action.RunScript> deferred = new ArrayList<>();

  /** Passes the calls of the groups on to {@code calls}. */
  InheritedCalls(Outbox outbox, Consumer<Action.RunScript> calls) {
    this.outbox = outbox;
    this.calls = calls;
  }

  void continueFrom(InheritedCalls previous) {
    inherited.putAll(previous.inherited);
    inherited.putAll(previous.launched);
  }

  void runAfterAbortingOverlap(Action.RunScript call) {
    List<JobId> overlapping =
        inherited.values().stream()
            .filter(
                it -> it.group().equals(call.group()) || it.resource().isSameAs(call.resource()))
            .map(Action.RunScript::job)
            .toList();
    if (overlapping.isEmpty()) {
      calls.accept(call);
      return;
    }
    for (JobId job : overlapping) {
      if (aborted.add(job)) {
        outbox.add(new Action.AbortScript(job));
      }
    }
    deferred.add(call);
  }

  /** Starts a call that nothing holds back any more. */
  void launch(Action.RunScript call) {
    launched.put(call.job(), call);
    outbox.add(call);
  }

  void onJobFinished(JobId job) {
    launched.remove(job);
    if (inherited.remove(job) != null) {
      aborted.remove(job);
      List<Action.RunScript> waiting = List.copyOf(deferred);
      deferred.clear();
      waiting.forEach(this::runAfterAbortingOverlap);
    }
  }
}
