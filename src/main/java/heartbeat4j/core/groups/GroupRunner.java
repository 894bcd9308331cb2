package heartbeat4j.core.groups;

import static heartbeat4j.core.Notice.Level.CRIT;
import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Moment;
import heartbeat4j.core.groups.GroupScripts.Work;
import heartbeat4j.core.policy.Monitor;
import heartbeat4j.core.policy.ScriptLimits;
import heartbeat4j.core.resource.AddressArgument;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.JobId;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.ResourceIdentity;
import heartbeat4j.core.resource.ResourceStatus;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.resource.StatusText;
import heartbeat4j.core.resource.Verb;
import heartbeat4j.core.status.Status.GroupState;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The state machine that brings one group to its target state. It runs one script at a time,
 * starting left to right and stopping right to left. Adjacent built-in addresses count as one.
 *
 * <pre>
 * UNKNOWN --status of the first--> STOPPED | RUNNING
 * STOPPED --wanted--> STARTING --all run--> RUNNING --unwanted--> STOPPING --all stopped--> STOPPED
 *                        |                                           |
 *                        +--a start failed--> STOPPING --> FAILED    +--still runs--> BLOCKED
 * RUNNING --a monitored resource died--> STOPPING, down to that one --> RUNNING --> STARTING
 * RUNNING --its line has changed--> STOPPING what was taken out --> STARTING what was added
 * STARTING, RUNNING --ownership lost--> the running call is aborted --> STOPPING
 * STOPPED --probed after maintenance, found--> RUNNING --probed, all gone--> STOPPING
 * FAILED, BLOCKED: retried after RETRY, and at once when the target state changes
 * </pre>
 */
public final class GroupRunner {
    /** The interval between attempts to start a failed group or to stop a blocked one. */
    public static final Duration RETRY = Duration.ofSeconds(60);

    /** Between status calls for an unmonitored resource whose status is unknown. */
    static final Duration RECHECK = Duration.ofSeconds(10);

    private static final String CHANGED = "its haresources line has changed";
    static final String CUT_OFF = "its interface is down and no peer is reachable";

    private final Outbox outbox;
    private final boolean leftRunning;
    private final GroupScripts scripts;
    private final ResourceMonitors services;
    private final GroupLine line;
    private final GroupRunState runState;
    private final GroupStarts starts;
    private final GroupStops stops;
    private final GroupChange change;
    private final GroupProbe probe;
    private final StatusRechecks rechecks;
    private final WithdrawnAddresses withdrawn;
    private boolean discovered;

    /** The previous generation left it running, and no start has checked its resources since. */
    private boolean unconfirmed;

    private ScriptLimits limits;
    private TargetState target = TargetState.UNDECIDED;
    private boolean lost;
    private boolean addressesWithdrawn;

    /** Part of the line is held back, because a node with another haresources may run it. */
    private boolean truncated;

    /** The whole line has run since the group was acquired; anything more came from a reload. */
    private boolean established = true;

    /** The resources that have run together here without the group being given up since. */
    private List<Resource> ran = List.of();

    /** Another line names its first resource too, so that one says nothing about the others. */
    private boolean firstShared;

    GroupRunner(
            Group group,
            boolean leftRunning,
            ScriptLimits limits,
            Outbox outbox,
            Supplier<JobId> jobIds,
            Consumer<Action.RunScript> calls,
            Predicate<Resource> builtIn) {
        this.leftRunning = leftRunning;
        this.unconfirmed = leftRunning;
        this.line = new GroupLine(group);
        this.limits = limits;
        this.outbox = outbox;
        this.scripts = new GroupScripts(outbox, jobIds, calls, builtIn);
        this.runState = new GroupRunState(line, outbox);
        this.starts = new GroupStarts(scripts, outbox, line, limits);
        this.stops = new GroupStops(scripts, outbox, group, limits);
        this.withdrawn = new WithdrawnAddresses(line);
        this.probe = new GroupProbe(scripts);
        this.services = new ResourceMonitors(group.name(), outbox);
        this.rechecks = new StatusRechecks(scripts, services);
        this.change = new GroupChange(leftRunning, line, runState, scripts, services, outbox);
        if (leftRunning) {
            group.resources().forEach(scripts.states()::assumeActive);
        }
    }

