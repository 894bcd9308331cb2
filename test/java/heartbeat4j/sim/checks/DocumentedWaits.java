package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.ADDRESS_IN_USE;
import static heartbeat4j.sim.checks.Exemption.EXTENDED_DEADTIME;
import static heartbeat4j.sim.checks.Exemption.FENCE_DELAY;
import static heartbeat4j.sim.checks.Exemption.FENCE_DELAY_AFTER_LOCAL_FAULT;
import static heartbeat4j.sim.checks.Exemption.FENCE_DELAY_FOR_PLANNED_RESTART;
import static heartbeat4j.sim.checks.Exemption.INITDEAD;
import static heartbeat4j.sim.checks.Exemption.INITDEAD_OF_ONE_VOTER;
import static heartbeat4j.sim.checks.Exemption.OWN_SCRIPT;
import static heartbeat4j.sim.checks.Exemption.PROBES_AFTER_MAINTENANCE;
import static heartbeat4j.sim.checks.Exemption.REQUIRED_CHECK;
import static heartbeat4j.sim.checks.Exemption.SCRIPT_OF_FORMER_LINE;
import static heartbeat4j.sim.checks.Exemption.SCRIPT_OF_GROUP_THAT_MOVES_WITH_IT;
import static heartbeat4j.sim.checks.Exemption.SCRIPT_OF_GROUP_THAT_SHARES_A_RESOURCE;
import static heartbeat4j.sim.checks.Exemption.SCRIPT_OF_JOINING_NODE;
import static heartbeat4j.sim.checks.Exemption.SERVICE_CRASH;
import static heartbeat4j.sim.checks.Exemption.START_RETRY;
import static heartbeat4j.sim.checks.Exemption.STOP_RETRY;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.resources.GroupRunner;
import heartbeat4j.sim.faults.RestartChaos;
import heartbeat4j.sim.world.AdminDisk;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.SimulatedFences;
import heartbeat4j.sim.world.World;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The waits that the manual adds to the liveness bound. Each applies only while its cause is
 * present on the simulated hosts, and only to the groups that the cause concerns. The local health
 * score is the one that a host has sent in its heartbeats.
 */
final class DocumentedWaits {
  private static final long RETRY = GroupRunner.RETRY.toNanos();

  /**
   * The groups whose scripts and failures can hold up one group; each includes that group.
   *
   * @param movingLines the lines that move with it
   * @param sharing the present and former names of the lines that share a resource with it
   * @param moving the present and former names of the lines that move with it
   */
  private record Ties(
      Group group, List<Group> movingLines, Set<GroupName> sharing, Set<GroupName> moving) {
    boolean includeAny(List<GroupName> groups) {
      return groups.stream().anyMatch(moving::contains);
    }
  }

  private final World world;
  private final RestartChaos restarts;

  DocumentedWaits(World world, RestartChaos restarts) {
    this.restarts = restarts;
    this.world = world;
  }

  /**
   * The waits during which the group may be down now without counting against the bound.
   *
   * @param up the machines that run a daemon and reach each other
   */
  Set<Exemption> find(Group group, List<Machine> up) {
    Set<Exemption> waits = EnumSet.noneOf(Exemption.class);
    Ties ties = tiesOf(group);
    for (Machine machine : up) {
      addScripts(waits, ties, machine);
      addIf(waits, INITDEAD_OF_ONE_VOTER, needsEveryVote() && awaitsInitdead(machine));
      addIf(waits, EXTENDED_DEADTIME, extendsDeadtime(machine, up));
      addIf(waits, FENCE_DELAY_FOR_PLANNED_RESTART, delaysFencingForRestart(machine));
      addIf(waits, Exemption.DISABLED, world.verifier().admin().isDisabled(machine, group));
    }
    addMaintenance(waits, ties, up);
    addWaitsOfOwners(waits, ties, up);
    addIf(waits, Exemption.FENCING, world.fences().filter(it -> it.isInProgress(up)).isPresent());
    addIf(
        waits,
        ADDRESS_IN_USE,
        world.machines().stream()
            .anyMatch(it -> !up.contains(it) && isStoppingBeforeAddress(ties, it)));
    return waits;
  }

