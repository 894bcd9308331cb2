package heartbeat4j.tools.admin;

import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.status.AdminView;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.tools.admin.WaitGoals.Goal;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.RequestSender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Polls the daemon's status while a command takes effect, and prints each step of a group. */
public final class ProgressReporter {
  public static final Duration TIMEOUT = Duration.ofMinutes(15);

  /** After this time without a step, a command says what it is waiting for. */
  public static final Duration FIRST_REMINDER = Duration.ofSeconds(2);

  public static final Duration REMINDER_INTERVAL = Duration.ofSeconds(30);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /**
   * How long the cluster must be idle without reaching the goal before the command fails. Until
   * then, the request may still be in flight.
   */
  private static final Duration GRACE = Duration.ofSeconds(5);

  /** How long a former primary is awaited as a replica. The command then succeeds all the same. */
  private static final Duration REPLICA_WAIT_MAX = Duration.ofSeconds(30);

  private static final String UNSETTLED = "the cluster has not settled";

  private final DaemonEndpoint daemon;
  private final Consumer<String> out;
  private final Consumer<String> onError;

  /** Waits for the next poll, and returns the monotonic time in nanoseconds. */
  private final LongSupplier nextPoll;

  private final Map<String, String> printedStates = new TreeMap<>();
  private ExitCode failureCode = ExitCode.FAILURE;

  public ProgressReporter(DaemonEndpoint daemon, Consumer<String> out, Consumer<String> onError) {
    this(daemon, out, onError, ProgressReporter::sleepUntilNextPoll);
  }

  ProgressReporter(
      DaemonEndpoint daemon,
      Consumer<String> out,
      Consumer<String> onError,
      LongSupplier nextPoll) {
    this.daemon = daemon;
    this.out = out;
    this.onError = onError;
    this.nextPoll = nextPoll;
  }

  private static long sleepUntilNextPoll() {
    LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    return System.nanoTime();
  }

  /**
   * Runs a command and waits for its result. A timeout does not undo the command.
   *
   * @param goal derives the goal from the status before the command
   */
  public ExitCode runAndAwaitGoal(
      Supplier<ExitCode> command, Function<StatusDocument, Goal> goal, Duration timeout) {
    Optional<StatusDocument> before = queryStatus();
    if (before.isEmpty()) {
      return failureCode;
    }
    before
        .get()
        .groups()
        .forEach(it -> printedStates.put(it.name(), describeState(before.get(), it)));
    long startNanos = nextPoll.getAsLong();
    ExitCode code = command.get();
    return code == ExitCode.OK
        ? awaitGoal(goal.apply(before.get()), before.get(), startNanos, timeout)
        : code;
  }

  private ExitCode awaitGoal(Goal goal, StatusDocument before, long startNanos, Duration timeout) {
    long firstPollNanos = nextPoll.getAsLong();
    long lastBusyAt = firstPollNanos;
    long remindAt = firstPollNanos + FIRST_REMINDER.toNanos();
    String reason = UNSETTLED;
    for (long now = firstPollNanos;
        now - startNanos < timeout.toNanos();
        now = nextPoll.getAsLong()) {
      Optional<StatusDocument> status = queryStatus();
      if (status.isEmpty()) {
        return failureCode;
      }
      // Print steps only once all peers have confirmed the settings. Before that, a peer's
      // groups would be shown as if it had already acted.
      if (status.get().admin().unconfirmed().isEmpty()
          && printNewSteps(status.get(), now - startNanos)) {
        remindAt = now + FIRST_REMINDER.toNanos();
      }
      Optional<GroupView> pendingGroup = goal.firstPendingGroup(status.get());
      Optional<String> replica = WaitReasons.ofFormerPrimary(before, status.get());
      Optional<String> holder = pendingGroup.flatMap(it -> WaitReasons.heldDisk(status.get(), it));
      boolean awaitsHolder =
          holder.isPresent() && now - firstPollNanos < Group.HOLDER_WAIT.toNanos();
      if (awaitsHolder || isClusterChanging(status.get())) {
        lastBusyAt = now;
      } else if (pendingGroup.isEmpty()) {
        boolean lastPoll = now - startNanos >= timeout.minusSeconds(1).toNanos();
        if (replica.isEmpty() || lastPoll || now - lastBusyAt >= REPLICA_WAIT_MAX.toNanos()) {
          replica.ifPresent(it -> onError.accept("warning: " + it + "; see: ha replica"));
          return ExitCode.OK;
        }
      } else if (now - lastBusyAt >= GRACE.toNanos()) {
        onError.accept(
            "failed: group %1$s is %2$s%3$s; see: ha explain %1$s"
                .formatted(
                    pendingGroup.get().displayName(),
                    describeState(status.get(), pendingGroup.get()),
                    holder.map(it -> "; " + it).orElse("")));
        return ExitCode.FAILURE;
      }
      reason = status.get().labels().applyTo(waitReason(status.get(), pendingGroup, replica));
      if (now - remindAt >= 0) {
        printWithElapsedTime(now - startNanos, "waiting: " + reason);
        remindAt = now + REMINDER_INTERVAL.toNanos();
      }
    }
    onError.accept(
        "timed out after %d s: %s; the operation continues, see: ha status"
            .formatted(timeout.toSeconds(), reason));
    return ExitCode.FAILURE;
  }