    Group group() {
        return line.current();
    }

    GroupState state() {
        return runState.state();
    }

    /** As {@link #state}, but a group of which a resource is gone does not count as running. */
    GroupState progress() {
        return lost && wanted() && runState.is(GroupState.RUNNING) ? GroupState.STOPPED : state();
    }

    String reason() {
        return runState.reason();
    }

    boolean mayRun() {
        return runState.mayRun();
    }

    /** It may run here, or the first status call has yet to show that it does not. */
    boolean present() {
        return mayRun() || (busy() && runState.is(GroupState.UNKNOWN));
    }

    /** Whether the target state is reached, or nothing can be done before a retry. */
    boolean settled() {
        return switch (runState.state()) {
            case RUNNING ->
                    target != TargetState.UNWANTED && (whole() || target != TargetState.WANTED);
            case STOPPED ->
                    target != TargetState.WANTED && target != TargetState.UNDECIDED && !busy();
            case FAILED, BLOCKED -> !busy();
            case UNKNOWN, STARTING, STOPPING -> false;
        };
    }

    /** Whether all resources were started or found running, and none has been lost since. */
    boolean whole() {
        return runState.complete() && !lost && !line.pending();
    }

    /** Schedules a lost address to be restored, with any other resource that has stopped. */
    void lost(String address, String how, boolean expired) {
        withdrawn.lost(withKey(address), expired);
        withKey(address).forEach(scripts.states()::lost);
        restore("Address", address, how);
    }

    private List<Resource> withKey(String key) {
        return group().resources().stream().filter(it -> it.key().what().equals(key)).toList();
    }

    private void restore(String kind, String name, String how) {
        boolean staysUp = runState.is(GroupState.STOPPING) && stops.kind() == GroupStops.Kind.PART;
        if (staysUp || runState.is(GroupState.STARTING) || runState.is(GroupState.RUNNING)) {
            lost = true;
            runState.complete(false);
            starts.again();
            runState.because(
                    "its %s %s was lost: %s".formatted(kind.toLowerCase(Locale.ROOT), name, how));
            outbox.decide(WARN, "%s %s was lost".formatted(kind, name), how);
        }
    }

    /** Another group has stopped a resource; this one may name it too, even while it stops. */
    void stoppedWith(GroupName other, Resource resource) {
        List<Resource> shared = withKey(resource.key().what());
        shared.forEach(scripts.states()::lost);
        if (shared.isEmpty() || !wanted()) {
            return;
        }
        String how = "it was stopped with group " + other;
        if (AddressArgument.of(resource).isPresent()) {
            restore("Address", resource.key().what(), how);
        } else {
            restore("Resource", resource.text(), how);
        }
    }

    /** From now on only a successful stop or status proves that this resource is inactive. */
    void assumeActive(Resource resource) {
        group().resources().stream().filter(resource::same).forEach(scripts.states()::assumeActive);
    }

    /** Retries a failed start immediately if the group is still wanted. */
    void tryAgain(String because) {
        if (runState.is(GroupState.FAILED) && target == TargetState.WANTED && !busy()) {
            outbox.decide(
                    INFO, "Retrying the start of group %s".formatted(group().name()), because);
            runState.retryNow();
        }
    }

    /** Whether the group has not been given up; its start may still be held back. */
    boolean wanted() {
        return target != TargetState.UNWANTED;
    }

    void target(TargetState next) {
        if (target != next) {
            runState.retryNow();
        }
        target = next;
    }

