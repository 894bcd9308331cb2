package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reference counting for resources that several groups on this node use. Calls for one resource run
 * one at a time, so only the first group starts it, and only the last group stops it. It never
 * stops while another group runs resources to its right. If a reload has left it in several groups
 * only to be stopped, the first of them stops it for all.
 */
final class SharedResources {
  private final Map<GroupName, GroupRunner> runners;
  private final ResourceRecords records;
  private final SharedRestarts restarts;
  private final Consumer<Action.RunScript> launcher;
  private final Outbox outbox;

  /** The calls that wait for another group's call of the same resource; one per group at most. */
  private final List<Action.RunScript> waiting = new ArrayList<>();

  private final Deque<JobId> skipped = new ArrayDeque<>();

  /** The stops of addresses by address, because every group looks up its own in every step. */
  private final Map<String, List<Action.RunScript>> addressStops = new LinkedHashMap<>();

  SharedResources(
      Map<GroupName, GroupRunner> runners,
      ResourceRecords records,
      SharedRestarts restarts,
      Consumer<Action.RunScript> launcher,
      Outbox outbox) {
    this.runners = runners;
    this.records = records;
    this.restarts = restarts;
    this.launcher = launcher;
    this.outbox = outbox;
  }

  /** Runs the call, queues it, or skips it; see {@link #pollSkippedJob}. */
  void submitScript(Action.RunScript call) {
    Resource resource = call.resource();
    // Addresses are not reference-counted, because a lease belongs to one group. A stop removes
    // the address, and the other groups then restore it.
    boolean address = AddressArgument.of(resource).isPresent();
    if (address && call.verb() == Verb.STOP) {
      addressStops.computeIfAbsent(resource.key().what(), _ -> new ArrayList<>()).add(call);
    }
    if (address || isStateless(resource)) {
      launcher.accept(call);
    } else if (records.of(resource).job().isPresent()) {
      waiting.add(call);
    } else if (!trySkip(call)) {
      records.of(resource).setJob(Optional.of(call));
      launcher.accept(call);
    }
  }

  private static boolean isStateless(Resource resource) {
    return ResourceIdentity.of(resource).kind() == ResourceIdentity.Kind.STATELESS;
  }

  private boolean trySkip(Action.RunScript call) {
    if (runners.get(call.group()).wasScriptAborted()) {
      skipped.add(call.job());
      return true;
    }
    if (call.verb() == Verb.STOP && isStoppedAlready(call)) {
      records.markStopped(call.group(), call.resource());
      skipped.add(call.job());
      return true;
    }
    List<GroupName> heirs = call.verb() == Verb.STOP ? findHeirs(call) : List.of();
    if (heirs.isEmpty()) {
      return false;
    }
    outbox.logDecision(
        Notice.Level.INFO,
        "Not stopping %s with group %s".formatted(call.resource(), call.group()),
        "group %s still uses it".formatted(heirs.getFirst()));
    ResourceRecord record = records.of(call.resource());
    heirs.forEach(record::assumeActive);
    record.release(call.group());
    skipped.add(call.job());
    return true;
  }

  /** A second stop could find the script's disk unmounted, or stop the resource's replacement. */
  private boolean isStoppedAlready(Action.RunScript stop) {
    ResourceRecord record = records.of(stop.resource());
    return record.job().isEmpty()
        && record.wasStoppedForUser(stop.group())
        && runners.get(stop.group()).line().isDeparting(stop.resource());
  }

  /**
   * The groups to which a stop leaves its resource. A failed resource is really stopped, so that a
   * restart works, unless another group is about to stop it in the order of its line.
   */
  private List<GroupName> findHeirs(Action.RunScript stop) {
    Resource resource = stop.resource();
    ResourceRecord record = records.of(resource);
    if (record.job().isPresent()) {
      // A group that has to stop must not wait for another group's start, which may hang
      // while a second node runs the rest of its line.
      return record.job().stream()
          .filter(it -> it.verb() == Verb.START)
          .map(Action.RunScript::group)
          .filter(it -> !runners.get(it).wasScriptAborted())
          .toList();
    }
    List<GroupName> others =
        record.users().stream()
            .filter(it -> !it.equals(stop.group()) && runners.get(it).runs(resource))
            .filter(it -> !isReadyToGiveUp(runners.get(it), resource))
            .toList();
    if (others.stream().anyMatch(it -> record.isHealthy() || !runners.get(it).isWanted())) {
      return others;
    }
    List<GroupName> dependent =
        others.stream()
            .filter(it -> runners.get(it).inspect().mayBeActiveWithUsers(resource))
            .toList();
    // After a daemon restart, a group first checks its line itself.
    if (record.wasReportedDown()) {
      dependent.stream()
          .filter(it -> !runners.get(it).isLeftRunning())
          .forEach(it -> restarts.request(it, resource));
    }
    return dependent;
  }

  /** Whether the group has to stop the resource after a reload, and runs nothing on top of it. */
  private boolean isReadyToGiveUp(GroupRunner runner, Resource resource) {
    return runner.line().isDeparting(resource)
        && runner.group().resources().stream()
            .dropWhile(it -> !it.isSameAs(resource))
            .skip(1)
            .filter(runner.inspect()::mayBeActive)
            .allMatch(it -> records.of(it).wasStoppedForUser(runner.group().name()));
  }

  /**
   * Handles the end of a call that has run.
   *
   * @param deliver passes the result to the group. That comes before the waiting calls, so nothing
   *     gets between a status and the start that follows from it
   */
  void onJobFinished(Action.RunScript call, Runnable deliver) {
    Resource resource = call.resource();
    if (call.verb() == Verb.STOP && !isStateless(resource)) {
      onStopFinished(call);
    }
    ResourceRecord record = records.of(resource);
    record.setJob(record.job().filter(it -> !it.equals(call)));
    deliver.run();
    for (Action.RunScript next : List.copyOf(waiting)) {
      if (next.resource().isSameAs(resource) && record.job().isEmpty()) {
        waiting.remove(next);
        submitScript(next);
      }
    }
  }

  private void onStopFinished(Action.RunScript stop) {
    addressStops.computeIfPresent(
        stop.resource().key().what(),
        (_, calls) -> {
          calls.remove(stop);
          return calls.isEmpty() ? null : calls;
        });
    for (GroupRunner other : runners.values()) {
      if (!other.group().name().equals(stop.group())) {
        other.onStoppedByOtherGroup(stop.group(), stop.resource());
      }
    }
  }

  /** A call that was not run: a stop left to another group, or one aborted while queued. */
  Optional<JobId> pollSkippedJob() {
    waiting.removeIf(this::trySkip);
    return Optional.ofNullable(skipped.poll());
  }

  boolean isRemovingAnyAddress() {
    return !addressStops.isEmpty();
  }

  /** Another group is removing one of this line's addresses right now. */
  boolean isRemovingAddressOf(Group line) {
    for (Resource resource : line.resources()) {
      List<Action.RunScript> calls = addressStops.get(resource.key().what());
      if (calls != null && calls.stream().anyMatch(it -> !it.group().equals(line.name()))) {
        return true;
      }
    }
    return false;
  }
}
