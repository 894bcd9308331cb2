package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.EARLIER_VERSION;
import static heartbeat4j.sim.checks.Exemption.STATUS_IN_MAINTENANCE;
import static heartbeat4j.sim.checks.Exemption.STATUS_OF_COPY_ON_SILENT_NODE;
import static heartbeat4j.sim.checks.Exemption.STATUS_OF_DISABLED_GROUP;
import static heartbeat4j.sim.checks.Exemption.STATUS_OF_NEW_DAEMON;
import static heartbeat4j.sim.checks.Exemption.STATUS_OF_UNMONITORED_SERVICE;
import static heartbeat4j.sim.checks.Exemption.STATUS_WITHOUT_CONTACT;
import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblems;
import heartbeat4j.protocol.model.status.StatusProblems.Verdict;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.SimulatedScripts;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.Verdicts;
import heartbeat4j.sim.world.World;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Compares each node's verdict with what the hosts really run. When a group has not run exactly
 * once for longer than the manual allows, no node may report OK; if all nodes have been in contact
 * with the same files and version, each must report the group as critical. In a settled, healthy
 * cluster no node may report a problem. A service that fails its application check does not count
 * as running.
 *
 * <p>A group is not checked while its status script lies, while the crash of a service without a
 * monitor cannot have been noticed yet, while a node runs Heartbeat 3, or while an operator has
 * disabled it.
 */
public final class VerdictCheck {
  private static final long TRANSITION_MAX = 30 * Time.SECOND;
  private static final long SAMPLE_INTERVAL = 5 * Time.SECOND;
  private static final long UNMONITORED_INTERVAL = 45 * Time.SECOND;
  private static final long PAUSE_AFTER_TIMEOUT = 600 * Time.SECOND;

  private final World world;
  private final Reception reception;
  private final ActivityHistory history;
  private final StrayStorageCheck strayStorage;

  /** Since when each line has not run exactly once. */
  private final Map<Group, Long> wrongSince = new LinkedHashMap<>();

  private record Observation(int machine, Group line) {}

  /** When the only fault of a line was last a second copy that the machine could not notice. */
  private final Map<Observation, Long> unnoticeableAt = new HashMap<>();

  /** When the nodes last had different files, or one of them was absent. */
  private long dividedAt;

  /** When a node was last in maintenance, or had yet to probe after it. */
  private long maintainedAt;

  VerdictCheck(World world, Reception reception, ActivityHistory history) {
    this.world = world;
    this.reception = reception;
    this.history = history;
    this.strayStorage = new StrayStorageCheck(world);
    world.scheduler().schedule(SAMPLE_INTERVAL, this::sample);
  }

  /** Called when a resource starts or stops, so that no recovery falls between two samples. */
  public void resourcesChanged() {
    wrongSince.keySet().retainAll(world.groups());
    wrongSince.keySet().removeIf(this::runsOnce);
  }

  /** Called when a node stores its settings, so that no disabling falls between two samples. */
  public void settingsChanged() {
    wrongSince.keySet().removeIf(this::isDisabled);
  }

  private boolean isDisabled(Group line) {
    return world.machines().stream().anyMatch(it -> world.verifier().admin().isDisabled(it, line));
  }

  private boolean runsOnce(Group line) {
    return runsOnceOn(world.machines(), line);
  }

  private static boolean runsOnceOn(List<Machine> machines, Group line) {
    List<SimulatedScripts> hosts = machines.stream().map(Machine::scripts).toList();
    return hosts.stream().anyMatch(it -> it.runsAll(line.name()) && !it.failsApplicationCheck(line))
        && hosts.stream().filter(it -> it.runsAny(line.name())).count() <= 1;
  }

  private void sample() {
    resourcesChanged();
    strayStorage.sample();
    if (!world.machines().stream().allMatch(this::isInStep)) {
      dividedAt = world.now();
    }
    if (world.machines().stream().anyMatch(it -> !it.admin().read().unprobed().isEmpty())) {
      maintainedAt = world.now();
    }
    for (Group line : world.groups()) {
      if (runsOnce(line) || isExempt(line)) {
        wrongSince.remove(line);
        continue;
      }
      world.machines().forEach(machine -> recordUnnoticeableCopy(machine, line));
      if (wrongSince.computeIfAbsent(line, _ -> world.now()) < world.now() - bound(line)) {
        world.machines().forEach(machine -> requireAlarm(machine, line));
      }
    }
    world.scheduler().schedule(SAMPLE_INTERVAL, this::sample);
  }

  private void recordUnnoticeableCopy(Machine machine, Group line) {
    long deadtime = world.timing().deadtime().toNanos();
    List<Machine> inContact =
        world.machines().stream()
            .filter(it -> it.equals(machine) || reception.silence(machine, it) < deadtime)
            .toList();
    if (runsOnceOn(inContact, line)) {
      unnoticeableAt.put(new Observation(machine.index(), line), world.now());
    }
  }

  /** While the node with that copy is still silent, its absence is reason enough for an alarm. */
  private boolean hasBecomeNoticeableSince(Machine machine, Group line, long since) {
    long last = unnoticeableAt.getOrDefault(new Observation(machine.index(), line), Long.MIN_VALUE);
    return last >= since && last < world.now();
  }