  private Ties tiesOf(Group group) {
    return new Ties(
        group,
        TiedLines.movingTogether(world, group),
        TiedLines.namesOf(world, TiedLines.sharingResources(world.groups(), group)),
        TiedLines.namesMovingTogether(world, group));
  }

  private static void addIf(Set<Exemption> waits, Exemption wait, boolean applies) {
    if (applies) {
      waits.add(wait);
    }
  }

  // ---- scripts ----

  private void addScripts(Set<Exemption> waits, Ties ties, Machine machine) {
    addIf(waits, OWN_SCRIPT, machine.scripts().runsScriptOf(ties.group().name()));
    for (GroupName busy : machine.scripts().groupsInTransition()) {
      findDependency(ties, machine, busy).ifPresent(waits::add);
    }
    addIf(
        waits,
        STOP_RETRY,
        failedWithin(machine, Verb.STOP, RETRY).stream()
            .anyMatch(it -> findDependency(ties, machine, it).isPresent()));
  }

  /** Why the group may have to wait until that machine has finished its work on another group. */
  private Optional<Exemption> findDependency(Ties ties, Machine machine, GroupName other) {
    if (other.equals(ties.group().name())) {
      return Optional.of(OWN_SCRIPT);
    }
    if (ties.sharing().contains(other)) {
      return Optional.of(SCRIPT_OF_GROUP_THAT_SHARES_A_RESOURCE);
    }
    if (ties.moving().contains(other)) {
      return Optional.of(SCRIPT_OF_GROUP_THAT_MOVES_WITH_IT);
    }
    if (isFormerLine(machine, other) || runsRemovedResource(machine)) {
      return Optional.of(SCRIPT_OF_FORMER_LINE);
    }
    return Optional.of(SCRIPT_OF_JOINING_NODE).filter(_ -> isJoiningOrLeaving(machine));
  }

  private boolean isFormerLine(Machine machine, GroupName group) {
    return !world.groups().contains(machine.marks().getOrDefault(group, world.group(group)));
  }

  /** A removed resource stops only after those that were to its right, in whichever lines. */
  private boolean runsRemovedResource(Machine machine) {
    return machine.scripts().active().stream()
        .anyMatch(slot ->
            world.groups().stream()
                .flatMap(it -> it.resources().stream())
                .noneMatch(slot.resource()::isSameAs));
  }

  /** Such a node probes or stops all its groups before it reports, votes or takes any of them. */
  private boolean isJoiningOrLeaving(Machine machine) {
    return !world.verifier().heartbeats().hasAdvertisedReadiness(machine)
        || !world.verifier().reception().isSending(machine);
  }

  // ---- administrative settings ----

  /** Maintenance lasts until every node has probed all groups that it covers. */
  private void addMaintenance(Set<Exemption> waits, Ties ties, List<Machine> up) {
    for (Machine machine : up) {
      AdminDisk disk = machine.admin();
      Set<String> unprobed = Set.copyOf(disk.read().unprobed());
      if (ties.movingLines().stream()
          .anyMatch(it -> disk.isAmongMaintenanceTargets(it, unprobed))) {
        boolean on =
            disk.activeSettings().stream()
                .anyMatch(it -> it.kind() == AdminSetting.Kind.MAINTENANCE);
        addIf(waits, Exemption.MAINTENANCE, on);
        addIf(waits, PROBES_AFTER_MAINTENANCE, !on && up.stream().anyMatch(this::mayBeProbing));
      }
    }
  }

  /** A probe with an unknown result includes the stop scripts. */
  private boolean mayBeProbing(Machine machine) {
    return !machine.scripts().groupsInTransition().isEmpty()
        || !failedWithin(machine, Verb.STOP, RETRY).isEmpty();
  }

  private static boolean isInStandby(Machine machine, List<Machine> up) {
    return up.stream().anyMatch(it -> it.admin().isInStandby(machine.name()));
  }

  // ---- the nodes that may own the group ----

