package heartbeat4j.daemon.history;

import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The timeline of one group's move to a node, after a failure or planned.
 *
 * @param from the previous owner; empty if unknown
 * @param reason the code of the release if that is among the steps, otherwise of the acquisition
 * @param steps in order, never empty; the first is the moment the service stopped, if known
 */
public record Failover(
    String group, String from, String to, String reason, Result result, List<TimedEvent> steps) {
  public Failover {
    steps = List.copyOf(steps);
  }

  /** How the start of the group has ended. */
  public enum Result {
    OK,
    FAILED,
    /** Still starting, or released again or interrupted before it ran. */
    INCOMPLETE;

    public String code() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A measured part of a failover. */
  public enum Stage {
    /** From the last heartbeat until the owner is declared dead. */
    DETECT(EventKind.LAST_HEARTBEAT, EventKind.NODE_DEAD),
    /** From then until it is fenced, including fence delay and retries. */
    FENCE(EventKind.NODE_DEAD, EventKind.FENCED),
    /** From the release until the group has stopped on the previous owner. */
    STOP(EventKind.GROUP_RELEASED, EventKind.GROUP_STOPPED),
    /** From the acquisition until all resources run. */
    START(EventKind.GROUP_ACQUIRED, EventKind.GROUP_RUNNING),
    /** From the acquisition until the last virtual IP is announced; overlaps with START. */
    ANNOUNCE(EventKind.GROUP_ACQUIRED, EventKind.ADDRESS_ANNOUNCED);

    private final EventKind begin;
    private final EventKind end;

    Stage(EventKind begin, EventKind end) {
      this.begin = begin;
      this.end = end;
    }

    public String code() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The consecutive parts of a failover. Unlike the stages, they leave no gap and do not overlap.
   */
  public enum Part {
    /** The outage before this move began, such as a failed start on another node. */
    EARLIER,
    DETECT,
    FENCE,
    STOP,
    /** Until the acquisition: for votes, a lease or the previous owner's watchdog. */
    WAIT,
    START,
    /** An announcement that follows the start of the last resource. */
    ANNOUNCE;

    public String code() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The Unix time of the first step. */
  public long startMillis() {
    return steps.getFirst().millis();
  }

  /**
   * The time of the acquisition. Failovers are sorted by it, because all attempts to end one outage
   * have the same start time.
   */
  long acquiredMillis() {
    return lastTimeOf(EventKind.GROUP_ACQUIRED).orElseGet(this::startMillis);
  }

  public long durationMillis() {
    return steps.getLast().millis() - startMillis();
  }

  /** The milliseconds of each stage that took place, in order. */
  public Map<Stage, Long> stageDurations() {
    Map<Stage, Long> stages = new EnumMap<>(Stage.class);
    for (Stage stage : Stage.values()) {
      Optional<Long> begin = lastTimeOf(stage.begin);
      Optional<Long> end = lastTimeOf(stage.end);
      if (begin.isPresent() && end.isPresent()) {
        // An operator may fence a node before it is declared dead.
        stages.put(stage, Math.max(0, end.get() - begin.get()));
      }
    }
    return Collections.unmodifiableMap(stages);
  }

  /** The milliseconds of each part that took any time, in order; they add up to the duration. */
  public Map<Part, Long> partDurations() {
    Map<Part, Long> parts = new EnumMap<>(Part.class);
    long reached = startMillis();
    for (Part part : Part.values()) {
      long end = Math.min(endOf(part).orElse(reached), steps.getLast().millis());
      if (end > reached) {
        parts.put(part, end - reached);
        reached = end;
      }
    }
    return Collections.unmodifiableMap(parts);
  }

  private Optional<Long> endOf(Part part) {
    Optional<Long> last = Optional.of(steps.getLast().millis());
    return switch (part) {
      case EARLIER ->
          steps.stream()
              .filter(it -> !it.is(EventKind.OUTAGE_BEGAN))
              .findFirst()
              .map(TimedEvent::millis);
      case DETECT -> lastTimeOf(EventKind.NODE_DEAD);
      case FENCE -> lastTimeOf(EventKind.FENCED);
      // A group whose role is FAULT keeps that role, so only its resources record their stops.
      case STOP ->
          lastTimeOf(EventKind.GROUP_STOPPED).or(() -> lastTimeOf(EventKind.RESOURCE_STOP));
      case WAIT -> lastTimeOf(EventKind.GROUP_ACQUIRED);
      case START -> lastTimeOf(EventKind.GROUP_RUNNING).or(() -> last);
      case ANNOUNCE -> last;
    };
  }

  private Optional<Long> lastTimeOf(EventKind kind) {
    return steps.reversed().stream()
        .filter(step -> step.is(kind))
        .findFirst()
        .map(TimedEvent::millis);
  }

  Failover shiftedBy(long millis) {
    List<TimedEvent> moved = steps.stream().map(step -> step.shiftedBy(millis)).toList();
    return new Failover(group, from, to, reason, result, moved);
  }
}
