package heartbeat4j.tools.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import heartbeat4j.protocol.membership.VersionFloor;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a session copes with a noisy, truncated or silent connection. */
class ProcessTransportTest {
  private static Session open(String script) {
    return ProcessTransport.open("bob", List.of("sh", "-c", script), FailedLogin::ofCommand);
  }

  @Test
  void bannerIsSkippedAndATruncatedReplyIsALostConnection() {
    try (Session session =
        open(
            "echo Welcome; echo '" + ProcessTransport.GREETING + "'; read call; printf '{\"res'")) {
      HaCommands commands = session.service(HaCommands.class);

      assertEquals(
          NodeException.Kind.UNREACHABLE,
          assertThrows(NodeException.class, () -> commands.run(List.of())).kind());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "4.2.0,true",
    "4.4.9,true",
    "4.5.0,false",
    "4.10.0,false",
    "5.0.0,false",
    "development,false"
  })
  void greetingTellsWhetherTheNodeIsOlder(String version, boolean older) {
    try (Session session = open("echo 'ha serve 1: " + version + " (heartbeat4j)'; read call")) {
      assertEquals(older, VersionFloor.excludes(session.version()));
    }
  }

  @Test
  void silentPeerEndsTheWaitAlthoughTheConnectionStaysOpen() throws IOException {
    Process silent = new ProcessBuilder("cat").start();
    try (LineChannel channel = new LineChannel(silent.getInputStream(), silent.getOutputStream())) {
      assertEquals(Optional.empty(), channel.receiveWithin(Duration.ofMillis(1)));
    }
  }
}
