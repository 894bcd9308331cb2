package heartbeat4j.balancer.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import heartbeat4j.balancer.health.ServerHealthTrackerTest;
import heartbeat4j.balancer.model.CheckFailure;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.runtime.ProgramRunner;
import heartbeat4j.linux.threads.ThreadShortage;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;

/** Probes servers that the tests start on the loopback interface. */
@Tag("slow")
class ProbeRunnerTest {
  private static final InetAddress LOCAL = InetAddress.ofLiteral("127.0.0.1");

  private final ProbeRunner probes =
      new ProbeRunner((line, arguments, _) ->
          new ProgramRunner.ProgramResult(line.endsWith("good"), String.join(" ", arguments)));

  private HttpServer web;

  @BeforeEach
  void start() throws IOException {
    web = HttpServer.create(new InetSocketAddress(LOCAL, 0), 0);
    servePage("/health", 200, "all is ok", "");
    servePage("/broken", 500, "", "");
    servePage("/moved", 302, "", "/health");
    servePage("/named", 302, "", "http://www.example.org/health");
    servePage("/circle", 302, "", "/circle");
    web.start();
  }

  @AfterEach
  void stop() {
    web.stop(0);
    probes.close();
  }

  private void servePage(String path, int code, String text, String to) {
    web.createContext(
        path,
        exchange -> {
          String host = exchange.getRequestHeaders().getFirst("Host");
          byte[] bytes = (text + " " + host).getBytes(StandardCharsets.UTF_8);
          if (!to.isEmpty()) {
            exchange.getResponseHeaders().add("Location", to);
          }
          exchange.sendResponseHeaders(code, bytes.length);
          exchange.getResponseBody().write(bytes);
          exchange.close();
        });
  }

  private CheckResult probe(ServerCheck check) throws Exception {
    CompletableFuture<CheckResult> answer = new CompletableFuture<>();
    probes.run(check, answer::complete);
    return answer.get(60, TimeUnit.SECONDS);
  }

  /** Returns the health check that these ldirectord.cf lines define for a server on the port. */
  private ServerCheck check(int port, String lines) {
    String text =
        "virtual = 192.0.2.100:80\n    real = 127.0.0.1:%d masq\n".formatted(port)
            + lines.indent(4);
    return ServerHealthTrackerTest.file(text)
        .services()
        .getFirst()
        .servers()
        .getFirst()
        .healthCheck();
  }

  private CheckResult probeWebServer(String lines) throws Exception {
    return probe(check(web.getAddress().getPort(), lines));
  }

  @Test
  void httpCheckEvaluatesStatusCodeAndBody() throws Exception {
    assertEquals("HTTP 200", probeWebServer("request = \"health\"").text());
    assertTrue(probeWebServer("request = \"health\"\nreceive = \"ok\"").healthy());

    CheckResult other = probeWebServer("request = \"health\"\nreceive = \"fine\"");
    assertFalse(other.healthy());
    assertEquals("HTTP 200, but the page does not match \"fine\"", other.text());
    assertEquals("unexpected response", other.failure().describe());

    CheckResult broken = probeWebServer("request = \"broken\"");
    assertFalse(broken.healthy());
    assertEquals("HTTP 500", broken.text());
    assertEquals(new CheckFailure(CheckFailure.Cause.HTTP_STATUS, 500), broken.failure());
  }

