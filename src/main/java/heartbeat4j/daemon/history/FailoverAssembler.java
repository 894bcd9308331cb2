package heartbeat4j.daemon.history;

import heartbeat4j.protocol.model.step.OwnershipReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Assembles failover timelines from the ordered events of one node or of several. */
final class FailoverAssembler {
  /** An address may be announced this long after its group has started. */
  static final long ANNOUNCE_MILLIS = 1000;

  /** An acquisition that follows a stop by more than this is not part of the same move. */
  private static final long HANDOVER_MILLIS = 60_000;

  /** Further fence attempts and operations are left out of a timeline. */
  private static final int STEPS_MAX = 200;

  private final Consumer<Failover> onCompleted;

  /** By node: how it was declared dead and fenced, since it was last up. */
  private final Map<String, List<TimedEvent>> failures = new HashMap<>();

  /** By group: its last release, and the stops that followed. */
  private final Map<String, List<TimedEvent>> releases = new HashMap<>();

  /** By node and group. */
  private final Map<List<String>, Takeover> takeovers = new LinkedHashMap<>();

  private static final class Takeover {
    final TimedEvent acquired;
    final List<TimedEvent> steps;
    Failover.Result result = Failover.Result.INCOMPLETE;

    Takeover(TimedEvent acquired, List<TimedEvent> earlierSteps) {
      this.acquired = acquired;
      this.steps = new ArrayList<>(earlierSteps);
      steps.add(acquired);
    }

    boolean hasEnded() {
      return result != Failover.Result.INCOMPLETE;
    }

    boolean hasEndedBefore(long millis) {
      return hasEnded() && millis - steps.getLast().millis() > ANNOUNCE_MILLIS;
    }

    Failover toFailover() {
      TimedEvent first = steps.getFirst();
      boolean planned = first.is(EventKind.GROUP_RELEASED);
      return new Failover(
          acquired.event().group(),
          planned ? first.node() : acquired.event().peer(),
          acquired.node(),
          (planned ? first : acquired).event().reason(),
          result,
          Stream.concat(outageStartBeforeFirstStep().stream(), steps.stream()).toList());
    }

    /** The moment at which the service stopped, if that was before the first recorded step. */
    private Optional<TimedEvent> outageStartBeforeFirstStep() {
      TimedEvent first = steps.getFirst();
      if (first.is(EventKind.GROUP_RELEASED) && first.event().millis() == 0) {
        // The group ran until its release; the new owner's view of that is less exact.
        return Optional.empty();
      }
      return steps.stream()
          .filter(it -> it.is(EventKind.GROUP_RELEASED) || it.is(EventKind.GROUP_ACQUIRED))
          .filter(it -> it.event().millis() > 0)
          .map(TimedEvent::outageStart)
          .filter(it -> it.millis() < first.millis())
          .min(Comparator.comparingLong(TimedEvent::millis));
    }
  }

  FailoverAssembler(Consumer<Failover> onCompleted) {
    this.onCompleted = onCompleted;
  }

  /** All failovers among these events, in the order of their acquisitions. */
  static List<Failover> assemble(List<TimedEvent> events) {
    List<Failover> all = new ArrayList<>();
    FailoverAssembler assembler = new FailoverAssembler(all::add);
    events.forEach(assembler::add);
    all.addAll(assembler.openFailovers());
    all.sort(Comparator.comparingLong(Failover::acquiredMillis));
    return all;
  }

  void add(TimedEvent timed) {
    HistoryEvent event = timed.event();
    switch (event.kind()) {
      case NODE_DEAD, FENCE_STARTED, FENCE_FAILED, FENCED ->
          appendBounded(failures.computeIfAbsent(event.peer(), _ -> new ArrayList<>()), timed);
      case NODE_STATUS -> failures.remove(event.peer());
      case DAEMON_STARTED, REJOINING ->
          completeTakeovers(it -> it.acquired.node().equals(timed.node()));
      case GROUP_RELEASED -> {
        completeTakeovers(timed);
        releases.put(event.group(), new ArrayList<>(List.of(timed)));
      }
      case RESOURCE_STOP, GROUP_STOPPED -> onStopStep(timed);
      case GROUP_ACQUIRED -> onAcquired(timed);
      case RESOURCE_START, GROUP_RUNNING, ADDRESS_ANNOUNCED -> onStartStep(timed);
      default -> {}
    }
  }

