package heartbeat4j.tools.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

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

  @Test
  void silentPeerEndsTheWaitAlthoughTheConnectionStaysOpen() throws IOException {
    Process silent = new ProcessBuilder("cat").start();
    try (LineChannel channel = new LineChannel(silent.getInputStream(), silent.getOutputStream())) {
      assertEquals(Optional.empty(), channel.receiveWithin(Duration.ofMillis(1)));
    }
  }
}
