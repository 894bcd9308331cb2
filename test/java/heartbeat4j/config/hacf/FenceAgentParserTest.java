package heartbeat4j.config.hacf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.explain.Explanation;
import heartbeat4j.config.model.AgentInterface;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.FenceMethod;
import heartbeat4j.config.model.Guarantee;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.protocol.model.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FenceAgentParserTest {
  private static final String AGENT = "/usr/sbin/fence_ipmilan";
  private static final String PRIMARY = "fence_agent primary fence_ipmilan ip=192.0.2.60\n";

  private final FakeHostFacts host = new FakeHostFacts();

  private ConfigResult withSecondLine(String rest) {
    return TestConfig.validate(TestConfig.HA_CF + PRIMARY + "fence_agent " + rest + "\n", host);
  }

  @Test
  void eachNodeHasItsOwnOptionsAndTheLongestTimeoutApplies() {
    Configuration configuration =
        TestConfig.assertAccepted(
            withSecondLine("timeout=90s Secondary " + AGENT + " password=s3=cret"));

    var agents = (FenceMethod.Agents) configuration.fencing().method().orElseThrow();
    assertEquals(
        Map.of(
            new NodeName("primary"),
            new FenceMethod.AgentCall(AGENT, Map.of("ip", "192.0.2.60")),
            new NodeName("secondary"),
            new FenceMethod.AgentCall(AGENT, Map.of("password", "s3=cret"))),
        agents.byNode());
    assertEquals(Duration.ofSeconds(90), agents.limit());
    assertEquals(Duration.ofSeconds(5), configuration.fencing().delay());
    String shown = configuration + " " + Explanation.of(configuration);
    assertTrue(shown.contains(Guarantee.FENCING.describe(2)), shown);
    assertFalse(shown.contains("cret"), shown);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          secondary                                  | needs "[timeout=60s] NODE AGENT
          primary fence_ipmilan ip=192.0.2.61        | duplicate line for primary
          third fence_ipmilan ip=192.0.2.61          | third is not a node of ha.cf
          third fence_ipmilan ip=192.0.2.61          | secondary could not be fenced
          secondary fence_ipmi ip=192.0.2.61         | install the package fence-agents
          secondary /tmp/fence ip=192.0.2.61         | chmod o-w /tmp/fence
          secondary fence_ipmilan password=my s3cret | option 2 is not NAME=VALUE
          secondary fence_ipmilan version=1          | the agent fences nothing
          secondary password=s3cret ip=192.0.2.61    | needs "[timeout=60s] NODE AGENT
          secondary fence_ipmilan action=status      | action must be reboot or off
          secondary fence_ipmilan ip=192.0.2.60      | the wrong node would be fenced
          timeout=2h secondary fence_ipmilan         | write a time of at most an hour
          """)
  void invalidLineIsRejectedWithoutRevealingItsPassword(String rest, String expected) {
    String errors = TestConfig.errors(withSecondLine(rest)).toString();

    assertTrue(errors.contains(expected), errors);
    assertFalse(errors.contains("s3cret"), errors);
  }

  @Test
  void aWrappedLineDoesNotShowItsPassword() {
    ConfigResult result = withSecondLine("secondary fence_ipmilan\n  password=s3cret");

    assertEquals(List.of("ha.cf:9: unknown directive \"password=...\""), TestConfig.errors(result));
  }

  @Test
  void fenceAgentAndFenceCommandAreMutuallyExclusive() {
    ConfigResult result = withSecondLine("secondary fence_ipmilan\nfence_command /bin/true");

    assertEquals(1, TestConfig.errors(result).size());
    assertTrue(TestConfig.errors(result).getFirst().contains("are mutually exclusive"));
  }

  @Test
  void witnessNeedsNoFenceAgent() {
    ConfigResult result = withSecondLine("secondary fence_ipmilan\nwitness third");

    assertEquals(List.of(), TestConfig.errors(result));
  }

  @ParameterizedTest
  @CsvSource({
    "method=cycle, may succeed before the node is off",
    "delay=60, uses up the timeout",
    "action=off, has no action off",
    "password=s3cret, chmod 600 ha.cf",
    "pasword_script=/bin/true, did you mean \"password_script\""
  })
  void aRiskyOptionCausesAWarning(String option, String expected) {
    List<AgentInterface.Parameter> parameters =
        Stream.of("action", "delay", "ip", "method", "password", "password_script")
            .map(name -> new AgentInterface.Parameter(name, false))
            .toList();
    host.metadata.put(AGENT, new AgentInterface(parameters, List.of("reboot", "monitor")));

    List<String> warnings =
        TestConfig.warnings(withSecondLine("secondary fence_ipmilan " + option));

    assertEquals(1, warnings.size(), warnings.toString());
    assertTrue(warnings.getFirst().contains(expected), warnings.toString());
  }

  @ParameterizedTest
  @CsvSource({
    "method, cycle, secondary fence_ipmilan, ''",
    "method, cycle, secondary fence_ipmilan method=onoff, ''",
    "method, cycle, secondary fence_ipmilan action=off, ''",
    "power_timeout, 150, secondary fence_ipmilan, raise timeout=",
    "power_timeout, 150, secondary fence_ipmilan power_timeout=50, ''",
    "power_timeout, 150, timeout=180s secondary fence_ipmilan, ''"
  })
  void aRiskyDefaultCausesAWarningUnlessItIsOverridden(
      String option, String value, String line, String expected) {
    List<AgentInterface.Parameter> parameters =
        Stream.of("action", "ip", option)
            .map(name -> new AgentInterface.Parameter(name, false))
            .toList();
    host.metadata.put(
        AGENT,
        new AgentInterface(
            parameters,
            List.of("reboot", "off"),
            Map.of(),
            Map.of(option, value),
            false,
            Map.of()));

    List<String> warnings =
        TestConfig.warnings(withSecondLine(line)).stream()
            .filter(it -> it.startsWith("ha.cf:8:"))
            .toList();

    assertEquals(expected.isEmpty() ? 0 : 1, warnings.size(), warnings.toString());
    assertTrue(warnings.toString().contains(expected), warnings.toString());
  }

  @Test
  void anAgentThatOnlyTestsAConditionIsAnError() {
    String agent = "/usr/sbin/fence_heuristics_ping";
    host.files.put(agent, HostFacts.FileKind.EXECUTABLE);
    host.metadata.put(agent, new AgentInterface(List.of(), List.of("reboot")));

    List<String> errors = TestConfig.errors(withSecondLine("secondary " + agent));

    assertEquals(1, errors.size(), errors.toString());
    assertTrue(errors.getFirst().contains(agent + " only tests a condition"), errors.toString());
  }

  @Test
  void aDelayWithinARaisedTimeoutIsAccepted() {
    assertEquals(
        List.of(),
        TestConfig.warnings(withSecondLine("timeout=90s secondary fence_ipmilan delay=60")));
  }

  @Test
  void aRequiredOptionMustBeSetUnderOneOfItsNames() {
    List<AgentInterface.Parameter> parameters =
        Stream.of("action", "ip", "ipaddr", "plug")
            .map(name -> new AgentInterface.Parameter(name, true))
            .toList();
    host.metadata.put(
        AGENT,
        new AgentInterface(
            parameters, List.of("reboot"), Map.of("ip", "ipaddr"), Map.of(), false, Map.of()));

    assertEquals(
        List.of(),
        TestConfig.warnings(withSecondLine("secondary fence_ipmilan ipaddr=192.0.2.61")));
    assertEquals(
        List.of("ha.cf:8: warning: fence_agent: " + AGENT + " requires the option \"ip\"; add it"),
        TestConfig.warnings(withSecondLine("secondary fence_ipmilan")));
  }
}
