package heartbeat4j.daemon.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.model.AgentTimeouts;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.OcfAgent;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action.RunScript;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallLimitsTest {
  private static final Resource DATABASE = Resource.parse("OCF::mysql::db");

  /** The columns after the call are seconds: requested, advertised, enforced and announced. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                       | STOP   | TRANSITION  | 300 | 120 | 300 | 120
          ''                                       | STOP   | TRANSITION  | 300 |   5 | 300 |  20
          ''                                       | START  | TRANSITION  | 300 | 600 | 600 | 600
          script_timeout 300                       | STOP   | TRANSITION  | 300 | 600 | 300 | 300
          resource_timeout OCF::mysql::db stop=10  | STOP   | TRANSITION  |  10 | 120 |  10 |  10
          resource_timeout OCF::mysql::db stop=10  | START  | TRANSITION  | 300 | 120 | 300 | 120
          monitor OCF::mysql::db                   | STATUS | MONITOR     |   3 |  30 |  30 |  30
          monitor OCF::mysql::db                   | STATUS | STRAY_CHECK |   3 |  10 |  10 |  10
          monitor OCF::mysql::db timeout=3s        | STATUS | MONITOR     |   3 |  30 |   3 |  20
          monitor OCF::mysql::db timeout=40s       | STATUS | MONITOR     |  40 |  90 |  40 |  40
          monitor OCF::mysql::db timeout=3s        | STATUS | TRANSITION  |  60 |  90 |  90 |  90
          """)
  void anAgentGetsWhatItAdvertisesUnlessHaCfSetsTheTimeout(
      String line,
      Verb verb,
      RunScript.Purpose purpose,
      int requested,
      int advertised,
      int enforced,
      int announced) {
    Configuration configuration = configuration(line);
    GroupName group = configuration.groups().getFirst().name();
    RunScript job =
        new RunScript(new JobId(1), group, DATABASE, verb, Duration.ofSeconds(requested), purpose);

    CallLimits limits =
        CallLimits.isConfigured(configuration, job)
            ? CallLimits.of(configuration, job)
            : CallLimits.ofAgent(configuration, job, Duration.ofSeconds(advertised));

    assertEquals(enforced, limits.enforced().toSeconds());
    assertEquals(announced, limits.announced().orElse(AgentTimeouts.ASSUMED).toSeconds());
  }

  @ParameterizedTest
  @CsvSource({"'', 35", "script_timeout 60, 0", "resource_timeout OCF::mysql::db stop=10m, 15"})
  void aShutdownAllowsForAnAdvertisedStop(String line, int minutes) {
    Configuration configuration = configuration(line);
    AgentTimeouts timeouts =
        AgentTimeouts.NONE.with(
            OcfAgent.of(DATABASE).orElseThrow(), Map.of("stop", Duration.ofMinutes(30)));

    assertEquals(
        Duration.ofMinutes(minutes),
        timeouts.raise(configuration).shutdownTimeIfAboveDefault(configuration.groups()));
  }

  @ParameterizedTest
  @CsvSource({
    "monitor primary timeout=4s, 1, MONITOR, 4, 15",
    "monitor primary fall=1, 1, MONITOR, 3, 30",
    "monitor primary timeout=40s, 1, MONITOR, 40, 40",
    "monitor primary, 1, STRAY_CHECK, 3, 3",
    "monitor 198.51.100.50 fall=3, 0, APPLICATION_CHECK, 3, 10",
    "monitor httpd, 2, APPLICATION_CHECK, 3, 3"
  })
  void checksThatWouldRestartADatabaseOutlastAStallOf30Seconds(
      String line, int index, RunScript.Purpose purpose, int requested, int enforced) {
    Configuration configuration =
        TestConfig.assertAccepted(
            TestConfig.validate(
                TestConfig.HA_CF + "witness third\n" + line + "\n",
                new FakeHostFacts(),
                "primary 198.51.100.50 primary::postgresql::15/main httpd\n"));
    Group group = configuration.groups().getFirst();
    RunScript job =
        new RunScript(
            new JobId(1),
            group.name(),
            group.resources().get(index),
            Verb.STATUS,
            Duration.ofSeconds(requested),
            purpose);

    assertEquals(
        enforced, CallLimits.allowForDatabaseStall(configuration, job).limit().toSeconds());
  }

  private static Configuration configuration(String line) {
    return TestConfig.assertAccepted(
        TestConfig.validate(
            TestConfig.HA_CF + line + "\n", new FakeHostFacts(), "primary " + DATABASE + "\n"));
  }
}