    /** Checks once whether all of a group that the previous generation left here still runs. */
    void confirmLeftRunning() {
        boolean open = runState.is(GroupState.RUNNING) && !runState.complete() && !busy();
        if (open && target == TargetState.UNDECIDED && unconfirmed) {
            beginStarting("it was left running");
        }
    }

    /** Starts nothing more until the next {@link #target}. */
    void holdBack() {
        target = target == TargetState.WANTED ? TargetState.UNDECIDED : target;
    }

    /** Aborts a call that delays the stop; the whole group is stopped when the call has ended. */
    void abort(String because) {
        if (change.holds()) {
            scripts.abort(because);
        }
    }

    /** Applies a reload. */
    void redefine(Group changed, ScriptLimits changedLimits, List<Monitor> monitors) {
        limits = changedLimits.retaining(limits, group(), changed);
        change.want(changed, monitors);
    }

    void setTruncated(boolean heldBack) {
        truncated = heldBack;
    }

    void setFirstShared(boolean shared) {
        firstShared = shared;
    }

    /** See {@link ResourceTable#proven}. */
    boolean proven() {
        return !anyNotYetRun(_ -> true);
    }

    /** Whether the rule holds for a wanted resource that has not run since it was acquired. */
    boolean anyNotYetRun(Predicate<Resource> rule) {
        return line.wanted().resources().stream()
                .anyMatch(it -> ran.stream().noneMatch(it::same) && rule.test(it));
    }

    boolean aborted() {
        return scripts.aborted();
    }

    GroupChange change() {
        return change;
    }

    ResourceMonitors services() {
        return services;
    }

    /** Clears the recorded failures and retries any pending start now. */
    void clear() {
        services.clear();
        line.startAgain(Moment.LONG_AGO);
        tryAgain("an operator cleared its failures");
    }

    GroupProbe probe() {
        return probe;
    }

    /** True once after a probe has found resources that the cluster did not start. */
    boolean takeDiscovered() {
        boolean was = discovered;
        discovered = false;
        return was;
    }

    /** Starts the next script, if one is due. */
    void settle(Moment now) {
        services.settle(now, mayRun());
        if (!wanted() || runState.is(GroupState.FAILED) || (truncated && !mayRun())) {
            ran = List.of();
        } else if (runState.is(GroupState.RUNNING) && runState.complete()) {
            ran = line.started(ran);
        }
        if (!busy() && probe.pending()) {
            beginProbe();
        }
        if (busy()) {
            return;
        }
        switch (runState.state()) {
            case UNKNOWN -> scripts.run(group(), Work.PROBE, 0, limits.of(Verb.STATUS));
            case STOPPED -> {
                if (target == TargetState.WANTED) {
                    beginStarting(GroupRunState.OWNED);
                }
            }
            case RUNNING -> {
                if (target == TargetState.UNWANTED) {
                    beginStopping(GroupState.STOPPED, GroupRunState.RELEASED);
                } else if (target == TargetState.WANTED) {
                    settleWanted(now);
                } else if (target == TargetState.ISOLATED && !addressesWithdrawn) {
                    withdrawAddresses();
                } else if (target == TargetState.UNMANAGED) {
                    withdrawn.take().ifPresent(this::restoreAddress);
                }
            }
            case STOPPING -> stops.settle(now);
            case FAILED -> settleFailed(now);
            case BLOCKED -> settleBlocked(now);
            case STARTING ->
                    throw new IllegalStateException("state STARTING without a running script");
        }
    }

    /** A stop comes first. It leaves nothing to find, unless a reload has extended the line. */
    private void beginProbe() {
        boolean stopping = runState.is(GroupState.STOPPING) || (mayRun() && !wanted());
        if (runState.is(GroupState.UNKNOWN) || (stopping && (wanted() || probe.exceeds(group())))) {
            return;
        }
        if (stopping || !probe.begin(group(), limits.status())) {
            probe.end();
        }
    }