  private boolean isInStep(Machine machine) {
    return machine.isResponsive() && machine.groups().equals(world.groups());
  }

  private boolean isExempt(Group line) {
    boolean crashedUnnoticed =
        monitors(line).findAny().isEmpty()
            && world.machines().stream().anyMatch(it -> mayMissCrash(it.scripts(), line.name()));
    boolean heartbeat3 =
        world.machines().stream()
            .anyMatch(
                it -> world.kind(it.index()) == NodeProgram.Kind.HEARTBEAT3 && it.daemonRuns());
    Verifier verifier = world.verifier();
    return verifier.excuse(STATUS_OF_DISABLED_GROUP, isDisabled(line))
        || verifier.excuse(STATUS_OF_UNMONITORED_SERVICE, crashedUnnoticed)
        || verifier.excuse(EARLIER_VERSION, heartbeat3)
        || verifier.excuseUnreliableStatus(line.name());
  }

  /** The check is not due yet, has never seen the service run, or pauses after a timeout. */
  private boolean mayMissCrash(SimulatedScripts host, GroupName group) {
    return host.hasCrashedSince(group, world.now() - UNMONITORED_INTERVAL)
        || host.hasCrashedUnseen(group)
        || (host.hasCrashedSince(group, 0)
            && host.hasFailedStatusSince(group, world.now() - PAUSE_AFTER_TIMEOUT));
  }

  private Stream<Monitor> monitors(Group line) {
    return world.checks().rules().monitors().stream().filter(it -> it.group().equals(line.name()));
  }

  /** The time for a transition, for detecting a failure, and for the report to reach a peer. */
  private long bound(Group line) {
    long detection =
        monitors(line)
            .mapToLong(it -> it.interval().plus(it.timeout()).plus(it.grace()).toNanos())
            .max()
            .orElse(0);
    return TRANSITION_MAX + detection + 2 * world.timing().deadtime().toNanos() + 2 * Time.SECOND;
  }

  private void requireAlarm(Machine machine, Group line) {
    long since = world.now() - bound(line);
    Verifier verifier = world.verifier();
    if (!machine.isResponsive()
        || !machine.groups().contains(line)
        || verifier.excuse(STATUS_OF_NEW_DAEMON, !hasRunSince(machine, since))
        || verifier.excuse(
            STATUS_OF_COPY_ON_SILENT_NODE, hasBecomeNoticeableSince(machine, line, since))) {
      return;
    }
    StatusDocument document = Verdicts.document(machine).orElseThrow();
    StatusProblems problems = StatusProblems.of(document);
    Verdict ofGroup =
        problems.forGroup(document, document.findGroup(line.name().text()).orElseThrow()).verdict();
    require(
        problems.verdict() != Verdict.OK
            && (ofGroup == Verdict.CRITICAL
                || verifier.excuse(STATUS_WITHOUT_CONTACT, !allInContactSince(since))
                || verifier.excuse(STATUS_IN_MAINTENANCE, maintainedAt >= since)),
        "%s reports %s at %s s, but %s has not run exactly once since %s s",
        machine.name(),
        ofGroup,
        Time.text(world.now()),
        line.name(),
        Time.text(wrongSince.get(line)));
  }

  private boolean hasRunSince(Machine machine, long since) {
    return machine.isResponsive()
        && machine.generationStartedAt() < since
        && !history.wasUnresponsive(machine, since, world.now());
  }

  private boolean allInContactSince(long since) {
    return dividedAt < since
        && world.machines().stream()
            .allMatch(one ->
                hasRunSince(one, since)
                    && world.others(one).stream()
                        .noneMatch(other -> reception.hasTimedOutSince(one, other, since)));
  }

  /** Call when all nodes have been in contact for a while: each names exactly the outdated ones. */
  public void requireWarningAboutOutdatedNodes() {
    List<String> outdated =
        world.machines().stream()
            .filter(world.changes()::isOutdated)
            .map(it -> it.name().text())
            .toList();
    for (Machine machine : world.machines()) {
      List<String> reported = List.copyOf(Verdicts.subjectsOf(machine, "node_outdated"));
      require(
          reported.equals(outdated),
          "%s reports %s as outdated at %s s, instead of %s",
          machine.name(),
          reported,
          Time.text(world.now()),
          outdated);
    }
  }

  public boolean isOkOnAnyNode() {
    return world.machines().stream()
        .flatMap(it -> Verdicts.document(it).stream())
        .anyMatch(it -> StatusProblems.of(it).verdict() == Verdict.OK);
  }

  /** Call when all faults have healed and the cluster has settled. */
  public void requireNoAlarm() {
    for (Machine machine : world.machines()) {
      List<StatusProblem> alarms =
          Verdicts.document(machine).stream()
              .flatMap(it -> StatusProblems.of(it).list().stream())
              .filter(it -> !isTrueWarning(it))
              .toList();
      require(
          alarms.isEmpty(),
          "%s reports %s at %s s in a healthy cluster",
          machine.name(),
          alarms,
          Time.text(world.now()));
    }
  }

  /** A node on which the last start of a resource has really failed is not known to be healthy. */
  private boolean isTrueWarning(StatusProblem problem) {
    return problem.code().id().equals("standby_failed")
        && world.machines().stream()
            .anyMatch(it -> it.scripts().hasFailedLastStart(new GroupName(problem.subject())));
  }
}
