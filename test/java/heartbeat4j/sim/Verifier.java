package heartbeat4j.sim;

import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.Verb;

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
 * its resources start left to right. {@link SimulatedProcess} checks that a node that stalled for
 * longer than deadtime claims nothing before it begins a new generation. {@link ModelConformance}
 * checks each step of the voting protocol. Liveness: see {@link Liveness}.
 */
final class Verifier {

    private final World world;
    private final Acquisitions acquisitions = new Acquisitions();
    private final ActivityHistory attention;
    private final Heartbeat3Safety told;
    private final Reception reception;
    private final GuaranteeCheck guarantee;
    private final MoveRateCheck moveRate = new MoveRateCheck();
    private final MajoritySafety majority;
    private final Liveness liveness;
    private final LeaseSafety lease;
    private final FenceSafety fence;
    private final StallSafety health;
    private final DeadInterfaceSafety cables;
    private final TiebreakSafety tiebreak;
    private final RoleNotificationSafety roles;
    private final AdminSafety admin;
    private final ModelConformance model;
    private final VerdictCheck verdicts;
    private Consumer<Operation> observer = _ -> {};

    Verifier(World world) {
        this.world = world;
        this.reception = new Reception(world);
        this.told = new Heartbeat3Safety(world);
        this.roles = new RoleNotificationSafety(world);
        this.admin = new AdminSafety(world);
        this.model = new ModelConformance(world);
        this.attention = new ActivityHistory(world);
        this.verdicts = new VerdictCheck(world, reception, attention);
        this.liveness = new Liveness(world);
        this.lease = new LeaseSafety(world, acquisitions, reception::sinceAlive);
        this.fence = new FenceSafety(world, attention, reception::sinceAlive);
        this.health = new StallSafety(world, attention, reception::silence);
        this.cables = new DeadInterfaceSafety(world, attention, reception::silence);
        this.tiebreak = new TiebreakSafety(world, attention, reception::silence);
        this.majority = new MajoritySafety(world, attention, reception::silence);
        this.guarantee =
                new GuaranteeCheck(
                        world,
                        reception,
                        attention,
                        new Heartbeat3Faults(world, acquisitions, told));
    }

    Coverage coverage() {
        return guarantee.coverage().plus(new Coverage(0, 0, 0, model.checked()));
    }

    /** The check of the messages exchanged with a Heartbeat 3 peer. */
    Heartbeat3Safety told() {
        return told;
    }

    /** The check of role notifications. */
    RoleNotificationSafety roles() {
        return roles;
    }

    AdminSafety admin() {
        return admin;
    }

    ModelConformance model() {
        return model;
    }

    VerdictCheck verdicts() {
        return verdicts;
    }

    FenceSafety fence() {
        return fence;
    }

    StallSafety health() {
        return health;
    }

    ActivityHistory attention() {
        return attention;
    }

    /** Passes every operation from now on to the consumer. */
    void observe(Consumer<Operation> consumer) {
        observer = consumer;
    }

    // ---- events ----

    void performed(Operation operation) {
        observer.accept(operation);
    }

    /** A new heartbeat was sent. */
    void sent(Machine from, long heartbeat) {
        reception.sent(from, heartbeat);
    }

    /** A heartbeat reached a daemon. */
    void heard(Machine by, int from, long heartbeat) {
        reception.heard(by, world.machines().get(from), heartbeat);
    }

    void daemonStarted(Machine machine) {
        reception.daemonStarted(machine);
        attention.daemonStarted(machine);
        attention.look(machine);
        world.trace(machine.name(), "daemon starts");
    }

