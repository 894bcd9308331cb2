package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Action.RunScript.Purpose;
import heartbeat4j.protocol.model.step.Outbox;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Runs the scripts of one group, one at a time. Adjacent built-in addresses run as one batch. */
final class GroupScripts {
  /** The purpose of a script run. */
  enum Work {
    PROBE(Verb.STATUS),
    CHECK(Verb.STATUS),
    START(Verb.START),
    STOP(Verb.STOP),
    CHECK_STOPPED(Verb.STATUS),
    /** Repeats a status call whose result was unknown. */
    RECHECK(Verb.STATUS),
    /** One call of a {@link GroupProbe}. */
    SURVEY(Verb.STATUS),
    /** Restores an address during maintenance. */
    RESTORE(Verb.START),
    /** Starts a running cloud address again. */
    RECLAIM(Verb.START),
    MONITOR(Verb.STATUS),
    /** The URL or command of a monitor, after its status call. */
    APPLICATION_CHECK(Verb.STATUS);

    private final Verb verb;

    Work(Verb verb) {
      this.verb = verb;
    }

    Verb verb() {
      return verb;
    }

    private Purpose purpose() {
      return switch (this) {
        case RECLAIM -> Purpose.RECLAIM;
        case MONITOR -> Purpose.MONITOR;
        case APPLICATION_CHECK -> Purpose.APPLICATION_CHECK;
        case PROBE, CHECK, START, STOP, CHECK_STOPPED, RECHECK, SURVEY, RESTORE ->
            Purpose.TRANSITION;
      };
    }
  }

  private static final ScriptResult SKIPPED = new ScriptResult(0, /* timedOut= */ false, "", "");

  private final Outbox outbox;
  private final Supplier<JobId> jobIds;
  private final Consumer<Action.RunScript> calls;
  private final Predicate<Resource> builtIn;
  private final ResourceRecords records;
  private Optional<Work> work = Optional.empty();
  private Moment launchedAt = Moment.LONG_AGO;
  private boolean aborted;

  /** Set when a call of the batch was not run at all; cleared by the next batch. */
  private boolean refused;

  /** The resource index of each running job. */
  private final Map<JobId, Integer> runningJobs = new TreeMap<>();

  /** The calls of the last batch, by resource index. */
  private final Map<Integer, Action.RunScript> batch = new TreeMap<>();

  /** The results of the finished jobs, by resource index. */
  private final NavigableMap<Integer, ScriptResult> results = new TreeMap<>();

  GroupScripts(
      ResourceRecords records,
      Outbox outbox,
      Supplier<JobId> jobIds,
      Consumer<Action.RunScript> calls,
      Predicate<Resource> builtIn) {
    this.outbox = outbox;
    this.jobIds = jobIds;
    this.calls = calls;
    this.builtIn = builtIn;
    this.records = records;
  }

  /** The result of the status call that has just ended for the resource at that index. */
  ResourceStatus lastStatusAt(int index) {
    return ResourceStatus.of(batch.get(index).resource(), results.get(index));
  }

  boolean isBusy() {
    return work.isPresent();
  }

  boolean isReclaiming() {
    return work.isPresent() && work.get() == Work.RECLAIM;
  }

  /** The script that is running, or the first one of a batch. */
  Optional<RunningScript> runningScript() {
    if (work.isEmpty()) {
      return Optional.empty();
    }
    Action.RunScript call = batch.get(runningJobs.values().iterator().next());
    return Optional.of(new RunningScript(call.resource(), call.verb(), launchedAt));
  }

  /** The results of the last batch, left to right. */
  NavigableMap<Integer, ScriptResult> lastBatchResults() {
    return results;
  }

  /** The index and result of the last call, which was not part of a larger batch. */
  Map.Entry<Integer, ScriptResult> singleResult() {
    return results.firstEntry();
  }

  /** The size of the next batch: the leading built-in addresses with no script between, or 1. */
  int nextBatchSize(Group group, List<Integer> indexes) {
    int count = 1;
    while (count < indexes.size()
        && areAllBuiltIn(group, indexes.get(count - 1), indexes.get(count))) {
      count++;
    }
    return count;
  }

  private boolean areAllBuiltIn(Group group, int one, int other) {
    return group.resources().subList(Math.min(one, other), Math.max(one, other) + 1).stream()
        .allMatch(builtIn);
  }

  void run(Group group, Work next, int index) {
    run(group, next, List.of(index));
  }

  void run(Group group, Work next, int index, Duration timeout) {
    run(group, next, List.of(index), _ -> timeout);
  }

  /**
   * Runs the scripts concurrently.
   *
   * @param indexes one index, or several that may run {@link #nextBatchSize}
   */
  void run(Group group, Work next, List<Integer> indexes) {
    run(group, next, indexes, resource -> records.timeoutFor(resource, next.verb()));
  }

  private void run(
      Group group, Work next, List<Integer> indexes, Function<Resource, Duration> timeout) {
    work = Optional.of(next);
    batch.clear();
    launchedAt = outbox.now();
    aborted = false;
    refused = false;
    runningJobs.clear();
    results.clear();
    for (int index : indexes) {
      JobId job = jobIds.get();
      runningJobs.put(job, index);
      Resource resource = group.resources().get(index);
      batch.put(
          index,
          new Action.RunScript(
              job, group.name(), resource, next.verb(), timeout.apply(resource), next.purpose()));
      calls.accept(batch.get(index));
    }
  }

  /** Aborts the running calls, unless they are part of a stop. */
  void abort(String reason) {
    if (aborted || work.filter(it -> it != Work.STOP && it != Work.CHECK_STOPPED).isEmpty()) {
      return;
    }
    aborted = true;
    String verb = work.orElseThrow().verb().word();
    Resource first = runningScript().orElseThrow().resource();
    outbox.logDecision(Notice.Level.WARN, "Aborting %s of %s".formatted(verb, first), reason);
    runningJobs.keySet().forEach(job -> outbox.add(new Action.AbortScript(job)));
  }

  /** The last calls were aborted, so their results say nothing about the resources. */
  boolean isAborted() {
    return aborted;
  }

  void recordRefusal() {
    refused = true;
  }

  boolean wasRefused() {
    return refused;
  }

  /** Whether the job belongs to this group's current batch. */
  boolean isRunning(JobId job) {
    return runningJobs.containsKey(job);
  }

  /**
   * Records a result; returns the batch's purpose once all its jobs have ended.
   *
   * @param result empty if the call was skipped, which counts as a success for this group
   */
  Optional<Work> onJobEnded(JobId job, Optional<ScriptResult> result) {
    int index = runningJobs.remove(job);
    results.put(index, result.orElse(SKIPPED));
    result.ifPresent(it -> records.recordResult(batch.get(index), it, aborted));
    if (!runningJobs.isEmpty()) {
      return Optional.empty();
    }
    Optional<Work> done = work;
    work = Optional.empty();
    return done;
  }
}
