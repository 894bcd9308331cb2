package heartbeat4j.core.groups;

import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.ResourceStatus;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.resource.StatusText;
import heartbeat4j.core.resource.Verb;
import heartbeat4j.core.step.Outbox;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The last known state of each resource of a group, for when its status is inconclusive. */
final class ResourceStates {
    private sealed interface State {
        /** Its start succeeded, or its status reported it running. */
        record Started() implements State {}

        /** A start or stop did not succeed, or a previous daemon may have started it. */
        record PossiblyActive() implements State {}

        /** Its start was rejected. If its stop is too, the script does not work on this node. */
        record SetupError(int exitCode) implements State {}
    }

    private final Outbox outbox;

    /** Resources without an entry were never started here, or have been stopped. */
    private final Map<Resource, State> states = new LinkedHashMap<>();

    private final Set<Resource> unknown = new LinkedHashSet<>();
    private final Set<Resource> reportedDown = new LinkedHashSet<>();

    ResourceStates(Outbox outbox) {
        this.outbox = outbox;
    }

    void assumeActive(Resource resource) {
        states.putIfAbsent(resource, new State.PossiblyActive());
    }

    /** The resource went away without this group's stop, so its start no longer proves it runs. */
    void markLost(Resource resource) {
        states.replace(resource, new State.PossiblyActive());
    }

    void markStopped(Resource resource) {
        states.remove(resource);
        unknown.remove(resource);
    }

    void recordScriptResult(Resource resource, Verb verb, ScriptResult result) {
        reportedDown.remove(resource);
        switch (verb) {
            case START -> recordStart(resource, result);
            case STOP -> recordStop(resource, result);
            case STATUS -> recordStatus(resource, result);
        }
    }

    private void recordStart(Resource resource, ScriptResult result) {
        unknown.remove(resource);
        if (result.succeeded()) {
            states.put(resource, new State.Started());
        } else if (result.isSetupError() && !isPossiblyActive(resource)) {
            states.put(resource, new State.SetupError(result.exitCode()));
        } else {
            states.put(resource, new State.PossiblyActive());
        }
    }

    private void recordStop(Resource resource, ScriptResult result) {
        boolean rejectedLikeStart =
                result.isSetupError()
                        && new State.SetupError(result.exitCode()).equals(states.get(resource));
        if (result.succeeded() || rejectedLikeStart) {
            markStopped(resource);
        } else {
            states.replace(resource, new State.PossiblyActive());
        }
    }

    private void recordStatus(Resource resource, ScriptResult result) {
        ResourceStatus status = ResourceStatus.of(resource, result);
        if (status == ResourceStatus.STOPPED || status == ResourceStatus.FAILED) {
            reportedDown.add(resource);
        }
        boolean wasUnknown = unknown.remove(resource);
        if (status == ResourceStatus.UNKNOWN) {
            unknown.add(resource);
            if (!wasUnknown) {
                outbox.logDecision(
                        WARN,
                        "Status of %s is unknown".formatted(resource),
                        result.describeForLog(Verb.STATUS));
            }
        } else if (wasUnknown) {
            outbox.logDecision(
                    INFO, "Status of %s is known again".formatted(resource), status.text());
        }
        if (StatusText.reportsRunning(result)) {
            states.put(resource, new State.Started());
        }
    }

    boolean isPossiblyActive(Resource resource) {
        return states.containsKey(resource);
    }

    /** Whether its last script call was a status that reported it as stopped or failed. */
    boolean wasReportedDown(Resource resource) {
        return reportedDown.stream().anyMatch(resource::isSameAs);
    }

    boolean isStarted(Resource resource) {
        return states.get(resource) instanceof State.Started;
    }

    /** Possibly active resources whose status is unknown, least recently queried first. */
    List<Resource> resourcesWithUnknownStatus() {
        return unknown.isEmpty()
                ? List.of()
                : unknown.stream().filter(this::isPossiblyActive).toList();
    }

    /**
     * Those of {@link #resourcesWithUnknownStatus} of which no start or status has ever shown that
     * they run.
     */
    List<Resource> unknownNeverSeenRunning() {
        return unknown.isEmpty()
                ? List.of()
                : resourcesWithUnknownStatus().stream().filter(it -> !isStarted(it)).toList();
    }

    /** Forgets all other resources. */
    void retainResources(List<Resource> resources) {
        states.keySet().retainAll(resources);
        unknown.retainAll(resources);
        reportedDown.retainAll(resources);
    }
}
