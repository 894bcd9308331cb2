package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.Optional;

/** Schedules further status calls for the unmonitored resources whose status is unknown. */
final class StatusRechecks {
  private final GroupLine line;
  private final GroupScripts scripts;
  private final ResourceMonitors monitors;
  private Moment nextAt = Moment.LONG_AGO;

  StatusRechecks(GroupLine line, GroupScripts scripts, ResourceMonitors monitors) {

    this.line = line;
    this.scripts = scripts;
    this.monitors = monitors;
  }

  /** The index of the resource whose status is to be called now. */
  Optional<Integer> dueResourceIndex(Moment now) {
    return now.hasReached(nextAt) ? firstIndexToRecheck() : Optional.empty();
  }

  private Optional<Integer> firstIndexToRecheck() {
    for (Resource resource : line.resourcesWithUnknownStatus()) {
      int index = line.current().resources().indexOf(resource);
      if (!monitors.isMonitored(index)) {
        return Optional.of(index);
      }
    }
    return Optional.empty();
  }

  /** Triggers a start that was skipped while the status was unknown. */
  void onRecheckFinished(Moment now, GroupRunState runState) {
    nextAt = now.plus(GroupRunner.RECHECK);
    switch (scripts.lastStatusAt(scripts.lastBatchResults().firstKey())) {
      case STOPPED, FAILED -> runState.setAllResourcesStarted(false);
      case RUNNING, UNKNOWN -> {}
    }
  }

  Moment wakeAt() {
    return firstIndexToRecheck().isPresent() ? nextAt : Moment.NEVER;
  }
}
