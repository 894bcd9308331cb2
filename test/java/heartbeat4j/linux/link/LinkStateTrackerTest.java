package heartbeat4j.linux.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.linux.link.LinkFailure.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that each change of a link's state is reported once. */
class LinkStateTrackerTest {
  private static final Optional<LinkFailure> DOWN = failure(Kind.INTERFACE_DOWN);
  private static final Optional<LinkFailure> GONE = failure(Kind.NO_INTERFACE);
  private static final Optional<LinkFailure> UNSENT = failure(Kind.SENDING_FAILS);
  private static final Optional<LinkFailure> FINE = Optional.empty();

  private final List<String> reports = new ArrayList<>();
  private final LinkStateTracker tracker =
      new LinkStateTracker(
          () -> reports.add("opened"), failure -> reports.add("" + failure.kind()));

  private static Optional<LinkFailure> failure(Kind kind) {
    return Optional.of(new LinkFailure(kind, "cause", "fix"));
  }

  @Test
  void failureIsReportedOnlyWhenItChanges() {
    tracker.recordMonitorResult(DOWN);
    tracker.recordMonitorResult(DOWN);
    tracker.recordMonitorResult(GONE);
    tracker.recordMonitorResult(FINE);
    tracker.recordMonitorResult(FINE);
    tracker.recordMonitorResult(DOWN);

    assertEquals(List.of("INTERFACE_DOWN", "NO_INTERFACE", "opened", "INTERFACE_DOWN"), reports);
  }

  @Test
  void consecutiveSendFailuresAreReportedAndOneSuccessClearsThem() {
    tracker.recordMonitorResult(FINE);
    tracker.recordSendResult(UNSENT);
    tracker.recordSendResult(UNSENT);
    tracker.recordSendResult(FINE);
    tracker.recordSendResult(UNSENT);
    tracker.recordSendResult(UNSENT);
    assertEquals(List.of("opened"), reports);

    tracker.recordSendResult(UNSENT);
    tracker.recordSendResult(UNSENT);
    tracker.recordMonitorResult(FINE);
    tracker.recordSendResult(FINE);

    assertEquals(List.of("opened", "SENDING_FAILS", "opened"), reports);
  }

  @Test
  void sendFailuresAreNotReportedWhileTheInterfaceIsDown() {
    tracker.recordMonitorResult(FINE);
    tracker.recordSendResult(UNSENT);
    tracker.recordSendResult(UNSENT);
    tracker.recordMonitorResult(DOWN);
    tracker.recordSendResult(UNSENT);
    tracker.recordSendResult(UNSENT);
    tracker.recordSendResult(UNSENT);
    tracker.recordMonitorResult(FINE);

    assertEquals(List.of("opened", "INTERFACE_DOWN", "opened"), reports);
  }

  @Test
  void retriesBackOffToABound() {
    BackOff backOff = new BackOff();

    assertEquals(Duration.ofMillis(250), backOff.nextDelay());
    assertEquals(Duration.ofMillis(500), backOff.nextDelay());
    assertEquals(Duration.ofSeconds(1), backOff.nextDelay());
    assertEquals(Duration.ofSeconds(2), backOff.nextDelay());
    assertEquals(Duration.ofSeconds(2), backOff.nextDelay());
    backOff.reset();
    assertEquals(Duration.ofMillis(250), backOff.nextDelay());
  }
}
