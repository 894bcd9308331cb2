package heartbeat4j.sim;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/**
 * Reproduces failures of random runs that the manual lists as known. Unlike a seed, a scenario
 * still reaches its failure after the traffic has changed.
 */
class KnownFailuresTest {
    private static void assertViolation(String expected, String scenario) {
        String message =
                assertThrows(Violation.class, () -> Scenario.play(scenario.lines().toList()))
                        .getMessage();
        assertTrue(message.matches(expected), message);
    }

    /** bob's last reply from the tie-breaker is recent only by his own clock. */
    @Test
    void pausedVmThatResumesWithoutANetworkStartsASecondCopy() {
        assertViolation(
                "row QUORUM: bob starts web .* while it is active on alice",
                """
                tiebreaker 192.0.2.251
                group alice web
                > start alice
                > run 20s
                > start bob
                > run 5s
                > cut alice bob
                > run 7s
                > freeze bob
                > unplug bob 192.0.2.251
                > run 30s
                > thaw bob
                > run 10s
                """);
    }
}
