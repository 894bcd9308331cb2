package heartbeat4j.balancer.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.balancer.DataPlaneFixture;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerNotificationsTest {
  private static final String SERVICE =
      """
      virtual = 192.0.2.100:80
          real = 198.51.100.11:8080 masq
          failurecount = 2
          notify_up = U
          notify_down = D
      """;

  /** Each event is a check result (+, -), a reload (r), a drain (d) or the shutdown (s). */
  @ParameterizedTest
  @CsvSource({
    "alpha = no, ++---++s, ...D.U..",
    "alpha = no, -+-+, ....",
    "alpha = no, --+, .DU",
    "alpha = yes, ---+--, ...U.D",
    "risecount = 2, --+-++, .D...U",
    "alpha = yes, +r--r-+, U..D..U",
    "alpha = no, +d+, ...",
    "omega = yes, +s, .D",
    "omega = yes, --s, .D.",
    "real = 198.51.100.11:8080 masq, +--, ..D"
  })
  void commandRunsOnceForEachConfirmedChange(String setting, String events, String expected) {
    String text = SERVICE + setting.indent(4);
    ServerHealthTracker tracker = new ServerHealthTracker(DataPlaneFixture.file(text));
    var server = tracker.file().services().getFirst().servers().getFirst();
    StringBuilder commands = new StringBuilder();

    for (int i = 0; i < events.length(); i++) {
      switch (events.charAt(i)) {
        case 'r' ->
            tracker.reconfigure(DataPlaneFixture.file("checkinterval = " + i + "\n" + text));
        case 'd' ->
            tracker.setWeightOverrides(
                Map.of(server.endpoint(), new WeightOverride(0, Moment.NEVER)));
        case 's' -> tracker.notifications().onShutdown(tracker.file().services());
        default ->
            tracker.onCheckResult(
                new Moment(i),
                server.healthCheck(),
                new CheckResult(events.charAt(i) == '+', "", Duration.ZERO));
      }
      var due = tracker.notifications().takeDue();
      commands.append(due.isEmpty() ? "." : "");
      for (var notification : due) {
        commands.append(notification.command());
        assertEquals(
            List.of("192.0.2.100", "80", "198.51.100.11", "8080"), notification.arguments());
      }
    }

    assertEquals(expected, commands.toString());
  }
}
