package heartbeat4j.config.hacf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** This node has the addresses 198.51.100.5 and 192.0.2.5. */
class UnicastChecksTest {
  private static List<String> warnings(String lines) {
    String haCf = TestConfig.HA_CF.replace("bcast eth0", lines.replace(';', '\n'));
    ConfigResult result = TestConfig.validate(haCf, FakeHostFacts.withAddresses());
    TestConfig.assertAccepted(result);
    return TestConfig.warnings(result);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ucast eth0 198.51.100.5",
        "ucast eth0 127.0.1.1",
        "ucast eth0 198.51.100.5;bcast eth1",
        "ucast eth1 192.0.2.5;ucast eth0 198.51.100.6"
      })
  void unicastOnlyToTheLocalNodeCausesAWarning(String lines) {
    List<String> warnings = warnings(lines);

    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.getFirst().matches("ha.cf:4: .* only to this node itself; .*"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ucast eth0 198.51.100.6",
        "ucast eth0 198.51.100.5;ucast eth0 198.51.100.6;ping 198.51.100.1",
        "ucast eth0 198.51.100.5;ucast eth0 198.51.100.6;"
            + "ucast eth1 192.0.2.5;ucast eth1 192.0.2.6"
      })
  void tooFewUnicastLinksToReachTheWitnessCauseAWarning(String lines) {
    assertEquals(List.of(), warnings(lines));
    String found = warnings(lines + ";witness carol").toString();
    assertTrue(found.contains("only 1 of the 2 other members"), found);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ucast eth0 198.51.100.6;ucast eth0 198.51.100.7",
        "ucast eth0 198.51.100.6;ucast eth1 192.0.2.7",
        "ucast eth0 198.51.100.6;bcast eth1"
      })
  void linksThatMayReachAllMembersAreAccepted(String lines) {
    assertEquals(List.of(), warnings(lines + ";witness carol"));
  }
}