  @Test
  void slowDnsServerHasTheWholeTimeoutOverTcp() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 5, LOCAL)) {
      server.setSoTimeout(60_000);
      CompletableFuture<CheckResult> result = new CompletableFuture<>();
      String lines = "service = dns\nrequest = \"example.org A\"\nnegotiatetimeout = 20";
      probes.run(check(server.getLocalPort(), lines), result::complete);

      try (Socket client = server.accept()) {
        DataInputStream in = new DataInputStream(client.getInputStream());
        Message message = new Message(in.readNBytes(in.readUnsignedShort()));
        message.getHeader().setFlag(Flags.QR);
        Name name = message.getQuestion().getName();
        message.addRecord(new ARecord(name, DClass.IN, 0, LOCAL), Section.ANSWER);
        // Longer than the interval at which a query over UDP is repeated.
        Thread.sleep(3_500);
        DataOutputStream out = new DataOutputStream(client.getOutputStream());
        out.writeShort(message.toWire().length);
        out.write(message.toWire());

        assertEquals("answer 127.0.0.1", result.get(60, TimeUnit.SECONDS).text());
      }
    }
  }

  /** After a HELLO 3, a server would send maps and numbers in the forms of RESP3. */
  @Test
  void redisCheckNegotiatesNoOtherProtocol() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 5, LOCAL)) {
      server.setSoTimeout(60_000);
      CompletableFuture<CheckResult> result = new CompletableFuture<>();
      String lines = "service = redis\nreceive = \"PONG\"\nnegotiatetimeout = 60";
      probes.run(check(server.getLocalPort(), lines), result::complete);

      try (Socket client = server.accept()) {
        // The replies to two CLIENT SETINFO and the PING; a HELLO would consume the first.
        client.getOutputStream().write("+OK\r\n+OK\r\n+PONG\r\n".getBytes(StandardCharsets.UTF_8));

        assertEquals("PING succeeded, the reply matches", result.get(60, TimeUnit.SECONDS).text());
      }
    }
  }

  @Test
  void requestMayContainCharactersThatAUriMayNot() throws Exception {
    CompletableFuture<String> query = new CompletableFuture<>();
    web.createContext(
        "/query",
        exchange -> {
          query.complete(exchange.getRequestURI().getQuery());
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });

    assertTrue(probeWebServer("request = \"/query?SELECT 1|{a}%41 5%\"").healthy());
    assertEquals("SELECT 1|{a}A 5%", query.get());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "begin(.|\\n)*end",
        "begin(.|\\s)+?end",
        "n(?:x|\\n)*end",
        "(?<=begin)([^y]|y)*end "
      })
  void repeatedChoiceMatchesAcrossALongPage(String receive) throws Exception {
    servePage("/long", 200, "begin" + "x\n".repeat(1_500_000) + "end", "");

    CheckResult answer = probeWebServer("request = \"long\"\nreceive = \"" + receive + '"');

    assertTrue(answer.healthy(), answer.text());
  }

  @Test
  void groupOfVaryingLengthRepeatsAsOftenAsInPerlAndThenGivesAResult() throws Exception {
    servePage("/perl", 200, "begin" + "x\n".repeat(32_767) + "end", "");
    servePage("/long", 200, "begin" + "x\n".repeat(3_000_000) + "end", "");
    String receive = "\nreceive = \"begin(.|\\r?\\n)*end\"";

    assertTrue(probeWebServer("request = \"perl\"" + receive).healthy());
    CheckResult answer = probeWebServer("request = \"long\"" + receive);
    assertFalse(answer.healthy());
    assertTrue(answer.text().contains("write (?s).*"), answer.text());
  }

  @Test
  void errorInACheckGivesAResult() throws Exception {
    ProgramRunner failing =
        (_, _, _) -> {
          throw new InternalError("unforeseen");
        };
    CompletableFuture<CheckResult> answer = new CompletableFuture<>();
    try (ProbeRunner broken = new ProbeRunner(failing)) {
      broken.run(check(80, "checktype = external\nchecktimeout = 600"), answer::complete);

      assertEquals("unforeseen", answer.get(60, TimeUnit.SECONDS).text());
    }
  }

  @Test
  void checkcountIsTheNumberOfPings() {
    ServerCheck ping = check(80, "checktype = ping\ncheckcount = 3\nchecktimeout = 2");

    assertEquals(new ServerCheck.Ping(LOCAL, 3, Duration.ofSeconds(2)), ping);
    assertEquals(Duration.ofSeconds(6), ping.totalTimeout());
  }

  @Test
  void failedHandshakeNamesItsCause() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 5, LOCAL)) {
      Thread.ofPlatform().daemon().start(() -> serveResponse(server, "220 mail ready\r\n", ""));

      CheckResult result = probe(check(server.getLocalPort(), "service = https"));

      assertEquals(
          "TLS handshake failed: the server does not speak TLS on this port", result.text());
      assertEquals(CheckFailure.Cause.TLS, result.failure().cause());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "service = ftp, 220-, x, the response is longer than 2 MiB",
    "service = http, HTTP/1.1 200 OK~A: , x, Maximum line length limit exceeded",
    "service = http, HTTP/1.1 200 OK~, A: b~, Maximum header count exceeded",
    "'receive = \"y\"', HTTP/1.1 200 OK~~, x, 'HTTP 200, but the page does not match \"y\"'",
    "'receive = \"ok\"', HTTP/1.1 200 OK~~ok, x, 'HTTP 200, the page matches'"
  })
  void endlessResponseIsCutOff(String lines, String start, String repeated, String result)
      throws Exception {
    try (ServerSocket server = new ServerSocket(0, 5, LOCAL)) {
      Thread.ofPlatform().daemon().start(() -> serveResponse(server, start, repeated));

      assertEquals(result, probe(check(server.getLocalPort(), lines)).text());
    }
  }

  /** Answers one client, with up to 100,000 blocks of the repeated text; "~" ends a line. */
  private static void serveResponse(ServerSocket server, String start, String repeated) {
    byte[] block = repeated.repeat(1000).replace("~", "\r\n").getBytes(StandardCharsets.UTF_8);
    try (Socket client = server.accept()) {
      client.getOutputStream().write(start.replace("~", "\r\n").getBytes(StandardCharsets.UTF_8));
      for (int i = 0; i < 100_000; i++) {
        client.getOutputStream().write(block);
      }
      client.getInputStream().readAllBytes();
    } catch (IOException _) {
      // The check has hung up.
    }
  }

  @Test
  void simpletcpServerThatHangsUpOnAHalfCloseIsAskedAgain() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 5, LOCAL)) {
      CompletableFuture<CheckResult> answer = new CompletableFuture<>();
      String lines = "service = simpletcp\nrequest = \"a\"\nreceive = \"^fine$\"";
      server.setSoTimeout(60_000);

      probes.run(check(server.getLocalPort(), lines), answer::complete);
      try (Socket first = server.accept()) {
        assertEquals(1, first.getInputStream().readAllBytes().length);
      }
      serveResponse(server, "fine~", "");

      assertEquals("answer \"fine\"", answer.get(60, TimeUnit.SECONDS).text());
    }
  }

  @Test
  void endlessBacktrackingFreesItsThreadAtTheTimeout() throws Exception {
    servePage("/many", 200, "a".repeat(5000), "");
    String lines = "request = \"many\"\nreceive = \"a*a*a*a*a*a*b\"\nnegotiatetimeout = 1";
    int port = web.getAddress().getPort();
    CompletableFuture<CheckResult> endless = new CompletableFuture<>();
    CompletableFuture<CheckResult> next = new CompletableFuture<>();
    try (ProbeRunner oneThread =
        new ProbeRunner((_, _, _) -> new ProgramRunner.ProgramResult(true, ""), 1)) {
      oneThread.run(check(port, lines), endless::complete);
      oneThread.run(check(port, "request = \"health\""), next::complete);

      // On a busy machine the time may be over before the page has come.
      String reason = endless.get(60, TimeUnit.SECONDS).text();
      assertTrue(reason.matches("no match for receive within the timeout|no answer"), reason);
      assertTrue(next.get(60, TimeUnit.SECONDS).healthy());
    }
  }

  @Test
  void controlCharactersBeyondAsciiAreRemovedToo() {
    assertEquals(
        "a 2J ü", new CheckResult(false, "a" + (char) 0x9b + "2J ü", Duration.ZERO).text());
  }

  @Test
  void resultTextIsASingleLine() throws Exception {
    List<String> words = List.of("530-Not you\r\nBcc: all@example.org\r\n530 Never");

    CheckResult refused =
        probe(new ServerCheck.Program("bad", words, false, false, Duration.ofMinutes(1)));

    assertEquals("530-Not you  Bcc: all@example.org  530 Never", refused.text());
  }

  @Test
  void virtualhostIsSentAsTheHostHeader() throws Exception {
    String name = "virtualhost = \"www.example.org\"\nreceive = \"www.example.org$\"\n";

    assertTrue(probeWebServer(name + "request = \"health\"").healthy());
    assertTrue(probeWebServer(name + "request = \"named\"").healthy());
  }

  @Test
  void redirectionsAreFollowedButNotForEver() throws Exception {
    assertTrue(probeWebServer("request = \"moved\"\nreceive = \"ok\"").healthy());
    assertFalse(probeWebServer("request = \"circle\"").healthy());
  }

  @Test
  void closedPortIsReportedAsConnectionRefused() throws Exception {
    int closed;
    try (ServerSocket once = new ServerSocket(0, 1, LOCAL)) {
      closed = once.getLocalPort();
    }

    CheckResult result = probe(check(closed, "checktype = connect"));

    assertEquals("connection refused", result.text());
    assertEquals(CheckFailure.Cause.REFUSED, result.failure().cause());
    assertEquals("connection refused", probe(check(closed, "request = \"x\"")).text());
  }

  @Test
  void silentServerFailsAtTheTimeout() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 5, LOCAL)) {
      for (String service : List.of("http", "https", "smtp")) {
        CheckResult answer =
            probe(check(silent.getLocalPort(), "negotiatetimeout = 1\nservice = " + service));

        assertFalse(answer.healthy());
        assertEquals("no answer", answer.text());
        assertEquals(CheckFailure.Cause.TIMEOUT, answer.failure().cause());
        assertTrue(answer.duration().compareTo(Duration.ofSeconds(30)) < 0, "" + answer);
      }
    }
  }

  @Test
  void greetingAndAnswerAreRead() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 5, LOCAL)) {
      Thread.ofPlatform().daemon().start(() -> greet(server));

      CheckResult mail = probe(check(server.getLocalPort(), "service = smtp"));
      CheckResult other = probe(check(server.getLocalPort(), "service = nntp\nrequest = \"x\""));
      CheckResult line =
          probe(
              check(
                  server.getLocalPort(),
                  "service = simpletcp\nrequest = \"a\\n\"\nreceive = \"mail\""));

      assertEquals("greeting \"220 mail ready\"", mail.text());
      assertTrue(
          mail.healthy() && other.healthy() && line.healthy(), mail + " " + other + " " + line);
    }
  }

  private static void greet(ServerSocket server) {
    while (!server.isClosed()) {
      try (Socket client = server.accept()) {
        client.getOutputStream().write("220 mail ready\r\n".getBytes(StandardCharsets.UTF_8));
      } catch (IOException _) {
        return;
      }
    }
  }

  @Test
  void programGetsTheServiceAndTheServer() throws Exception {
    CheckResult answer = probe(check(8080, "checktype = external\ncheckcommand = \"/bin/good\""));

    assertTrue(answer.healthy());
    assertEquals("192.0.2.100 80 127.0.0.1 8080", answer.text());
  }

  @Test
  void checkQueuedBehindASlowOneStillSucceeds() throws Exception {
    CountDownLatch silence = new CountDownLatch(1);
    ProgramRunner first =
        (_, _, _) -> {
          silence.await();
          return new ProgramRunner.ProgramResult(true, "fine");
        };
    ServerCheck check = check(8080, "checktype = external\ncheckcommand = \"/bin/good\"");
    CompletableFuture<CheckResult> one = new CompletableFuture<>();
    CompletableFuture<CheckResult> other = new CompletableFuture<>();
    try (ProbeRunner oneThread = new ProbeRunner(first, 1)) {
      oneThread.run(check, one::complete);
      oneThread.run(check, other::complete);
      silence.countDown();

      assertEquals("fine", one.get(60, TimeUnit.SECONDS).text());
      assertEquals("fine", other.get(60, TimeUnit.SECONDS).text());
    }
  }

  /** UDP answers before or after the TCP connection is made; an empty text is silence. */
  @ParameterizedTest
  @CsvSource({"'', '', fine~", "other, '', fine~", "'', fine, ''"})
  void simpletcpOnUdpPassesIfEitherProtocolMatches(String early, String late, String tcp)
      throws Exception {
    try (ServerSocket server = new ServerSocket(0, 5, LOCAL);
        DatagramSocket udp = new DatagramSocket(server.getLocalPort(), LOCAL)) {
      server.setSoTimeout(60_000);
      udp.setSoTimeout(60_000);
      String lines =
          "service = simpletcp\nprotocol = udp\nrequest = \"a\"\nreceive = \"fine\"\n"
              + "negotiatetimeout = 600";
      CompletableFuture<CheckResult> answer = new CompletableFuture<>();
      DatagramPacket request = new DatagramPacket(new byte[1], 1);

      probes.run(check(server.getLocalPort(), lines), answer::complete);
      udp.receive(request);
      reply(udp, request, early);
      try (Socket client = server.accept()) {
        reply(udp, request, late);
        client.getOutputStream().write(tcp.replace("~", "\n").getBytes(StandardCharsets.UTF_8));

        assertEquals("answer \"fine\"", answer.get(60, TimeUnit.SECONDS).text());
      }
    }
  }

  private static void reply(DatagramSocket udp, DatagramPacket request, String text)
      throws IOException {
    if (!text.isEmpty()) {
      request.setData(text.getBytes(StandardCharsets.UTF_8));
      udp.send(request);
    }
  }

  @Test
  void limitOfAResponseHoldsWithTlsToo(@TempDir Path directory) throws Exception {
    String tooLong = "TLS error: .*the response is longer than 2 MiB";
    try (ServerSocket server =
        tls(directory).getServerSocketFactory().createServerSocket(0, 5, LOCAL)) {
      assertLinesMatch(List.of(tooLong), List.of(login(server, "imaps", "* OK", "x")));
      assertLinesMatch(List.of(tooLong), List.of(login(server, "pops", "+OK", "x")));
      assertEquals("logged in as a", login(server, "pops", "+OK~+OK~+OK~+OK~", ""));
      // The library hides the cause; without the limit the result is "no answer".
      assertLinesMatch(
          List.of("LDAP connection has been closed|" + tooLong),
          List.of(login(server, "ldaps", "", "x")));
    }
  }

  private String login(ServerSocket server, String service, String start, String repeated)
      throws Exception {
    Thread.ofPlatform().daemon().start(() -> serveResponse(server, start, repeated));
    String lines = "login = \"a\"\npasswd = \"secret\"\nservice = " + service;
    return probe(check(server.getLocalPort(), lines)).text();
  }

  private static SSLContext tls(Path directory) throws Exception {
    Path store = directory.resolve("keys");
    Process keytool =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/keytool",
                "-genkeypair",
                "-keyalg",
                "EC",
                "-dname",
                "CN=test",
                "-storepass",
                "secret",
                "-keystore",
                store.toString())
            .start();
    assertEquals(0, keytool.waitFor());
    char[] password = "secret".toCharArray();
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(KeyStore.getInstance(store.toFile(), password), password);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    return context;
  }

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void serverThatDiesWhileItsCheckWaitsForMemoryFails() throws Exception {
    CompletableFuture<CheckResult> answer = new CompletableFuture<>();
    try (CheckBudget one = new CheckBudget();
        CheckBudget other = new CheckBudget()) {
      one.acquireSlot(CheckBudget.Slot.LARGE);
      other.acquireSlot(CheckBudget.Slot.LARGE);
      try (ServerSocket server = new ServerSocket(0, 5, LOCAL)) {
        server.setSoTimeout(60_000);
        String lines = "service = ftp\nnegotiatetimeout = 2";

        probes.run(check(server.getLocalPort(), lines), answer::complete);
        serveResponse(server, "220-", "x");
      }

      assertFalse(answer.get(60, TimeUnit.SECONDS).healthy());
    }
  }

  @Test
  void checkWithoutAThreadWaitsInsteadOfFailing() throws Exception {
    CompletableFuture<CheckResult> answer = new CompletableFuture<>();

    try (ThreadShortage shortage = ThreadShortage.of("check")) {
      probes.run(new ServerCheck.Fixed(true), answer::complete);
      shortage.awaitRefusal();
    }

    assertTrue(answer.get(60, TimeUnit.SECONDS).healthy());
  }
}