  private void addWaitsOfOwners(Set<Exemption> waits, Ties ties, List<Machine> up) {
    Group group = ties.group();
    List<Machine> owners = world.eligibleOwners(group).stream().filter(up::contains).toList();
    List<Machine> online =
        owners.stream()
            .filter(it -> !isInStandby(it, up) && world.changes().hasNewestDefinition(it, group))
            .toList();
    addIf(waits, Exemption.STANDBY, online.isEmpty());
    world.databaseOf(group).flatMap(it -> it.findObstacle(up, online)).ifPresent(waits::add);
    addIf(waits, INITDEAD, !online.isEmpty() && online.stream().allMatch(this::awaitsInitdead));
    addIf(waits, START_RETRY, awaitsStartRetry(ties, owners, online));
    addIf(
        waits,
        REQUIRED_CHECK,
        online.stream().anyMatch(it -> world.checks().awaitsRequiredCheck(it, ties.moving())));
    // Only a node without peers keeps its addresses off an interface that is unhealthy.
    addIf(
        waits,
        Exemption.INTERFACE_RECOVERY,
        up.size() == 1 && world.checks().isInterfaceRecovering(up.getFirst(), group));
    for (Machine owner : owners) {
      boolean canMove =
          online.stream()
              .anyMatch(it -> it != owner && isHealthyFor(ties, it) && isUpToDateFor(group, it));
      addIf(waits, SERVICE_CRASH, awaitsMonitor(group, owner, canMove, up.size() == 1));
    }
  }

  /** Such a daemon does not vote before it has fenced the silent node itself. */
  private boolean needsEveryVote() {
    return world.fences().isPresent() && !world.clusterSetup().quorum();
  }

  /** A starting daemon takes nothing while it has yet to receive heartbeats from some peer. */
  private boolean awaitsInitdead(Machine machine) {
    return world.now() < machine.initdeadEnd()
        && world.others(machine).stream()
            .anyMatch(peer ->
                world.verifier().silence(machine, peer)
                    >= world.now() - machine.generationStartedAt());
  }

