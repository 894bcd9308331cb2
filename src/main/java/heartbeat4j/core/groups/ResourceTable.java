package heartbeat4j.core.groups;

import static heartbeat4j.core.Invariants.check;

import heartbeat4j.core.CommandResult;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.BuiltInAddresses;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.JobId;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.status.Status.GroupState;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.Outbox;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/** The runners of all resource groups on this node, addressable by name or by resource set. */
public final class ResourceTable {
    private final Map<GroupName, GroupRunner> runners = new LinkedHashMap<>();
    private final Regrouping regrouping;
    private final TreeSet<GroupName> removedGroups = new TreeSet<>();
    private final TreeSet<GroupName> onHold = new TreeSet<>();
    private final Outbox outbox;
    private final SharedResources shared;
    private final StrayChecks strayChecks;
    private final FailedStarts failedStarts = new FailedStarts();
    private Policy policy;
    private Predicate<GroupName> cutOff = _ -> false;
    private BuiltInAddresses builtIn = BuiltInAddresses.NONE;
    private long lastJob;

    /** The calls of the groups that have not ended. */
    private final Map<JobId, Action.RunScript> jobs = new TreeMap<>();

    /**
     * Starts from what the previous daemon left running, possibly under a different haresources.
     *
     * @param leftRunning those groups and their resources, according to their markers
     */
    public ResourceTable(
            Policy policy, List<Group> leftRunning, ConfigConsistency consistency, Outbox outbox) {
        this.policy = policy;
        this.outbox = outbox;
        this.shared = new SharedResources(outbox, new Users());
        this.strayChecks = new StrayChecks(outbox, shared::submit);
        this.regrouping = new Regrouping(policy, runners, consistency, shared);
        for (Group group : leftRunning) {
            add(group, /* leftRunning= */ true);
            // A reload may have put it there. Ownership reports are relayed only with fencing.
            if (policy.quorum().selfFence()) {
                regrouping.inherit(group.name());
            }
        }
        setPolicy(policy);
    }

    private void add(Group group, boolean leftRunning) {
        GroupRunner runner =
                new GroupRunner(
                        group,
                        leftRunning,
                        policy.limits(),
                        outbox,
                        this::nextJob,
                        this::submit,
                        resource -> builtIn.includes(resource));
        runners.put(group.name(), runner);
    }

    private final class Users implements SharedResources.Groups {
        @Override
        public boolean holds(GroupName group, Resource resource) {
            return find(group)
                    .filter(it -> it.mayRun() && GroupLine.names(it.group(), resource))
                    .isPresent();
        }

        @Override
        public boolean aborted(GroupName group) {
            return runners.get(group).aborted();
        }

        @Override
        public void inherits(GroupName group, Resource resource) {
            runners.get(group).assumeActive(resource);
        }
    }

    private JobId nextJob() {
        return new JobId(++lastJob);
    }

    private void submit(Action.RunScript call) {
        jobs.put(call.job(), call);
        strayChecks.submit(call);
    }

    /** Applies to new jobs; running ones are not affected. */
    public void setBuiltIn(BuiltInAddresses addresses) {
        builtIn = addresses;
    }

    /** Applies a reload: removed groups are stopped, and new groups are probed. */
    public void setPolicy(Policy changed) {
        policy = changed;
        removedGroups.addAll(runners.keySet());
        changed.groups().forEach(group -> removedGroups.remove(group.name()));
        changed.groups().stream()
                .filter(group -> !runners.containsKey(group.name()))
                .forEach(group -> add(group, /* leftRunning= */ false));
        regrouping.setPolicy(changed);
        strayChecks.setPolicy(changed);
        failedStarts.retain(changed.groups());
    }

    /** Runs each of these lines only up to that resource. Call before {@link #wantEach}. */
    public void setFirstDisabled(Map<GroupName, Resource> ends) {
        regrouping.setFirstDisabled(ends);
    }

    // ---- reported to peers during a haresources mismatch ----

    /** Whether running resources have yet to be regrouped to match haresources. */
    boolean changing() {
        return regrouping.changing();
    }

    /** Ends the advertising of resources that a reload or restart left in a group now owned. */
    public void confirmOwnership(Predicate<GroupName> owned) {
        regrouping.confirmOwnership(owned);
    }

