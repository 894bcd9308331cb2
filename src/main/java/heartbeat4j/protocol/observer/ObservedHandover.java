package heartbeat4j.protocol.observer;

import heartbeat4j.protocol.heartbeat3.Standby;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Body.AskResources.Step;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Follows the message exchange of a handover between two observed nodes; only one runs at a time.
 * While it lasts, no owner is expected for the groups that it moves.
 *
 * <pre>
 * none --me--> asked --other--> agreed --releaser's done--> released --taker's done--> none
 *                |                 +---------both stable again, or a node ended----->--+
 *                +--no answer within 10 s------------------------------------------->--+
 * </pre>
 */
final class ObservedHandover {
  /** How a handover ended. */
  enum End {
    COMPLETED,
    UNANSWERED,
    ABORTED
  }

  /** A finished handover. */
  record Ended(NodeName releaser, Holdings scope, End outcome, Duration duration) {}

  /** Slightly above Heartbeat's timeout, which it checks only when a message arrives. */
  private static final Duration ANSWER_LIMIT = Standby.ANSWER_LIMIT.plusSeconds(2);

  private record Running(NodeName releaser, Holdings scope, Moment since, boolean agreed) {}

  private final TreeSet<NodeName> stableAgain = new TreeSet<>();
  private Optional<Running> running = Optional.empty();
  private boolean released;

  boolean movesGroupsOf(NodeName preferred) {
    return running.filter(r -> includesGroupsOf(r.releaser(), r.scope(), preferred)).isPresent();
  }

  static boolean includesGroupsOf(NodeName releaser, Holdings scope, NodeName preferred) {
    return releaser.equals(preferred) ? scope.includesLocal() : scope.includesForeign();
  }

  boolean isIdle() {
    return running.isEmpty();
  }

  /** Processes a message; returns the handover that it ends, if any. */
  Optional<Ended> onMessage(Moment now, NodeName sender, Body.AskResources request) {
    if (request.step() == Step.ME) {
      if (running.isEmpty()) {
        running = Optional.of(new Running(sender, request.scope(), now, /* agreed= */ false));
        stableAgain.clear();
        released = false;
      }
      return Optional.empty();
    }
    if (running.isEmpty()) {
      return Optional.empty();
    }
    Running current = running.get();
    boolean byReleaser = sender.equals(current.releaser());
    return switch (request.step()) {
      case ME -> Optional.empty();
      case OTHER -> {
        stableAgain.clear();
        running =
            Optional.of(
                new Running(
                    current.releaser(),
                    current.scope(),
                    current.since(),
                    current.agreed() || !byReleaser));
        yield Optional.empty();
      }
      case DONE -> {
        if (byReleaser) {
          released = true;
          stableAgain.clear();
          yield Optional.empty();
        }
        yield released ? end(now, End.COMPLETED) : Optional.empty();
      }
      case NOT -> end(now, End.ABORTED);
    };
  }

  /** Records that a node reports a stable state; the handover is over once both have. */
  Optional<Ended> onNodeStable(Moment now, NodeName node, int nodeCount) {
    if (running.isEmpty() || !running.get().agreed()) {
      return Optional.empty();
    }
    stableAgain.add(node);
    return stableAgain.size() == nodeCount
        ? end(now, released ? End.COMPLETED : End.ABORTED)
        : Optional.empty();
  }

  /** Ends the handover because a node has stopped or restarted. */
  Optional<Ended> abort(Moment now) {
    return end(now, End.ABORTED);
  }

  Optional<Ended> onTimePassed(Moment now) {
    return now.hasReached(wakeAt())
        ? end(now, running.get().agreed() ? End.ABORTED : End.UNANSWERED)
        : Optional.empty();
  }

  private Optional<Ended> end(Moment now, End outcome) {
    Optional<Ended> ended =
        running.map(r -> new Ended(r.releaser(), r.scope(), outcome, now.since(r.since())));
    running = Optional.empty();
    return ended;
  }

  Moment wakeAt() {
    return running
        .map(r -> r.since().plus(r.agreed() ? Standby.STEP_LIMIT : ANSWER_LIMIT))
        .orElse(Moment.NEVER);
  }

  String describe() {
    return running
        .map(r -> r.releaser() + " hands over [" + r.scope().word() + "]")
        .orElse("no hand-over");
  }
}