    private void probeStepEnded() {
        if (!probe.begun() || (mayRun() && !wanted()) || probe.next(group(), limits.status())) {
            return;
        }
        probe.end();
        if (!mayRun()) {
            probedWhileStopped();
        } else if (probe.allStopped()) {
            // The stop scripts still run, since a status may be wrong.
            beginStopping(GroupState.STOPPED, "it was stopped during maintenance");
        } else if (probe.missing().isPresent()) {
            restore("Resource", probe.missing().get().text(), "it stopped during maintenance");
        } else if (services.unhealthy().isPresent()) {
            services.clear();
        } else {
            services.started();
        }
    }

    /** The cluster did not start the group here, but an operator may have. */
    private void probedWhileStopped() {
        if (probe.found()) {
            group().resources().forEach(scripts.states()::assumeActive);
            runState.complete(false);
            runState.enter(GroupState.RUNNING, "it was found running after maintenance");
        } else if (probe.inconclusive()) {
            probe.doubtful().forEach(scripts.states()::assumeActive);
            beginStopping(GroupState.STOPPED, "its status after maintenance is inconclusive");
        } else {
            runState.enter(GroupState.STOPPED, "it was not running after maintenance");
        }
        discovered = mayRun();
        if (discovered) {
            outbox.add(new Action.GroupHeld(group()));
        }
    }

    private void restoreAddress(int at) {
        addressesWithdrawn = false;
        scripts.run(group(), Work.RESTORE, List.of(at), limits);
    }

    private void restored() {
        if (!only().getValue().succeeded()) {
            outbox.decide(
                    ERROR,
                    "An address of group %s stays down until maintenance ends"
                            .formatted(group().name()),
                    only().getValue().explained(Verb.START));
        }
    }

    private void settleWanted(Moment now) {
        List<Integer> surplus = line.toStop(now);
        if (!surplus.isEmpty()) {
            beginStops(GroupStops.Kind.PART, GroupState.RUNNING, surplus, CHANGED);
        } else if (!runState.complete() || lost) {
            line.whole();
            beginStarting(lost ? runState.reason() : "its first resource was found running");
        } else if (change.grow(now)) {
            beginStarting(CHANGED);
        } else {
            monitor(now);
        }
    }

    /** Removes the addresses; they are restored like lost ones when the isolation ends. */
    private void withdrawAddresses() {
        addressesWithdrawn = true;
        List<Integer> indexes = line.addresses();
        withdrawn.addAll();
        if (!indexes.isEmpty()) {
            outbox.decide(WARN, "Removing the virtual IPs of group " + group().name(), CUT_OFF);
            beginStops(GroupStops.Kind.RESTART, GroupState.RUNNING, indexes, CUT_OFF);
        }
    }

    private void monitor(Moment now) {
        services.broken(now).ifPresent(it -> restartFrom(it.index(), it.restart(now)));
        if (!busy()) {
            services.scheduleFirstChecks(now);
            services.due(now)
                    .ifPresent(it -> scripts.run(group(), Work.MONITOR, it.index(), it.timeout()));
        }
        if (!busy()) {
            rechecks.due(now, group())
                    .ifPresent(at -> scripts.run(group(), Work.RECHECK, at, limits.status()));
        }
    }

    /** Restarts from that index on; resources to its left, such as the address, keep running. */
    private void restartFrom(int at, String because) {
        Resource died = group().resources().get(at);
        runState.announceRestart(died, because);
        GroupState after = at == 0 ? GroupState.STOPPED : GroupState.RUNNING;
        beginStops(GroupStops.Kind.RESTART, after, line.downTo(at), died + " had to be restarted");
    }

    private void settleFailed(Moment now) {
        if (target == TargetState.UNWANTED) {
            runState.enter(GroupState.STOPPED, "this node released it after a failed start");
        } else if (target == TargetState.WANTED && runState.dueAgain(now)) {
            beginStarting("its failed start is being retried");
        }
    }

