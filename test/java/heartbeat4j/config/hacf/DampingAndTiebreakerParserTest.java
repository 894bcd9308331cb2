package heartbeat4j.config.hacf;

import static heartbeat4j.config.TestConfig.assertAccepted;
import static heartbeat4j.config.TestConfig.errors;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.explain.Explanation;
import heartbeat4j.protocol.model.policy.FlapLimit;
import heartbeat4j.protocol.model.policy.Policy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DampingAndTiebreakerParserTest {
  private static ConfigResult validate(String lines) {
    return TestConfig.validate(TestConfig.HA_CF + lines, TestConfig.AUTHKEYS, "primary httpd\n");
  }

  private static Policy policy(String lines) {
    return assertAccepted(validate(lines)).policy();
  }

  private static String explain(String lines) {
    return String.join("\n", Explanation.of(assertAccepted(validate(lines))));
  }

  @Test
  void flapDampingIsParsedAndDefaultsToFourMovesInFiveMinutes() {
    assertEquals(new FlapLimit(4, Duration.ofMinutes(5)), policy("").flaps());
    assertEquals(FlapLimit.OFF, policy("flap_damping off\n").flaps());
    assertEquals(new FlapLimit(3, Duration.ofSeconds(90)), policy("flap_damping 3 90\n").flaps());
    assertEquals(new FlapLimit(2, Duration.ofHours(1)), policy("flap_damping 2 1h\n").flaps());
    assertEquals(new FlapLimit(2, Duration.ofDays(5)), policy("flap_damping 2 5d\n").flaps());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "4", "1 5m", "17 5m", "4 0", "4 5w", "4 5m more", "four 5m"})
  void invalidFlapDampingIsRejected(String arguments) {
    List<String> errors = errors(validate("flap_damping " + arguments + "\n"));

    assertEquals(1, errors.size(), errors.toString());
    assertTrue(errors.getFirst().contains("flap_damping needs off, or a number of moves"));
  }

  @Test
  void atLeastHalfOfTheTiebreakersMustReply() {
    assertEquals(1, policy("tiebreaker ping 192.0.2.1\n").tiebreaker().repliesNeeded());
    assertEquals(1, policy("tiebreaker ping 192.0.2.1 2001:db8::1\n").tiebreaker().repliesNeeded());
    assertEquals(
        2,
        policy("tiebreaker ping 192.0.2.1 192.0.2.2\ntiebreaker ping 192.0.2.3\n")
            .tiebreaker()
            .repliesNeeded());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "ping", "192.0.2.1", "ask 192.0.2.1", "ping router", "ping fe80::1%e"})
  void tiebreakerWithoutPingAndAnIpAddressIsRejected(String arguments) {
    List<String> errors = errors(validate("tiebreaker " + arguments + "\n"));

    assertEquals(1, errors.size(), errors.toString());
    assertTrue(errors.getFirst().contains("tiebreaker"), errors.getFirst());
  }

  @Test
  void tiebreakHoldIsLessThanHalfOfTheTakeoverWait() {
    Policy policy = policy("keepalive 1\ndeadtime 10\ntiebreaker ping 192.0.2.1\n");

    assertEquals(Duration.ofSeconds(10), policy.enforcedVoteTimeout());
    assertTrue(policy.voteHoldTime().compareTo(Duration.ofSeconds(5)) < 0);
    assertTrue(
        explain("keepalive 1\ndeadtime 10\ntiebreaker ping 192.0.2.1\n")
            .contains(
                "a silent node's groups are taken over 10 s after its last"
                    + " heartbeat, if 1 of 1 reply"));
  }

  @Test
  void splitBrainRiskIsExplainedWithAndWithoutATiebreaker() {
    assertTrue(explain("").contains("lose contact, both run all groups"));
    assertTrue(explain("").contains("a tiebreaker"));
    String with = explain("tiebreaker ping 192.0.2.1\n");
    assertTrue(with.contains("the tie-breaker decides"), with);
    assertTrue(with.contains("if both do, both run all groups"), with);
    assertTrue(with.contains("if neither does, nothing runs"), with);
  }
}
