package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.PARALLEL_ADDRESSES;
import static heartbeat4j.sim.checks.Exemption.START_AFTER_UNNOTICED_LOSS;
import static heartbeat4j.sim.checks.Exemption.UNRELIABLE_STATUS;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.sim.checks.HeartbeatLog.Heartbeat;
import heartbeat4j.sim.trace.ModelConformance;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Operation;
import heartbeat4j.sim.world.OutsideWorld;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Receives the events of a simulation and passes them to the safety and liveness checks. Whether a
 * resource is active is taken from what really runs on the machines, never from what nodes believe.
 *
 * <p>Safety: {@link GuaranteeCheck} decides when a resource may be active on two hosts. This class
 * checks that a group runs one script at a time, except for adjacent built-in addresses, and that
 * its resources start left to right; {@link StopOrderCheck} checks that they stop right to left.
 * {@code SimulatedProcess} checks that a node that stalled for longer than deadtime claims nothing
 * before it begins a new generation. {@link ModelConformance} checks each step of the voting
 * protocol. Liveness: see {@link Liveness}. {@link Exemption} lists what the checks excuse.
 */
public final class Verifier {

  private final World world;
  private final Acquisitions acquisitions = new Acquisitions();
  private final ActivityHistory history;
  private final Heartbeat3Safety heartbeat3;
  private final Reception reception;
  private final GuaranteeCheck guarantee;
  private final MoveRateCheck moveRate = new MoveRateCheck();
  private final MajoritySafety majority;
  private final Liveness liveness;
  private final LeaseSafety lease;
  private final FenceSafety fence;
  private final StallSafety stalls;
  private final DeadInterfaceSafety deadInterfaces;
  private final TiebreakSafety tiebreak;
  private final RoleNotificationSafety roles;
  private final OutsideWorld outside;
  private final AdminSafety admin;
  private final RequiredCheckSafety requiredChecks;
  private final OutdatedNodeCheck outdatedNodes;
  private final ModelConformance model;
  private final VerdictCheck verdicts;
  private final OwnerReportCheck ownerReports;
  private final RepeatedMasterCheck repeatedMasters;
  private final HeartbeatLog heartbeats = new HeartbeatLog();
  private final Exemptions exemptions = new Exemptions();
  private Consumer<Operation> observer = _ -> {};

  public Verifier(World world) {
    this.world = world;
    this.reception = new Reception(world);
    this.heartbeat3 = new Heartbeat3Safety(world);
    this.repeatedMasters = new RepeatedMasterCheck(world, reception);
    this.roles = new RoleNotificationSafety(world, repeatedMasters);
    this.outside = new OutsideWorld(world);
    this.admin = new AdminSafety(world);
    this.requiredChecks = new RequiredCheckSafety(world);
    this.outdatedNodes = new OutdatedNodeCheck(world);
    this.model = new ModelConformance(world);
    this.history = new ActivityHistory(world);
    this.verdicts = new VerdictCheck(world, reception, history);
    this.ownerReports = new OwnerReportCheck(world, history);
    this.liveness = new Liveness(world);
    this.lease = new LeaseSafety(world, acquisitions, reception::sinceAlive);
    this.fence = new FenceSafety(world, history, reception::sinceAlive);
    this.stalls = new StallSafety(world, history, reception::silence);
    this.deadInterfaces = new DeadInterfaceSafety(world, history, reception::silence);
    this.tiebreak = new TiebreakSafety(world, history, reception::silence);
    this.majority = new MajoritySafety(world, history, reception::sinceLastVote);
    this.guarantee =
        new GuaranteeCheck(
            world, reception, history, new Heartbeat3Faults(world, acquisitions, heartbeat3));
  }

  public Coverage coverage() {
    return guarantee.coverage().plus(new Coverage(0, 0, 0, model.checked()));
  }

  /** What the checks have excused so far. */
  public Exemptions exemptions() {
    return exemptions;
  }

  /** See {@link Exemptions#excuse(Exemption, boolean)}. */
  public boolean excuse(Exemption exemption, boolean applies) {
    return exemptions.excuse(exemption, applies);
  }

  /** Nodes are not blamed for the consequences of a status script that lies. */
  boolean excuseUnreliableStatus(GroupName group) {
    return excuse(UNRELIABLE_STATUS, world.hasUnreliableStatus(group));
  }

  public HeartbeatLog heartbeats() {
    return heartbeats;
  }

  /** The check of the messages exchanged with a Heartbeat 3 peer. */
  public Heartbeat3Safety heartbeat3() {
    return heartbeat3;
  }

  /** The check of role notifications. */
  public RoleNotificationSafety roles() {
    return roles;
  }

  public OutsideWorld outside() {
    return outside;
  }

