package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.BOTH_REACH_TIEBREAKER;
import static heartbeat4j.sim.checks.Exemption.COPY_FROM_PARTITION;
import static heartbeat4j.sim.checks.Exemption.HEARTBEAT3_NEVER_YIELDS;
import static heartbeat4j.sim.checks.Exemption.HUNG_OR_DEAD_OWNER;
import static heartbeat4j.sim.checks.Exemption.LOST_HEARTBEATS;
import static heartbeat4j.sim.checks.Exemption.OWNER_STILL_STOPPING;
import static heartbeat4j.sim.checks.Exemption.PAUSED_HOST;
import static heartbeat4j.sim.checks.Exemption.SERVICE_OF_SEVERAL_NODES;
import static heartbeat4j.sim.checks.Exemption.STARTUP_GRACE;
import static heartbeat4j.sim.checks.Exemption.STOPPED_WATCHDOG;
import static heartbeat4j.sim.checks.Exemption.UNRELIABLE_STATUS;
import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.policy.WatchdogTiming;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the manual's guarantee table per resource, against what the hosts really run. A resource
 * is active from the launch of its start script until it has stopped. Two rules apply when it is
 * active on two hosts: {@link #findReasonToBegin} and {@link #mayLast}.
 *
 * <p>With a fencing device or self-fencing, a second start fails the run, as does one of exclusive
 * storage in any row. In the other two rows, the table's terms mean:
 *
 * <ul>
 *   <li>"unreachable, no heartbeats": none arrived for {@code deadtime}, and that gap ended at most
 *       {@code deadtime} ago
 *   <li>"hung": the daemon is stopped or the host suspended; after a VM pause, until its votes
 *       expire by its own clock
 *   <li>"dead": no daemon runs, or a new one has found the resource running and has not yet had one
 *       vote timeout, nor reached the end of an announced restart
 *   <li>"still stopping": a stop or status script of the line runs, or a stop has failed. Under
 *       quorum the stop began half a vote timeout earlier. The owner must keep sending heartbeats
 *       unless its peer is an earlier release
 *   <li>"until one of them has stopped it": once the cause has ended, at most twice {@code
 *       deadtime} passes in which neither node is stopping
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
    final ResourceSlot slot;

    /**
     * Differs from {@link #slot} if one disk is mounted under another name or with other options.
     */
    final ResourceSlot ownerSlot;

    /** The exemptions that have been counted for it. */
    final Set<Exemption> causes = EnumSet.noneOf(Exemption.class);

    /** Time since its cause ended in which neither host worked on a stop. */
    long idleNanos;

    Overlap(Machine taker, Machine owner, ResourceSlot slot, ResourceSlot ownerSlot) {
      this.ownerSlot = ownerSlot;
      this.taker = taker;
      this.owner = owner;
      this.slot = slot;
    }

    boolean hasEnded() {
      return !taker.scripts().active().contains(slot)
          || !owner.scripts().active().contains(ownerSlot);
    }
  }

  private final World world;
  private final Reception reception;
  private final ActivityHistory history;
  private final Heartbeat3Faults heartbeat3;
  private final long keepalive;
  private final long deadtime;
  private final long voteTimeout;
  private final List<Overlap> overlaps = new ArrayList<>();
  private Coverage coverage = Coverage.NONE;

  GuaranteeCheck(
      World world, Reception reception, ActivityHistory history, Heartbeat3Faults heartbeat3) {
    this.world = world;
    this.reception = reception;
    this.history = history;
    this.heartbeat3 = heartbeat3;
    this.keepalive = world.timing().keepalive().toNanos();
    this.deadtime = world.timing().deadtime().toNanos();
    this.voteTimeout = MajoritySafety.voteTimeout(world.timing());
    world.scheduler().schedule(keepalive, this::tick);
  }

  Coverage coverage() {
    return coverage;
  }

  /** A start script is launched. */
  void onStartLaunched(Machine taker, ResourceSlot slot) {
    for (Machine owner : world.others(taker)) {
      Optional<ResourceSlot> held =
          owner.scripts().active().contains(slot)
              ? Optional.of(slot)
              : owner.scripts().active().stream().filter(slot::hasSameDevice).findFirst();
      if (held.isPresent()
          && !taker.scripts().runs(slot)
          && !exemptions().excuse(findBrokenAssumption(taker, owner, slot))) {
        Optional<Exemption> reason =
            findReasonToBegin(taker, owner, held.get())
                .or(() -> heartbeat3.find(taker, owner, slot.group()));
        require(
            exemptions().excuse(reason),
            "row %s: %s starts %s at %s s while it is active on %s",
            Row.of(world),
            taker.name(),
            slot.resource(),
            Time.text(world.now()),
            owner.name());
        Overlap overlap = new Overlap(taker, owner, slot, held.get());
        reason.ifPresent(overlap.causes::add);
        overlaps.add(overlap);
      }
    }
  }

  private void tick() {
    overlaps.removeIf(Overlap::hasEnded);
    for (Overlap overlap : overlaps) {
      require(
          mayLast(overlap)
              || exemptions().excuse(HEARTBEAT3_NEVER_YIELDS, heartbeat3.neverYields()),
          "row %s: %s is still active on %s and %s at %s s, and neither stops it",
          Row.of(world),
          overlap.slot.resource(),
          overlap.owner.name(),
          overlap.taker.name(),
          Time.text(world.now()));
    }
    world.machines().forEach(this::sample);
    world.scheduler().schedule(keepalive, this::tick);
  }

  // ---- the guarantee table ----

  private Exemptions exemptions() {
    return world.verifier().exemptions();
  }

  /** Empty if the table's assumptions hold and the resource is meant for one node at a time. */
  private Optional<Exemption> findBrokenAssumption(
      Machine taker, Machine owner, ResourceSlot slot) {
    if (slot.runsPerNode(world.newestFileWith(slot.resource()))) {
      return Optional.of(SERVICE_OF_SEVERAL_NODES);
    }
    if (world.hasUnreliableStatus(slot.group())) {
      return Optional.of(UNRELIABLE_STATUS);
    }
    if (Row.of(world) != Row.WATCHDOG) {
      return Optional.empty();
    }
    return wasWatchdogPaused(owner) || wasWatchdogPaused(taker)
        ? Optional.of(PAUSED_HOST)
        : Optional.of(STOPPED_WATCHDOG).filter(_ -> isUnguarded(owner));
  }

  /** The watchdog has stopped, and the daemon that stands in for it was hung or dead since. */
  private boolean isUnguarded(Machine owner) {
    return owner.watchdog().stoppedAt().stream()
        .anyMatch(since -> history.wasUnresponsive(owner, since, world.now()));
  }

  private boolean wasWatchdogPaused(Machine machine) {
    return history.wasSuspended(
        machine, world.now() - WatchdogTiming.of(world.timing()).takeoverWait().toNanos());
  }

  /** Why the row allows the taker to start a second copy. */
  private Optional<Exemption> findReasonToBegin(Machine taker, Machine owner, ResourceSlot slot) {
    if (slot.isExclusiveStorage() && !world.mayUseHeartbeat3Protocol()) {
      return Optional.empty();
    }
    // Either node may be the one that took over, while the other was still starting its line.
    boolean ownerLost =
        reception.hasTimedOutSince(taker, owner, world.now() - deadtime)
            || isRemovedAndSilent(taker, owner);
    boolean takerLost =
        reception.hasTimedOutSince(owner, taker, world.now() - deadtime)
            && taker.startedAt() < history.startedAt(owner, slot);
    return switch (Row.of(world)) {
      case FENCING, WATCHDOG -> Optional.empty();
      case QUORUM ->
          findFaultOfOwner(owner, slot)
              .filter(_ -> ownerLost)
              .or(() -> findReasonForTwoQuorums(taker).filter(_ -> ownerLost || takerLost));
      case PLAIN ->
          ownerLost || takerLost
              ? Optional.of(LOST_HEARTBEATS)
              : Optional.of(COPY_FROM_PARTITION)
                  .filter(_ -> isLeftOverFromPartition(taker, owner, slot));
    };
  }

  private Optional<Exemption> findFaultOfOwner(Machine owner, ResourceSlot slot) {
    return isHungOrDead(owner, slot)
        ? Optional.of(HUNG_OR_DEAD_OWNER)
        : Optional.of(OWNER_STILL_STOPPING).filter(_ -> isStillStopping(owner, slot));
  }

  private Optional<Exemption> findReasonForTwoQuorums(Machine taker) {
    return hasJustThawed(taker)
        ? Optional.of(PAUSED_HOST)
        : Optional.of(BOTH_REACH_TIEBREAKER).filter(_ -> bothReachTiebreaker());
  }

  /**
   * The owner's copy has outlasted a loss of heartbeats, its new daemon still counts as dead and
   * has not reported the copy to the taker, and the taker already runs a part of the line.
   */
  private boolean isLeftOverFromPartition(Machine taker, Machine owner, ResourceSlot slot) {
    return history.isOrphan(owner, slot)
        && world.now() < owner.startupGraceEnd()
        && hasReceivedNoReportOf(taker, owner)
        && reception.hasTimedOutSince(taker, owner, history.startedAt(owner, slot))
        && taker.scripts().active().stream()
            .anyMatch(it -> it.group().equals(slot.group()) && taker.scripts().runs(it));
  }

  /** A starting daemon reports its copies with the first heartbeat in the state "active". */
  private boolean hasReceivedNoReportOf(Machine observer, Machine peer) {
    return world.kind(observer.index()) == NodeProgram.Kind.HEARTBEAT4J
        && world
            .verifier()
            .heartbeats()
            .findReceived(observer, peer.name())
            .filter(it -> it.status().state().equals(Peer.ACTIVE))
            .isEmpty();
  }

  /**
   * A new daemon does not wait deadtime again for a node that its ha.cf no longer lists. That node
   * is lost if its daemon is dead, or no heartbeat has passed between the two hosts for deadtime.
   */
  private boolean isRemovedAndSilent(Machine taker, Machine owner) {
    return taker.loadedFile().filter(it -> !it.nodes().contains(owner.name())).isPresent()
        && (!owner.daemonRuns()
            || !reception.isSending(owner)
            || reception.hasHostTimedOutSince(taker, owner, world.now() - deadtime));
  }

  /** An overlap may last as long as its cause, plus a stop that begins within twice deadtime. */
  private boolean mayLast(Overlap overlap) {
    Machine taker = overlap.taker;
    Machine owner = overlap.owner;
    Optional<Exemption> cause = findLastingCause(overlap);
    if (cause.isPresent()) {
      if (overlap.causes.add(cause.get())) {
        exemptions().excuse(cause);
      }
      overlap.idleNanos = 0;
    } else if (!history.isStoppingResource(owner, overlap.ownerSlot)
        && !history.isStoppingResource(taker, overlap.slot)) {
      overlap.idleNanos += keepalive;
    }
    // Each direction can lose heartbeats for almost deadtime without being cut.
    return overlap.idleNanos <= 2 * deadtime;
  }

  private Optional<Exemption> findLastingCause(Overlap overlap) {
    Machine taker = overlap.taker;
    Machine owner = overlap.owner;
    if (isHungOrDead(owner, overlap.ownerSlot) || isHungOrDead(taker, overlap.slot)) {
      return Optional.of(HUNG_OR_DEAD_OWNER);
    }
    if (isAdopting(owner, taker, overlap.ownerSlot) || isAdopting(taker, owner, overlap.slot)) {
      return Optional.of(STARTUP_GRACE);
    }
    if (!reception.hasTimedOutSince(taker, owner, world.now() - keepalive)
        && !reception.hasTimedOutSince(owner, taker, world.now() - keepalive)) {
      return Optional.empty();
    }
    return Row.of(world) == Row.PLAIN
        ? Optional.of(LOST_HEARTBEATS)
        : Optional.of(BOTH_REACH_TIEBREAKER).filter(_ -> bothReachTiebreaker());
  }

  /**
   * A new daemon with quorum has one more vote timeout to ask for votes. If no majority decides, or
   * both daemons are new, the wait for absent nodes may come first.
   */
  private boolean isAdopting(Machine machine, Machine other, ResourceSlot slot) {
    boolean decides =
        Row.of(world) != Row.PLAIN
            && world.clusterSetup().isMultiNode()
            && !history.isOrphan(other, slot);
    long joinedBy =
        decides
            ? machine.startupGraceEnd()
            : machine.generationStartedAt() + world.timing().initdead().toNanos();
    return history.isOrphan(machine, slot) && world.now() < joinedBy + voteTimeout;
  }

  // ---- terms of the table ----

  /** A dead daemon is replaced when its successor has had the time to gain quorum. */
  private boolean isHungOrDead(Machine machine, ResourceSlot slot) {
    return history.wasUnresponsive(machine, world.now() - keepalive, world.now())
        || hasJustThawed(machine)
        || (history.isOrphan(machine, slot) && world.now() < machine.startupGraceEnd() + keepalive);
  }

  /**
   * Whether a VM pause has just ended. The machine's clock was stopped, so its votes have yet to
   * expire.
   */
  private boolean hasJustThawed(Machine machine) {
    return history.wasFrozen(machine, world.now() - voteTimeout / 2);
  }

  /**
   * Whether the owner counts as "still stopping". It must keep sending heartbeats, since one that
   * sends none is silent rather than unreachable. Voters must have left it half a vote timeout for
   * the stop.
   */
  private boolean isStillStopping(Machine owner, ResourceSlot slot) {

    long due = world.now() - voteTimeout / 2 + keepalive;
    return history.isStoppingResource(owner, slot)
        && (!world.clusterSetup().isMultiNode() || history.beganStopBy(owner, slot, due))
        && (reception.isSending(owner) || world.mayUseHeartbeat3Protocol());
  }

  private boolean bothReachTiebreaker() {
    return world.machines().stream()
        .allMatch(machine ->
            world.tiebreaker().addresses().stream()
                .anyMatch(
                    it -> world.pings().lastReplyAt(machine, it) > world.now() - voteTimeout));
  }

  // ---- how often the check can fail ----

  private void sample(Machine owner) {
    for (Machine peer : world.machines()) {
      if (peer != owner
          && peer.isResponsive()
          && reception.hasTimedOutSince(peer, owner, world.now())) {
        owner.scripts().active().forEach(it -> coverage = coverage.plus(verdict(peer, owner, it)));
      }
    }
  }

  private Coverage verdict(Machine taker, Machine owner, ResourceSlot slot) {
    if (findBrokenAssumption(taker, owner, slot).isPresent()) {
      return Coverage.EXCLUDED;
    }
    return findReasonToBegin(taker, owner, slot).isPresent() ? Coverage.EXEMPT : Coverage.CHECKED;
  }
}
