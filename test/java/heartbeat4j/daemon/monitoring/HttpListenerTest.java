package heartbeat4j.daemon.monitoring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.threads.ThreadShortage;
import heartbeat4j.live.lab.Await;
import heartbeat4j.protocol.model.Moment;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class HttpListenerTest {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  /** More than the socket buffers hold. */
  private static final int HUGE_MEGABYTES = 64;

  private final AtomicLong nanos = new AtomicLong();
  private final List<Socket> sockets = new ArrayList<>();
  private HttpListener listener;

  @BeforeEach
  void listen() throws IOException {
    listener = open(0);
  }

  @AfterEach
  void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  private HttpListener open(int port) throws IOException {
    return HttpListener.open(
        new InetSocketAddress(LOOPBACK, port),
        () -> new Moment(nanos.get()),
        HttpListenerTest::respond);
  }

  private static Response respond(String path) {
    return switch (path) {
      case "/large" -> Response.gzipped(200, "text/plain", out -> out.write('x'));
      case "/huge" ->
          Response.gzipped(
              200,
              "text/plain",
              out -> {
                byte[] megabyte = new byte[1 << 20];
                for (int i = 0; i < HUGE_MEGABYTES; i++) {
                  out.write(megabyte);
                }
              });
      default -> Response.text(200, path);
    };
  }

  private Socket send(String text) throws IOException {
    Socket socket = new Socket(LOOPBACK, listener.port());
    sockets.add(socket);
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    return socket;
  }

  private static String readResponse(Socket socket) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      socket.getInputStream().transferTo(bytes);
    } catch (SocketException _) {
      // Closing a connection with unread input resets it.
    }
    return bytes.toString(ISO_8859_1);
  }

  private String exchange(String request) throws IOException {
    return readResponse(send(request + "\r\n\r\n"));
  }

  private void assertStatus(int expected, String request) throws IOException {
    String response = exchange(request);
    assertTrue(response.startsWith("HTTP/1.1 " + expected + " "), response);
  }

  /** Advances the clock by that step until the socket has input or is closed. */
  private void advanceUntilReadable(Socket socket, Duration step) throws IOException {
    socket.setSoTimeout(10);
    Await.until(
        "the listener reacts",
        Duration.ofSeconds(60),
        () -> "",
        () -> {
          nanos.addAndGet(step.toNanos());
          try {
            var _ = socket.getInputStream().read();
            return true;
          } catch (IOException e) {
            return !(e instanceof SocketTimeoutException);
          }
        });
    socket.setSoTimeout(60_000);
  }

  @Test
  void servesGetHeadAndOptionsOnly() throws IOException {
    assertTrue(exchange("GET /a%20b?c HTTP/1.1\r\nHost: x").endsWith("\r\n\r\n/a b\n"));
    assertTrue(exchange("HEAD /a HTTP/1.1").matches("(?s).*Content-Length: 3\r\n.*\r\n\r\n"));
    assertStatus(200, "OPTIONS /a HTTP/1.0");
    assertStatus(200, "OPTIONS * HTTP/1.1");
    assertStatus(405, "POST /a HTTP/1.1\r\nContent-Length: 1000000000");
  }

  @Test
  void malformedAndOversizedRequestsAreRefused() throws IOException {
    assertStatus(400, "nonsense");
    assertStatus(400, "GET /%zz HTTP/1.1");
    assertStatus(400, "GET / HTTP/1.1\r\nno colon");
    assertStatus(431, "GET /" + "a".repeat(HttpCodec.REQUEST_BYTES_MAX) + " HTTP/1.1");
    assertStatus(431, "GET / HTTP/1.1" + ("\r\nA: " + "a".repeat(1000)).repeat(9));
    assertStatus(431, "GET / HTTP/1.1" + "\r\nA: a".repeat(HttpCodec.HEADERS_MAX + 1));
    assertStatus(200, "GET / HTTP/1.1" + "\r\nA: a".repeat(HttpCodec.HEADERS_MAX));
  }

  @Test
  void onlyUncompressedLargeResponsesAreRateLimited() throws IOException {
    for (int i = 0; i < HttpListener.UNCOMPRESSED_PER_SECOND_MAX; i++) {
      assertTrue(exchange("GET /large HTTP/1.1").endsWith("\r\n\r\nx"));
    }

    assertStatus(429, "GET /large HTTP/1.1");
    assertStatus(200, "GET /small HTTP/1.1");
    String response = exchange("GET /large HTTP/1.1\r\nAccept-Encoding: br, gzip");
    byte[] body = response.split("\r\n\r\n", 2)[1].getBytes(ISO_8859_1);
    try (InputStream plain = new GZIPInputStream(new ByteArrayInputStream(body))) {
      assertEquals("x", new String(plain.readAllBytes(), ISO_8859_1));
    }
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    assertStatus(200, "GET /large HTTP/1.1");
  }

  @Test
  void incompleteRequestIsClosedWithoutAResponse() throws IOException {
    Socket slow = send("GET / HTTP/1.1\r\nA: ");

    advanceUntilReadable(slow, HttpListener.REQUEST_TIME_MAX);

    assertEquals("", readResponse(slow));
  }

  @Test
  void clientThatDoesNotReadIsDisconnected() throws IOException {
    Socket slow = send("GET /huge HTTP/1.1\r\n\r\n");
    assertEquals('H', slow.getInputStream().read());

    // The listener checks all connections in one pass, the oldest first.
    advanceUntilReadable(send(""), HttpListener.WRITE_TIME_MAX);

    assertTrue(readResponse(slow).length() < (HUGE_MEGABYTES << 20));
  }

  @Test
  void slowClientsCannotKeepAHealthCheckOut() throws IOException {
    for (int i = 0; i < HttpListener.CONNECTIONS_MAX; i++) {
      send("GET /");
    }
    Socket check = send("GET /health HTTP/1.1\r\n\r\n");
    check.setSoTimeout(200);
    assertThrows(SocketTimeoutException.class, () -> check.getInputStream().read());

    advanceUntilReadable(check, HttpListener.SATURATED_TIME_MAX);

    assertTrue(readResponse(check).endsWith("/health\n"));
    assertTrue(nanos.get() < HttpListener.REQUEST_TIME_MAX.toNanos());
  }

  @Test
  void portIsExclusiveAndFreeAgainAfterClose() throws IOException {
    int port = listener.port();
    assertStatus(200, "GET / HTTP/1.1");
    assertThrows(IOException.class, () -> open(port));

    listener.close();
    listener = open(port);

    assertStatus(200, "GET / HTTP/1.1");
  }

  @Test
  void connectionsWithoutAThreadAreClosedAndFreeTheirSlots() throws IOException {
    try (ThreadShortage _ = ThreadShortage.of("http")) {
      for (int i = 0; i <= HttpListener.CONNECTIONS_MAX; i++) {
        assertEquals("", readResponse(send("")));
      }
    }

    assertStatus(200, "GET / HTTP/1.0");
  }
}