    /** The lines of haresources; a group whose reassignment is pending keeps its old nodes. */
    public List<Group> lines() {
        return policy.groups().stream()
                .map(
                        it ->
                                new Group(
                                        it.name(),
                                        runners.get(it.name()).group().order(),
                                        it.resources()))
                .toList();
    }

    /** Grows whenever {@link #lines} may have changed. */
    public long revision() {
        return regrouping.revision();
    }

    /** The resources that may be running here. */
    public List<Resource> running() {
        return runners.values().stream()
                .filter(runner -> runner.change().holds() || runner.state() == GroupState.UNKNOWN)
                .flatMap(runner -> runner.group().resources().stream())
                .toList();
    }

    /** The resources that may be running here in groups that are {@link #inherited}. */
    List<Resource> unconfirmed() {
        List<Resource> active = new ArrayList<>();
        regrouping.unconfirmed().forEach(name -> active.addAll(active(name)));
        return active;
    }

    /** The resources of the groups that this node has not given up. */
    List<Resource> wanted() {
        return policy.groups().stream()
                .filter(group -> runners.get(group.name()).wanted())
                .flatMap(group -> group.resources().stream())
                .toList();
    }

    // ---- target states ----

    private boolean configured(GroupRunner runner) {
        return !removedGroups.contains(runner.group().name());
    }

    private boolean local(GroupRunner runner) {
        return runner.group().preferred().equals(policy.self());
    }

    private boolean within(GroupRunner runner, Holdings scope) {
        return local(runner) ? scope.local() : scope.foreign();
    }

    /** Sets the target state of every configured group; removed groups are stopped. */
    public void wantEach(Function<GroupName, TargetState> targets) {
        onHold.clear();
        Predicate<GroupRunner> mustWait = regrouping.conflictsWithPeer().or(this::awaitsAddress);
        for (GroupRunner runner : runners.values()) {
            GroupName name = runner.group().name();
            TargetState target = configured(runner) ? targets.apply(name) : TargetState.UNWANTED;
            if ((target == TargetState.WANTED || target == TargetState.UNMANAGED)
                    && mustWait.test(runner)) {
                target = TargetState.UNDECIDED;
            }
            if (target == TargetState.UNDECIDED) {
                onHold.add(name);
            }
            if (target != TargetState.UNWANTED && cutOff.test(name)) {
                target = TargetState.ISOLATED;
            }
            boolean barred = target == TargetState.WANTED && regrouping.barred(name);
            runner.target(barred || regrouping.moving(name) ? TargetState.UNDECIDED : target);
        }
    }

    /** A failed or blocked group waits for no address: a new target state would make it retry. */
    private boolean awaitsAddress(GroupRunner runner) {
        boolean retries =
                runner.state() == GroupState.FAILED || runner.state() == GroupState.BLOCKED;
        return !retries && shared.removesAddressOf(runner.group());
    }

    /** Lets a group that was left running become {@link #proven}, by status calls alone. */
    public void confirmLeftRunning(GroupName name) {
        find(name)
                .filter(regrouping.conflictsWithPeer().negate())
                .ifPresent(GroupRunner::confirmLeftRunning);
    }

    /**
     * Continues from the previous generation of this process. The results of its monitors may still
     * arrive, and must match no job of this table.
     */
    public void continueFrom(ResourceTable previous) {
        lastJob = previous.lastJob;
        strayChecks.continueFrom(previous.strayChecks);
        failedStarts.continueFrom(previous.failedStarts);
    }

    /**
     * Adopts the groups of the previous generation without probing them again, because a slow
     * status script would outlast the watchdog.
     */
    public void adoptGroups(ResourceTable previous) {
        runners.forEach((name, runner) -> previous.find(name).ifPresent(runner::continueFrom));
    }

    /** Stops one group before {@link #wantEach} has decided on the others. */
    public void release(GroupName name) {
        find(name).ifPresent(runner -> runner.target(TargetState.UNWANTED));
    }

    /**
     * Call before {@link #wantEach}: a running resource may have changed its group or resource set.
     *
     * @param isolated the groups that must have no address here, whichever node owns them
     */
    public void regroup(Predicate<GroupName> isolated) {
        cutOff = isolated;
        regrouping.settle();
    }