    void launched(
            Machine machine, GroupName group, ResourceSlot place, Verb verb, boolean onlyOne) {
        int index = place.index();
        require(onlyOne, "%s: two scripts of %s at once", machine.name(), group);
        if (!repairs(machine, group)) {
            acquisitions.launched(
                    Acquisitions.key(machine, group),
                    world.now(),
                    index,
                    verb,
                    () -> silences(machine));
        }
        majority.launched(machine, group, verb);
        admin.launched(machine, group, place, verb);
        if (verb == Verb.START) {
            guarantee.starts(machine, place);
            moveRate.starts(machine, place, world.now());
        }
        if (verb == Verb.START && honest(group)) {
            for (int i = 0; i < index; i++) {
                ResourceSlot left = new ResourceSlot(place.line(), i);
                boolean lost =
                        machine.scripts().died(left)
                                || machine.leases().tookAway(left)
                                || together(machine, place.line(), i, index);
                require(
                        lost || machine.scripts().runs(left),
                        "%s: starts number %d of %s before number %d runs",
                        machine.name(),
                        index,
                        group,
                        i);
            }
        }

        tiebreak.launched(machine, group, verb);
        attention.launched(machine, group, place, verb);
    }

    /** Unlike other scripts, this check excuses no delay and begins no acquisition. */
    void strayCheckLaunched(Machine machine, ResourceSlot place, boolean onlyOne) {
        require(onlyOne, "%s: two scripts of %s at once", machine.name(), place.group());
        admin.launched(machine, place.group(), place, Verb.STATUS);
    }

    /** Whether all resources in that index range are built-in addresses, added in parallel. */
    private boolean together(Machine machine, Group line, int from, int to) {
        return IntStream.rangeClosed(from, to)
                .allMatch(i -> world.builtIn(machine, line.resources().get(i)));
    }

    /** Whether the daemon is restoring a lost address of a group that it has already acquired. */
    private boolean repairs(Machine machine, GroupName group) {
        String key = Acquisitions.key(machine, group);
        return machine.leases().tookAwayAny(group)
                && acquisitions.began(key) > machine.startedAt()
                && !attention.stopping(machine, group);
    }

    private long[] silences(Machine by) {
        return world.machines().stream().mapToLong(of -> reception.sinceAlive(by, of)).toArray();
    }

    void flipped(Machine machine, ResourceSlot place, boolean on) {
        GroupName group = place.group();
        int index = place.index();
        world.trace(machine.name(), group + "[" + index + "] " + (on ? "runs" : "stopped"));
        verdicts.resourcesChanged();
        if (!on) {
            attention.stopped(machine, place);
            return;
        }
        for (Machine other : world.machines()) {
            if (other != machine && answers(other, place)) {

                // Without a carrier, a host answers neither ARP probes nor clients.
                if (reach(machine, other, group)) {
                    lease.overlaps(machine, other, place);
                }
            }
        }
    }

    /** Whether both machines have a carrier on the interface of the group's addresses. */
    private boolean reach(Machine one, Machine other, GroupName group) {
        return world.checks().cutOff(one, group) == 0 && world.checks().cutOff(other, group) == 0;
    }

    /** A suspended machine answers for no leased address, and removes it when it wakes up. */
    private boolean answers(Machine machine, ResourceSlot place) {
        boolean sleeps = machine.suspended() && machine.leases().inForce();
        return machine.scripts().runs(place) && !(sleeps && place.address());
    }

    /** Nodes are not blamed for the consequences of a status script that lies. */
    private boolean honest(GroupName group) {
        return !world.lies(group);
    }

    /**
     * Returns the first unmet liveness condition, or empty if the cluster has converged.
     *
     * @param present the machines that should run everything; the others run nothing
     */
    Optional<String> missing(List<Machine> present) {
        return liveness.missing(present).or(roles::wrong);
    }

    /** The time since a heartbeat of the peer last reached that machine's daemon. */
    long silence(Machine by, Machine peer) {
        return reception.silence(by, peer);
    }

    /** When a resource of the group was last started on the machine; 0 if never. */
    long startedAt(Machine machine, GroupName group) {
        return acquisitions.startedAt(Acquisitions.key(machine, group));
    }

    /** Checks for states that must not persist; called once per keepalive interval. */
    void audit() {
        world.machines().forEach(majority::audit);
        world.machines().forEach(tiebreak::audit);
        world.machines().forEach(cables::audit);
    }

    static void require(boolean holds, String format, Object... values) {
        if (!holds) {
            throw new Violation(format.formatted(values));
        }
    }
}
