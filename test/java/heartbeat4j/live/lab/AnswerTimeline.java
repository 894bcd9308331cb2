package heartbeat4j.live.lab;

import static heartbeat4j.protocol.model.Invariants.check;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Records which hosts answered for one address, and when. Each sample is assumed to hold until the
 * next one.
 */
public final class AnswerTimeline {
  /** More changes than any test causes; beyond that the timeline is useless. */
  private static final int STRETCHES_MAX = 100_000;

  private final List<Stretch> stretches = new ArrayList<>();
  private final Duration pauseMax;
  private final List<Stretch> pauses = new ArrayList<>();
  private long last;
  private Set<String> lastOwners = Set.of();

  /**
   * An interval in which the same hosts answered.
   *
   * @param from in nanoseconds of any one clock
   * @param owners the hosts that answered
   */
  record Stretch(long from, long to, Set<String> owners) {
    Stretch {
      check(from <= to, "a stretch from %d to %d", from, to);
      owners = Set.copyOf(owners);
    }

    Duration length() {
      return Duration.ofNanos(to - from);
    }

    private Stretch within(long since, long until) {
      return new Stretch(Math.max(from, since), Math.min(to, until), owners);
    }

    private boolean overlaps(long since, long until) {
      return from < until && since < to;
    }
  }

  /**
   * Creates an empty timeline.
   *
   * @param pauseMax a longer gap between two samples is recorded, since its owners are unknown
   */
  AnswerTimeline(Duration pauseMax) {
    this.pauseMax = pauseMax;
  }

  /** Records the result of a sample that began at the given time. */
  synchronized void addSample(long now, Set<String> owners) {
    if (!stretches.isEmpty()) {
      check(last <= now, "a look at %d after one at %d", now, last);
      extend(now);
      if (now - last > pauseMax.toNanos()) {
        pauses.add(new Stretch(last, now, lastOwners));
      }
    }
    if (stretches.isEmpty() || !owners.equals(lastOwners)) {
      check(stretches.size() < STRETCHES_MAX, "more than %d changes", STRETCHES_MAX);
      stretches.add(new Stretch(now, now, owners));
    }
    last = now;
    lastOwners = Set.copyOf(owners);
  }

  private void extend(long now) {
    Stretch open = stretches.removeLast();
    stretches.add(new Stretch(open.from(), now, open.owners()));
  }

  /** The sampled part of the timeline between these times. */
  synchronized Part between(long since, long until) {
    return new Part(
        since,
        stretches.stream()
            .filter(s -> s.overlaps(since, until))
            .map(s -> s.within(since, until))
            .toList(),
        pauses.stream()
            .filter(s -> s.overlaps(since, until))
            .map(Stretch::length)
            .max(Duration::compareTo)
            .orElse(Duration.ZERO));
  }

  synchronized Part all() {
    return stretches.isEmpty()
        ? new Part(0, List.of(), Duration.ZERO)
        : between(stretches.getFirst().from(), last);
  }

  /** The hosts that answered in the latest sample. */
  synchronized Set<String> currentOwners() {
    return lastOwners;
  }

  /**
   * A part of a timeline.
   *
   * @param zero the origin of the times in {@link #toString}
   * @param longestPause the longest gap between two samples; zero if none exceeded the limit
   */
  public record Part(long zero, List<Stretch> stretches, Duration longestPause) {
    /** How long two or more hosts answered. */
    public Duration overlapTime() {
      return sum(s -> s.owners().size() > 1);
    }

    /** How long no host answered. */
    public Duration outageTime() {
      return sum(s -> s.owners().isEmpty());
    }

    /** How long that host answered, alone or not. */
    Duration answeredTime(String owner) {
      return sum(s -> s.owners().contains(owner));
    }

    /** Whether that host, and no other, answered in every sample. */
    public boolean isAnsweredOnlyBy(String owner) {
      return !stretches.isEmpty()
          && stretches.stream().allMatch(s -> s.owners().equals(Set.of(owner)));
    }

    /** Whether only that host answered, with no gap longer than {@code missed}. */
    public boolean isAnsweredOnlyBy(String owner, Duration missed) {
      return answeredTime(owner).isPositive()
          && longestOutage().compareTo(missed) <= 0
          && stretches.stream().allMatch(s -> Set.of(owner).containsAll(s.owners()));
    }

    /** The longest time without any answer. */
    Duration longestOutage() {
      return stretches.stream()
          .filter(s -> s.owners().isEmpty())
          .map(Stretch::length)
          .max(Duration::compareTo)
          .orElse(Duration.ZERO);
    }

    private Duration sum(Predicate<Stretch> which) {
      return stretches.stream()
          .filter(which)
          .map(Stretch::length)
          .reduce(Duration.ZERO, Duration::plus);
    }

    /** One line for each stretch, in milliseconds: "1250 to 1310: primary and secondary". */
    @Override
    public String toString() {
      String text =
          stretches.stream()
              .map(s ->
                  millis(s.from() - zero)
                      + " to "
                      + millis(s.to() - zero)
                      + ": "
                      + names(s.owners()))
              .collect(Collectors.joining("\n"));
      return longestPause.isZero()
          ? text
          : text + "\nthe watcher itself paused for " + longestPause.toMillis() + " ms";
    }

    private static String names(Set<String> owners) {
      return owners.isEmpty() ? "nobody" : String.join(" and ", new TreeSet<>(owners));
    }

    private static long millis(long nanos) {
      return Duration.ofNanos(nanos).toMillis();
    }
  }
}