    /**
     * Another node may start this group without waiting for our stop, so the stop must not wait for
     * a running start or status call. Idempotent.
     */
    public void abort(GroupName name, String because) {
        find(name).ifPresent(runner -> runner.abort(because));
        for (GroupName removed : removedGroups) {
            GroupRunner runner = runners.get(removed);
            if (policy.groups().stream()
                    .anyMatch(line -> line.name().equals(name) && movesWith(runner, line))) {
                runner.abort(because);
            }
        }
    }

    /** Whether a group that a reload has renamed or removed changes owner with that line. */
    private boolean movesWith(GroupRunner removed, Group line) {
        Group group = removed.group();
        return (policy.pair() && group.preferred().equals(line.preferred()))
                || group.resources().stream().anyMatch(it -> GroupLine.names(line, it));
    }

    /** As {@link #abort}, for all groups. */
    public void abortAll(String because) {
        runners.values().forEach(runner -> runner.abort(because));
    }

    public void settle(Moment now) {
        runners.values().stream()
                .filter(
                        runner ->
                                !regrouping.receives(runner.group().name())
                                        || runner.change().holds())
                .forEach(runner -> runner.settle(now));
        finishSkippedStops(now);
        // A stop may just have begun, and the next status result precedes the next wantEach.
        if (shared.stopping()) {
            runners.values().stream().filter(this::awaitsAddress).forEach(GroupRunner::holdBack);
        }
        if (!removedGroups.isEmpty()) {
            runners.values().removeIf(r -> !configured(r) && !r.mayRun() && !r.busy());
            removedGroups.retainAll(runners.keySet());
        }
    }

    public void finished(Moment now, List<Event.ScriptFinished> all) {
        for (Event.ScriptFinished end : all) {
            observe(end);
            finished(now, end.job(), end.result());
        }
    }

    void finished(Moment now, JobId job, ScriptResult result) {
        check(job.number() <= lastJob, "job %d was never started", job.number());
        if (strayChecks.isRunning(job)) {
            strayChecks.finished(now, result);
        } else {
            shared.takeStop(job).ifPresent(this::restoreForOtherGroups);
            shared.finished(job, result, () -> deliver(now, job, result));
        }
        finishSkippedStops(now);
    }

    /** A call that was refused or aborted says nothing about the scripts on this node. */
    private void observe(Event.ScriptFinished end) {
        Action.RunScript call = jobs.get(end.job());
        if (call != null && !end.refused() && !runners.get(call.group()).aborted()) {
            strayChecks.observe(call, end.result());
            failedStarts.record(call, end.result());
        }
    }

    /** The state of the groups as the status needs it. */
    public LocalServices services() {
        return new LocalServices(runners, regrouping, strayChecks, failedStarts, this::nextJob);
    }

    private void restoreForOtherGroups(Action.RunScript stop) {
        for (GroupRunner other : runners.values()) {
            if (!other.group().name().equals(stop.group())) {
                other.stoppedWith(stop.group(), stop.resource());
            }
        }
    }

    private void finishSkippedStops(Moment now) {
        for (var job = shared.nextSkipped(); job.isPresent(); job = shared.nextSkipped()) {
            deliver(now, job.get(), new ScriptResult(0, /* timedOut= */ false, "", ""));
        }
    }

    private void deliver(Moment now, JobId job, ScriptResult result) {
        Optional.ofNullable(jobs.remove(job))
                .flatMap(call -> find(call.group()))
                .ifPresent(runner -> runner.finished(now, job, result));
    }

    /** Handles an address that has disappeared without a stop. */
    public void lost(Event.AddressLost lost) {
        find(lost.group())
                .ifPresent(runner -> runner.lost(lost.address(), lost.how(), lost.expired()));
    }

    public void tryAgain(Event.StartUnblocked gone) {
        find(gone.group()).ifPresent(runner -> runner.tryAgain(gone.because()));
    }

    /** Clears a group's failures on this node; refused if there is no such group. */
    public CommandResult clear(GroupName name) {
        find(name).ifPresent(GroupRunner::clear);
        failedStarts.clear(regrouping.configured(name));
        strayChecks.clear(regrouping.configured(name));
        return runners.containsKey(name)
                ? CommandResult.accepted()
                : CommandResult.refused(name.notFoundMessage(runners.keySet()));
    }

