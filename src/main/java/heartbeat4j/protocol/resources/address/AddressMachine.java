package heartbeat4j.protocol.resources.address;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.step.Action.RunScript;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.resources.address.AddressEntry.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The state machine of this node's virtual IPs. Every resource job passes through it, because a
 * start may have to wait: for rc.d/status, for a conflict probe, or for a peer's lease to expire.
 * Ownership and the age of the probe are checked in the step that releases the start.
 *
 * <pre>
 * ABSENT --start--> PROBING --free--> ADDING --added--> HELD --stop--> REMOVING --> ABSENT
 *                    |   ^              +--too long after the last heartbeat--> PROBING
 *     a peer answers v   |
 *                   WAITING
 * PROBING, WAITING, ADDING --refused, failed or group given up--> ABSENT
 * HELD --expired, deleted or dropped--> ABSENT --found configured--> HELD
 * </pre>
 *
 * <p>Give it input, then perform what {@link #drainActions} returns. Call {@link #evaluate} after
 * each step of the node, and have the node take a step at {@link #wakeAt}. It outlives the node's
 * generations, as the addresses do.
 */
public final class AddressMachine {
  /** The exit code of a start that came too long after the last heartbeat to get a lease. */
  public static final int TOO_LATE = 75;

  /** The start fails after this many late attempts. */
  private static final int LATE_ADDS_MAX = 5;

  private static final Duration LATE_ADD_PAUSE = Duration.ofMillis(100);

  /** Starts continue without an rc.d/status that takes longer. */
  private static final Duration STATUS_HOOK_MAX = Duration.ofSeconds(30);

  private static final String RELEASED = "its group was released meanwhile";

  private static final ScriptResult RUNNING =
      new ScriptResult(0, /* timedOut= */ false, "running", "");

  /** The start jobs that a group issued together; while one must wait, all do. */
  private static final class PendingStart {
    private final List<RunScript> jobs = new ArrayList<>();
    private final ProbeCache.Attempts probeAttempts = new ProbeCache.Attempts();
    private Moment notBefore = Moment.LONG_AGO;
    private boolean heldByHook;

    /** The address that is probed on behalf of a resource to its left. */
    private Optional<Vip> sentinel = Optional.empty();
  }

  private final AddressContext context;
  private final ProbeCache probes;
  private final ConflictRules conflicts;
  private final LeaseRenewal leases;
  private final UnavailableAddresses unavailable;
  private final Map<GroupName, PendingStart> pendingStarts = new LinkedHashMap<>();

  /** Address jobs that the shell is executing. */
  private final Map<JobId, RunScript> executing = new TreeMap<>();

  // The batches of the current step.
  private final List<RunScript> queries = new ArrayList<>();
  private final List<RunScript> leasedAdds = new ArrayList<>();
  private final List<RunScript> permanentAdds = new ArrayList<>();
  private final List<RunScript> removals = new ArrayList<>();
  private final List<Event.ScriptFinished> finished = new ArrayList<>();

  private Moment wake = Moment.NEVER;
  private boolean groupsChanged;

  public AddressMachine(
      HostView host, ClusterView cluster, Policy policy, AddressPolicy addressPolicy) {
    this.context = new AddressContext(host, cluster, policy, addressPolicy);
    this.probes = new ProbeCache(context);
    this.conflicts = new ConflictRules(context);
    this.leases = new LeaseRenewal(context);
    this.unavailable = new UnavailableAddresses(context);
  }

  // ---- input from the node ----

  /** After a reload, or when the node begins a new generation. */
  public void reconfigure(ClusterView cluster, Policy policy, AddressPolicy addressPolicy) {
    context.cluster = cluster;
    context.policy = policy;
    context.addressPolicy = addressPolicy;
  }

  /** Each job is answered by exactly one {@link Event.ScriptFinished}. */
  public void submitJob(Moment now, RunScript job) {
    Optional<Vip> vip = context.parseVip(job.resource());
    if (job.verb() == Verb.START) {
      unavailable.clearStartBlocker(job.group());
      enqueueStart(job).sentinel =
          vip.isPresent() ? Optional.empty() : findAddressToProbeFirst(now, job);
    } else if (vip.isEmpty() || job.purpose() == RunScript.Purpose.APPLICATION_CHECK) {
      context.emit(new AddressAction.Run(job));
    } else if (job.purpose() == RunScript.Purpose.STRAY_CHECK) {
      // A query would adopt a stray address, and renew its lease.
      context.emit(new AddressAction.Run(job));
    } else if (job.verb() == Verb.STOP) {
      unavailable.onAddressStopping(vip.get());
      queueRemoval(job, vip.get());
    } else {
      addToBatch(queries, job);
      if (precedesImmediateStart(job)) {
        probes.beginShortProbe(now, job.group());
      }
    }
  }

  private boolean precedesImmediateStart(RunScript query) {
    return query.purpose() == RunScript.Purpose.TRANSITION
        && context.cluster.wantsGroup(query.group())
        && !context.cluster.isStartOnHold(query.group());
  }

  private PendingStart enqueueStart(RunScript job) {
    advanceAddressState(job, State.PROBING);
    PendingStart start = pendingStarts.computeIfAbsent(job.group(), _ -> new PendingStart());
    start.jobs.add(job);
    return start;
  }

  /**
   * Returns the address to probe before a resource to the left of the group's addresses is started.
   * A silent peer may still run the group, and the probe reveals that before a disk is mounted
   * here.
   */
  private Optional<Vip> findAddressToProbeFirst(Moment now, RunScript job) {
    if (context.addressPolicy.anyFamily() || !conflicts.isAnyPeerSilent(now)) {
      return Optional.empty();
    }
    // Not only the first resource: that one may be running already, as a shared service.
    boolean leftOfAddresses =
        context.resourcesOf(job.group()).stream()
            .takeWhile(it -> context.parseVip(it).isEmpty())
            .anyMatch(job.resource()::equals);
    return leftOfAddresses ? context.vipsToAdd(job.group()).stream().findFirst() : Optional.empty();
  }

  /** Fails a start that still waits; any other job is aborted by the shell. */
  public void abortJob(JobId id) {
    for (PendingStart start : pendingStarts.values()) {
      Optional<RunScript> waiting =
          start.jobs.stream().filter(it -> it.job().equals(id)).findFirst();
      if (waiting.isPresent()) {
        start.jobs.remove(waiting.get());
        cancelStart(waiting.get(), RELEASED);
        return;
      }
    }
    flushJobs();
    context.emit(new AddressAction.Abort(id));
  }

  /** These groups may have to be started at that moment. */
  public void expectTakeover(List<GroupName> groups, Moment at) {
    groups.forEach(group -> probes.schedulePrefetch(group, at));
  }

  /** A live peer is stopping these groups for this node. */
  public void expectHandover(Moment now, List<GroupName> groups) {
    groups.forEach(group -> probes.allowShortProbe(now, group));
  }

  /** A reload may have moved an address into this group. */
  public void onGroupHeld(Group line) {
    for (Resource resource : line.resources()) {
      context
          .parseVip(resource)
          .flatMap(context::findEntry)
          .ifPresent(it -> it.group = line.name());
    }
  }

  public void onGroupReleased(GroupName group) {
    conflicts.resetReleaseWait(group);
    unavailable.onGroupReleased(group);
  }

  /** Records a sent heartbeat, with the lease that may be granted after it. */
  public void onHeartbeatSent(Moment now, OptionalInt lease) {
    leases.onHeartbeatSent(now, lease);
    unavailable.sendRetryProbes(now);
  }

  /** Removes all leased addresses immediately, because peers have taken over. */
  public void removeLeasedAddresses() {
    leases.removeLeasedAddresses();
  }

  /** Extends the leases before the daemon exits for a planned restart. */
  public void extendLeasesForRestart(Moment until) {
    leases.extendLeases(until);
  }

  // ---- input from the shell ----

  /** Releases no start: after a stall, the node must first find out what it still owns. */
  public void handle(Moment now, AddressEvent event) {
    switch (event) {
      case AddressEvent.Probed it when it.probe().purpose() == AddressAction.Purpose.RETRY ->
          unavailable.onProbed(it);
      case AddressEvent.Probed it -> {
        probes.onProbed(it);
        schedulePendingStarts(now);
      }
      case AddressEvent.StatusHookEnded _ -> schedulePendingStarts(now);
      case AddressEvent.Renewed it -> leases.onRenewed(now, it);
      case AddressEvent.Removed it -> leases.onAddressesRemoved(now, it.vips(), it.from());
      case AddressEvent.Adopted it -> leases.onAddressesAdopted(it);
    }
  }

  private void schedulePendingStarts(Moment at) {
    if (!pendingStarts.isEmpty()) {
      wake = Moment.earlier(wake, at);
    }
  }

  /** A job of any resource has ended. */
  public void onJobEnded(Moment now, Event.ScriptFinished end) {
    RunScript job = executing.remove(end.job());
    if (job == null) {
      finished.add(end);
      return;
    }
    AddressEntry entry =
        context.getOrCreateEntry(context.parseVip(job.resource()).orElseThrow(), job.group());
    switch (job.verb()) {
      case START -> onAddEnded(now, job, entry, end.result());
      case STATUS -> onQueryEnded(job, entry, end.result());
      case STOP -> {
        if (entry.isInState(State.REMOVING)) {
          entry.transitionTo(State.ABSENT);
        }
        finished.add(end);
      }
    }
  }

  private void onAddEnded(Moment now, RunScript job, AddressEntry entry, ScriptResult result) {
    boolean late = entry.supportsLease && !result.timedOut() && result.exitCode() == TOO_LATE;
    entry.lateAdds = late ? entry.lateAdds + 1 : 0;
    if (late && entry.lateAdds < LATE_ADDS_MAX) {
      enqueueStart(job).notBefore = now.plus(LATE_ADD_PAUSE);
      schedulePendingStarts(now.plus(LATE_ADD_PAUSE));
    } else if (result.succeeded()) {
      entry.transitionTo(State.HELD);
      unavailable.onAddressPresent(entry.vip);
      finishJob(job, result);
    } else {
      entry.lateAdds = 0;
      // Another group may have found the address meanwhile, and now depends on its lease.
      entry.transitionUnlessHeld(State.ABSENT);
      if (!trySkipAddress(now, job, result)) {
        finishJob(job, result);
      }
    }
  }

  private void onQueryEnded(RunScript job, AddressEntry entry, ScriptResult result) {
    if (result.output().strip().equals(RUNNING.output())) {
      if (!entry.isLeaseManaged()) {
        entry.group = job.group();
        entry.supportsLease = context.host.supportsLease(entry.vip);
      }
      entry.transitionTo(State.HELD);
      unavailable.onAddressPresent(entry.vip);
    }
    finishJob(job, unavailable.isAbsenceTolerated(entry.vip) ? RUNNING : result);
  }

  // ---- decisions ----

  /** Releases, delays or refuses the pending starts. */
  public void evaluate(Moment now) {
    wake = Moment.NEVER;
    if (!pendingStarts.isEmpty()) {
      pendingStarts.entrySet().removeIf(it -> tryResolveStart(now, it.getKey(), it.getValue()));
    }
    probes.sendDueProbes(now);
    wake = Moment.earlier(wake, probes.wakeAt());
    flushJobs();
    if (groupsChanged) {
      groupsChanged = false;
      updateAnnouncements();
    }
  }

  /** Returns false while the start has to wait. */
  private boolean tryResolveStart(Moment now, GroupName group, PendingStart start) {
    if (start.jobs.isEmpty() || !context.cluster.wantsGroup(group)) {
      start.jobs.forEach(job -> cancelStart(job, RELEASED));
      return true;
    }
    if (context.cluster.isStartCancelledForMaintenance(group)) {
      start.jobs.forEach(job -> cancelStart(job, "its group is in maintenance"));
      return true;
    }
    if (context.cluster.isStartOnHold(group) || deferUntilStatusHookEnds(now, group, start)) {
      return false;
    }
    if (!now.hasReached(start.notBefore)) {
      schedulePendingStarts(start.notBefore);
      return false;
    }
    List<Vip> vips = new ArrayList<>();
    for (RunScript job : start.jobs) {
      advanceAddressState(job, State.PROBING);
      vipToProbe(start, job).ifPresent(vips::add);
    }
    Optional<Map<String, AddressVerdict>> verdicts =
        collectVerdicts(now, group, vips, start.probeAttempts);
    if (verdicts.isEmpty() || deferUntilLeaseExpiry(start, verdicts.get().values())) {
      return false;
    }
    dispatchStarts(now, start, verdicts.get());
    return true;
  }

  private void cancelStart(RunScript job, String cause) {
    String outcome =
        context
            .parseVip(job.resource())
            .map("address %s was not acquired"::formatted)
            .orElse(job.resource() + " was not started");
    String reason = outcome + ": " + cause;
    context.log(INFO, reason);
    refuseStart(job, reason);
  }

  /** Operators use rc.d/status to power a dead node off, so nothing starts before it ends. */
  private boolean deferUntilStatusHookEnds(Moment now, GroupName group, PendingStart start) {
    Optional<Moment> limit = context.host.statusHookStartedAt().map(it -> it.plus(STATUS_HOOK_MAX));
    boolean waits = limit.isPresent() && !now.hasReached(limit.get());
    if (waits) {
      schedulePendingStarts(limit.get());
      if (!start.heldByHook) {
        probes.schedulePrefetch(group, now);
      }
    } else if (limit.isPresent() && start.heldByHook) {
      context.log(
          WARN,
          "rc.d/status is still running after %d s; starting resources anyway"
              .formatted(STATUS_HOOK_MAX.toSeconds()));
      pendingStarts.values().forEach(it -> it.heldByHook = false);
    }
    start.heldByHook = waits;
    return waits;
  }

  private Optional<Vip> vipToProbe(PendingStart start, RunScript job) {
    return start.sentinel.isPresent() ? start.sentinel : context.parseVip(job.resource());
  }

  /** By {@link Vip#id()}; empty while a probe is under way. */
  private Optional<Map<String, AddressVerdict>> collectVerdicts(
      Moment now, GroupName group, List<Vip> vips, ProbeCache.Attempts attempts) {
    Map<String, AddressVerdict> verdicts = new LinkedHashMap<>();
    List<Vip> toProbe = new ArrayList<>();
    for (Vip vip : vips) {
      Optional<String> down = context.host.interfaceDownReason(vip);
      if (down.isPresent()) {
        verdicts.put(
            vip.id(), ConflictRules.refuseWithoutInterface(vip, down.get(), "that changes"));
      } else if (context.addressPolicy.probe().isEmpty()) {
        verdicts.put(vip.id(), AddressVerdict.FREE);
      } else {
        toProbe.add(vip);
      }
    }
    if (toProbe.isEmpty()) {
      return Optional.of(verdicts);
    }
    Optional<List<ProbeResult>> results =
        probes.takeResultsOrProbe(
            now, group, toProbe, context.addressPolicy.probe().orElseThrow(), attempts);
    if (results.isEmpty()) {
      return Optional.empty();
    }
    for (int i = 0; i < toProbe.size(); i++) {
      Vip vip = toProbe.get(i);
      verdicts.put(vip.id(), conflicts.evaluate(now, group, vip, results.get().get(i)));
    }
    return Optional.of(verdicts);
  }

  private boolean deferUntilLeaseExpiry(PendingStart start, Collection<AddressVerdict> verdicts) {
    boolean waits = false;
    for (AddressVerdict verdict : verdicts) {
      if (verdict instanceof AddressVerdict.Wait(Moment until)) {
        waits = true;
        start.notBefore = Moment.later(start.notBefore, until);
      }
    }
    if (waits) {
      start.jobs.forEach(job -> advanceAddressState(job, State.WAITING));
      schedulePendingStarts(start.notBefore);
    }
    return waits;
  }

  /** Nothing to the right of a refused address starts, as if they were started one by one. */
  private void dispatchStarts(
      Moment now, PendingStart start, Map<String, AddressVerdict> verdicts) {
    Optional<Resource> refused = Optional.empty();
    for (RunScript job : start.jobs) {
      Optional<Vip> vip = vipToProbe(start, job);
      AddressVerdict verdict = vip.isPresent() ? verdicts.get(vip.get().id()) : AddressVerdict.FREE;
      if (refused.isPresent()) {
        refuseStart(job, "it depends on " + refused.get());
      } else if (verdict instanceof AddressVerdict.Take(Optional<Notice> notice)) {
        notice.ifPresent(it -> context.emit(new AddressAction.Log(it)));
        start.sentinel.ifPresent(_ -> probes.allowShortProbe(now, job.group()));
        launchStart(job);
      } else if (verdict instanceof AddressVerdict.Refuse it
          && !trySkipAddress(now, job, failedResult(it.reason()))) {
        unavailable.recordStartBlocker(job.group(), vip.orElseThrow(), it.retry());
        refuseStart(job, it.reason());
        refused = Optional.of(job.resource());
      }
    }
  }

  private void launchStart(RunScript job) {
    Optional<Vip> vip = context.parseVip(job.resource());
    if (vip.isEmpty()) {
      context.emit(new AddressAction.Run(job));
      return;
    }
    AddressEntry entry = context.getOrCreateEntry(vip.get(), job.group());
    entry.group = job.group();
    entry.supportsLease = context.host.supportsLease(entry.vip);
    entry.transitionUnlessHeld(State.ADDING);
    addToBatch(leases.tryGrantLease(entry) ? leasedAdds : permanentAdds, job);
  }

  /**
   * Returns true if the group continues without this address ({@code dual_stack any}). The address
   * is then removed under the id of the start job, so the result of the removal is reported as the
   * result of the start.
   */
  private boolean trySkipAddress(Moment now, RunScript job, ScriptResult result) {
    Optional<Vip> vip = context.parseVip(job.resource());
    if (vip.isEmpty() || !unavailable.trySkipAddress(now, job.group(), vip.get(), result)) {
      return false;
    }
    queueRemoval(
        new RunScript(job.job(), job.group(), job.resource(), Verb.STOP, job.limit()), vip.get());
    return true;
  }

  private void queueRemoval(RunScript job, Vip vip) {
    context.getOrCreateEntry(vip, job.group()).transitionTo(State.REMOVING);
    addToBatch(removals, job);
  }

  private void refuseStart(RunScript job, String reason) {
    advanceAddressState(job, State.ABSENT);
    finished.add(new Event.ScriptFinished(job.job(), failedResult(reason), /* refused= */ true));
  }

  private static ScriptResult failedResult(String reason) {
    return new ScriptResult(1, /* timedOut= */ false, "", reason);
  }

  private void advanceAddressState(RunScript job, State next) {
    context
        .parseVip(job.resource())
        .ifPresent(it -> context.getOrCreateEntry(it, job.group()).transitionUnlessHeld(next));
  }

  private void addToBatch(List<RunScript> batch, RunScript job) {
    executing.put(job.job(), job);
    batch.add(job);
  }

  private void finishJob(RunScript job, ScriptResult result) {
    finished.add(new Event.ScriptFinished(job.job(), result));
  }

  /** Level-triggered, so that addresses found at startup are announced too. */
  private void updateAnnouncements() {
    if (context.entries().isEmpty()) {
      return;
    }
    List<Vip> active = new ArrayList<>();
    List<Vip> unchanged = new ArrayList<>();
    for (Status.GroupView group : context.cluster.groups()) {
      boolean running = group.state() == Status.GroupState.RUNNING;
      if (running) {
        conflicts.resetReleaseWait(group.name());
      } else if (group.state() != Status.GroupState.STARTING) {
        continue;
      }
      List<Vip> list = running && group.claimed() ? active : unchanged;
      for (StatusDocument.ResourceView resource : group.resources()) {
        context
            .parseVip(resource.text())
            .filter(vip -> unavailable.skipReason(vip).isEmpty())
            .ifPresent(list::add);
      }
    }
    context.emit(new AddressAction.Announce(active, unchanged));
  }

  // ---- output ----

  /** Returns the pending actions, in order. */
  public List<AddressAction> drainActions() {
    flushJobs();
    if (!finished.isEmpty()) {
      context.reportToNode(new Event.ScriptsFinished(finished));
      finished.clear();
      groupsChanged = true;
    }
    return context.drainActions();
  }

  private void flushJobs() {
    flushBatch(removals, AddressAction.Remove::new);
    flushBatch(
        leasedAdds,
        jobs ->
            new AddressAction.Add(
                jobs, /* leased= */ true, context.addressPolicy.takeOnConflict()));
    flushBatch(
        permanentAdds,
        jobs ->
            new AddressAction.Add(
                jobs, /* leased= */ false, context.addressPolicy.takeOnConflict()));
    flushBatch(queries, AddressAction.Query::new);
  }

  private void flushBatch(List<RunScript> batch, Function<List<RunScript>, AddressAction> action) {
    if (!batch.isEmpty()) {
      context.emit(action.apply(List.copyOf(batch)));
      batch.clear();
    }
  }

  public Moment wakeAt() {
    return wake;
  }

  /** Whether its last start was refused because a peer that was never seen may use an address. */
  public boolean isBlockedByUnseenPeer(GroupName group) {
    return unavailable.isBlockedByUnseenPeer(group);
  }

  /** The addresses that are held or being added, and whose loss is to be reported. */
  public List<Vip> managedVips() {
    return leases.managedVips();
  }

  /** Empty before the first job of that address. */
  public Optional<AddressStatus> status(Vip vip) {
    return context
        .findEntry(vip)
        .map(it ->
            new AddressStatus(
                it.isLeaseManaged(),
                leases.leaseSeconds(),
                it.renewedAt,
                it.losses,
                it.renewalError,
                unavailable.skipReason(vip)));
  }
}
