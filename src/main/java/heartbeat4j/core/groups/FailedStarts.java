package heartbeat4j.core.groups;

import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.ResourceKey;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.resource.StatusText;
import heartbeat4j.core.resource.Verb;
import heartbeat4j.core.step.Action;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The resources whose last start on this node has failed. Unlike a failure that affects placement,
 * this does not expire: only a success or an operator shows that the cause is gone.
 */
final class FailedStarts {
    private final Set<ResourceKey> failed = new LinkedHashSet<>();

    void recordScriptResult(Action.RunScript call, ScriptResult result) {
        if (call.verb() == Verb.START && !result.succeeded()) {
            failed.add(call.resource().key());
        } else if (call.verb() == Verb.START
                || (call.verb() == Verb.STATUS
                        && !failed.isEmpty()
                        && StatusText.reportsRunning(result))) {
            failed.remove(call.resource().key());
        }
    }

    boolean includesAny(List<Resource> resources) {
        return !failed.isEmpty()
                && resources.stream().map(Resource::key).anyMatch(failed::contains);
    }

    void clear(List<Resource> resources) {
        resources.forEach(it -> failed.remove(it.key()));
    }

    /** Forgets the resources that a reload has removed. */
    void retainResourcesOf(List<Group> lines) {
        failed.removeIf(
                key ->
                        lines.stream()
                                .flatMap(it -> it.resources().stream())
                                .map(Resource::key)
                                .noneMatch(key::equals));
    }

    void continueFrom(FailedStarts previous) {
        failed.addAll(previous.failed);
    }
}
