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
        requested = Optional.of(included.and(it -> !is(it, ResourceIdentity.Kind.STATELESS)));
        begun = false;
    }

    void end() {
        requested = Optional.empty();
        begun = false;
    }

    boolean pending() {
        return requested.isPresent();
    }

    /** Whether the calls so far belong to the current request. */
    boolean begun() {
        return begun;
    }

    /** Whether the request includes resources that this line lacks. */
    boolean exceeds(Group line) {
        return withConfigured(line).resources().size() > line.resources().size();
    }

    /** Returns false if there is nothing to call. */
    boolean begin(Group line, Duration limit) {
        begun = true;
        found = false;
        inconclusive = false;
        results.clear();
        doubtful.clear();
        return call(withConfigured(line), 0, limit);
    }

    private Group withConfigured(Group line) {
        List<Resource> all = new ArrayList<>(line.resources());
        configured.stream().filter(it -> !GroupLine.names(line, it)).forEach(all::add);
        return new Group(line.name(), line.order(), all);
    }

    /** Records the call that has ended; returns false if it was the last. */
    boolean next(Group current, Duration limit) {
        Group line = withConfigured(current);
        int at = scripts.results().firstKey();
        ScriptResult result = scripts.results().get(at);
        Resource resource = line.resources().get(at);
        boolean absent = scripts.status(at) == ResourceStatus.STOPPED || result.setupError();
        if (GroupLine.names(current, resource) || !absent) {
            results.put(resource, scripts.status(at));
        }
        if (StatusText.running(result)) {
            found = true;
        } else if (!absent) {
            inconclusive = true;
            if (is(resource, ResourceIdentity.Kind.STORAGE) || !dependencyIsStopped()) {
                doubtful.add(resource);
            }
        }
        if (call(line, at + 1, limit)) {
            return true;
        }
        results.keySet().stream().filter(it -> !GroupLine.names(current, it)).forEach(adopt);
        return false;
    }

    /** On a standby, a script often fails only because its files are on a disk to its left. */
    private boolean dependencyIsStopped() {
        return results.entrySet().stream()
                .filter(it -> !is(it.getKey(), ResourceIdentity.Kind.ADDRESS))
                .anyMatch(it -> it.getValue() == ResourceStatus.STOPPED);
    }

    private boolean call(Group line, int from, Duration limit) {
        for (int at = from; at < line.resources().size(); at++) {
            if (requested.orElseThrow().test(line.resources().get(at))) {
                scripts.run(line, Work.SURVEY, at, limit);
                return true;
            }
        }
        return false;
    }

    private static boolean is(Resource resource, ResourceIdentity.Kind kind) {
        return ResourceIdentity.of(resource).kind() == kind;
    }

    /** Whether a status call explicitly reported a running resource. */
    boolean found() {
        return found;
    }

    /** Whether a status call reported neither running nor stopped. */
    boolean inconclusive() {
        return inconclusive;
    }

    /** The resources with an inconclusive status that count as active until a stop succeeds. */
    List<Resource> doubtful() {
        return List.copyOf(doubtful);
    }

    boolean allStopped() {
        return !results.isEmpty()
                && results.values().stream().allMatch(ResourceStatus.STOPPED::equals);
    }

    /** The leftmost resource that is known not to work. */
    Optional<Resource> missing() {
        return results.entrySet().stream()
                .filter(
                        it ->
                                it.getValue() == ResourceStatus.STOPPED
                                        || it.getValue() == ResourceStatus.FAILED)
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