  /** A planned restart of an absent peer, or poor local health, delays its death. */
  private boolean extendsDeadtime(Machine machine, List<Machine> up) {
    long deadtime = world.timing().deadtime().toNanos();
    for (Machine peer : world.others(machine)) {
      long silence = world.verifier().silence(machine, peer);
      if (!up.contains(peer) && silence > deadtime) {
        long limit = Math.max(deadtime, restarts.announcedSilence(peer, world.now() - silence));
        if (silence < limit * healthFactor(machine)) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * In a pair, the fence delay includes the time that the peer needs to declare this node dead. A
   * planned restart of either node extends that time.
   */
  private boolean delaysFencingForRestart(Machine machine) {
    if (world.clusterSetup().isMultiNode()
        || world.fences().filter(it -> it.delay() > 0).isEmpty()) {
      return false;
    }
    long silence = world.verifier().silence(machine, world.other(machine));
    long deadtime = world.timing().deadtime().toNanos();
    long lastContact = world.now() - silence - deadtime;
    long waited = world.verifier().reception().apparentSilence(machine, world.other(machine));
    return silence > deadtime
        && world.machines().stream()
            .anyMatch(it -> waited < 3 * restarts.announcedSilence(it, lastContact));
  }

  private double healthFactor(Machine machine) {
    return 1 + world.verifier().heartbeats().advertisedHealthScore(machine) / 2.0;
  }

  /**
   * The fence delay of a pair, unless the outage has used it up. It is at most three delays, or
   * five after a local fault. Both count from when a peer with the worst local health, which
   * triples deadtime, would declare this node dead.
   */
  Set<Exemption> findFenceDelay(List<Machine> up, long usedNanos) {
    long delay = world.fences().map(SimulatedFences::delay).orElse(0L);
    if (world.machines().size() != 2 || delay == 0) {
      return Set.of();
    }
    long deadtime = world.timing().deadtime().toNanos();
    List<Machine> waiting =
        up.stream()
            .filter(it -> world.verifier().reception().sinceAlive(it, world.other(it)) >= deadtime)
            .toList();
    if (!waiting.isEmpty() && usedNanos < 3 * delay + 2 * deadtime) {
      return Set.of(FENCE_DELAY);
    }
    return usedNanos < 5 * delay + 2 * deadtime
            && waiting.stream().anyMatch(this::hasSeenLocalFault)
        ? Set.of(FENCE_DELAY_AFTER_LOCAL_FAULT)
        : Set.of();
  }

  /** In a pair, the symptoms are a stall, and the silence of the peer together with ping nodes. */
  private boolean hasSeenLocalFault(Machine machine) {
    boolean possible =
        world.verifier().history().wasUnresponsive(machine, machine.startedAt() + 1, world.now())
            || !world.pings().names().isEmpty()
            || world.tiebreaker().isConfigured();
    return possible
        && world
            .verifier()
            .heartbeats()
            .hasUnacknowledgedHealthScore(machine, world.other(machine));
  }

  /**
   * A failed start is retried if no other node can take the group, or a part of it runs.
   *
   * @param online the owners that may take the group
   */
  private boolean awaitsStartRetry(Ties ties, List<Machine> owners, List<Machine> online) {
    long remembered = HealthReport.FAILED_START_TIMEOUT.toNanos();
    boolean failedEverywhere =
        online.stream()
            .filter(it -> mayBePrimary(it, ties.group()))
            .allMatch(it -> ties.includeAny(failedWithin(it, Verb.START, remembered)));
    return owners.stream()
        .filter(it -> ties.includeAny(failedWithin(it, Verb.START, RETRY)))
        .anyMatch(it -> failedEverywhere || it.scripts().runsAny(ties.group().name()));
  }

  private boolean mayBePrimary(Machine machine, Group group) {
    return world.databaseOf(group).stream()
        .allMatch(it -> it.database().mayBePrimary(machine.name()));
  }

  /**
   * A node that is cut off still answers for an address until the resources to its right have
   * stopped, and no other node takes an address that is in use.
   */
  private boolean isStoppingBeforeAddress(Ties ties, Machine machine) {
    Group group = ties.group();
    boolean working =
        machine.scripts().runsScriptOf(group.name())
            || ties.includeAny(machine.scripts().groupsInTransition())
            || ties.includeAny(failedWithin(machine, Verb.STOP, RETRY));
    return working
        && IntStream.range(0, group.resources().size())
            .mapToObj(index -> new ResourceSlot(group, index))
            .filter(slot -> slot.isAddress() && machine.scripts().runs(slot))
            .anyMatch(slot -> world.verifier().history().isStoppingResource(machine, slot));
  }

  /** The groups for which a script with this verb has failed on the machine within that time. */
  private List<GroupName> failedWithin(Machine machine, Verb verb, long nanos) {
    return machine.scripts().groupsFailedSince(verb, world.now() - nanos);
  }

  /** Whether the machine may take every group that must have the same owner as this one. */
  private boolean isUpToDateFor(Group group, Machine machine) {
    List<Group> lines =
        world.machines().size() == 2
            ? TiedLines.movingTogether(world, group)
            : TiedLines.sharingResources(world.groups(), group);
    return lines.stream().allMatch(it -> world.changes().hasNewestDefinition(machine, it));
  }

  /** Whether the machine advertises no failure for the groups, and has not failed to start one. */
  private boolean isHealthyFor(Ties ties, Machine machine) {
    long remembered = HealthReport.FAILED_START_TIMEOUT.toNanos();
    return !ties.includeAny(failedWithin(machine, Verb.START, remembered))
        && world
            .verifier()
            .heartbeats()
            .findSent(machine)
            .map(it -> it.health().penalty())
            .filter(it ->
                ties.moving().stream()
                    .allMatch(name -> it.penaltyFor(name) < HealthPenalty.UNHEALTHY))
            .isPresent();
  }

  /**
   * A crashed service is restarted after {@code fall} failed checks; later if it keeps crashing and
   * its group cannot move. The checks can fail only once its status script works and is truthful,
   * and on a node without peers only once its interface is healthy.
   */
  private boolean awaitsMonitor(Group group, Machine machine, boolean canMove, boolean alone) {
    for (Monitor monitor : world.checks().rules().monitors()) {
      boolean exhausted = machine.scripts().crashCount(group.name()) > monitor.restarts();
      long wait =
          monitor.interval().toNanos() * monitor.fall() + ((exhausted && !canMove) ? RETRY : 0);
      long since = world.now() - wait;
      boolean undetectable =
          world.hadUnreliableStatusSince(group.name(), since)
              || machine.scripts().hasFailedStatusSince(group.name(), since)
              || (alone && world.checks().wasInterfaceRecoveringSince(machine, group, since));
      long crashedSince = undetectable ? 0 : since;
      if (monitor.group().equals(group.name())
          && machine.scripts().hasCrashedSince(group.name(), crashedSince)) {
        return true;
      }
    }
    return false;
  }
}
