package heartbeat4j.protocol.node;

import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.assessment.ClusterAssessment;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.DrbdState;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.ownership.OwnershipProtocol;
import heartbeat4j.protocol.ownership.RuleContext;
import heartbeat4j.protocol.resources.admin.Restrictions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps groups off this node while its DRBD disk lacks writes, with a required check, and outdates
 * a disconnected disk once it is certain that the owner has continued without it.
 *
 * <p>The proof is a heartbeat that reports the group as running, and acknowledges one that was sent
 * after the disconnection was seen. An owner that has lost power sends none, however late its last
 * heartbeats arrive, and one that has shut down cleanly had stopped the group before.
 */
final class DrbdGuard {
  /** After a longer gap between two samples, DRBD may have been connected in between. */
  private static final Duration SAMPLE_GAP_MAX = Duration.ofSeconds(15);

  private final List<Peer> peers;
  private final OwnershipProtocol ownership;
  private final ClusterAssessment assessment;
  private final RuleContext context;
  private final Map<String, Disk> disks = new TreeMap<>();
  private Moment sampledAt = Moment.LONG_AGO;

  private static final class Disk {
    DrbdState state;
    Moment disconnectedAt = Moment.NEVER;

    /** Set by the proof; cleared when DRBD has recorded that, has reconnected or is promoted. */
    boolean missedWrites;

    /** Follows the samples that show the other disks. A Primary without one cannot write alone. */
    boolean onlyCopy;

    /** The peers that run one of its groups, or stop one that they have run. */
    Set<NodeName> writers = new TreeSet<>();

    Optional<Event.BuiltInCheck> failure = Optional.empty();

    Disk(DrbdState state) {
      this.state = state;
    }
  }

  DrbdGuard(
      List<Peer> peers,
      OwnershipProtocol ownership,
      ClusterAssessment assessment,
      RuleContext context) {
    this.peers = peers;
    this.ownership = ownership;
    this.assessment = assessment;
    this.context = context;
  }

  /** Otherwise a group could fail back to a node that has rejoined, before its next sample. */
  void continueFrom(DrbdGuard previous) {
    disks.putAll(previous.disks);
    disks.values().forEach(it -> it.failure = Optional.empty());
    sampledAt = previous.sampledAt;
  }

  /** A resource without a sample bars nothing; DRBD itself refuses to promote an outdated disk. */
  void onSampled(Moment now, List<DrbdState> states) {
    for (Disk disk : List.copyOf(disks.values())) {
      if (states.stream().noneMatch(it -> it.name().equals(disk.state.name()))) {
        setFault(now, disks.remove(disk.state.name()), Optional.empty());
      }
    }
    for (DrbdState state : states) {
      Disk disk = disks.computeIfAbsent(state.name(), _ -> new Disk(state));
      disk.state = state;
      if (!state.mayMissWrites() || now.hasReached(sampledAt.plus(SAMPLE_GAP_MAX))) {
        disk.disconnectedAt = Moment.NEVER;
      }
      if (!state.mayMissWrites()) {
        disk.missedWrites = false;
        disk.onlyCopy = state.hasOnlyCopy();
      } else if (!disk.missedWrites) {
        disk.disconnectedAt = Moment.earlier(disk.disconnectedAt, now);
      } else if (!state.isDown()) {
        context.outbox().add(new Action.OutdateDrbd(state.name()));
      }
    }
    sampledAt = now;
  }

  void evaluate(Moment now) {
    for (Disk disk : disks.values()) {
      updateWriters(disk);
      // A group that may run here is never stopped on this evidence.
      boolean active =
          context.resources().possiblyActiveGroups().stream()
              .map(Group::name)
              .anyMatch(disk.state.groups()::contains);
      if (!active) {
        outdateIfProven(disk);
      }
      setFault(now, disk, active ? Optional.empty() : findFault(disk));
    }
  }

