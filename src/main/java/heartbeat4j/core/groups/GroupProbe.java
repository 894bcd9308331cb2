package heartbeat4j.core.groups;

import heartbeat4j.core.groups.GroupScripts.Work;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.ResourceIdentity;
import heartbeat4j.core.resource.ResourceStatus;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.resource.StatusText;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Calls the status of every resource of a group, one after the other, after maintenance. */
final class GroupProbe {
    private final GroupScripts scripts;
    private final Map<Resource, ResourceStatus> results = new LinkedHashMap<>();
    private Optional<Predicate<Resource>> requested = Optional.empty();
    private final List<Resource> doubtful = new ArrayList<>();
    private final List<Resource> skipped = new ArrayList<>();
    private List<Resource> configured = List.of();
    private Consumer<Resource> adopt = _ -> {};
    private boolean begun;
    private boolean found;
    private boolean inconclusive;

    GroupProbe(GroupScripts scripts) {
        this.scripts = scripts;
    }

    /**
     * The result of a call that is still running is not used.
     *
     * @param line the resources in haresources; a reload may have added some that the group lacks
     * @param additional receives those of them that may be running, when the probe ends
     */
    void request(List<Resource> line, Predicate<Resource> included, Consumer<Resource> additional) {
        configured = line;
        adopt = additional;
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

    /** Whether the calls so far belong to the current request. */
    boolean hasBegun() {
        return begun;
    }

    /** Whether the request includes resources that this line lacks. */
    boolean hasResourcesBeyond(Group line) {
        return withConfiguredResources(line).resources().size() > line.resources().size();
    }

    /** Returns false if there is nothing to call. */
    boolean begin(Group line, Duration timeout) {
        begun = true;
        found = false;
        inconclusive = false;
        results.clear();
        doubtful.clear();
        skipped.clear();
        return runNextStatus(withConfiguredResources(line), 0, timeout);
    }

    private Group withConfiguredResources(Group line) {
        List<Resource> all = new ArrayList<>(line.resources());
        configured.stream().filter(it -> !GroupLine.contains(line, it)).forEach(all::add);
        return new Group(line.name(), line.order(), all);
    }

    /** Records the call that has ended; returns false if it was the last. */
    boolean recordResultAndProbeNext(Group current, Duration timeout) {
        Group line = withConfiguredResources(current);
        int index = scripts.lastBatchResults().firstKey();
        ScriptResult result = scripts.lastBatchResults().get(index);
        Resource resource = line.resources().get(index);
        boolean absent =
                scripts.lastStatusAt(index) == ResourceStatus.STOPPED || result.isSetupError();
        if (GroupLine.contains(current, resource) || !absent) {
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
        if (runNextStatus(line, index + 1, timeout)) {
            return true;
        }
        results.keySet().stream().filter(it -> !GroupLine.contains(current, it)).forEach(adopt);
        return false;
    }

    /** On a standby, a script often fails only because its files are on a disk to its left. */
    private boolean isDependencyStopped() {
        return results.entrySet().stream()
                .filter(it -> !isOfKind(it.getKey(), ResourceIdentity.Kind.ADDRESS))
                .anyMatch(it -> it.getValue() == ResourceStatus.STOPPED);
    }

    private boolean runNextStatus(Group line, int from, Duration timeout) {
        for (int index = from; index < line.resources().size(); index++) {
            if (requested.orElseThrow().test(line.resources().get(index))) {
                scripts.run(line, Work.SURVEY, index, timeout);
                return true;
            }
            skipped.add(line.resources().get(index));
        }
        return false;
    }

    private static boolean isOfKind(Resource resource, ResourceIdentity.Kind kind) {
        return ResourceIdentity.of(resource).kind() == kind;
    }

    /** Whether the resource was left out, because it is stateless or another group has it. */
    boolean hasSkipped(Resource resource) {
        return skipped.contains(resource);
    }

    /** Whether a status call explicitly reported a running resource. */
    boolean hasFoundRunning() {
        return found;
    }

    /** Whether a status call reported neither running nor stopped. */
    boolean isInconclusive() {
        return inconclusive;
    }

    /** The resources with an inconclusive status that count as active until a stop succeeds. */
    List<Resource> inconclusiveResources() {
        return List.copyOf(doubtful);
    }

    boolean areAllStopped() {
        return !results.isEmpty()
                && results.values().stream().allMatch(ResourceStatus.STOPPED::equals);
    }

    /** The leftmost resource that is known not to work. */
    Optional<Resource> firstStoppedOrFailed() {
        return results.entrySet().stream()
                .filter(
                        it ->
                                it.getValue() == ResourceStatus.STOPPED
                                        || it.getValue() == ResourceStatus.FAILED)
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
