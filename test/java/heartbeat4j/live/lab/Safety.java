package heartbeat4j.live.lab;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Safety assertions, and their results across all attempts of one test. {@link ScenarioRetry} can
 * excuse a defect of Heartbeat 3.0.6, but never a resource that was active on two hosts.
 */
public final class Safety {
  private static final ThreadLocal<Safety> CURRENT = ThreadLocal.withInitial(Safety::new);

  /** Not an {@link AssertionError}, so that code which retries after one does not catch it. */
  public static final class Violation extends Error {
    private static final long serialVersionUID = 1L;

    private Violation(AssertionError cause) {
      super("safety violation, not retried: " + cause.getMessage(), cause);
    }
  }

  /** What must not be active on two hosts. */
  enum Subject {
    SERVICE,
    ADDRESS
  }

  /** The overlaps of this attempt; empty for a subject whose assertion it has passed. */
  private final Map<Subject, List<String>> unchecked = new EnumMap<>(Subject.class);

  private final Map<Subject, List<String>> fromEarlierAttempts = new EnumMap<>(Subject.class);
  private Optional<Violation> violation = Optional.empty();

  /** Runs an assertion whose failure is final. */
  public static void check(Runnable assertion) {
    try {
      assertion.run();
    } catch (AssertionError failure) {
      throw current().recordViolation(failure);
    }
  }

  /** Records a violation, which the caller throws. */
  public static Violation violation(String message) {
    return current().recordViolation(new AssertionError(message));
  }

  /** Also fails on the overlaps of an earlier attempt that ended before this assertion. */
  static void assertNoOverlap(Subject subject, List<String> overlaps) {
    Safety safety = current();
    List<String> all = new ArrayList<>(overlaps);
    all.addAll(safety.fromEarlierAttempts.getOrDefault(subject, List.of()));
    if (!all.isEmpty()) {
      throw violation(String.join("\n", all));
    }
    safety.unchecked.put(subject, List.of());
  }

  /** Keeps overlaps for the next attempt. They fail only a test that asserts their absence. */
  static void recordOverlaps(Subject subject, List<String> overlaps) {
    if (!overlaps.isEmpty()) {
      current().unchecked.putIfAbsent(subject, overlaps);
    }
  }

  static Safety current() {
    return CURRENT.get();
  }

  /** Starts the next attempt of the test on this thread, unless one has violated safety. */
  void beginAttempt() {
    assertNotViolated();
    CURRENT.set(this);
    unchecked.forEach((subject, overlaps) -> {
      for (String overlap : overlaps) {
        fromEarlierAttempts
            .computeIfAbsent(subject, _ -> new ArrayList<>())
            .add("in an earlier attempt: " + overlap);
      }
    });
    unchecked.clear();
  }

  /** Fails the attempt even if the test has caught the violation. */
  void endAttempt() {
    CURRENT.remove();
    assertNotViolated();
  }

  private void assertNotViolated() {
    if (violation.isPresent()) {
      throw violation.get();
    }
  }

  private Violation recordViolation(AssertionError failure) {
    Violation found = new Violation(failure);
    violation = Optional.of(found);
    return found;
  }
}
