package heartbeat4j.live.replication;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.replication.RandomFaults.Kind;
import heartbeat4j.live.replication.RoutineWork.Task;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** Draws and takes the next step: a mistake, a routine task or a fault. */
final class RandomSteps {
  /** Each leaves a majority, and heals without a command. */
  private static final List<Kind> FAULTS =
      List.of(
          Kind.POWER_CUT,
          Kind.FROZEN_HOST,
          Kind.KILLED_DAEMON,
          Kind.KILLED_SERVER,
          Kind.KILLED_POSTMASTER,
          Kind.FULL_PARTITION,
          Kind.BLOCKED_REPLICATION,
          Kind.RESTART);

  private static final int MISTAKE_PERCENT = 55;
  private static final int TASK_PERCENT = 30;

  /** Beyond the takeover time, so that a repair can hit any step of a failover. */
  private static final int FAULT_MILLIS_MAX = 6_000;

  /** For one step; beyond it, the test fails. */
  private static final int DRAWS_MAX = 100;

  private final DatabaseLab cluster;
  private final Random random;
  private final ForgottenMistakes mistakes;
  private final RoutineWork work;
  private final RandomFaults faults;

  /** The names of the mistakes and tasks that are never drawn. */
  private final Set<String> omitted;

  RandomSteps(
      DatabaseLab cluster,
      Random random,
      ForgottenMistakes mistakes,
      RoutineWork work,
      RandomFaults faults,
      Set<String> omitted) {
    this.cluster = cluster;
    this.random = random;
    this.mistakes = mistakes;
    this.work = work;
    this.faults = faults;
    this.omitted = omitted;
  }

  /** Needs all hosts to be on, and may leave one off. Returns a description of the step. */
  String takeOne() throws InterruptedException {
    for (int draw = 0; draw < DRAWS_MAX; draw++) {
      int percent = random.nextInt(100);
      if (percent >= MISTAKE_PERCENT + TASK_PERCENT) {
        return injectFault();
      }
      Optional<String> taken = percent < MISTAKE_PERCENT ? makeMistake() : performTask();
      if (taken.isPresent()) {
        return taken.get();
      }
    }
    throw new AssertionError("no step is possible");
  }

  private String injectFault() throws InterruptedException {
    Kind kind = faults.injectOneOf(FAULTS);
    if (kind != Kind.POWER_CUT) {
      Thread.sleep(random.nextInt(FAULT_MILLIS_MAX));
      faults.repairAll();
    }
    return kind.name();
  }

  private Optional<String> makeMistake() {
    Mistake mistake = pick(Mistake.values());
    return pickHost(mistake.target)
        .filter(host -> mistakes.make(mistake, host))
        .map(host -> mistake + " on " + host.name());
  }

  private Optional<String> performTask() {
    Task task = pick(Task.values());
    return pickHost(task.target)
        .filter(host -> work.perform(task, host))
        .map(host -> task + " on " + host.name());
  }

  private <T extends Enum<T>> T pick(T[] values) {
    List<T> choices = Stream.of(values).filter(it -> !omitted.contains(it.name())).toList();
    return choices.get(random.nextInt(choices.size()));
  }

  private Optional<LabHost> pickHost(Mistake.Target target) {
    List<LabHost> hosts = cluster.dataNodes().stream().filter(it -> matches(it, target)).toList();
    return hosts.isEmpty()
        ? Optional.empty()
        : Optional.of(hosts.get(random.nextInt(hosts.size())));
  }

  private static boolean matches(LabHost host, Mistake.Target target) {
    return switch (target) {
      case PRIMARY -> host.holds(DatabaseLab.VIP);
      case REPLICA -> !host.holds(DatabaseLab.VIP);
      case ANY -> true;
      case NONE -> false;
    };
  }
}