    private void settleBlocked(Moment now) {
        if (target == TargetState.WANTED) {
            beginStarting("this node owns it after a failed stop");
        } else if (target == TargetState.UNWANTED && runState.dueAgain(now)) {
            beginStopping(GroupState.STOPPED, "its failed stop is being retried");
        }
    }

    private void beginStarting(String because) {
        runState.announce("Acquiring resource group: ", because);
        runState.complete(false);
        lost = false;
        established &= mayRun();
        unconfirmed = false;
        addressesWithdrawn = false;
        withdrawn.clear();
        change.alignMonitors();
        services.started();
        runState.enter(GroupState.STARTING, because);
        starts.begin(limits);
    }

    private void beginStopping(GroupState after, String because) {
        if (after == GroupState.STOPPED && target == TargetState.UNWANTED) {
            runState.announce("Releasing resource group: ", because);
        }
        line.whole();
        withdrawn.clear();
        discovered = false;
        beginStops(GroupStops.Kind.WHOLE, after, line.downTo(0), because);
    }

    private void beginStops(
            GroupStops.Kind kind, GroupState after, List<Integer> indexes, String because) {
        runState.complete(runState.complete() && kind == GroupStops.Kind.PART);
        runState.enter(GroupState.STOPPING, because);
        stops.begin(kind, after, group(), indexes, limits);
    }

    /** Returns false when the job is not this group's. */
    boolean finished(Moment now, JobId ended, ScriptResult result) {
        if (!scripts.runs(ended)) {
            return false;
        }
        scripts.ended(ended, result).ifPresent(work -> finished(now, work));
        return true;
    }

    private void finished(Moment now, Work done) {
        if (scripts.aborted()) {
            beginStopping(GroupState.STOPPED, "this node has lost ownership");
            return;
        }
        switch (done) {
            case PROBE -> probed();
            case RECHECK -> rechecks.finished(now, runState);
            case SURVEY -> probeStepEnded();
            case RESTORE -> restored();
            case CHECK -> checked();
            case START -> started(now);
            case STOP -> stopped(now, stops.stopped(now));
            case CHECK_STOPPED -> stopped(now, stops.checked());
            case MONITOR -> services.record(now, only().getKey(), only().getValue());
        }
    }

    /** Skips the first probe of an unchanged line: the previous generation knows its state. */
    void continueFrom(GroupRunner previous) {
        if (previous.group().resources().equals(group().resources())) {
            runState.probed(leftRunning, previous.mayRun());
        }
    }

    /** Where the status is unknown, the previous daemon's mark decides. */
    private void probed() {
        ScriptResult result = only().getValue();
        boolean running = StatusText.running(result);
        boolean failed = scripts.status(0) == ResourceStatus.FAILED && !result.setupError();
        if (running && !firstShared) {
            group().resources().forEach(scripts.states()::assumeActive);
            outbox.add(new Action.GroupHeld(group()));
        }
        Resource first = group().resources().getFirst();
        if (failed && ResourceIdentity.of(first).kind() == ResourceIdentity.Kind.STORAGE) {
            scripts.states().assumeActive(first);
        }
        runState.probed(leftRunning, running || failed);
    }

    private Map.Entry<Integer, ScriptResult> only() {
        return scripts.results().firstEntry();
    }

    private void checked() {
        if (target == TargetState.UNWANTED) {
            beginStopping(GroupState.STOPPED, "it was released while it was starting");
        } else {
            started(starts.checked(target == TargetState.WANTED));
        }
    }

    private void started(GroupStarts.Progress progress) {
        lost &= progress == GroupStarts.Progress.HELD_BACK;
        switch (progress) {
            case IN_PROGRESS -> {}
            case HELD_BACK -> {
                runState.complete(line.postpone());
                // A status may be wrong, so it does not prove that a started resource stopped.
                boolean active =
                        runState.knownToRun()
                                || group().resources().stream()
                                        .anyMatch(scripts.states()::possiblyActive);
                runState.enter(
                        active ? GroupState.RUNNING : GroupState.STOPPED,
                        (target == TargetState.UNMANAGED
                                        ? "it is in maintenance"
                                        : "another node may run it")
                                + "; no further resource is started here");
            }
            case DONE -> {
                runState.complete(true);
                established |= !truncated && !line.pending();
                runState.enter(GroupState.RUNNING, runState.reason());
            }
        }
    }

