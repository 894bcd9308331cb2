package heartbeat4j.balancer.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How an HTTP check connects to a name that has several addresses. */
class HttpProbeTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final InetAddress REFUSING = InetAddress.ofLiteral("127.0.0.2");
  private static final InetAddress LISTENING = InetAddress.ofLiteral("127.0.0.3");

  @Test
  void theNextAddressIsTriedAfterARefusal() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, LISTENING);
        ProbeSockets sockets = new ProbeSockets()) {
      int port = server.getLocalPort();

      assertEquals(
          LISTENING, sockets.openAny(List.of(REFUSING, LISTENING), port, TIMEOUT).getInetAddress());
      assertThrows(ConnectException.class, () -> sockets.openAny(List.of(REFUSING), port, TIMEOUT));
    }
  }
}
