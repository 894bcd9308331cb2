package heartbeat4j.tools.demo;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The events of the current demo step, from several sources, in time order. */
final class DemoTimeline {
  /** Keeps a step readable; later events are dropped. */
  private static final int EVENTS_MAX = 40;

  /**
   * How long before the start of a step an event may lie, so that a power cut is shown with the
   * last reply before it. Earlier events are dropped.
   */
  private static final long BEFORE_MICROS_MAX = 200_000;

  /** An event and its time in microseconds since the epoch. */
  record Event(long micros, String text) {}

  private final List<Event> events = new ArrayList<>();
  private long startMicros;

  DemoTimeline(String text) {
    beginStep(text);
  }

  static long nowMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  synchronized void beginStep(String text) {
    events.clear();
    startMicros = nowMicros();
    events.add(new Event(startMicros, text));
  }

  /** Corrects the start of the step to the time that another process measured. */
  synchronized void setStartTime(long micros) {
    startMicros = micros;
    events.set(0, new Event(micros, events.getFirst().text()));
  }

  /** Adds an event unless it repeats the previous one. */
  synchronized void add(long micros, String text) {
    boolean repeated = events.getLast().text().equals(text);
    if (micros >= startMicros - BEFORE_MICROS_MAX && !repeated && events.size() < EVENTS_MAX) {
      events.add(new Event(micros, text));
    }
  }

  synchronized List<String> lines() {
    return events.stream()
        .sorted(Comparator.comparingLong(Event::micros))
        .map(e -> "  %+7d ms  %s".formatted((e.micros() - startMicros) / 1000, e.text()))
        .toList();
  }
}
