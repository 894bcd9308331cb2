package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Action.RunScript.Purpose;
import heartbeat4j.protocol.model.step.Outbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Launches script calls, and aborts those that no group waits for as soon as they are in the way of
 * another. Those are the checks for stray and for unmonitored resources, and the calls that the
 * previous generation has left running, such as a monitor's during a reload that changes the nodes.
 */
final class AbortableCalls {
  /** A task that waits for the end of the calls in its way. */
  private record Deferred(Predicate<Action.RunScript> inTheWay, Runnable task) {}

  private final Outbox outbox;
  private final Supplier<JobId> jobIds;

  /** The running calls of this generation's groups; the next generation may abort them. */
  private final Map<JobId, Action.RunScript> needed = new TreeMap<>();

  private final Map<JobId, Action.RunScript> abortable = new TreeMap<>();
  private final Set<JobId> inherited = new TreeSet<>();
  private final Set<JobId> aborted = new TreeSet<>();
  private final List<Deferred> deferred = new ArrayList<>();

  AbortableCalls(Outbox outbox, Supplier<JobId> jobIds) {
    this.outbox = outbox;
    this.jobIds = jobIds;
  }

  void continueFrom(AbortableCalls previous) {
    abortable.putAll(previous.abortable);
    abortable.putAll(previous.needed);
    inherited.addAll(abortable.keySet());
  }

  void launch(Action.RunScript call) {
    needed.put(call.job(), call);
    outbox.add(call);
  }

  /**
   * Launches a status call, unless one with that purpose or a previous generation's call is
   * running.
   */
  void launchCheck(Purpose purpose, GroupName group, Resource resource, Duration timeout) {
    if (abortable.values().stream()
        .noneMatch(it -> it.purpose() == purpose || inherited.contains(it.job()))) {
      var call = new Action.RunScript(jobIds.get(), group, resource, Verb.STATUS, timeout, purpose);
      abortable.put(call.job(), call);
      outbox.add(call);
    }
  }

  /** The running check with that job. An aborted or inherited one has no useful result. */
  Optional<Action.RunScript> findCheck(JobId job) {
    return Optional.ofNullable(abortable.get(job))
        .filter(_ -> !aborted.contains(job) && !inherited.contains(job));
  }

  /** Runs the task at once, or after the abortable calls in its way have ended. */
  void runAfterAborting(Predicate<Action.RunScript> inTheWay, Runnable task) {
    List<JobId> jobs =
        abortable.values().stream().filter(inTheWay).map(Action.RunScript::job).toList();
    if (jobs.isEmpty()) {
      task.run();
      return;
    }
    for (JobId job : jobs) {
      if (aborted.add(job)) {
        outbox.add(new Action.AbortScript(job));
      }
    }
    deferred.add(new Deferred(inTheWay, task));
  }

  void onJobFinished(JobId job) {
    needed.remove(job);
    if (abortable.remove(job) != null) {
      aborted.remove(job);
      List<Deferred> waiting = List.copyOf(deferred);
      deferred.clear();
      waiting.forEach(it -> runAfterAborting(it.inTheWay(), it.task()));
    }
  }
}
