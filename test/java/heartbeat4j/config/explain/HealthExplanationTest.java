package heartbeat4j.config.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.host.AgentChecks;
import heartbeat4j.config.model.AgentInterface;
import heartbeat4j.config.model.AgentTimeouts;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.HostFacts.FileKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how ha check explains valid health directives. */
class HealthExplanationTest {
  private static List<String> explain(String line) {
    return HealthExplanation.of(
        TestConfig.assertAccepted(TestConfig.haCfWith(line + "\n")), AgentTimeouts.NONE);
  }

  @Test
  void theTimeoutsThatAnAgentAdvertisesAreShown() {
    FakeHostFacts host = new FakeHostFacts();
    String agent = "/usr/lib/ocf/resource.d/heartbeat/mysql";
    Map<String, Duration> advertised =
        Map.of("stop", Duration.ofMinutes(10), "monitor", Duration.ofSeconds(15));
    host.files.put(agent, FileKind.EXECUTABLE);
    host.metadata.put(
        agent, new AgentInterface(List.of(), List.of(), Map.of(), Map.of(), false, advertised));
    Configuration configuration =
        TestConfig.assertAccepted(
            TestConfig.validate(
                TestConfig.HA_CF + "monitor OCF::mysql::db\n", host, "primary OCF::mysql::db\n"));

    String text =
        Explanation.of(configuration, new AgentChecks(host).queryTimeouts(configuration.groups()))
            .toString();

    assertTrue(text.contains("timeouts of OCF::mysql::db: start 5m, stop 10m"), text);
    assertTrue(text.contains("OCF::mysql::db needs: start 20s, stop 10m, monitor 15s"), text);
    assertTrue(text.contains("40 s if the check hangs"), text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "monitor httpd | httpd is checked every 5 s; after 2 failures in a row (5 to 10"
            + " s, 16 s if the check hangs) it is restarted once, then group"
            + " 198.51.100.50 moves",
        "monitor 198.51.100.50 fall=1 restart=0 | all of group 198.51.100.50 is checked"
            + " every 5 s; after one failure (0 to 5 s, 8 s if the check hangs) the"
            + " group moves",
        "monitor httpd interval=500ms restart=3 | httpd is checked every 500 ms; after 2"
            + " failures in a row (500 ms to 1 s, 7 s if the check hangs) it is"
            + " restarted, 3 times at most, then group 198.51.100.50 moves"
      })
  void monitorIsExplainedWithItsReactionTime(String line, String expected) {
    assertEquals(List.of(expected), explain(line));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "track_script chk timeout=1s pidof a | chk runs every 2 s; after 2 failures in a"
            + " row (2 to 4 s, 5 s if the check hangs) this node is unhealthy for all"
            + " groups; a healthy node takes over",
        "track_interface eth0 weight=-10 | while interface eth0 is down this node loses"
            + " 10 points for all groups; a healthier node takes over",
        "track_process nginx groups=httpd | while no process nginx runs this node is"
            + " unhealthy for group 198.51.100.50; a healthy node takes over",
        "track_process nginx quorum=3 weight=-1 | while fewer than 3 processes nginx run"
            + " this node loses 1 point for all groups; a healthier node takes over",
        "track_file /run/unhealthy | while the file /run/unhealthy contains anything but"
            + " 0 this node is unhealthy for all groups; a healthy node takes over",
        "notify_stop group=httpd /bin/true | when heartbeat stops, for group"
            + " 198.51.100.50, user root runs /bin/true",
        "notify user=nobody /bin/true | when this node's role changes for a group, user"
            + " nobody runs /bin/true"
      })
  void checksAndNotifyCommandsAreExplainedAfterTheMonitorHint(String line, String expected) {
    assertEquals(
        List.of(
            "no monitor: a service that crashes stays down; add \"monitor"
                + " 198.51.100.50\" to check that group",
            expected),
        explain(line));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "auto_failback after 60s window 22:30-04:00 | on: a group fails back once its"
            + " preferred node has been healthy for 60 s, between 22:30 and 04:00",
        "auto_failback on | on: a group fails back as soon as its preferred node is back",
        "auto_failback legacy | legacy: a group fails back by the Heartbeat 1 protocol;"
            + " between two heartbeat4j nodes as soon as its preferred node is back"
      })
  void failbackIsExplainedWithItsDelayAndWindow(String line, String expected) {
    List<String> explanation =
        Explanation.of(TestConfig.assertAccepted(TestConfig.haCfWith(line + "\n")));

    assertTrue(explanation.contains("auto_failback: " + expected), explanation.toString());
  }
}
