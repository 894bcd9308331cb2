package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.StatusText;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.resources.GroupScripts.Work;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Calls the status of every resource of a group, one after the other, after maintenance. */
final class GroupProbe {
  private final GroupLine line;
  private final GroupRunState runState;
  private final GroupScripts scripts;
  private final GroupStarts starts;
  private final GroupStops stops;
  private final ResourceMonitors monitors;
  private final Map<Resource, ResourceStatus> results = new LinkedHashMap<>();
  private Optional<Predicate<Resource>> requested = Optional.empty();

  /** The resources with an inconclusive status that count as active until a stop succeeds. */
  private final List<Resource> doubtful = new ArrayList<>();

  /** The resources that were left out, because they are stateless or another group has them. */
  private final List<Resource> skipped = new ArrayList<>();

  private List<Resource> configured = List.of();

  /** The calls so far belong to the current request. */
  private boolean begun;

  /** A status call has explicitly reported a running resource. */
  private boolean found;

  /** A status call has reported neither running nor stopped. */
  private boolean inconclusive;

  GroupProbe(
      GroupLine line,
      GroupRunState runState,
      GroupScripts scripts,
      GroupStarts starts,
      GroupStops stops,
      ResourceMonitors monitors) {
    this.line = line;
    this.runState = runState;
    this.scripts = scripts;
    this.starts = starts;
    this.stops = stops;
    this.monitors = monitors;
  }

  /**
   * The result of a call that is still running is not used.
   *
   * @param resources those in haresources; a reload may have added some that the group lacks
   */
  void request(List<Resource> resources, Predicate<Resource> included) {
    configured = resources;
    requested = Optional.of(included.and(it -> !isOfKind(it, ResourceIdentity.Kind.STATELESS)));
    begun = false;
  }

  void clearRequest() {
    requested = Optional.empty();
    begun = false;
  }

  boolean isPending() {
    return requested.isPresent();
  }

  /**
   * Begins the requested probe, unless a stop is due. A stop leaves nothing to find, so the probe
   * is dropped; it is only deferred if the group is wanted again or a reload has extended the line.
   */
  void begin() {
    boolean stopping = runState.is(GroupState.STOPPING) || isStopDue();
    boolean extended = !configured.stream().allMatch(this::isMember);
    if (runState.is(GroupState.UNKNOWN) || (stopping && (runState.isWanted() || extended))) {
      return;
    }
    begun = true;
    found = false;
    inconclusive = false;
    results.clear();
    doubtful.clear();
    skipped.clear();
    if (stopping || !runNextStatus(0)) {
      clearRequest();
    }
  }

  private boolean isStopDue() {
    return runState.mayBeRunning() && !runState.isWanted();
  }

  private boolean isMember(Resource resource) {
    return GroupLine.contains(line.current(), resource);
  }

  /** Returns false if there is nothing more to call. */
  private boolean runNextStatus(int from) {
    Group probed = withConfiguredResources();
    for (int index = from; index < probed.resources().size(); index++) {
      if (requested.orElseThrow().test(probed.resources().get(index))) {
        scripts.run(probed, Work.SURVEY, index);
        return true;
      }
      skipped.add(probed.resources().get(index));
    }
    return false;
  }

  private Group withConfiguredResources() {
    List<Resource> all = new ArrayList<>(line.current().resources());
    configured.stream().filter(it -> !isMember(it)).forEach(all::add);
    return new Group(line.current().name(), line.current().order(), all);
  }

  /** Handles the result of a call; after the last, takes the results as the group's state. */
  void onStatusChecked(Moment now) {
    if (!begun || isStopDue()) {
      return;
    }
    int index = scripts.singleResult().getKey();
    recordResult(index, scripts.singleResult().getValue());
    if (runNextStatus(index + 1)) {
      return;
    }
    clearRequest();
    results.keySet().stream().filter(it -> !isMember(it)).forEach(this::adoptManuallyStarted);
    if (runState.mayBeRunning()) {
      applyToRunningGroup(now);
    } else {
      applyToStoppedGroup(now);
    }
  }

  private void recordResult(int index, ScriptResult result) {
    Resource resource = withConfiguredResources().resources().get(index);
    boolean absent = scripts.lastStatusAt(index) == ResourceStatus.STOPPED || result.isSetupError();
    if (isMember(resource) || !absent) {
      results.put(resource, scripts.lastStatusAt(index));
    }
    if (StatusText.reportsRunning(result)) {
      found = true;
    } else if (!absent) {
      inconclusive = true;
      if (isOfKind(resource, ResourceIdentity.Kind.STORAGE) || !isDependencyStopped()) {
        doubtful.add(resource);
      }
    }
  }

  /** On a standby, a script often fails only because its files are on a disk to its left. */
  private boolean isDependencyStopped() {
    return results.entrySet().stream()
        .filter(it -> !isOfKind(it.getKey(), ResourceIdentity.Kind.ADDRESS))
        .anyMatch(it -> it.getValue() == ResourceStatus.STOPPED);
  }

  private static boolean isOfKind(Resource resource, ResourceIdentity.Kind kind) {
    return ResourceIdentity.of(resource).kind() == kind;
  }

  /** Adopts a resource of the line that an operator has started, so that a stop includes it. */
  private void adoptManuallyStarted(Resource resource) {
    line.adoptResource(resource, GroupLine.toTheRightOf(resource, configured));
    runState.setAllResourcesStarted(false);
  }

  private void applyToRunningGroup(Moment now) {
    Optional<Resource> down = firstStoppedOrFailed();
    if (down.isPresent() && results.values().stream().allMatch(ResourceStatus.STOPPED::equals)) {
      // The stop scripts still run, since a status may be wrong.
      stops.stopGroup(GroupState.STOPPED, "it was stopped during maintenance");
    } else if (down.isPresent()) {
      starts.scheduleRestore("Resource", down.get().text(), "it stopped during maintenance");
    } else {
      monitors.resetAfterMaintenance(now);
    }
  }

  /** The leftmost resource that is known not to work. */
  private Optional<Resource> firstStoppedOrFailed() {
    return results.keySet().stream().filter(this::hasFoundDown).findFirst();
  }

  boolean hasFoundDown(Resource resource) {
    ResourceStatus status = results.get(resource);
    return status == ResourceStatus.STOPPED || status == ResourceStatus.FAILED;
  }

  /** The cluster did not start the group here, but an operator may have. */
  private void applyToStoppedGroup(Moment now) {
    if (found) {
      line.current().resources().stream()
          .filter(it -> !skipped.contains(it))
          .forEach(line::assumeActive);
      runState.transitionTo(GroupState.RUNNING, "it was found running after maintenance");
      monitors.resetAfterMaintenance(now);
    } else if (inconclusive) {
      doubtful.forEach(line::assumeActive);
      stops.stopGroup(GroupState.STOPPED, "its status after maintenance is inconclusive");
    } else {
      runState.transitionTo(GroupState.STOPPED, "it was not running after maintenance");
    }
    runState.setFoundRunning(runState.mayBeRunning());
    if (runState.mayBeRunning()) {
      line.markHeld();
    }
  }
}