  private static void appendBounded(List<TimedEvent> steps, TimedEvent step) {
    if (steps.size() >= STEPS_MAX) {
      steps.removeLast();
    }
    steps.add(step);
  }

  private void onStopStep(TimedEvent step) {
    List<TimedEvent> release = releases.get(step.event().group());
    if (release != null && release.getFirst().node().equals(step.node())) {
      appendBounded(release, step);
    }
  }

  private void onAcquired(TimedEvent acquired) {
    completeTakeovers(acquired);
    HistoryEvent event = acquired.event();
    List<TimedEvent> release =
        Optional.ofNullable(releases.remove(event.group()))
            .filter(it -> !it.getFirst().node().equals(acquired.node()))
            .filter(it -> acquired.millis() - it.getLast().millis() < HANDOVER_MILLIS)
            .orElse(List.of());
    if (event.reason().equals(OwnershipReason.NODE_FAILURE.code())) {
      takeovers.put(
          nodeAndGroupKey(acquired), new Takeover(acquired, detectionAndFencingSteps(acquired)));
    } else if (!event.reason().equals(OwnershipReason.ALREADY_RUNNING.code())) {
      takeovers.put(nodeAndGroupKey(acquired), new Takeover(acquired, release));
    }
  }

  /** The detection by the new owner, and the fencing by any node. */
  private List<TimedEvent> detectionAndFencingSteps(TimedEvent acquired) {
    List<TimedEvent> steps = new ArrayList<>();
    for (TimedEvent step : failures.getOrDefault(acquired.event().peer(), List.of())) {
      if (step.node().equals(acquired.node()) || !step.is(EventKind.NODE_DEAD)) {
        steps.add(step);
        if (step.hasLastHeartbeat()) {
          steps.add(step.lastHeartbeat());
        }
      }
    }
    steps.sort(Comparator.comparingLong(TimedEvent::millis));
    return steps;
  }

  private void onStartStep(TimedEvent step) {
    Takeover takeover = takeovers.get(nodeAndGroupKey(step));
    if (takeover == null) {
      return;
    }
    boolean late = takeover.hasEnded() && !step.is(EventKind.ADDRESS_ANNOUNCED);
    if (late || takeover.hasEndedBefore(step.millis())) {
      completeTakeovers(step);
      return;
    }
    appendBounded(takeover.steps, step);
    if (step.is(EventKind.GROUP_RUNNING)) {
      takeover.result = Failover.Result.OK;
    } else if (step.is(EventKind.RESOURCE_START)
        && !step.event().outcome().equals(HistoryEvent.OK)) {
      takeover.result = Failover.Result.FAILED;
    }
  }

  private static List<String> nodeAndGroupKey(TimedEvent step) {
    return List.of(step.node(), step.event().group());
  }

  private void completeTakeovers(TimedEvent next) {
    Takeover takeover = takeovers.remove(nodeAndGroupKey(next));
    if (takeover != null) {
      onCompleted.accept(takeover.toFailover());
    }
  }

  private void completeTakeovers(Predicate<Takeover> predicate) {
    takeovers.values().stream()
        .filter(predicate)
        .toList()
        .forEach(it -> completeTakeovers(it.acquired));
  }

  /** Completes the timelines to which no event can be added at that time. */
  void completeExpiredTakeovers(long millis) {
    completeTakeovers(takeover -> takeover.hasEndedBefore(millis));
  }

  /** Whether {@link #completeExpiredTakeovers} will complete a timeline without a further event. */
  boolean hasPendingCompletions() {
    return takeovers.values().stream().anyMatch(Takeover::hasEnded);
  }

  /** The timelines that are not complete yet. */
  List<Failover> openFailovers() {
    return takeovers.values().stream().map(Takeover::toFailover).toList();
  }
}
