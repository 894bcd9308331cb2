package heartbeat4j.daemon.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.daemon.fencing.DeviceTestResults.Source;
import heartbeat4j.protocol.model.NodeName;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DeviceTestResultsTest {
  private static final List<NodeName> BOB = List.of(NodeName.of("bob"));
  private static final List<NodeName> CAROL = List.of(NodeName.of("carol"));
  private static final List<NodeName> BOTH = List.of(BOB.getFirst(), CAROL.getFirst());
  private static final Optional<String> FAILED = Optional.of("login refused");
  private static final Optional<String> PASSED = Optional.empty();

  private final DeviceTestResults results = new DeviceTestResults();

  private void record(Source source, List<NodeName> nodes, Optional<String> error) {
    results.record(results.nextSequence(), source, nodes, error);
  }

  @ParameterizedTest
  @EnumSource(Source.class)
  void latestResultReplacesATestInBothDirections(Source source) {
    record(Source.PERIODIC_TEST, BOB, FAILED);
    record(source, BOB, PASSED);
    assertEquals(PASSED, results.firstError(BOB));

    record(source, BOB, FAILED);
    assertEquals(FAILED, results.firstError(BOB));
  }

  @Test
  void passedTestOfOneNodeKeepsTheFailureOfAnother() {
    record(Source.PERIODIC_TEST, BOB, FAILED);

    record(Source.REQUESTED_TEST, CAROL, PASSED);

    assertEquals(FAILED, results.firstError(BOTH));
    assertEquals(PASSED, results.firstError(CAROL));
  }

  @Test
  void slowTestDoesNotReplaceOneThatBeganLater() {
    long slow = results.nextSequence();
    record(Source.REQUESTED_TEST, BOB, PASSED);

    results.record(slow, Source.PERIODIC_TEST, BOB, FAILED);

    assertEquals(PASSED, results.firstError(BOB));
  }

  @Test
  void failedAttemptOutlastsPeriodicTestsButNotARequestedOne() {
    record(Source.ATTEMPT, BOB, FAILED);

    record(Source.PERIODIC_TEST, BOB, PASSED);
    assertEquals(FAILED, results.firstError(BOB));

    record(Source.REQUESTED_TEST, BOB, PASSED);
    assertEquals(PASSED, results.firstError(BOB));
  }
}
