package heartbeat4j.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ResourceScope;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class HandOverCommandTest {
  @TempDir private Path directory;
  private final OutputCapture out = new OutputCapture();
  private final OutputCapture err = new OutputCapture();

  private Path socket() {
    return directory.resolve("control");
  }

  private int standby(String... arguments) {
    HandOverCommand command =
        new HandOverCommand(
            "hb_standby", ControlClient.endpointAt(socket()), out.stream, err.stream);
    return HbStandby.run(command, List.of(arguments), "").number();
  }

  private int takeover(String... arguments) {
    HandOverCommand command =
        new HandOverCommand(
            "hb_takeover", ControlClient.endpointAt(socket()), out.stream, err.stream);
    return HbTakeover.run(command, List.of(arguments)).number();
  }

  @Test
  void standbyScopeDefaultsToAll() throws IOException {
    try (FakeDaemon daemon = FakeDaemon.answering(socket(), ControlAnswer.Ok.of())) {
      assertEquals(0, standby());
      assertEquals(0, standby("local"));
      assertEquals(0, standby("failback"));

      assertEquals(
          List.of(
              new ControlRequest.Ping(),
              new ControlRequest.Standby(ResourceScope.ALL),
              new ControlRequest.Ping(),
              new ControlRequest.Standby(ResourceScope.LOCAL),
              new ControlRequest.Ping(),
              new ControlRequest.Standby(ResourceScope.FAILBACK)),
          daemon.requests);
    }
    assertEquals(
        "Going standby [all].\nGoing standby [local].\nGoing standby [foreign].\n", err.text());
    assertEquals("", out.text());
  }

  @Test
  void acceptedTakeoverPrintsNothing() throws IOException {
    try (FakeDaemon daemon = FakeDaemon.answering(socket(), ControlAnswer.Ok.of("taking"))) {
      assertEquals(0, takeover("foreign"));

      assertEquals(
          List.of(new ControlRequest.Ping(), new ControlRequest.Takeover(ResourceScope.FOREIGN)),
          daemon.requests);
    }
    assertEquals("", out.text() + err.text());
  }

  @Test
  void refusalIsReportedWithItsReason() throws IOException {
    try (FakeDaemon _ =
        FakeDaemon.answering(socket(), new ControlAnswer.Refused("the peer is dead"))) {
      assertEquals(1, takeover());
    }
    assertEquals("hb_takeover: refused: the peer is dead\n", err.text());
  }

  @Test
  void refusedStandbyDoesNotPrintGoingStandby() throws IOException {
    try (FakeDaemon _ =
        FakeDaemon.answering(socket(), new ControlAnswer.Refused("the peer is dead"))) {
      assertEquals(1, standby());
    }
    assertEquals("hb_standby: refused: the peer is dead\n", err.text());
  }

  @Test
  void bothCommandsFailWithAMessageWithoutADaemon() {
    assertEquals(1, standby("all"));
    assertEquals(1, takeover("all"));

    assertEquals(
        List.of(
            "hb_standby: heartbeat is not running on this machine; start it first",
            "hb_takeover: heartbeat is not running on this machine; start it first"),
        err.text().lines().toList());
  }

  @Test
  void hungDaemonIsReported() throws IOException {
    try (FakeDaemon daemon = FakeDaemon.hung(socket())) {
      assertEquals(12, takeover());
      assertEquals(List.of(new ControlRequest.Ping()), daemon.requests);
    }
    assertTrue(err.text().contains("did not respond within 5 s"), err.text());
  }

  @ParameterizedTest
  @ValueSource(strings = {"bogus", "-h", "ALL"})
  void wrongScopeIsNamedBeforeTheUsage(String scope) {
    assertEquals(1, standby(scope));
    assertEquals("hb_standby: wrong resources(" + scope + ").\nusage:\n", out.text());
    assertEquals("hb_standby [all|foreign|local|failback]\n", err.text());
  }

  @Test
  void helpPrintsTheUsageAndSendsNoRequest() {
    assertEquals(0, takeover("--help"));
    assertTrue(
        out.text().startsWith("Usage: hb_takeover [all|foreign|local|failback]\n"), out.text());
    assertEquals("", err.text());
  }

  @Test
  void secondArgumentIsAUsageError() {
    assertEquals(1, takeover("all", "local"));
    assertEquals("hb_takeover: too many arguments\nusage:\n", out.text());
  }
}
