package heartbeat4j.protocol.model.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StatusTextTest {
  @Test
  void stateOfAUnitIsNeitherItsStatisticsNorItsJournal() {
    String output =
        """
        x nginx.service - A web server
             Active: failed (Result: signal) since Sat 2027-01-02 10:16:42 UTC; 3s ago
                CPU: 21ms

        Jan 02 10:16:42 alice systemd[1]: Stopped nginx.service - A web server.
        """;

    assertEquals("failed (Result: signal) according to systemd", StatusText.statePart(output));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "running",
        "Running",
        "OK",
        "service OK now",
        "notrunning",
        "nothing\nrunning",
        "BROKEN",
        "web is running (pid 12)"
      })
  void outputContainingRunningOrOkCountsAsRunning(String output) {
    assertTrue(StatusText.reportsRunning(new ScriptResult(0, false, output, "")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "RUNNING",
        "ok",
        "stopped",
        "not running",
        "is NOT Running",
        "not currently running",
        "running, but not running",
        "not\n running, not \nrunning"
      })
  void missingOrNegatedKeywordCountsAsStopped(String output) {
    assertFalse(StatusText.reportsRunning(new ScriptResult(0, false, output, "")));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 7})
  void stoppedExitCodeOverridesTheOutput(int exitCode) {
    String output = "Active: inactive (dead)\nDec 01 host shop[17]: Starting shop: [  OK  ]";

    assertFalse(StatusText.reportsRunning(new ScriptResult(exitCode, false, output, "")));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4, 5, 127})
  void outputDeterminesTheStatusUnlessTheExitCodeMeansStopped(int exitCode) {
    assertTrue(StatusText.reportsRunning(new ScriptResult(exitCode, false, "running", "")));
    assertFalse(StatusText.reportsRunning(new ScriptResult(exitCode, false, "stopped", "")));
  }

  @ParameterizedTest
  @CsvSource({
    "0, ''",
    "0, web is running (pid 12)",
    "0, 'Active: active (running)\nold log line: not yet running'",
    "0, 3 workers and 2 idle"
  })
  void exitCodeZeroWithoutAStoppedMessageCountsAsAlive(int exitCode, String output) {
    assertTrue(StatusText.indicatesStillRunning(new ScriptResult(exitCode, false, output, "")));
  }

  @ParameterizedTest
  @CsvSource({
    "0, web is stopped",
    "0, web is not running",
    "3, ''",
    "3, 'Active: inactive (dead)\nold log line: running'",
    "1, web is dead but its pid file exists"
  })
  void stoppedMessageOrNonZeroExitCodeCountsAsDead(int exitCode, String output) {
    assertFalse(StatusText.indicatesStillRunning(new ScriptResult(exitCode, false, output, "")));
  }

  @Test
  void whatSystemctlQuotesFromTheServiceIsNotInterpreted() {
    String state = "* web.service\n     Active: reloading (reload) since Sat 2027-01-02\n";
    String quoted =
        """
             Status: "2 workers stopped"
        Jan 02 10:00:00 alice haproxy[17]: Proxy web stopped
        Jan 02 10:00:01 alice haproxy[17]: Backend db is
                                           not running
        """;
    String oldStart = "Jan 02 10:00:00 alice web[17]: running\n";

    assertEquals(state, StatusText.withoutJournal(state + quoted));
    assertTrue(StatusText.indicatesStillRunning(new ScriptResult(0, false, state + quoted, "")));
    assertFalse(StatusText.reportsRunning(new ScriptResult(0, false, oldStart, "")));
    assertFalse(
        StatusText.indicatesStillRunning(new ScriptResult(0, false, oldStart + "stopped", "")));
  }

  @Test
  void timedOutStatusIsNotAlive() {
    assertFalse(StatusText.indicatesStillRunning(new ScriptResult(0, true, "running", "")));
  }
}