    /** Whether an operator has cleared the group since its last start here. */
    public boolean cleared(GroupName name) {
        return find(name).filter(runner -> runner.services().cleared()).isPresent();
    }

    /** Calls the status of each resource, and takes the result as the state of the group. */
    public void probe(GroupName name) {
        // A service that runs for another group says nothing about this one.
        find(name)
                .ifPresent(
                        runner ->
                                runner.probe()
                                        .request(
                                                regrouping.configured(name),
                                                it -> runner.mayRun() || !inUse(it),
                                                runner.change()::adopt));
    }

    /** Whether a reload is about to move a running resource into the group. */
    public boolean receives(GroupName name) {
        return regrouping.receives(name);
    }

    private boolean inUse(Resource resource) {
        return runners.values().stream()
                .anyMatch(it -> it.mayRun() && GroupLine.names(it.group(), resource));
    }

    public void cancelProbes() {
        runners.values().forEach(runner -> runner.probe().end());
    }

    /** Its {@link #probe}, or a stop that may follow from it, has not ended. */
    public boolean probing(GroupName name) {
        return in(name, GroupState.STOPPING)
                || find(name).filter(it -> it.probe().pending()).isPresent();
    }

    /** True once after its {@link #probe} has found resources that the cluster did not start. */
    public boolean takeDiscovered(GroupName name) {
        return find(name).map(GroupRunner::takeDiscovered).orElse(false);
    }

    /** The groups that are not in their target state. */
    public SortedMap<GroupName, GroupState> transitions() {
        SortedMap<GroupName, GroupState> states = new TreeMap<>();
        for (GroupRunner runner : runners.values()) {
            GroupState due = runner.wanted() ? GroupState.RUNNING : GroupState.STOPPED;
            if (runner.progress() != due && runner.state() != GroupState.UNKNOWN) {
                states.put(runner.group().name(), runner.progress());
            }
        }
        return states;
    }

    /** Whether the initial probe of every group has ended. */
    public boolean probed() {
        for (GroupRunner runner : runners.values()) {
            if (runner.state() == GroupState.UNKNOWN) {
                return false;
            }
        }
        return true;
    }

    /** The resource sets of which a resource may be running here. */
    public Holdings held() {
        boolean local = false;
        boolean foreign = false;
        for (GroupRunner runner : runners.values()) {
            local |= runner.mayRun() && local(runner);
            foreign |= runner.mayRun() && !local(runner);
        }
        return Holdings.of(local, foreign);
    }

    public List<GroupName> names(Holdings scope) {
        List<GroupName> names = new ArrayList<>();
        for (GroupRunner runner : runners.values()) {
            if (within(runner, scope) && configured(runner)) {
                names.add(runner.group().name());
            }
        }
        return names;
    }

    public boolean within(GroupName name, Holdings scope) {
        GroupRunner runner = runners.get(name);
        return runner != null && within(runner, scope);
    }

    /** Absent if the group is not in haresources and none of its resources is left here. */
    Optional<GroupRunner> find(GroupName name) {
        return Optional.ofNullable(runners.get(name));
    }

    /** Whether no resource of the group runs here. */
    public boolean released(GroupName name) {
        GroupRunner runner = runners.get(name);
        return runner == null || !runner.present();
    }

    /** Whether the groups of these resource sets have no work left that can be done now. */
    public boolean settled(Holdings scope) {
        for (GroupRunner runner : runners.values()) {
            boolean waits = regrouping.barred(runner.group().name()) && !runner.busy();
            if (within(runner, scope) && !runner.settled() && !waits) {
                return false;
            }
        }
        return true;
    }

    /** Whether no resource or script of these resource sets runs here. */
    public boolean released(Holdings scope) {
        for (GroupRunner runner : runners.values()) {
            if (within(runner, scope) && (runner.mayRun() || runner.busy())) {
                return false;
            }
        }
        return true;
    }

    /** Whether a group of these resource sets runs or is starting here, and is not blocked. */
    public boolean runs(Holdings scope) {
        return runners.values().stream()
                .anyMatch(r -> within(r, scope) && r.present() && r.state() != GroupState.BLOCKED);
    }