  private static String waitReason(
      StatusDocument status, Optional<GroupView> pendingGroup, Optional<String> replica) {
    return pendingGroup
        .flatMap(group -> WaitReasons.describeActivity(status, group))
        .or(() -> pendingGroup.flatMap(group -> WaitReasons.heldDisk(status, group)))
        .or(() -> WaitReasons.of(status))
        .or(() -> pendingGroup.map(it -> "group " + it.name() + " is not in the requested state"))
        .orElse(replica.orElse(UNSETTLED));
  }

  /** Why a move that the daemon has accepted cannot begin yet. */
  Optional<String> moveDelayReason(String group, String node) {
    return WaitReasons.queryStatus(daemon).flatMap(it -> WaitReasons.ofMove(it, group, node));
  }

  /**
   * Polls until all live peers have confirmed the settings or the timeout expires, and returns the
   * last status.
   */
  Optional<StatusDocument> awaitPeerConfirmations(Duration timeout) {
    long startNanos = nextPoll.getAsLong();
    Optional<StatusDocument> status = queryStatus();
    while (status.filter(it -> !it.admin().unconfirmed().isEmpty()).isPresent()
        && nextPoll.getAsLong() - startNanos < timeout.toNanos()) {
      status = queryStatus();
    }
    return status;
  }

  /** Prints the new steps, and returns whether there were any. */
  private boolean printNewSteps(StatusDocument status, long nanos) {
    List<String> lines = new ArrayList<>();
    for (GroupView group : status.groups()) {
      String state = describeState(status, group);
      if (!state.equals(printedStates.put(group.name(), state))) {
        lines.add(group.displayName() + ": " + state);
      }
    }
    Iterator<String> untimed = status.condition().untimedWaits().iterator();
    for (String wait : status.condition().waits()) {
      // A changed countdown is not a new step.
      if (printedStates.put(" " + (untimed.hasNext() ? untimed.next() : wait), "") == null) {
        lines.add(status.labels().applyTo(wait));
      }
    }
    lines.forEach(line -> printWithElapsedTime(nanos, line));
    return !lines.isEmpty();
  }

  private void printWithElapsedTime(long nanos, String line) {
    out.accept(String.format(Locale.ROOT, "%5.1f s  %s", nanos / 1e9, line));
  }

  private static String describeState(StatusDocument status, GroupView group) {
    List<String> states = new ArrayList<>();
    group.cluster().running().forEach(node -> states.add("running on " + node));
    WaitGoals.deadOwners(status, group).forEach(node -> states.add("unknown on " + node));
    status.admin().transitions().stream()
        .filter(it -> it.group().equals(group.name()))
        .forEach(it -> states.add(it.state() + " on " + it.node()));
    return states.isEmpty() ? "stopped" : String.join(", ", states);
  }

  /** Whether the cluster will still change without operator action. */
  private static boolean isClusterChanging(StatusDocument status) {
    AdminView admin = status.admin();
    return admin.probing()
        || !admin.unconfirmed().isEmpty()
        || !admin.transitionsComplete()
        // Heartbeat 3 reports only whether it is settled.
        || (!admin.ignoring().isEmpty() && !status.settled())
        || admin.transitions().stream().anyMatch(it -> isTransitionInProgress(admin, it))
        || status.groups().stream().anyMatch(it -> isAwaitingOwner(status, it));
  }

  private static boolean isTransitionInProgress(AdminView admin, AdminView.Transition transition) {
    OpenEnum<GroupStatus> state = transition.state();
    if (state.is(GroupStatus.STOPPED)) {
      return !admin.unmanaged().contains(transition.group());
    }
    return !state.is(GroupStatus.FAILED) && !state.is(GroupStatus.BLOCKED);
  }

  private static boolean isAwaitingOwner(StatusDocument status, GroupView group) {
    return group.wanted().isPresent()
        && group.ownership().filter(it -> it.owners().isEmpty()).isPresent()
        && status.admin().transitions().stream().noneMatch(it -> it.group().equals(group.name()));
  }

  /** Runs an action that needs the present status, or reports why there is none. */
  ExitCode withStatus(Function<StatusDocument, ExitCode> action) {
    return queryStatus().map(action).orElseGet(() -> failureCode);
  }

  /** Queries the status; reports the error and returns empty on failure. */
  private Optional<StatusDocument> queryStatus() {
    AtomicReference<StatusDocument> document = new AtomicReference<>();
    failureCode =
        RequestSender.handleResult(
            daemon.send(new ControlRequest.Status()),
            answer -> {
              switch (StatusJson.read(String.join("", answer.lines()))) {
                case StatusJson.Read.Valid(StatusDocument it) -> document.set(it);
                case StatusJson.Read.Invalid(String reason) -> onError.accept(reason);
              }
              return ExitCode.FAILURE;
            },
            onError);
    return Optional.ofNullable(document.get());
  }
}
