package heartbeat4j.daemon.control.clientapi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.ConnectionSlot;
import heartbeat4j.linux.threads.ThreadShortage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a broken, slow or hostile client is disconnected without affecting other clients. */
@Timeout(60)
class ClientSocketMisuseTest {
  @TempDir private Path directory;
  private Path socket;
  private FakeClientDaemon daemon;

  @BeforeEach
  void open() throws IOException {
    socket = directory.resolve("register");
    daemon = FakeClientDaemon.forCurrentUser(socket);
  }

  @AfterEach
  void close() throws IOException {
    daemon.close();
  }

  @ParameterizedTest
  @CsvSource({
    "1000, stonith, false",
    "1000, delnode, false",
    "1000, ip-request-resp, false",
    "1000, ask_resources, true",
    "0, stonith, true"
  })
  void onlyRootMaySendReservedMessageTypes(int uid, String type, boolean sent) throws Exception {
    daemon.user = OptionalInt.of(uid);
    daemon.permit("tester", new ApiPermissions.Permission(List.of("" + uid), List.of()));
    try (TestClient program = TestClient.connect(socket)) {
      program.send(program.signOnRequest().with("from_id", "tester").with("uid", "" + uid));
      program.send(ClientMessage.of("t", type));
      program.send(ClientMessage.of("t", "last"));
      program.receiveUntil("t=last");

      assertTrue(daemon.sentMessages().toString().contains("last"));
      assertEquals(sent, daemon.sentMessages().toString().contains(type));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "magic", "huge", "negative", "empty", "garbage", "half"})
  void malformedFrameDisconnectsOnlyItsSender(String kind) throws Exception {
    try (TestClient broken = TestClient.connect(socket);
        TestClient other = TestClient.signedOn(socket, "")) {
      broken.write(brokenFrame(kind));
      if (kind.equals("half")) {
        broken.disconnect();
      } else {
        assertEquals("EOF", broken.receive());
      }
      daemon.await("it is said", () -> daemon.logLines().toString().contains("was disconnected"));
      other.send(other.request("getrsc"));
      assertTrue(other.receive().contains("rsc_hold=local"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"client write", "client read"})
  void clientWithoutAThreadIsDisconnectedAndTheNextIsServed(String thread) throws Exception {
    try (ThreadShortage _ = ThreadShortage.of(thread);
        TestClient dropped = TestClient.connect(socket)) {
      assertEquals("EOF", dropped.receive());
    }

    try (TestClient next = TestClient.signedOn(socket, "")) {
      next.send(next.request("getrsc"));
      assertTrue(next.receive().contains("rsc_hold=local"));
    }
  }

  private static ByteBuffer brokenFrame(String kind) {
    return switch (kind) {
      case "http" -> ByteBuffer.wrap("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      case "magic" -> frame(5, 0x1234, "hello");
      case "huge" -> frame(2_000_000_000, 0xabcd, "hello");
      case "negative" -> frame(-5, 0xabcd, "hello");
      case "empty" -> frame(0, 0xabcd, "");
      case "half" -> frame(600, 0xabcd, "hello");
      default -> frame(6, 0xabcd, "hello\0");
    };
  }

  private static ByteBuffer frame(int length, int magic, String body) {
    ByteBuffer frame = ByteBuffer.allocate(64).order(ByteOrder.nativeOrder());
    frame.putInt(length).putInt(magic).put(body.getBytes(StandardCharsets.UTF_8));
    return frame.flip();
  }

  @Test
  void slowReaderIsDisconnectedWithoutBlockingOtherClients() throws Exception {
    try (TestClient slow = TestClient.signedOn(socket, "tester");
        TestClient other = TestClient.signedOn(socket, "")) {
      String text = "x".repeat(60_000);
      for (int i = 0; i < 200 && !daemon.clientNames().isEmpty(); i++) {
        daemon.publish(true, "t", "long", "to_id", "tester", "text", text);
      }
      daemon.await("it has gone", () -> daemon.clientNames().isEmpty());
      assertTrue(
          daemon.logLines().toString().contains("it is not reading its messages"),
          () -> daemon.logLines().toString());
      other.send(other.request("getrsc"));
      assertTrue(other.receiveUntil("t=hbapi-resp").contains("rsc_hold=local"));
      assertEquals("EOF", slow.receiveUntil("none"));
    }
  }

  @Test
  void clientThatDoesNotSignOnIsDisconnected() throws IOException {
    daemon.close();
    try (FakeClientDaemon _ = FakeClientDaemon.withSignOnTimeout(socket, Duration.ofMillis(50));
        TestClient client = TestClient.connect(socket)) {
      assertEquals("EOF", client.receive());
    }
  }

  @Test
  void firstMessageMustBeASignOn() throws IOException {
    try (TestClient client = TestClient.connect(socket)) {
      client.send(client.request("getrsc"));
      assertEquals("EOF", client.receive());
    }
  }

  @Test
  void idleConnectionsCannotLockOutOtherUsers() throws Exception {
    daemon.close();
    daemon = FakeClientDaemon.withSignOnTimeout(socket, Duration.ofMinutes(5));
    List<TestClient> all = new ArrayList<>();
    try {
      daemon.user = OptionalInt.of(1001);
      for (int i = 0; i <= ClientSocket.CLIENTS_MAX; i++) {
        all.add(TestClient.connect(socket));
      }
      // The first client is evicted for the last one, which shows that all have been
      // accepted.
      assertEquals("EOF", all.getFirst().receive());
      daemon.user = OptionalInt.empty();

      try (TestClient client = TestClient.signedOn(socket, "")) {
        client.send(client.request("getrsc"));
        assertTrue(client.receive().contains("rsc_hold=local"));
      }
    } finally {
      for (TestClient client : all) {
        client.close();
      }
    }
  }

  @Test
  void clientBeyondTheLimitIsRefusedIfAllClientsAreRoot() throws Exception {
    daemon.user = OptionalInt.of(ConnectionSlot.ROOT);
    List<TestClient> all = new ArrayList<>();
    try {
      for (int i = 0; i < ClientSocket.CLIENTS_MAX; i++) {
        all.add(TestClient.connect(socket));
      }
      try (TestClient client = TestClient.connect(socket)) {
        assertEquals("EOF", client.receive());
      }
      daemon.await(
          "it is said", () -> daemon.logLines().toString().contains("more than 128 client"));
    } finally {
      for (TestClient client : all) {
        client.close();
      }
    }
  }
}