    /** A group of these resource sets that failed to stop. */
    public Optional<GroupName> firstBlocked(Holdings scope) {
        return first(scope, GroupState.BLOCKED);
    }

    /** A wanted group whose start failed. */
    public Optional<GroupName> failed(Holdings scope) {
        return first(scope, GroupState.FAILED);
    }

    public boolean isBlocked(GroupName name) {
        return in(name, GroupState.BLOCKED);
    }

    /** Whether a resource of the group was started or found here and has not stopped yet. */
    public boolean holds(GroupName name) {
        GroupRunner runner = runners.get(name);
        return runner != null && runner.change().holds();
    }

    /** A reload or restart has left active resources in it, and this node does not own it yet. */
    public boolean inherited(GroupName name) {
        return regrouping.unconfirmed().contains(name);
    }

    /** The resources of this group that may be active here. */
    public List<Resource> active(GroupName name) {
        return holds(name) ? runners.get(name).group().resources() : List.of();
    }

    /** Whether the group has not been given up; its start may still have to wait. */
    public boolean wanted(GroupName name) {
        return find(name).filter(GroupRunner::wanted).isPresent();
    }

    /** Its whole line has run here since it was acquired, so a start only repairs it. */
    public boolean proven(GroupName name) {
        return find(name).filter(GroupRunner::proven).isPresent();
    }

    /** Whether the group is kept but may start nothing for now, because a peer may run it. */
    public boolean onHold(GroupName name) {
        return onHold.contains(name);
    }

    /** Its last start failed. */
    public boolean failedHere(GroupName name) {
        return in(name, GroupState.FAILED);
    }

    public boolean running(GroupName name) {
        return in(name, GroupState.RUNNING);
    }

    /** Whether all groups of these resource sets are running. */
    public boolean run(Holdings scope) {
        return names(scope).stream().allMatch(this::running);
    }

    /** All groups in that state. */
    List<GroupName> in(GroupState state) {
        List<GroupName> names = new ArrayList<>();
        for (GroupRunner runner : runners.values()) {
            if (runner.state() == state) {
                names.add(runner.group().name());
            }
        }
        return names;
    }

    private boolean in(GroupName name, GroupState state) {
        GroupRunner runner = runners.get(name);
        return runner != null && runner.state() == state;
    }

    private Optional<GroupName> first(Holdings scope, GroupState state) {
        for (GroupRunner runner : runners.values()) {
            if (runner.state() == state && within(runner, scope)) {
                return Optional.of(runner.group().name());
            }
        }
        return Optional.empty();
    }

    /** The groups for which failed monitors make this node unhealthy, each with the reason. */
    SortedMap<GroupName, String> monitorFailures() {
        SortedMap<GroupName, String> monitorFailures = new TreeMap<>();
        runners.forEach(
                (name, runner) ->
                        runner.services()
                                .unhealthy()
                                .ifPresent(why -> monitorFailures.put(name, why)));
        return monitorFailures;
    }

    Optional<String> monitorFailures(GroupName name) {
        return find(name).flatMap(runner -> runner.services().unhealthy());
    }

    /** Each monitored resource, in the order of haresources. */
    public List<Status.CheckView> monitorViews(Moment now) {
        return runners.values().stream()
                .flatMap(runner -> runner.services().views(now).stream())
                .toList();
    }

    /** Whether this node claims the group of that name. */
    public boolean claims(String name) {
        return views().stream().anyMatch(view -> view.claimed() && view.name().text().equals(name));
    }

    public Moment wakeAt() {
        Moment wake = Moment.NEVER;
        for (GroupRunner runner : runners.values()) {
            wake = Moment.earlier(wake, runner.wakeAt());
        }
        return wake;
    }

    public List<Status.GroupView> views() {
        return runners.values().stream().map(this::view).toList();
    }

    private Status.GroupView view(GroupRunner runner) {
        Status.GroupView view = runner.inspect().view();
        return regrouping
                .heldBack(view.name())
                .filter(_ -> runner.wanted())
                .map(why -> view.because(runner.mayRun() ? view.reason() + "; " + why : why))
                .orElse(view);
    }
}
