package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.policy.ScriptLimits;
import heartbeat4j.protocol.model.resource.FailureCause;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceKey;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.StatusText;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Action.RunScript.Purpose;
import heartbeat4j.protocol.model.step.Outbox;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The record of each resource on this node, kept up to date with haresources and the scripts. */
final class ResourceRecords {
  private final Outbox outbox;
  private final Map<ResourceKey, ResourceRecord> records = new LinkedHashMap<>();

  /**
   * The resources whose status was unknown when a group last asked, least recently asked first.
   * That group may have skipped their start, so another group's result does not end its wait.
   */
  private final Map<GroupName, Set<Resource>> unknown = new LinkedHashMap<>();

  /**
   * The resources whose last start on this node has failed. Unlike a failure that affects
   * placement, this does not expire: only a success or an operator shows that the cause is gone.
   */
  private final Map<ResourceKey, FailureCause> failedStarts = new LinkedHashMap<>();

  private ScriptLimits limits;

  ResourceRecords(ScriptLimits limits, Outbox outbox) {
    this.limits = limits;
    this.outbox = outbox;
  }

  ResourceRecord of(Resource resource) {
    return records.computeIfAbsent(resource.key(), _ -> new ResourceRecord(limits));
  }

  /** Applies a reload, and forgets the resources that the previous one has removed. */
  void setLines(List<Group> lines, ScriptLimits changedLimits) {
    limits = changedLimits;
    records.values().removeIf(ResourceRecord::isObsolete);
    failedStarts.keySet().retainAll(records.keySet());
    unknown.keySet().retainAll(new TreeSet<>(lines.stream().map(Group::name).toList()));
    records.values().forEach(ResourceRecord::clearLines);
    for (Group line : lines) {
      for (Resource resource : line.resources()) {
        of(resource).addLine(line.name(), limits);
        inheritUnknownStatus(line.name(), resource);
      }
    }
  }

  /** Makes the group repeat an inconclusive status call, which a former group may have made. */
  void inheritUnknownStatus(GroupName group, Resource resource) {
    ResourceRecord record = of(resource);
    if (record.wasLastRunInconclusive() && !record.users().isEmpty()) {
      unknownOf(group).add(resource);
    }
  }

  /** Keeps the failed starts of the previous generation of this process. */
  void continueFrom(ResourceRecords previous) {
    failedStarts.putAll(previous.failedStarts);
    failedStarts.keySet().retainAll(records.keySet());
  }

  ScriptLimits limits() {
    return limits;
  }

  Duration timeoutFor(Resource resource, Verb verb) {
    return of(resource).limits().specificTimeout(resource, verb).orElse(limits.timeoutFor(verb));
  }

  /**
   * Records the result of a group's call.
   *
   * @param aborted the call was killed, so a status says nothing about the resource
   */
  void recordResult(Action.RunScript call, ScriptResult result, boolean aborted) {
    ResourceRecord record = of(call.resource());
    if (call.purpose() == Purpose.APPLICATION_CHECK) {
      // Only the resource's own script can tell whether it is active.
      if (!aborted) {
        record.recordHealth(ResourceStatus.ofApplicationCheck(result));
      }
      return;
    }
    boolean inconclusive =
        !aborted
            && call.verb() == Verb.STATUS
            && ResourceStatus.of(call.resource(), result) == ResourceStatus.UNKNOWN;
    if (!inconclusive || !record.hasResultNewerThan(call)) {
      record.setLastRun(
          call, aborted ? call.verb().word() + ": aborted" : describe(call, result), inconclusive);
    }
    // A cloud address still runs here if its repeated start has failed.
    if (call.purpose() == Purpose.RECLAIM || (aborted && call.verb() == Verb.STATUS)) {
      return;
    }
    switch (call.verb()) {
      case START -> {
        record.recordStart(call.group(), result);
        unknownOf(call.group()).remove(call.resource());
      }
      case STOP -> {
        if (record.recordStop(call.group(), result)) {
          unknownOf(call.group()).remove(call.resource());
        }
      }
      case STATUS -> recordStatus(call, result);
    }
  }

  private String describe(Action.RunScript call, ScriptResult result) {
    Verb verb = call.verb();
    if (verb != Verb.STATUS) {
      return result.succeeded() ? verb.word() + ": ok" : result.describeForLog(verb);
    }
    ResourceStatus status = ResourceStatus.of(call.resource(), result);
    return switch (status) {
      // Exit code 0 alone is not taken as proof for a resource that nobody started.
      case RUNNING ->
          StatusText.reportsRunning(result) || !of(call.resource()).users().isEmpty()
              ? status.text()
              : ResourceStatus.STOPPED.text();
      case STOPPED -> status.text();
      case FAILED, UNKNOWN -> status.text() + ", " + result.describeForLog(verb);
    };
  }

  private void recordStatus(Action.RunScript call, ScriptResult result) {
    Resource resource = call.resource();
    ResourceStatus status = ResourceStatus.of(resource, result);
    of(resource).recordStatus(call.group(), status, result);
    boolean wasUnknown = unknownOf(call.group()).remove(resource);
    if (status == ResourceStatus.UNKNOWN) {
      unknownOf(call.group()).add(resource);
      if (!wasUnknown) {
        outbox.logDecision(
            WARN,
            "Status of %s is unknown".formatted(resource),
            result.describeForLog(Verb.STATUS));
      }
    } else if (wasUnknown) {
      outbox.logDecision(INFO, "Status of %s is known again".formatted(resource), status.text());
    }
  }

  /** The group's stop has failed, but the resource is not active. */
  void markStopped(GroupName group, Resource resource) {
    of(resource).release(group);
    unknownOf(group).remove(resource);
  }

  private Set<Resource> unknownOf(GroupName group) {
    return unknown.computeIfAbsent(group, _ -> new LinkedHashSet<>());
  }

  /** Releases every resource of the group except these. */
  void releaseAllExcept(GroupName group, List<Resource> kept) {
    records.forEach((key, record) -> {
      if (record.isUsedBy(group) && kept.stream().map(Resource::key).noneMatch(key::equals)) {
        record.release(group);
      }
    });
  }

  /** The group's possibly active resources with an unknown status, least recently asked first. */
  List<Resource> withUnknownStatus(Group group) {
    Set<Resource> resources = unknownOf(group.name());
    return resources.isEmpty()
        ? List.of()
        : resources.stream()
            .filter(it -> of(it).isUsedBy(group.name()) && group.resources().contains(it))
            .toList();
  }

  /** A database node can win an election just before its required check fails and reports why. */
  void recordStartOutcome(Resource resource, ScriptResult result) {
    if (result.succeeded()) {
      clearStartFailure(resource);
    } else if (!resource.isDatabase() || result.exitCode() != ScriptResult.NOT_RUNNING) {
      failedStarts.put(resource.key(), FailureCause.ofStart(result));
    }
  }

  void clearStartFailure(Resource resource) {
    failedStarts.remove(resource.key());
  }

  Optional<FailureCause> startFailureOf(Resource resource) {
    return Optional.ofNullable(failedStarts.get(resource.key()));
  }

  boolean hasAnyStartFailed(List<Resource> resources) {
    return !failedStarts.isEmpty()
        && resources.stream().map(Resource::key).anyMatch(failedStarts::containsKey);
  }
}
