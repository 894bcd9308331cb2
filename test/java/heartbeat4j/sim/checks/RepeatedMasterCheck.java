package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.EARLIER_VERSION;
import static heartbeat4j.sim.checks.Exemption.MASTER_AFTER_RETURN;
import static heartbeat4j.sim.checks.Exemption.MASTER_AFTER_TWO_OWNERS;
import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Connectivity;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.sim.checks.HeartbeatLog.Heartbeat;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks that a daemon repeats the notification MASTER only after the group may have had two
 * owners. The last such event allows one repetition for each member, because each peer may report
 * its return separately, and the owner may notice a pause of its own.
 */
final class RepeatedMasterCheck {
  private static final long NEVER = Long.MIN_VALUE;

  /** The evidence that one daemon process has received, and what it has repeated. */
  private static final class Evidence {
    /** When a peer last reported a group that it has found running, or no longer owns. */
    long copyFoundAt = NEVER;

    /** When a peer last showed that it has been out of contact. */
    long returnedAt = NEVER;

    final Map<NodeName, Long> receivedAt = new TreeMap<>();
    final Map<GroupName, List<Long>> repetitions = new TreeMap<>();
  }

  private final World world;
  private final Reception reception;
  private final Map<Integer, Evidence> evidence = new TreeMap<>();

  /** When each group was last seen to run on two hosts, completely or in part. */
  private final Map<GroupName, Long> ranTwiceAt = new TreeMap<>();

  private long reloadedAt = NEVER;

  RepeatedMasterCheck(World world, Reception reception) {
    this.world = world;
    this.reception = reception;
  }

  void onDaemonStarted(Machine machine) {
    evidence.remove(machine.index());
    world.groups().stream()
        .map(Group::name)
        .filter(machine.scripts()::runsAny)
        .forEach(it -> onResourceChanged(machine, it));
  }

  /** Called when a resource of the group starts or stops on the machine, or is found there. */
  void onResourceChanged(Machine machine, GroupName group) {
    if (world.others(machine).stream().anyMatch(it -> it.scripts().runsAny(group))) {
      ranTwiceAt.put(group, world.now());
    }
  }

  /** A reload that merges or reassigns lines can give one group two owners. */
  void onReloaded() {
    reloadedAt = world.now();
  }

  /** Called for each heartbeat that is newer than the previous one of its sender. */
  void onHeartbeatReceived(Machine machine, Heartbeat heartbeat, Optional<Heartbeat> previous) {
    Evidence known = evidenceOf(machine);
    Optional<OwnershipReport> report = heartbeat.status().ownership();
    NodeName sender = heartbeat.header().source();
    // The receiver cannot tell an outdated report of ownership from one of a second owner.
    Machine peer = world.machine(sender);
    boolean outdated =
        reception.isSilentSinceFenced(machine, peer)
            || reception.sinceAlive(machine, peer) > world.timing().deadtime().toNanos();
    if (report
        .filter(it -> hasStance(it, Stance.FOUND) || (outdated && hasStance(it, Stance.OWNING)))
        .isPresent()) {
      known.copyFoundAt = world.now();
    }
    Optional<Heartbeat> ofSameGeneration =
        previous.filter(it -> it.header().generation().equals(heartbeat.header().generation()));
    boolean firstReport = ofSameGeneration.flatMap(it -> it.status().ownership()).isEmpty();
    Optional<Connectivity> connectivity = report.flatMap(OwnershipReport::connectivity);
    if (connectivity.filter(it -> it.declaredDead().contains(machine.name())).isPresent()
        || (firstReport && connectivity.filter(Connectivity::rejoined).isPresent())
        || (ofSameGeneration.isPresent() && hasJustEndedSilence(machine, sender))) {
      known.returnedAt = world.now();
    }
    known.receivedAt.put(sender, world.now());
  }

  /** A new generation accepts a recording until it receives a real heartbeat of that peer. */
  void onOlderHeartbeatReceived(Machine machine, Heartbeat heartbeat) {
    Evidence known = evidenceOf(machine);
    boolean mayAccept =
        known.receivedAt.get(heartbeat.header().source()) < machine.generationStartedAt();
    boolean reportsCopy =
        heartbeat
            .status()
            .ownership()
            .filter(it -> hasStance(it, Stance.FOUND) || hasStance(it, Stance.OWNING))
            .isPresent();
    if (mayAccept && reportsCopy) {
      known.copyFoundAt = world.now();
    }
  }

  private static boolean hasStance(OwnershipReport report, Stance stance) {
    Stream<OwnershipReport.Entry> relayed =
        report.connectivity().stream()
            .flatMap(it -> it.relayed().stream())
            .flatMap(it -> it.claims().stream());
    return Stream.concat(report.entries().stream(), relayed).anyMatch(it -> it.stance() == stance)
        || report.runs().stream()
            .flatMap(it -> it.all().stream())
            .anyMatch(it -> it.stance() == stance);
  }

  /** Heartbeats that the host has received with a wrong signature end no silence. */
  private boolean hasJustEndedSilence(Machine machine, NodeName sender) {
    long gap = world.now() - evidenceOf(machine).receivedAt.get(sender);
    return gap >= world.timing().deadtime().toNanos() * 0.998
        || reception.hasTimedOutSince(machine, world.machine(sender), world.now());
  }

  void onRepeated(Machine machine, GroupName group) {
    Evidence known = evidenceOf(machine);
    List<Long> earlier = known.repetitions.computeIfAbsent(group, _ -> new ArrayList<>());
    int limit = world.machines().size();
    long since = earlier.size() < limit ? machine.startedAt() : earlier.get(earlier.size() - limit);
    boolean unfenced = world.fences().isEmpty() || machine.loadedFile().isPresent();
    Verifier verifier = world.verifier();
    require(
        verifier.excuse(MASTER_AFTER_RETURN, unfenced && known.returnedAt >= since)
            || verifier.excuse(MASTER_AFTER_TWO_OWNERS, lastSecondOwnerAt(known, group) >= since)
            || verifier.excuse(EARLIER_VERSION, world.mayUseHeartbeat3Protocol()),
        "%s repeats that it is MASTER for %s at %s s, although no other node may have run it",
        machine.name(),
        group,
        Time.text(world.now()));
    earlier.add(world.now());
  }

  private long lastSecondOwnerAt(Evidence known, GroupName group) {
    return TiedLines.namesMovingTogether(world, world.group(group)).stream()
        .mapToLong(it -> ranTwiceAt.getOrDefault(it, NEVER))
        .reduce(Math.max(known.copyFoundAt, reloadedAt), Math::max);
  }

  private Evidence evidenceOf(Machine machine) {
    return evidence.computeIfAbsent(machine.index(), _ -> new Evidence());
  }
}
