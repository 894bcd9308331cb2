package heartbeat4j.daemon.health;

import heartbeat4j.config.model.HealthConfig.Notify;
import heartbeat4j.linux.process.OperatorCommands;
import heartbeat4j.linux.process.OperatorCommands.Command;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.status.NotifyStatus;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Runs the notify commands when this node's role for a group changes: in sequence within a group,
 * in parallel across groups. Only the daemon's shutdown waits for them, to deliver STOP.
 */
final class NotifyRunner implements AutoCloseable {
  /**
   * How long shutdown waits for running commands. They are then killed, and the remaining
   * notifications get the same time again.
   */
  static final Duration STOP_MAX = Duration.ofSeconds(10);

  private static final Duration POLL = Duration.ofMillis(20);

  private final OperatorCommands commands;
  private final Consumer<Notice> log;
  private final Duration stopMax;
  private final AtomicReference<Config> config =
      new AtomicReference<>(new Config(List.of(), Map.of(), Map.of()));
  private final AtomicLong sequence = new AtomicLong();
  // One entry for each group of haresources.
  private final Map<GroupName, AtomicReference<NotificationState>> states =
      new ConcurrentHashMap<>();
  private final Map<GroupName, LastRun> lastRuns = new ConcurrentHashMap<>();

  /** An entry is used only by the thread that currently runs its group's commands. */
  private final Map<GroupName, Delivery> deliveries = new ConcurrentHashMap<>();

  /** The last notification of a group, and the lines that have been run for it. */
  private record Delivery(long serial, long sequence, List<Notify> notified) {
    /** A line whose timeout or groups were edited is still the same command. */
    boolean includesCommand(Notify notify) {
      return notified.stream()
          .anyMatch(it ->
              it.role().equals(notify.role())
                  && it.command().equals(notify.command())
                  && it.user().equals(notify.user()));
    }
  }

  /**
   * The notify configuration.
   *
   * @param environment of all commands
   * @param priorities by group, a number such as keepalived's scripts expect
   */
  record Config(
      List<Notify> notifies, Map<String, String> environment, Map<GroupName, Integer> priorities) {}

  /**
   * The last command of a group.
   *
   * @param outcome how it ended; empty while it runs
   */
  record LastRun(Role role, String command, String outcome, boolean failed, long endedNanos) {}

  NotifyRunner(OperatorCommands commands, Consumer<Notice> log, Duration stopMax) {
    this.commands = commands;
    this.log = log;
    this.stopMax = stopMax;
  }

  /** Replaces the configuration; added commands get the current role of each group. */
  void configure(Config changed) {
    if (config.getAndSet(changed).notifies().equals(changed.notifies())) {
      return;
    }
    // Groups that have left haresources have no priority.
    for (GroupName group : changed.priorities().keySet()) {
      AtomicReference<NotificationState> state = states.get(group);
      if (state != null && state.get().currentRole().isPresent()) {
        NotificationState before = state.getAndUpdate(NotificationState::afterReload);
        if (!before.busy()) {
          startDelivery(state, before.reported().orElseThrow());
        }
      }
    }
  }

  /** Returns at once. */
  void queueRoleChange(Action.NotifyRole change) {
    AtomicReference<NotificationState> state =
        states.computeIfAbsent(change.group(), _ -> new AtomicReference<>(NotificationState.NONE));
    if (!state.getAndUpdate(current -> current.withRoleChange(change)).busy()) {
      startDelivery(state, change);
    }
  }

  private void startDelivery(AtomicReference<NotificationState> state, Action.NotifyRole change) {
    if (matchingCommands(config.get().notifies(), change).isEmpty()) {
      // Nothing is run, and a takeover of hundreds of groups needs no thread for each.
      deliverQueued(state);
    } else {
      Threads.start("notify " + change.group(), Threads.restarting(() -> deliverQueued(state)));
    }
  }

