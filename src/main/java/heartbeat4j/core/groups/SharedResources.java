package heartbeat4j.core.groups;

import heartbeat4j.core.Notice;
import heartbeat4j.core.resource.AddressArgument;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.JobId;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.ResourceIdentity;
import heartbeat4j.core.resource.ResourceKey;
import heartbeat4j.core.resource.ResourceStatus;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.resource.Verb;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reference counting for resources that several groups on this node use. Calls for one resource run
 * one at a time, so only the first group starts it, and only the last group stops it. It never
 * stops while another group runs resources to its right.
 */
final class SharedResources {

    /** The groups on this node. */
    interface Groups {
        /** It is active here, and will stop the resource when it is released. */
        boolean holdsResource(GroupName group, Resource resource);

        /** It has been given up, so it stops all its resources. */
        boolean isReleasing(GroupName group);

        /** Its current calls have been aborted. */
        boolean isAborted(GroupName group);

        /** Another group has left the active resource to this one. */
        void inheritResource(GroupName group, Resource resource);

        /** The groups that may run both the resource and others to its right. */
        SortedSet<GroupName> groupsWithUsersOf(Resource resource);

        /** The resource has failed, so the group must stop it in the order of its line. */
        void requestRestart(GroupName group, Resource resource);
    }

    private static final class Usage {
        final TreeSet<GroupName> users = new TreeSet<>();

        /** At most one call per group. */
        final Deque<Action.RunScript> waiting = new ArrayDeque<>();

        boolean busy;

        /** The group whose start of it is running. */
        Optional<GroupName> starter = Optional.empty();

        /**
         * As last reported. A failed resource is really stopped, so that a restart works, unless
         * another group is about to stop it in the order of its line.
         */
        boolean healthy;
    }

    private final Outbox outbox;
    private final Groups groups;
    private final Map<ResourceKey, Usage> usages = new LinkedHashMap<>();
    private final Map<JobId, Action.RunScript> running = new TreeMap<>();
    private final Map<JobId, Action.RunScript> stops = new TreeMap<>();

    /** The stops of addresses by address, because every group looks up its own in every step. */
    private final Map<String, List<Action.RunScript>> addressStops = new LinkedHashMap<>();

    private final Set<Usage> congested = new LinkedHashSet<>();
    private final Deque<JobId> skipped = new ArrayDeque<>();

    SharedResources(Outbox outbox, Groups groups) {
        this.outbox = outbox;
        this.groups = groups;
    }

    /** Runs the call, queues it, or skips it; see {@link #pollSkippedJob}. */
    void submitScript(Action.RunScript call) {
        Resource resource = call.resource();
        // Addresses are not reference-counted, because a lease belongs to one group. A stop removes
        // the address, and the other groups then restore it.
        boolean address = AddressArgument.of(resource).isPresent();
        if (address && call.verb() == Verb.STOP) {
            stops.put(call.job(), call);
            addressStops.computeIfAbsent(resource.key().what(), _ -> new ArrayList<>()).add(call);
        }
        if (address || ResourceIdentity.of(resource).kind() == ResourceIdentity.Kind.STATELESS) {
            outbox.add(call);
            return;
        }
        Usage usage = usages.computeIfAbsent(resource.key(), _ -> new Usage());
        if (usage.busy) {
            usage.waiting.add(call);
            congested.add(usage);
        } else {
            runOrSkipScript(call, usage);
        }
    }

    private void runOrSkipScript(Action.RunScript call, Usage usage) {
        if (groups.isAborted(call.group())) {
            skipped.add(call.job());
            return;
        }
        if (call.verb() == Verb.STOP) {
            usage.users.removeIf(
                    it -> it.equals(call.group()) || !groups.holdsResource(it, call.resource()));
            if (usage.users.stream().anyMatch(it -> usage.healthy || groups.isReleasing(it))) {
                skipStopForOtherUsers(call, usage.users);
                return;
            }
            if (trySkipStopUnderOtherGroups(call, usage)) {
                return;
            }
            stops.put(call.job(), call);
        }
        usage.busy = true;
        usage.starter = Optional.of(call.group()).filter(_ -> call.verb() == Verb.START);
        running.put(call.job(), call);
        outbox.add(call);
    }

