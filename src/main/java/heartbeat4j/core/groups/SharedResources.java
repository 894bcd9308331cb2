package heartbeat4j.core.groups;

import heartbeat4j.core.Action;
import heartbeat4j.core.AddressArgument;
import heartbeat4j.core.GroupName;
import heartbeat4j.core.JobId;
import heartbeat4j.core.Notice;
import heartbeat4j.core.Outbox;
import heartbeat4j.core.Resource;
import heartbeat4j.core.ResourceIdentity;
import heartbeat4j.core.ResourceKey;
import heartbeat4j.core.ResourceStatus;
import heartbeat4j.core.ScriptResult;
import heartbeat4j.core.Verb;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Reference counting for resources that several groups on this node use. Calls for one resource run
 * one at a time, so only the first group starts it, and only the last group stops it.
 */
final class SharedResources {

    private static final class Usage {
        final TreeSet<GroupName> users = new TreeSet<>();

        /** At most one call per group. */
        final Deque<Action.RunScript> waiting = new ArrayDeque<>();

        boolean busy;

        /** As last reported. A failed resource is really stopped, so that a restart works. */
        boolean healthy;
    }

    private final Outbox outbox;
    private final BiPredicate<GroupName, Resource> holds;
    private final Predicate<GroupName> aborted;
    private final Map<ResourceKey, Usage> usages = new LinkedHashMap<>();
    private final Map<JobId, Action.RunScript> running = new TreeMap<>();
    private final Map<JobId, Action.RunScript> addressStops = new TreeMap<>();
    private final Deque<JobId> skipped = new ArrayDeque<>();

    /**
     * Starts without users.
     *
     * @param holds whether a group is active here and will stop the resource when it is released
     * @param aborted whether the current calls of a group have been aborted
     */
    SharedResources(
            Outbox outbox, BiPredicate<GroupName, Resource> holds, Predicate<GroupName> aborted) {
        this.outbox = outbox;
        this.holds = holds;
        this.aborted = aborted;
    }

    /** Runs the call, queues it, or skips it; see {@link #nextSkipped}. */
    void submit(Action.RunScript call) {
        Resource resource = call.resource();
        // An address has one lease, of one group: it is really removed, and then restored.
        boolean address = AddressArgument.of(resource).isPresent();
        if (address && call.verb() == Verb.STOP) {
            addressStops.put(call.job(), call);
        }
        if (address || ResourceIdentity.of(resource).kind() == ResourceIdentity.Kind.STATELESS) {
            outbox.add(call);
            return;
        }
        Usage usage = usages.computeIfAbsent(resource.key(), _ -> new Usage());
        if (usage.busy) {
            usage.waiting.add(call);
        } else {
            dispatch(call, usage);
        }
    }

    private void dispatch(Action.RunScript call, Usage usage) {
        if (aborted.test(call.group())) {
            skipped.add(call.job());
            return;
        }
        if (call.verb() == Verb.STOP) {
            usage.users.removeIf(it -> it.equals(call.group()) || !holds.test(it, call.resource()));
            if (usage.healthy && !usage.users.isEmpty()) {
                outbox.decide(
                        Notice.Level.INFO,
                        "Not stopping %s with group %s".formatted(call.resource(), call.group()),
                        "group %s still uses it".formatted(usage.users.first()));
                skipped.add(call.job());
                return;
            }
        }
        usage.busy = true;
        running.put(call.job(), call);
        outbox.add(call);
    }

    /**
     * Records the result of a call.
     *
     * @param deliver passes it to the group. That comes before the waiting calls, so nothing gets
     *     between a status and the start that follows from it
     */
    void finished(JobId job, ScriptResult result, Runnable deliver) {
        Action.RunScript call = running.remove(job);
        if (call == null) {
            deliver.run();
            return;
        }
        Usage usage = usages.get(call.resource().key());
        usage.busy = false;
        usage.healthy =
                switch (call.verb()) {
                    case START -> result.succeeded() || usage.healthy;
                    case STATUS ->
                            switch (ResourceStatus.of(call.resource(), result)) {
                                case RUNNING -> true;
                                case STOPPED, FAILED -> false;
                                case UNKNOWN -> usage.healthy;
                            };
                    case STOP -> false;
                };
        if (usage.healthy) {
            usage.users.add(call.group());
        }
        deliver.run();
        usage.users.removeIf(user -> !holds.test(user, call.resource()));
        while (!usage.busy && !usage.waiting.isEmpty()) {
            dispatch(usage.waiting.remove(), usage);
        }
        if (!usage.busy && usage.users.isEmpty()) {
            usages.remove(call.resource().key());
        }
    }

    /** A reload has moved the running resource into this group. */
    void addUser(Resource resource, GroupName group) {
        Optional.ofNullable(usages.get(resource.key())).ifPresent(it -> it.users.add(group));
    }

    /** Returns the call of a finished job once, if it was the stop of an address. */
    Optional<Action.RunScript> takeAddressStop(JobId job) {
        return Optional.ofNullable(addressStops.remove(job));
    }

    /** A call that was not run: a stop left to another group, or one aborted while queued. */
    Optional<JobId> nextSkipped() {
        return Optional.ofNullable(skipped.poll());
    }
}