  private void deliverQueued(AtomicReference<NotificationState> state) {
    try {
      for (NotificationState current = state.updateAndGet(NotificationState::afterDelivery);
          current.busy();
          current = state.updateAndGet(NotificationState::afterDelivery)) {
        if (current.reported().isPresent()) {
          runCommandsForRole(current.reported().get(), current.previousRole(), current.serial());
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void runCommandsForRole(Action.NotifyRole change, Optional<Role> before, long serial)
      throws InterruptedException {
    Config current = config.get();
    Delivery earlier = deliveries.get(change.group());
    // Only a reload delivers the same notification twice.
    boolean catchUp = earlier != null && earlier.serial() == serial;
    long number = catchUp ? earlier.sequence() : sequence.incrementAndGet();
    List<Notify> matching = matchingCommands(current.notifies(), change);
    deliveries.put(change.group(), new Delivery(serial, number, matching));
    int priority = current.priorities().getOrDefault(change.group(), 0);
    Map<String, String> environment = new LinkedHashMap<>(current.environment());
    environment.put("HA_GROUP", change.group().text());
    environment.put("HA_ROLE", change.role().name());
    environment.put("HA_OLD_ROLE", catchUp ? "" : before.map(Role::name).orElse(""));
    environment.put("HA_REASON", ScriptText.reveal(change.reason()));
    environment.put("HA_SEQUENCE", Long.toString(number));
    for (Notify notify : matching) {
      if (catchUp && earlier.includesCommand(notify)) {
        continue;
      }
      List<String> extraArguments =
          notify.role().isPresent() ? List.of() : keepalivedArguments(change, priority);
      runCommand(notify, change, extraArguments, environment);
    }
  }

  /** The commands for this role, then those for all roles, each in ha.cf order. */
  private static List<Notify> matchingCommands(List<Notify> notifies, Action.NotifyRole change) {
    List<Notify> specific = new ArrayList<>();
    List<Notify> general = new ArrayList<>();
    for (Notify notify : notifies) {
      if (notify.group().map(change.group()::equals).orElse(true)) {
        if (notify.role().isEmpty()) {
          general.add(notify);
        } else if (notify.role().get() == change.role()) {
          specific.add(notify);
        }
      }
    }
    specific.addAll(general);
    return specific;
  }

  /** The arguments that keepalived appends to a command for all roles. */
  private static List<String> keepalivedArguments(Action.NotifyRole change, int priority) {
    return List.of(
        "INSTANCE", change.group().text(), change.role().name(), Integer.toString(priority));
  }

  private void runCommand(
      Notify notify,
      Action.NotifyRole change,
      List<String> extraArguments,
      Map<String, String> environment)
      throws InterruptedException {
    String shown = ScriptText.markArguments(notify.command());
    String description = "%s (%s is %s)".formatted(shown, change.group(), change.role());
    log.accept(new Notice(Notice.Level.INFO, "Running " + description, change.reason()));
    lastRuns.put(change.group(), new LastRun(change.role(), notify.command(), "", false, 0));
    Command command = new Command(notify.command(), notify.user());
    ScriptResult result = commands.run(command, extraArguments, environment, notify.timeout());
    String detail = OperatorCommands.describeResult(result);
    if (!result.succeeded()) {
      result.errorNotices(shown).forEach(log);
      log.accept(new Notice(Notice.Level.WARN, description + " failed", detail));
    }
    lastRuns.put(
        change.group(),
        new LastRun(
            change.role(),
            notify.command(),
            detail.isEmpty() ? "exit code 0" : detail,
            !result.succeeded(),
            System.nanoTime()));
  }

  /** The last command run for that group, unless a reload has removed that command. */
  Optional<NotifyStatus> lastStatus(GroupName group) {
    return Optional.ofNullable(lastRuns.get(group))
        .filter(lastRun ->
            config.get().notifies().stream().anyMatch(it -> it.command().equals(lastRun.command())))
        .map(lastRun -> toNotifyStatus(group, lastRun));
  }

  private static NotifyStatus toNotifyStatus(GroupName group, LastRun lastRun) {
    boolean running = lastRun.outcome().isEmpty();
    long ageMillis = (System.nanoTime() - lastRun.endedNanos()) / 1_000_000;
    return new NotifyStatus(
        group.text(),
        lastRun.role().name(),
        ScriptText.markArguments(lastRun.command()),
        lastRun.outcome(),
        lastRun.failed(),
        running ? OptionalLong.empty() : OptionalLong.of(ageMillis));
  }

  /** Returns when the STOP notifications have finished or timed out. */
  @Override
  public void close() {
    try {
      if (!awaitStopNotifications()) {
        log.accept(timeoutNotice("killing them"));
        commands.killAll();
        if (!awaitStopNotifications()) {
          log.accept(timeoutNotice("skipping the remaining ones"));
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    commands.close();
  }

  private Notice timeoutNotice(String consequence) {
    String line = "notify commands timed out after %d s during shutdown; %s";
    return new Notice(Notice.Level.WARN, line.formatted(stopMax.toSeconds(), consequence), "");
  }

  private boolean awaitStopNotifications() throws InterruptedException {
    long start = System.nanoTime();
    while (states.values().stream().anyMatch(state -> state.get().isStopPending())) {
      if (System.nanoTime() - start >= stopMax.toNanos()) {
        return false;
      }
      Thread.sleep(POLL);
    }
    return true;
  }
}