    /**
     * A group that is a known user gets here only if the resource has failed. Any other has yet to
     * check its line, as after a daemon restart.
     */
    private boolean trySkipStopUnderOtherGroups(Action.RunScript stop, Usage usage) {
        SortedSet<GroupName> others = groups.groupsWithUsersOf(stop.resource());
        others.remove(stop.group());
        if (others.isEmpty()) {
            return false;
        }
        others.stream()
                .filter(usage.users::contains)
                .forEach(it -> groups.requestRestart(it, stop.resource()));
        skipStopForOtherUsers(stop, others);
        return true;
    }

    private void skipStopForOtherUsers(Action.RunScript stop, SortedSet<GroupName> users) {
        outbox.logDecision(
                Notice.Level.INFO,
                "Not stopping %s with group %s".formatted(stop.resource(), stop.group()),
                "group %s still uses it".formatted(users.first()));
        users.forEach(it -> groups.inheritResource(it, stop.resource()));
        skipped.add(stop.job());
    }

    /**
     * A group that has to stop must not wait for another group's start, which may hang while a
     * second node runs the rest of its line. Returns true if the queued call is skipped.
     */
    private boolean trySkipQueuedCall(Action.RunScript call, Usage usage) {
        if (groups.isAborted(call.group())) {
            skipped.add(call.job());
            return true;
        }
        Optional<GroupName> successor =
                usage.starter.filter(it -> call.verb() == Verb.STOP && !groups.isAborted(it));
        if (successor.isPresent()) {
            usage.users.remove(call.group());
            skipStopForOtherUsers(call, new TreeSet<>(List.of(successor.get())));
        }
        return successor.isPresent();
    }

    /**
     * Records the result of a call.
     *
     * @param deliver passes it to the group. That comes before the waiting calls, so nothing gets
     *     between a status and the start that follows from it
     */
    void onJobFinished(JobId job, ScriptResult result, Runnable deliver) {
        Action.RunScript call = running.remove(job);
        if (call == null) {
            deliver.run();
            return;
        }
        Usage usage = usages.get(call.resource().key());
        usage.busy = false;
        usage.starter = Optional.empty();
        usage.healthy =
                switch (call.verb()) {
                    case START -> result.succeeded() || usage.healthy;
                    case STATUS ->
                            switch (statusOf(call, result)) {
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
        usage.users.removeIf(user -> !groups.holdsResource(user, call.resource()));
        while (!usage.busy && !usage.waiting.isEmpty()) {
            runOrSkipScript(usage.waiting.remove(), usage);
        }
        if (!usage.busy && usage.users.isEmpty()) {
            usages.remove(call.resource().key());
        }
    }

    private static ResourceStatus statusOf(Action.RunScript call, ScriptResult result) {
        return call.purpose() == Action.RunScript.Purpose.APPLICATION_CHECK
                ? ResourceStatus.ofApplicationCheck(result)
                : ResourceStatus.of(call.resource(), result);
    }

    /** A reload has moved the running resource into this group. */
    void addUser(Resource resource, GroupName group) {
        Optional.ofNullable(usages.get(resource.key())).ifPresent(it -> it.users.add(group));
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

    /** Returns the call of a finished job once, if it was a stop that was really run. */
    Optional<Action.RunScript> takeFinishedStop(JobId job) {
        Optional<Action.RunScript> stop = Optional.ofNullable(stops.remove(job));
        stop.ifPresent(this::forgetAddressStop);
        return stop;
    }

    private void forgetAddressStop(Action.RunScript stop) {
        addressStops.computeIfPresent(
                stop.resource().key().what(),
                (_, calls) -> {
                    calls.remove(stop);
                    return calls.isEmpty() ? null : calls;
                });
    }

    /** A call that was not run: a stop left to another group, or one aborted while queued. */
    Optional<JobId> pollSkippedJob() {
        for (Usage usage : congested) {
            List.copyOf(usage.waiting).stream()
                    .filter(call -> trySkipQueuedCall(call, usage))
                    .forEach(usage.waiting::remove);
        }
        congested.removeIf(usage -> usage.waiting.isEmpty());
        return Optional.ofNullable(skipped.poll());
    }
}