  /** The stop after a failed start has written nothing, and this disk may be the newer one. */
  private void updateWriters(Disk disk) {
    Set<NodeName> writers = new TreeSet<>();
    assessment.forEachPeerCondition(
        disk.state.groups(),
        (peer, condition) -> {
          if (condition == GroupCondition.RUNNING
              || condition == GroupCondition.UNCONFIRMED
              || (condition.isActive() && disk.writers.contains(peer))) {
            writers.add(peer);
          }
        });
    disk.writers = writers;
  }

  /** Heartbeat 3 neither acknowledges heartbeats nor reports a failed start. */
  private void outdateIfProven(Disk disk) {
    if (disk.missedWrites || disk.onlyCopy || ownership.usesLegacyProtocol()) {
      return;
    }
    for (NodeName writer : disk.writers) {
      if (!disk.missedWrites && ownership.hasAcknowledgedSince(writer, disk.disconnectedAt)) {
        disk.missedWrites = true;
        String line = "Outdating DRBD resource %s.".formatted(disk.state.name());
        context.outbox().logDecision(WARN, line, writer + " continues without this node's disk");
        context.outbox().add(new Action.OutdateDrbd(disk.state.name()));
      }
    }
  }

  /** Refuses the standby of an owner if other nodes are online, but none can take DRBD over. */
  Optional<String> findStandbyRefusal(Policy policy, String target) {
    Restrictions restrictions = context.condition().admin().currentRestrictions();
    Map<NodeName, HealthPenalty> others = new TreeMap<>();
    others.put(policy.self(), context.condition().checks().penalty());
    peers.stream()
        .filter(Peer::isAlive)
        .forEach(it -> others.put(it.name(), it.healthReport().penalty()));
    others
        .keySet()
        .removeIf(it -> it.text().equalsIgnoreCase(target) || restrictions.standby().contains(it));
    for (Group group : policy.groups()) {
      List<NodeName> candidates =
          policy.allowedOwners(group).stream().filter(others::containsKey).toList();
      if (group.resources().stream().anyMatch(it -> it.script().equals(DrbdState.SCRIPT))
          && !restrictions.disabled().contains(group.name())
          && ownership.ownersByGroup().getOrDefault(group.name(), List.of()).stream()
              .anyMatch(it -> it.text().equalsIgnoreCase(target))
          && !candidates.isEmpty()
          && candidates.stream().allMatch(it -> others.get(it).isBarredFrom(group.name()))) {
        return Optional.of(
            "no other node can take group %s over now; ha status on %s shows why"
                .formatted(group.name(), candidates.getFirst()));
      }
    }
    return Optional.empty();
  }

  private static Optional<String> findFault(Disk disk) {
    DrbdState state = disk.state;
    if (state.isDown()) {
      // Without an owner, the start is tried, because a script may bring the resource up.
      return Optional.of("it is down; run drbdadm up " + state.name())
          .filter(_ -> !disk.writers.isEmpty());
    }
    if (disk.missedWrites || state.disks().contains("Outdated")) {
      return Optional.of(
          "this disk has missed writes; reconnect DRBD or, if the other disk is lost for good,"
              + " accept the loss with drbdadm primary --force "
              + state.name());
    }
    return Optional.of("this disk is not up to date; DRBD must resynchronise it")
        .filter(_ -> !state.mayBeCurrent());
  }

  private void setFault(Moment now, Disk disk, Optional<String> fault) {
    Optional<Event.BuiltInCheck> failure =
        fault.map(it -> new Event.BuiltInCheck(checkOf(disk.state), /* good= */ false, it));
    if (!failure.equals(disk.failure)) {
      disk.failure = failure;
      var passed = new Event.BuiltInCheck(checkOf(disk.state), true, disk.state.describe());
      context.condition().checks().onBuiltInCheck(now, failure.orElse(passed));
    }
  }

  private static Check checkOf(DrbdState state) {
    CheckName name = new CheckName("%.64s".formatted("drbd:" + state.name()));
    return new Check(name, 1, 1, OptionalInt.empty(), state.groups(), /* required= */ true);
  }
}
