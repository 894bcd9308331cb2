package heartbeat4j.sim.checks;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.sim.scenarios.Scenario;
import org.junit.jupiter.api.Test;

/** Tests that the {@link DocumentedWaits} excuse an outage only while their causes last. */
class RecoveryCheckTest {
  @Test
  void serviceThatStaysDownAfterItsStatusScriptHasLiedIsAViolation() {
    assertViolation(
        "row PLAIN: web is still down",
        """
        nodes alice
        group alice web
        monitor web 1 1 1
        > start alice
        > run 15s
        > lie web
        > die web on alice
        > run 5s
        > pause alice
        > expect-recovery
        > run 30s
        """);
  }

  @Test
  void addressThatAnAbsentNodeKeepsWithoutStoppingItIsAViolation() {
    assertViolation(
        "row PLAIN: 192.0.2.10 is still down",
        """
        nodes alice bob carol
        quorum off
        group alice 192.0.2.10 web
        > start alice
        > start bob
        > start carol
        > run 5s
        > crash alice
        > isolate alice
        > expect-recovery
        > start alice
        > run 30s
        """);
  }

  @Test
  void flappingGroupThatStaysAfterAFailedStartIsAViolation() {
    assertViolation(
        "row PLAIN: web is still down",
        """
        nodes alice bob
        auto_failback off
        flap_damping 2 300
        group alice web
        > start alice
        > start bob
        > run 3s
        > move web bob on alice
        > run 1s
        > move web alice on alice
        > run 1s
        > fail web on bob start 1
        > slow web on bob stop 2
        > move web bob on alice
        > run 1s
        > expect-recovery
        > pause alice
        > pause bob
        > run 40s
        """);
  }

  @Test
  void crashedServiceThatStaysAlthoughAPeerIsHealthyIsAViolation() {
    assertViolation(
        "row PLAIN: web is still down",
        """
        group alice web
        monitor web 2 1 0
        > start alice
        > start bob
        > run 5s
        > die web on alice
        > expect-recovery
        > pause alice
        > pause bob
        > run 40s
        """);
  }

  @Test
  void crashedServiceThatIsNotRestartedAfterItsStatusWorksAgainIsAViolation() {
    assertViolation(
        "row PLAIN: web is still down",
        """
        nodes alice
        group alice web
        monitor web 10 3 1
        > start alice
        > run 5s
        > die web on alice
        > fail web on alice status 1
        > expect-recovery
        > run 10s
        > pause alice
        > run 50s
        """);
  }

  @Test
  void failedStatusCallsOfAnotherGroupDoNotExcuseACrashedService() {
    assertViolation(
        "row PLAIN: web is still down",
        """
        nodes alice
        group alice web
        group alice mail
        monitor web 10 3 1
        monitor mail 1 3 1
        > start alice
        > run 5s
        > die web on alice
        > expect-recovery
        > run 18s
        > fail mail on alice status 1
        > run 2s
        > pause alice
        > run 40s
        """);
  }

  @Test
  void scriptOfAnotherGroupDoesNotExcuseAnOutage() {
    assertViolation(
        "row PLAIN: web is still down",
        """
        groups_move alone
        script_timeout default
        group alice web
        group bob mail
        > start alice
        > start bob
        > run 5s
        > slow mail on alice start 50
        > move mail alice on alice
        > die web on alice
        > expect-recovery
        > run 30s
        """);
  }

  @Test
  void failedStopOfAnotherGroupDoesNotExcuseAnOutage() {
    assertViolation(
        "row PLAIN: web is still down",
        """
        groups_move alone
        script_timeout default
        group alice web
        group bob mail
        > start alice
        > start bob
        > run 5s
        > fail mail on bob stop 1
        > move mail alice on alice
        > die web on alice
        > expect-recovery
        > run 30s
        """);
  }

  @Test
  void settingsOfAnotherGroupDoNotExcuseAnOutage() {
    assertViolation(
        "row PLAIN: web is still down",
        """
        groups_move alone
        script_timeout default
        group alice web
        group bob mail
        > start alice
        > start bob
        > run 5s
        > ha alice disabled mail on
        > ha alice maintenance mail on
        > die web on alice
        > expect-recovery
        > run 30s
        """);
  }

  @Test
  void standbyOfOneNodeDoesNotExcuseAnOutage() {
    assertViolation(
        "row PLAIN: web is still down",
        """
        groups_move alone
        script_timeout default
        group alice web
        group bob mail
        > start alice
        > start bob
        > run 5s
        > ha alice standby bob on
        > die web on alice
        > expect-recovery
        > run 30s
        """);
  }

  @Test
  void pairWithoutALocalFaultGetsThreeFenceDelaysOnly() {
    assertViolation(
        "row FENCING: web is still down",
        """
        stonith 1
        fence_delay 10
        group alice web
        > start alice
        > start bob
        > run 5s
        > kill alice
        > pause bob
        > expect-recovery
        > run 70s
        """);
  }

  @Test
  void fenceDelayDoesNotExcuseAnOutageWhileBothNodesAreInContact() {
    assertViolation(
        "row FENCING: web is still down",
        """
        stonith 1
        fence_delay 10
        groups_move alone
        script_timeout default
        group alice web
        group bob mail
        > start alice
        > start bob
        > run 5s
        > die web on alice
        > expect-recovery
        > run 30s
        """);
  }

  private static void assertViolation(String expected, String scenario) {
    String message =
        assertThrows(Violation.class, () -> Scenario.play(scenario.lines().toList())).getMessage();
    assertTrue(message.startsWith(expected), message);
  }
}
