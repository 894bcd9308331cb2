package heartbeat4j.protocol.model.step;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.status.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Collects the actions of one step in order, and the recent decisions with their reasons. */
public final class Outbox {
  /** Beyond this limit the oldest decision is dropped. */
  static final int DECISIONS_MAX = 50;

  private final List<Action> actions = new ArrayList<>();
  private final Deque<Status.Decision> decisions = new ArrayDeque<>();
  private final List<StateChange> changes = new ArrayList<>();
  private Moment now = new Moment(0);

  public void beginStep(Moment moment) {
    now = moment;
    changes.clear();
  }

  /** The time of the present step. */
  public Moment now() {
    return now;
  }

  public void add(Action action) {
    actions.add(action);
  }

  /** Adds an action ahead of any exit or rejoin that this step has already queued. */
  public void addBeforeExitOrRejoin(Action action) {
    int end = 0;
    while (end < actions.size() && !endsGeneration(actions.get(end))) {
      end++;
    }
    actions.add(end, action);
  }

  private static boolean endsGeneration(Action action) {
    return action instanceof Action.Exit
        || action instanceof Action.LeaveRunning
        || action instanceof Action.Rejoin;
  }

  /** Logs a message that is not a decision. */
  public void log(Notice.Level level, String line) {
    add(new Action.Announce(new Notice(level, line, "")));
  }

  /** Logs a decision and keeps it, with its reason, for {@code ha status}. */
  public void logDecision(Notice.Level level, String line, String reason) {
    logAndKeep(level, new Status.Decision(now, line, reason, Optional.empty()));
  }

  /** Logs a decision in Heartbeat's wording; {@code ha explain} shows the plain line instead. */
  public void logDecision(Notice.Level level, String line, String reason, String plainLine) {
    logDecision(level, line, reason, plainLine, reason);
  }

  /** The same, for a decision whose reason has Heartbeat's wording too. */
  public void logDecision(
      Notice.Level level, String line, String reason, String plainLine, String plainReason) {
    Status.Wording plain = new Status.Wording(plainLine, plainReason);
    logAndKeep(level, new Status.Decision(now, line, reason, Optional.of(plain)));
  }

  private void logAndKeep(Notice.Level level, Status.Decision decision) {
    add(new Action.Announce(new Notice(level, decision.what(), decision.reason())));
    if (decisions.size() == DECISIONS_MAX) {
      decisions.removeFirst();
    }
    decisions.addLast(decision);
  }

  /** Notes a change for the history. */
  public void recordStateChange(StateChange change) {
    changes.add(change);
  }

  /** The changes of the last step. */
  public List<StateChange> lastStepChanges() {
    return changes.isEmpty() ? List.of() : List.copyOf(changes);
  }

  /** Whether the last action ends the process, so that no other may follow. */
  public boolean isProcessEnding() {
    return !actions.isEmpty()
        && (actions.getLast() instanceof Action.Exit
            || actions.getLast() instanceof Action.LeaveRunning);
  }

  /** A view of the actions of this step so far. */
  public List<Action> pendingActions() {
    return Collections.unmodifiableList(actions);
  }

  public List<Action> drainActions() {
    List<Action> drained = List.copyOf(actions);
    actions.clear();
    return drained;
  }

  public List<Status.Decision> recentDecisions() {
    return List.copyOf(decisions);
  }
}
