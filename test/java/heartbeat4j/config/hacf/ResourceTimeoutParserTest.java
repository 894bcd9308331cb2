package heartbeat4j.config.hacf;

import static heartbeat4j.config.TestConfig.assertAccepted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.explain.Explanation;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.protocol.model.policy.ScriptLimits;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The directive resource_timeout, and the grace period of monitor. */
class ResourceTimeoutParserTest {
  private static final String GROUPS =
      "primary 198.51.100.50 Delay::1 httpd\nprimary 198.51.100.51 httpd\n";

  private static ConfigResult check(String lines) {
    return TestConfig.validate(TestConfig.HA_CF + lines + "\n", TestConfig.AUTHKEYS, GROUPS);
  }

  private static String limits(String lines, String resource) {
    ScriptLimits limits = assertAccepted(check(lines)).policy().limits();
    return ValueParser.formatDuration(limits.timeoutFor(Resource.parse(resource), Verb.START))
        + " "
        + ValueParser.formatDuration(limits.timeoutFor(Resource.parse(resource), Verb.STOP));
  }

  @Test
  void unsetTimeoutsDefaultToTheGeneralLimit() {
    assertEquals("5m 5m", limits("", "Delay::1"));
    assertEquals("20m 5m", limits("resource_timeout Delay start=20m", "Delay::1"));
    String lines = "resource_timeout Delay::1 stop=10\nscript_timeout 90";
    assertEquals("90s 10s", limits(lines, "Delay::1"));
    assertEquals("90s 90s", limits(lines, "httpd"));
  }

  @Test
  void aResourceOverridesItsGroupForEachActionSeparately() {
    String lines =
        "resource_timeout Delay start=7s\nresource_timeout 198.51.100.50 start=1h stop=2m";

    assertEquals("7s 2m", limits(lines, "Delay::1"));
    assertEquals("1h 2m", limits(lines, "httpd"));
    assertEquals("5m 5m", limits(lines, "198.51.100.51"));
  }

  @Test
  void aSharedResourceGetsTheLongestLimitOfItsGroups() {
    String lines =
        "resource_timeout 198.51.100.50 start=1m stop=9m\n"
            + "resource_timeout 198.51.100.51 start=8m stop=2m";

    assertEquals("8m 9m", limits(lines, "httpd"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Delay                  | expected one group or resource with start=, stop= or both
          start=1m               | expected one group or resource with start=, stop= or both
          Delay 10m              | write for example "resource_timeout mysql start=10m stop=2m"
          Delay start=0          | start=0 is out of range (100ms to 24h)
          Delay stop=soon        | stop=soon is not a time; write 500ms, 5s or 2m
          Delay stop=2 minutes   | write "stop=2m" without spaces
          Delay strat=1m         | unknown option "strat=", did you mean "start="?
          Delai start=1m | is not a group or resource in haresources, did you mean "Delay"?
          httpd start=1m         | "httpd" occurs 2 times in haresources; name one of its groups
          """)
  void aWrongLineIsRejectedWithCauseAndFix(String arguments, String expected) {
    List<String> errors = TestConfig.errors(check("resource_timeout " + arguments));

    assertEquals(1, errors.size(), errors::toString);
    assertTrue(errors.getFirst().startsWith("ha.cf:7: "), errors::toString);
    assertTrue(errors.getFirst().contains(expected), errors::toString);
  }

  @Test
  void twoLinesForOneResourceAreRejected() {
    assertEquals(
        List.of(
            "ha.cf:8: resource_timeout Delay::1: line 7 sets its timeouts too; write"
                + " start= and stop= in one line"),
        TestConfig.errors(
            check("resource_timeout Delay start=1\nresource_timeout Delay::1 stop=1")));
  }

  @Test
  void haCheckShowsTheTimeouts() {
    Configuration configuration = assertAccepted(check("resource_timeout Delay start=20m"));

    assertTrue(Explanation.of(configuration).contains("timeouts of Delay::1: start 20m, stop 5m"));
    assertEquals(
        List.of(Map.of("resource", "Delay::1", "start_ms", 1_200_000L, "stop_ms", 300_000L)),
        Explanation.jsonValues(configuration).get("resource_timeouts"));
  }

  @Test
  void haCheckShowsTheGracePeriod() {
    Configuration configuration = assertAccepted(check("monitor 198.51.100.51 grace=10m"));

    assertEquals(Duration.ofMinutes(10), configuration.health().monitors().getFirst().grace());
    String text = String.join("\n", Explanation.of(configuration));
    assertTrue(text.contains("failures do not count for 10m or until the first success"), text);
  }
}