  public AdminSafety admin() {
    return admin;
  }

  public RequiredCheckSafety requiredChecks() {
    return requiredChecks;
  }

  public OutdatedNodeCheck outdatedNodes() {
    return outdatedNodes;
  }

  public ModelConformance model() {
    return model;
  }

  public VerdictCheck verdicts() {
    return verdicts;
  }

  public FenceSafety fence() {
    return fence;
  }

  public StallSafety stalls() {
    return stalls;
  }

  public ActivityHistory history() {
    return history;
  }

  /** Passes every operation from now on to the consumer. */
  public void observe(Consumer<Operation> consumer) {
    observer = consumer;
  }

  // ---- events ----

  public void onOperation(Operation operation) {
    observer.accept(operation);
  }

  /** A new heartbeat was sent. */
  public void onHeartbeatSent(Machine from, long heartbeat) {
    reception.onHeartbeatSent(from, heartbeat);
  }

  /** A heartbeat reached a host, on which no daemon need run. */
  public void onHeartbeatReachedHost(Machine host, int from, long heartbeat) {
    reception.onHeartbeatReachedHost(host, world.machines().get(from), heartbeat);
  }

  /** A heartbeat reached a daemon. */
  public void onHeartbeatReceived(Machine by, int from, long heartbeat) {
    reception.onHeartbeatReceived(by, world.machines().get(from), heartbeat);
    outdatedNodes.onHeartbeatReceived(by, world.machines().get(from));
  }

  /** A heartbeat4j daemon has processed an event, and is about to perform these actions. */
  public void onStep(
      Machine machine, Moment now, Event input, List<StateChange> changes, List<Action> actions) {
    if (input instanceof Event.MessageArrived(Message message, _, _)) {
      Heartbeat.in(message).ifPresent(it -> recordReceived(machine, it));
    }
    for (Action action : actions) {
      if (action instanceof Action.Send(Message message)) {
        Heartbeat.in(message).ifPresent(it -> heartbeats.onSent(machine, it));
      }
    }
    model.checkStep(machine, now, input, changes, actions);
    for (StateChange change : changes) {
      if (change instanceof StateChange.PeerDead dead) {
        stalls.onPeerDeclaredDead(machine, dead.node());
      } else if (change instanceof StateChange.OwnerChanged move) {
        move.groups().forEach(it -> majority.onOwnershipChanged(machine, it));
      }
    }
    if (input instanceof Event.PolicyChanged) {
      repeatedMasters.onReloaded();
    }
  }

  private void recordReceived(Machine machine, Heartbeat heartbeat) {
    Optional<Heartbeat> previous = heartbeats.findReceived(machine, heartbeat.header().source());
    if (previous.map(heartbeat::isNewerThan).orElse(true)) {
      heartbeats.onReceived(machine, heartbeat);
      repeatedMasters.onHeartbeatReceived(machine, heartbeat, previous);
    } else {
      repeatedMasters.onOlderHeartbeatReceived(machine, heartbeat);
    }
  }

  public void onDaemonStarted(Machine machine) {
    heartbeats.onDaemonStarted(machine);
    repeatedMasters.onDaemonStarted(machine);
    reception.onDaemonStarted(machine);
    history.onDaemonStarted(machine);
    world.allLines().forEach(it -> majority.onOwnershipChanged(machine, it.name()));
    history.recordDaemonState(machine);
    world.trace(machine.name(), "daemon starts");
  }

  public void onScriptLaunched(
      Machine machine, GroupName group, ResourceSlot slot, Verb verb, boolean onlyOne) {
    if (!isRestoringAddress(machine, group)) {
      acquisitions.onScriptLaunched(
          Acquisitions.key(machine, group),
          world.now(),
          slot.index(),
          verb,
          () -> silences(machine));
    }
    checkLaunch(machine, group, slot, verb, onlyOne);
  }

  /** The repeated start of a cloud address obeys the rules of a start, but acquires nothing. */
  public void onReclaimLaunched(
      Machine machine, GroupName group, ResourceSlot slot, boolean onlyOne) {
    checkLaunch(machine, group, slot, Verb.START, onlyOne);
  }

  private void checkLaunch(
      Machine machine, GroupName group, ResourceSlot slot, Verb verb, boolean onlyOne) {
    require(onlyOne, "%s: two scripts of %s at once", machine.name(), group);
    majority.onScriptLaunched(machine, group, verb);
    admin.onScriptLaunched(machine, group, slot, verb);
    requiredChecks.onScriptLaunched(machine, group, slot, verb);
    if (verb == Verb.START) {
      ownerReports.onStartLaunched(machine, group);
      guarantee.onStartLaunched(machine, slot);
      outdatedNodes.onStartLaunched(machine, slot);
      moveRate.onStartLaunched(machine, slot, world.now());
      machine.stopOrder().onStartLaunched(slot);
      requireStartOrder(machine, group, slot);
    } else if (verb == Verb.STOP) {
      machine.stopOrder().onStopLaunched(group, slot);
    }
    tiebreak.onScriptLaunched(machine, group, verb);
    history.onScriptLaunched(machine, group, slot, verb);
  }

