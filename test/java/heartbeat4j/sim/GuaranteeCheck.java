package heartbeat4j.sim;

import static heartbeat4j.sim.Verifier.require;

import heartbeat4j.core.policy.WatchdogTiming;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks the manual's guarantee table per resource, against what the hosts really run. A resource
 * is active from the launch of its start script until it has stopped. Two rules apply when it is
 * active on two hosts: {@link #mayBegin} and {@link #mayLast}.
 *
 * <p>With a fencing device or self-fencing, a second start fails the run. In the other two rows,
 * the table's terms mean:
 *
 * <ul>
 *   <li>"unreachable, no heartbeats": none arrived for {@code deadtime}, and that gap ended at most
 *       {@code deadtime} ago
 *   <li>"hung": the daemon is stopped or the host suspended; after a VM pause, until its votes
 *       expire by its own clock
 *   <li>"dead": no daemon runs, or a new one has found the resource running and has not yet had
 *       {@code initdead} plus one vote timeout
 *   <li>"still stopping": a stop or status script of the line runs, or a stop has failed. Under
 *       quorum the stop began half a vote timeout earlier. The owner must keep sending heartbeats
 *       unless its peer is an earlier release
 *   <li>"plus one stop": once the cause has ended, at most twice {@code deadtime} passes in which
 *       neither node is stopping
 * </ul>
 *
 * <p>The check does not apply where the table does not: to a group whose status script lies, to a
 * service that lines of different nodes name, and with self-fencing to a host that was paused or
 * suspended within the takeover wait, or whose watchdog and daemon have both failed.
 */
final class GuaranteeCheck {
    /** One resource that is active on two hosts. */
    private static final class Overlap {
        final Machine taker;
        final Machine owner;
        final ResourceSlot place;

        /** Time since its cause ended in which neither host worked on a stop. */
        long idleNanos;

        Overlap(Machine taker, Machine owner, ResourceSlot place) {
            this.taker = taker;
            this.owner = owner;
            this.place = place;
        }

        boolean ended() {
            return !taker.scripts().active().contains(place)
                    || !owner.scripts().active().contains(place);
        }
    }

    private final World world;
    private final Reception reception;
    private final ActivityHistory attention;
    private final Heartbeat3Faults heartbeat3;
    private final long keepalive;
    private final long deadtime;
    private final long voteTimeout;
    private final List<Overlap> overlaps = new ArrayList<>();
    private Coverage coverage = Coverage.NONE;

    GuaranteeCheck(
            World world,
            Reception reception,
            ActivityHistory attention,
            Heartbeat3Faults heartbeat3) {
        this.world = world;
        this.reception = reception;
        this.attention = attention;
        this.heartbeat3 = heartbeat3;
        this.keepalive = world.timing().keepalive().toNanos();
        this.deadtime = world.timing().deadtime().toNanos();
        this.voteTimeout = MajoritySafety.voteTimeout(world.timing());
        world.agenda().in(keepalive, this::tick);
    }

    Coverage coverage() {
        return coverage;
    }

    /** A start script is launched. */
    void starts(Machine taker, ResourceSlot place) {
        for (Machine owner : world.others(taker)) {
            if (owner.scripts().active().contains(place)
                    && !taker.scripts().runs(place)
                    && applies(taker, owner, place)) {
                require(
                        mayBegin(taker, owner, place)
                                || heartbeat3.explains(taker, owner, place.group()),
                        "row %s: %s starts %s at %s s while it is active on %s",
                        Row.of(world),
                        taker.name(),
                        place.resource(),
                        Time.text(world.now()),
                        owner.name());
                overlaps.add(new Overlap(taker, owner, place));
            }
        }
    }

    private void tick() {
        overlaps.removeIf(Overlap::ended);
        for (Overlap overlap : overlaps) {
            require(
                    mayLast(overlap) || heartbeat3.neverYields(),
                    "row %s: %s is still active on %s and %s at %s s, and neither stops it",
                    Row.of(world),
                    overlap.place.resource(),
                    overlap.owner.name(),
                    overlap.taker.name(),
                    Time.text(world.now()));
        }
        world.machines().forEach(this::sample);
        world.agenda().in(keepalive, this::tick);
    }

    // ---- the guarantee table ----

    /** Whether the table's assumptions hold and the resource is meant for one node at a time. */
    private boolean applies(Machine taker, Machine owner, ResourceSlot place) {
        return !world.lies(place.group())
                && !place.runsPerNode(world.groups())
                && !(Row.of(world) == Row.WATCHDOG
                        && (watchdogPaused(owner) || watchdogPaused(taker) || unguarded(owner)));
    }

    /** The watchdog has stopped, and the daemon that stands in for it was hung or dead since. */
    private boolean unguarded(Machine owner) {
        return owner.watchdog().stoppedAt().stream()
                .anyMatch(since -> attention.wasAway(owner, since, world.now()));
    }

    private boolean watchdogPaused(Machine machine) {
        return attention.wasSuspended(
                machine, world.now() - WatchdogTiming.of(world.timing()).takeoverWait().toNanos());
    }

    private boolean mayBegin(Machine taker, Machine owner, ResourceSlot place) {
        // Either node may be the one that took over, while the other was still starting its line.
        boolean ownerLost =
                reception.missed(taker, owner, world.now() - deadtime)
                        || isRemovedAndSilent(taker, owner);
        boolean takerLost =
                reception.missed(owner, taker, world.now() - deadtime)
                        && taker.startedAt() < attention.startedAt(owner, place);
        return switch (Row.of(world)) {
            case FENCING, WATCHDOG -> false;
            case QUORUM ->
                    (ownerLost && (hungOrDead(owner, place) || stillStopping(owner, place)))
                            || (takerLost && justThawed(taker))
                            || ((ownerLost || takerLost) && bothReachTiebreaker());
            case PLAIN -> ownerLost || takerLost;
        };
    }

    /**
     * A new daemon does not wait deadtime again for a node that its ha.cf no longer lists. That
     * node is lost if its daemon is dead, or has sent no heartbeat for deadtime.
     */
    private boolean isRemovedAndSilent(Machine taker, Machine owner) {
        return !(owner.daemonRuns() && reception.sends(owner))
                && taker.loadedFile().filter(it -> !it.nodes().contains(owner.name())).isPresent();
    }

    /** An overlap may last as long as its cause, plus a stop that begins within twice deadtime. */
    private boolean mayLast(Overlap overlap) {
        Machine taker = overlap.taker;
        Machine owner = overlap.owner;
        boolean apart =
                reception.missed(taker, owner, world.now() - keepalive)
                        || reception.missed(owner, taker, world.now() - keepalive);
        if (hungOrDead(owner, overlap.place)
                || hungOrDead(taker, overlap.place)
                || (apart && (Row.of(world) == Row.PLAIN || bothReachTiebreaker()))) {
            overlap.idleNanos = 0;
        } else if (!attention.stops(owner, overlap.place)
                && !attention.stops(taker, overlap.place)) {
            overlap.idleNanos += keepalive;
        }
        // Each direction can lose heartbeats for almost deadtime without being cut.
        return overlap.idleNanos <= 2 * deadtime;
    }

    // ---- terms of the table ----

    /** A dead daemon is replaced when its successor has had the time to ask for votes. */
    private boolean hungOrDead(Machine machine, ResourceSlot place) {
        long startup = world.timing().initdead().toNanos() + voteTimeout;
        return attention.wasAway(machine, world.now() - keepalive, world.now())
                || justThawed(machine)
                || (attention.orphan(machine, place) && world.now() < machine.bornAt() + startup);
    }

    /**
     * Whether a VM pause has just ended: its clock stood still, so its votes have yet to expire.
     */
    private boolean justThawed(Machine machine) {
        return attention.wasFrozen(machine, world.now() - voteTimeout / 2);
    }

    /**
     * Whether the owner counts as "still stopping". It must keep sending heartbeats, since one that
     * sends none is silent rather than unreachable. Voters must have left it half a vote timeout
     * for the stop.
     */
    private boolean stillStopping(Machine owner, ResourceSlot place) {

        long due = world.now() - voteTimeout / 2 + keepalive;
        return attention.stops(owner, place)
                && (!world.cast().council() || attention.beganStopBy(owner, place, due))
                && (reception.sends(owner) || world.bySides());
    }

    private boolean bothReachTiebreaker() {
        return world.machines().stream()
                .allMatch(
                        machine ->
                                world.tiebreaker().addresses().stream()
                                        .anyMatch(
                                                it ->
                                                        world.pings().answered(machine, it)
                                                                > world.now() - voteTimeout));
    }

    // ---- how often the check can fail ----

    private void sample(Machine owner) {
        for (Machine peer : world.machines()) {
            if (peer != owner && peer.attentive() && reception.missed(peer, owner, world.now())) {
                owner.scripts()
                        .active()
                        .forEach(it -> coverage = coverage.plus(verdict(peer, owner, it)));
            }
        }
    }

    private Coverage verdict(Machine taker, Machine owner, ResourceSlot place) {
        if (!applies(taker, owner, place)) {
            return Coverage.EXCLUDED;
        }
        return mayBegin(taker, owner, place) ? Coverage.EXEMPT : Coverage.CHECKED;
    }
}
