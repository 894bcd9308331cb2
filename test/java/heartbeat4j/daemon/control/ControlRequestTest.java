package heartbeat4j.daemon.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Holdings;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ControlRequestTest {
  private static List<ControlRequest> allRequests() {
    List<ControlRequest> requests = new ArrayList<>();
    for (ResourceScope scope : ResourceScope.values()) {
      requests.add(new ControlRequest.Standby(scope));
      requests.add(new ControlRequest.Takeover(scope));
    }
    requests.add(new ControlRequest.Status());
    requests.add(new ControlRequest.Reload());
    requests.add(new ControlRequest.Clear("192.0.2.10"));
    requests.add(new ControlRequest.Snapshot());
    requests.add(new ControlRequest.ScriptErrors());
    requests.add(new ControlRequest.Balancer());
    requests.add(new ControlRequest.Weigh("198.51.100.11:80", 0, 1800));
    requests.add(new ControlRequest.Weigh("198.51.100.11", -1, 0));
    requests.add(new ControlRequest.CopyDatabase("primary::postgresql::15/main"));
    requests.add(new ControlRequest.CopyResult("primary::postgresql::15/main"));
    requests.add(new ControlRequest.AcceptLoss("primary::postgresql::15/main", 7));
    requests.add(new ControlRequest.Version());
    requests.add(new ControlRequest.Build());
    requests.add(new ControlRequest.Ping());
    return requests;
  }

  @Test
  void everyRequestSurvivesFormattingAndParsing() {
    for (ControlRequest request : allRequests()) {
      assertEquals(
          new ControlRequest.Parsed.Valid(request), ControlRequest.parse(request.toLine()));
    }
  }

  @Test
  void surroundingWhitespaceIsIgnored() {
    assertEquals(
        new ControlRequest.Parsed.Valid(new ControlRequest.Standby(ResourceScope.LOCAL)),
        ControlRequest.parse("  standby \t local\r"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "STATUS",
        "status now",
        "standby",
        "standby none",
        "standby all local",
        "clear",
        "clear a b",
        "takeover everything",
        "replica",
        "replica copy",
        "replica accept-loss db",
        "replica accept-loss db -1",
        "replica accept-loss db 99999999999999999999",
        "reload now",
        "rm -rf /"
      })
  void malformedRequestIsRejectedWithAReason(String line) {
    var parsed = assertInstanceOf(ControlRequest.Parsed.Invalid.class, ControlRequest.parse(line));

    assertTrue(parsed.reason().length() > 10, parsed.reason());
  }

  @Test
  void controlCharactersAreReplacedInTheRejectionReason() {
    var parsed = (ControlRequest.Parsed.Invalid) ControlRequest.parse("\033[2Jx");

    assertTrue(parsed.reason().startsWith("unknown command \"?[2Jx\""), parsed.reason());
  }

  @ParameterizedTest
  @CsvSource({"ALL,ALL", "LOCAL,LOCAL", "FOREIGN,FOREIGN", "FAILBACK,FOREIGN"})
  void failbackScopeMapsToForeignHoldings(ResourceScope scope, Holdings holdings) {
    assertEquals(holdings, scope.toHoldings());
  }

  @Test
  void onlyQueriesAreReadOnly() {
    List<String> reading =
        allRequests().stream()
            .filter(ControlRequest::isReadOnly)
            .map(ControlRequest::toLine)
            .toList();

    assertEquals(
        List.of(
            "status",
            "snapshot",
            "balancer",
            "replica result primary::postgresql::15/main",
            "version",
            "build",
            "ping"),
        reading);
  }

  @Test
  void answerCannotContainAnEmptyLine() {
    assertThrows(IllegalStateException.class, () -> ControlAnswer.Ok.of("a", "", "b"));
    assertThrows(IllegalStateException.class, () -> new ControlAnswer.Refused("a\n\nok"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "clear a?b",
        "fence a?b yes",
        "fence-confirm a?b",
        "move a?b bob 0",
        "move web a?b 0",
        "move web bob 0 a?b",
        "weigh a?b 1 0",
        "history a?b 1 1",
        "set standby on 0 a?b"
      })
  void controlCharacterInAnArgumentIsInvalid(String line) {
    for (int control : new int[] {0, 1, 27, 31, 127}) {
      assertInstanceOf(
          ControlRequest.Parsed.Invalid.class,
          ControlRequest.parse(line.replace('?', (char) control)));
    }
  }

  @Test
  void whiteSpaceInAReasonBecomesSpaces() {
    assertEquals(
        new ControlRequest.Parsed.Valid(new ControlRequest.Move("web", "bob", 0, "a b c")),
        ControlRequest.parse("move web bob 0 a\tb\rc"));
  }
}
