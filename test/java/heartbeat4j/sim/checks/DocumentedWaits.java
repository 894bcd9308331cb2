package heartbeat4j.sim.checks;

import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.resources.GroupRunner;
import heartbeat4j.sim.faults.RestartChaos;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The waits that the manual adds to the liveness bound. Each applies only while its cause is
 * present on the simulated hosts. Only the local health score and flap damping are taken from a
 * daemon.
 */
final class DocumentedWaits {
  private static final long RETRY = GroupRunner.RETRY.toNanos();

  private final World world;
  private final RestartChaos restarts;

  DocumentedWaits(World world, RestartChaos restarts) {
    this.restarts = restarts;
    this.world = world;
  }

  /**
   * Whether the group may be down now without counting against the bound.
   *
   * @param up the machines that run a daemon and reach each other
   */
  boolean anyApplies(Group group, List<Machine> up) {
    List<Machine> owners = world.eligibleOwners(group).stream().filter(up::contains).toList();
    return up.stream().anyMatch(it -> it.scripts().mayDelay(group.name()))
        || world.fences().filter(it -> it.isInProgress(up)).isPresent()
        || up.stream().anyMatch(it -> !it.admin().activeSettings().isEmpty())
        || owners.stream().allMatch(this::awaitsInitdead)
        || (needsEveryVote() && up.stream().anyMatch(this::awaitsInitdead))
        || up.stream().anyMatch(it -> extendsDeadtime(it, up))
        || up.stream().anyMatch(this::delaysFencingForRestart)
        || awaitsStartRetry(group, owners)
        || owners.stream().anyMatch(world.checks()::awaitsRequiredCheck)
        || up.stream().anyMatch(it -> failedWithin(it, Verb.STOP, RETRY))
        || world.machines().stream().anyMatch(it -> isStoppingBeforeAddress(group, it))
        || owners.stream().anyMatch(it -> awaitsMonitor(group, it));
  }

  /** Such a daemon does not vote before it has fenced the silent node itself. */
  private boolean needsEveryVote() {
    return world.fences().isPresent() && !world.clusterSetup().quorum();
  }

  /** A starting daemon takes nothing while it has yet to receive heartbeats from some peer. */
  private boolean awaitsInitdead(Machine machine) {
    return world.now() < machine.initdeadEnd()
        && world.others(machine).stream()
            .anyMatch(
                peer ->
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
        // The factor is at most 3; testing that first avoids most status calls.
        if (silence < 3 * limit && silence < limit * healthFactor(machine)) {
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

  private static double healthFactor(Machine machine) {
    return 1 + machine.status().orElseThrow().condition().health() / 2.0;
  }

  /**
   * A failed start is retried if no other node can take the group, a part of it runs, or flap
   * damping holds it.
   */
  private boolean awaitsStartRetry(Group group, List<Machine> owners) {
    long remembered = HealthReport.FAILED_START_TIMEOUT.toNanos();
    boolean failedEverywhere =
        owners.stream().allMatch(it -> failedWithin(it, Verb.START, remembered));
    return owners.stream()
        .filter(it -> failedWithin(it, Verb.START, RETRY))
        .anyMatch(
            it ->
                failedEverywhere || it.scripts().runsAny(group.name()) || isFlapDamped(group, it));
  }

  private static boolean isFlapDamped(Group group, Machine machine) {
    return machine.status().orElseThrow().groups().stream()
        .filter(it -> it.name().equals(group.name()))
        .flatMap(it -> it.ownership().stream())
        .anyMatch(Status.Ownership::damped);
  }

  /**
   * A node that is cut off still answers for an address until the resources to its right have
   * stopped, and no other node takes an address that is in use.
   */
  private boolean isStoppingBeforeAddress(Group group, Machine machine) {
    return IntStream.range(0, group.resources().size())
        .mapToObj(index -> new ResourceSlot(group, index))
        .filter(slot -> slot.isAddress() && machine.scripts().runs(slot))
        .anyMatch(
            slot ->
                (machine.scripts().mayDelay(group.name())
                        || failedWithin(machine, Verb.STOP, RETRY))
                    && world.verifier().history().isStoppingResource(machine, slot));
  }

  private boolean failedWithin(Machine machine, Verb verb, long nanos) {
    return machine.scripts().hasFailedSince(verb, world.now() - nanos);
  }

  /**
   * A crashed service is restarted after {@code fall} failed checks; later if it keeps crashing.
   * The checks can fail only once its status script works and is truthful.
   */
  private boolean awaitsMonitor(Group group, Machine machine) {
    for (Monitor monitor : world.checks().rules().monitors()) {
      boolean exhausted = machine.scripts().crashCount(group.name()) > monitor.restarts();
      long wait = monitor.interval().toNanos() * monitor.fall() + (exhausted ? RETRY : 0);
      long since = world.now() - wait;
      boolean undetectable =
          world.hadUnreliableStatusSince(group.name(), since)
              || machine.scripts().hasFailedStatusSince(group.name(), since);
      long crashedSince = undetectable ? 0 : since;
      if (monitor.group().equals(group.name())
          && machine.scripts().hasCrashedSince(group.name(), crashedSince)) {
        return true;
      }
    }
    return false;
  }
}
