package heartbeat4j.config.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.model.FenceMethod.AgentCall;
import heartbeat4j.protocol.model.NodeName;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FenceAgentApiTest {
  @ParameterizedTest
  @CsvSource({
    "fence_ipmilan, cycle, ip, 192.0.2.61, method=onoff",
    "fence_ipmilan, cycle, method, cycle, method=cycle",
    "fence_ipmilan, onoff, ip, 192.0.2.61, ''",
    "fence_sbd, cycle, devices, /dev/sdb, ''"
  })
  void agentSwitchesThePowerOffAndOnUnlessItsLineSaysOtherwise(
      String agent, String defaultMethod, String option, String value, String expected) {
    AgentInterface metadata =
        new AgentInterface(
            List.of(),
            List.of("reboot"),
            Map.of(),
            Map.of("method", defaultMethod),
            false,
            Map.of());
    AgentCall call = new AgentCall("/usr/sbin/" + agent, Map.of(option, value));

    String input =
        new FenceAgentApi(NodeName.of("bob"), call, metadata).buildStandardInput("reboot");

    assertEquals(
        expected, input.lines().filter(it -> it.startsWith("method=")).findFirst().orElse(""));
  }
}
