package heartbeat4j.live.replication;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.fail;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.replication.ForgottenMistakes.Made;
import heartbeat4j.live.replication.StatusWatch.Warning;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Follows the next steps that the status names, and gives the cluster no other help. */
final class Operator {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** The cluster gets this long before a dead node is booted, or a problem counts as lasting. */
  private static final Duration TRANSITION_TIME = Duration.ofSeconds(20);

  /** Longer than the interval of the cluster's slowest check, so that a warning is not stale. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(50);

  /** After the last helpful step; a failed start is retried after a minute. Then the test fails. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(150);

  /** For one goal; beyond it, the advice is circular and the test fails. */
  private static final int STEPS_MAX = 30;

  /** For one goal; a command that has not helped by then is no longer run. */
  private static final int COMMAND_RUNS_MAX = 3;

  private record CommandRuns(int count, long lastNanos) {}

  private final DatabaseLab cluster;
  private final StatusWatch status;
  private final ForgottenMistakes mistakes;
  private final RandomFaults faults;
  private final FaultJournal journal;
  private final Map<NamedCommand, CommandRuns> commands = new HashMap<>();

  Operator(
      DatabaseLab cluster,
      StatusWatch status,
      ForgottenMistakes mistakes,
      RandomFaults faults,
      FaultJournal journal) {
    this.cluster = cluster;
    this.status = status;
    this.mistakes = mistakes;
    this.faults = faults;
    this.journal = journal;
  }

  /** Follows the status until there is no obstacle to the goal; fails if no step helps. */
  void followStatusUntil(String goal, Supplier<Optional<String>> obstacle)
      throws InterruptedException {
    commands.clear();
    Set<String> previousKeys = Set.of();
    long lastStepNanos = System.nanoTime();
    int steps = 0;
    for (Optional<String> found = obstacle.get(); found.isPresent(); found = obstacle.get()) {
      Duration waited = since(lastStepNanos);
      if (waited.compareTo(WAIT_MAX) > 0 || steps > STEPS_MAX) {
        fail("the status names no next step after which %s: %s".formatted(goal, found.get()));
      }
      List<Warning> warnings = status.read().warnings();
      // A warning that appears only once belongs to a transition.
      Set<String> seenBefore = previousKeys;
      if (follow(warnings.stream().filter(it -> seenBefore.contains(it.key())).toList(), waited)) {
        lastStepNanos = System.nanoTime();
        steps++;
      }
      previousKeys = warnings.stream().map(Warning::key).collect(toSet());
      Thread.sleep(POLL_INTERVAL);
    }
  }

  /** Takes at most one step, the most specific one; false if it has taken none. */
  private boolean follow(List<Warning> warnings, Duration waited) throws InterruptedException {
    boolean lasts = waited.compareTo(TRANSITION_TIME) > 0;
    for (Warning warning : warnings) {
      boolean repaired =
          needsManualWork(warning) && undoOne(warning, "repairing", it -> isDescribed(it, warning));
      boolean early = warning.problem().nextStep().contains("if it lasts") && !lasts;
      boolean ran = !early && runNamedCommand(warning, repaired);
      if (repaired || ran) {
        return true;
      }
    }
    if (lasts && warnings.stream().anyMatch(this::bootNamedHost)) {
      return true;
    }
    return waited.compareTo(CHECK_INTERVAL) > 0
        && warnings.stream().filter(Operator::needsManualWork).anyMatch(this::searchNamedHost);
  }

  /** A repair by hand would hide that a command has no effect. */
  private static boolean needsManualWork(Warning warning) {
    return !NamedCommand.suffices(warning.problem().nextStep());
  }

  private static boolean isDescribed(Made made, Warning warning) {
    return made.mistake().isDescribedBy(warning.sentences())
        && (made.mistake().affectsOtherNodes() || names(warning.sentences(), made.host()));
  }

  private static boolean names(String text, LabHost host) {
    return Pattern.compile("\\b(%s|%s)\\b".formatted(host.name(), Pattern.quote(host.address())))
        .matcher(text)
        .find();
  }

  private boolean undoOne(Warning warning, String verb, Predicate<Made> condition) {
    for (Made made : mistakes.find(condition).reversed()) {
      if (mistakes.undo(made)) {
        journal.note("    by %s: %s".formatted(verb, warning.problem().nextStep()));
        return true;
      }
    }
    return false;
  }

  private boolean runNamedCommand(Warning warning, boolean repaired) throws InterruptedException {
    Optional<NamedCommand> named = NamedCommand.in(warning.problem().nextStep());
    if (named.isEmpty()) {
      return false;
    }
    NamedCommand command = named.get();
    LabHost host = command.node().map(cluster.lab::host).orElse(warning.reporter());
    if (host.power().equals("off") || !(repaired || isDue(command))) {
      return false;
    }
    Shell.Output output = host.run("sh", "-c", command.text());
    commands.merge(
        command,
        new CommandRuns(1, System.nanoTime()),
        (before, now) -> new CommandRuns(before.count + 1, now.lastNanos));
    String result =
        "%s# %s\nexit code %d: %s"
            .formatted(host.name(), command.text(), output.exit(), output.line());
    journal.note("  next step: " + result);
    if (output.exit() != 0) {
      assertFalse(persists(warning), "the next step fails: " + warning.sentences() + "\n" + result);
    }
    return commands.get(command).count == 1 || repaired;
  }

  private boolean isDue(NamedCommand command) {
    CommandRuns runs = commands.get(command);
    return runs == null
        || (runs.count < COMMAND_RUNS_MAX && since(runs.lastNanos).compareTo(CHECK_INTERVAL) > 0);
  }

  /** False if the state has changed, which excuses the failure of a command. */
  private boolean persists(Warning warning) throws InterruptedException {
    Thread.sleep(SharedDatabaseLab.REACTION_TIME);
    return status.read().warnings().stream().anyMatch(it -> it.key().equals(warning.key()));
  }

  private boolean bootNamedHost(Warning warning) {
    String nextStep = warning.problem().nextStep();
    boolean named =
        (nextStep.contains("start ") || nextStep.contains("power"))
            && cluster.lab.hosts().stream()
                .anyMatch(it -> it.power().equals("off") && names(nextStep, it));
    if (named) {
      journal.note("  next step: " + nextStep);
      faults.repairAll();
    }
    return named;
  }

  /** For a step such as "check the log on bob", which leaves finding the cause to the operator. */
  private boolean searchNamedHost(Warning warning) {
    List<Made> suspects = mistakes.find(it -> names(warning.problem().nextStep(), it.host()));
    boolean undone = false;
    for (Made made : suspects) {
      undone |= undoOne(warning, "searching, because no cause is named", made::equals);
    }
    return undone;
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }
}