  private void requireStartOrder(Machine machine, GroupName group, ResourceSlot slot) {
    for (int i = 0; i < slot.index(); i++) {
      ResourceSlot left = new ResourceSlot(slot.line(), i);
      require(
          machine.scripts().runs(left)
              || excuse(
                  PARALLEL_ADDRESSES, areAddedInParallel(machine, slot.line(), i, slot.index()))
              || excuse(
                  START_AFTER_UNNOTICED_LOSS,
                  machine.scripts().hasCrashed(left) || machine.leases().wasRemoved(left))
              || excuseUnreliableStatus(group),
          "%s: starts number %d of %s before number %d runs",
          machine.name(),
          slot.index(),
          group,
          i);
    }
  }

  /** Unlike other scripts, this check excuses no delay and begins no acquisition. */
  public void onBackgroundCheckLaunched(Machine machine, ResourceSlot slot, boolean onlyOne) {
    require(onlyOne, "%s: two scripts of %s at once", machine.name(), slot.group());
    admin.onScriptLaunched(machine, slot.group(), slot, Verb.STATUS);
  }

  /** Whether all resources in that index range are built-in addresses, added in parallel. */
  private boolean areAddedInParallel(Machine machine, Group line, int from, int to) {
    return IntStream.rangeClosed(from, to)
        .allMatch(i -> world.isBuiltIn(machine, line.resources().get(i)));
  }

  /** Whether the daemon is restoring a lost address of a group that it has already acquired. */
  private boolean isRestoringAddress(Machine machine, GroupName group) {
    String key = Acquisitions.key(machine, group);
    return machine.leases().hasLostAny(group)
        && acquisitions.beganAt(key) > machine.startedAt()
        && !history.isStoppingGroup(machine, group);
  }

  private long[] silences(Machine by) {
    return world.machines().stream().mapToLong(of -> reception.sinceAlive(by, of)).toArray();
  }

  public void onResourceChanged(Machine machine, ResourceSlot slot, boolean on) {
    GroupName group = slot.group();
    int index = slot.index();
    world.trace(machine.name(), group + "[" + index + "] " + (on ? "runs" : "stopped"));
    verdicts.resourcesChanged();
    repeatedMasters.onResourceChanged(machine, group);
    if (!on) {
      history.onResourceStopped(machine, slot);
      return;
    }
    for (Machine other : world.machines()) {
      if (other != machine && answers(other, slot)) {

        // Without a carrier, a host answers neither ARP probes nor clients.
        if (bothHaveCarrier(machine, other, group)) {
          lease.onOverlap(machine, other, slot);
        }
      }
    }
  }

  /** Whether both machines have a carrier on the interface of the group's addresses. */
  private boolean bothHaveCarrier(Machine one, Machine other, GroupName group) {
    return world.checks().interfaceDownNanos(one, group) == 0
        && world.checks().interfaceDownNanos(other, group) == 0;
  }

  /** A suspended machine answers for no leased address, and removes it when it wakes up. */
  private boolean answers(Machine machine, ResourceSlot slot) {
    boolean sleeps = machine.isSuspended() && machine.leases().isInForce();
    return machine.scripts().runs(slot) && !(sleeps && slot.isAddress());
  }

  /**
   * Returns the first unmet liveness condition, or empty if the cluster has converged.
   *
   * @param present the machines that should run everything; the others run nothing
   */
  public Optional<String> unmetCondition(List<Machine> present) {
    return liveness.unmetCondition(present).or(roles::findMismatch);
  }

  public Reception reception() {
    return reception;
  }

  /** The time since a heartbeat of the peer last reached that machine's daemon. */
  public long silence(Machine by, Machine peer) {
    return reception.silence(by, peer);
  }

  /** When a resource of the group was last started on the machine; 0 if never. */
  public long startedAt(Machine machine, GroupName group) {
    return acquisitions.startedAt(Acquisitions.key(machine, group));
  }

  /** Checks for states that must not persist; called once per keepalive interval. */
  public void audit() {
    world.machines().forEach(majority::audit);
    world.machines().forEach(tiebreak::audit);
    world.machines().forEach(deadInterfaces::audit);
  }

  public static void require(boolean holds, String format, Object... values) {
    if (!holds) {
      throw new Violation(format.formatted(values));
    }
  }
}