    private void started(Moment now) {
        scripts.results()
                .keySet()
                .forEach(at -> services.launched(now, group().resources().get(at)));
        Optional<Map.Entry<Integer, ScriptResult>> failed =
                scripts.results().entrySet().stream()
                        .filter(each -> !each.getValue().succeeded())
                        .findFirst();
        if (failed.isPresent()) {
            Resource resource = group().resources().get(failed.get().getKey());
            String why = failed.get().getValue().explained(Verb.START);
            outbox.announce(ERROR, why + " from " + resource.script() + " start");
            if (!line.unchanged(failed.get().getKey())) {
                outbox.decide(
                        CRIT, "Giving up resources due to failure of " + resource.text(), why);
                giveUp(now, failed.get().getValue().describeFailure(Verb.START, resource));
                return;
            }
            // A dependent resource that cannot be restored does not cost the group its new address.
            line.notStarted(resource);
            line.startAgain(now.plus(RETRY));
        }
        if (target == TargetState.UNWANTED) {
            beginStopping(GroupState.STOPPED, "it was released while it was starting");
        } else {
            runState.started();
            started(starts.next());
        }
    }

    /** An error in a changed line must not stop running resources: only additions are undone. */
    private void giveUp(Moment now, String because) {
        if (line.growing() && established) {
            runState.complete(!lost);
            line.startAgain(now.plus(RETRY));
            List<Integer> indexes = line.addedDownFrom(scripts.results().lastKey());
            beginStops(GroupStops.Kind.PART, GroupState.RUNNING, indexes, because);
        } else {
            beginStopping(GroupState.FAILED, because);
        }
    }

    private void stopped(Moment now, GroupStops.Progress progress) {
        switch (progress) {
            case IN_PROGRESS -> {}
            case BLOCKED -> {
                runState.enter(GroupState.BLOCKED, stops.member() + " failed to stop");
                runState.retry(now.plus(RETRY));
            }
            case DONE -> {
                if (stops.kind() == GroupStops.Kind.PART) {
                    partStopped(now);
                } else {
                    stopped(now, stops.after());
                }
            }
        }
    }

    private void stopped(Moment now, GroupState after) {
        // The resources to the left keep running; the rest must be started again.
        lost |= after == GroupState.RUNNING;
        runState.enter(
                after,
                after == GroupState.STOPPED ? "all its resources have stopped" : runState.reason());
        if (after == GroupState.FAILED) {
            runState.retry(now.plus(RETRY));
        }
    }

    private void partStopped(Moment now) {
        if (!stops.stuck().isEmpty()) {
            line.stopAgain(now.plus(RETRY));
        }
        runState.enter(GroupState.RUNNING, runState.reason());
        change.stopped(stops.stopped(), stops.stuck());
    }

    Moment wakeAt() {
        if (busy()) {
            return Moment.NEVER;
        }
        boolean wanted = runState.is(GroupState.RUNNING) && target == TargetState.WANTED;
        Moment change =
                wanted ? Moment.earlier(line.wakeAt(), rechecks.wakeAt(group())) : Moment.NEVER;
        // There is no retry while the target state is undecided.
        Moment again =
                target == TargetState.WANTED || target == TargetState.UNWANTED
                        ? runState.retryAt()
                        : Moment.NEVER;
        Moment retry = runState.is(GroupState.STOPPING) ? stops.wakeAt() : again;
        return Moment.earlier(Moment.earlier(retry, change), services.wakeAt(wanted));
    }

    boolean busy() {
        return scripts.busy();
    }

    GroupInspection inspect() {
        return new GroupInspection(line, runState, scripts, services, target, lost);
    }
}
