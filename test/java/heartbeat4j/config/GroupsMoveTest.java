package heartbeat4j.config;

import static heartbeat4j.config.TestConfig.assertAccepted;
import static heartbeat4j.config.TestConfig.errors;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.explain.Explanation;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.protocol.model.policy.GroupMoves;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupsMoveTest {
  private static final String TWO = "primary 192.0.2.10 httpd\nprimary 192.0.2.11 mysql\n";

  private static ConfigResult validate(String lines) {
    return TestConfig.validate(TestConfig.HA_CF + lines + "\n", TestConfig.AUTHKEYS, TWO);
  }

  @ParameterizedTest
  @CsvSource({
    "groups_move together, TOGETHER",
    "groups_move alone, ALONE",
    "'groups_move alone\nauto_failback legacy', ALONE",
  })
  void directiveSetsTheMoveMode(String line, GroupMoves moves) {
    Configuration configuration = assertAccepted(validate(line));

    assertEquals(moves, configuration.policy().moves());
    assertEquals(
        1,
        Explanation.of(configuration).stream()
            .filter(it ->
                it.startsWith("groups_move " + (moves == GroupMoves.ALONE ? "alone" : "together")))
            .count());
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.10/24/eth0 httpd, mysql IPaddr2::192.0.2.11/24/eth0:1, LINKED",
    "192.0.2.10/24/eth0, IPaddr2::192.0.2.11/24/eth0:1, ALONE",
    "192.0.2.10, httpd, TOGETHER",
    "mysql, httpd, TOGETHER",
    "192.0.2.10/24/eth0, 198.51.100.10/24/eth1, TOGETHER"
  })
  void linesThatMayDependOnEachOtherStayTogetherByDefault(
      String first, String second, GroupMoves moves) {
    String lines = "primary %s\nprimary %s\n".formatted(first, second);

    assertEquals(
        moves,
        assertAccepted(TestConfig.validate(TestConfig.HA_CF, TestConfig.AUTHKEYS, lines))
            .groupMoves());
  }

  @Test
  void unknownModeIsRejectedWithTheValidValues() {
    assertTrue(errors(validate("groups_move apart")).getFirst().contains("together, alone"));
  }
}
