package heartbeat4j.daemon.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartbeat4j.balancer.probe.OpensslServer;
import heartbeat4j.config.model.ApplicationCheck;
import heartbeat4j.linux.process.ScriptRunner;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the URLs and commands of monitors against a server on loopback and real processes. */
class ApplicationChecksTest {
  private static final JobId JOB = new JobId(1);
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofMillis(200);

  private ApplicationChecks checks;

  @BeforeEach
  void open(@TempDir Path directory) {
    checks = new ApplicationChecks(new ScriptRunner(directory, directory), (_, _) -> {});
  }

  @AfterEach
  void close() {
    checks.close();
  }

  private CompletableFuture<String> run(ApplicationCheck check, Duration timeout) {
    CompletableFuture<ScriptResult> result = new CompletableFuture<>();
    checks.run(JOB, check, Map.of("PATH", "/usr/bin:/bin"), timeout, result::complete);
    return result.thenApply(
        it -> ResourceStatus.ofApplicationCheck(it) + " " + ScriptText.reveal(it.errorLine()));
  }

  private static ApplicationCheck command(String program, String... arguments) {
    return new ApplicationCheck.Command(
        program + " '" + String.join("' '", arguments) + "'",
        program,
        List.of(arguments),
        System.getProperty("user.name"));
  }

  /** Answers one request, and returns its lines. */
  private static List<String> answer(ServerSocket server, String response) throws IOException {
    try (Socket client = server.accept()) {
      List<String> request =
          new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8))
              .lines()
              .takeWhile(line -> !line.isEmpty())
              .toList();
      client.getOutputStream().write((response + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
      return request;
    }
  }

  /** One test, because each starts a health check process. */
  @Test
  void urlPassesWithASuccessOrARedirectAndFailsWithAnErrorOrWithoutAnAnswer() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      String host = "localhost:" + server.getLocalPort();
      var url = new ApplicationCheck.Url(URI.create("http://bob:hunter2@" + host + "/a?k=v"));

      CompletableFuture<String> result = run(url, LONG);
      List<String> request = answer(server, "HTTP/1.1 503 Busy");
      assertEquals("FAILED HTTP 503", result.join());
      assertEquals("GET /a?k=v HTTP/1.1", request.getFirst());
      assertTrue(
          request.containsAll(List.of("Host: " + host, "Authorization: Basic Ym9iOmh1bnRlcjI=")),
          request::toString);

      result = run(url, LONG);
      answer(server, "HTTP/1.1 302 Found\r\nLocation: /elsewhere");
      assertEquals("RUNNING HTTP 302", result.join());

      assertEquals("FAILED no answer", run(url, SHORT).join());

      result = run(url, LONG);
      checks.abort(JOB);
      assertEquals("UNKNOWN aborted", result.join());
    }
  }

  @Test
  void unreadableCertificateGivesAWarningAndAStoppedServerStillFails(@TempDir Path directory)
      throws Exception {
    try (var server = new OpensslServer(directory, OpensslServer.EMPTY_NAME)) {
      var url = new ApplicationCheck.Url(URI.create("https://127.0.0.1:" + server.port() + "/"));
      CompletableFuture<ScriptResult> result = new CompletableFuture<>();

      checks.run(JOB, url, Map.of(), LONG, result::complete);

      assertEquals(ResourceStatus.RUNNING, ResourceStatus.ofApplicationCheck(result.join()));
      String warning = ApplicationChecks.warningOf(result.join()).orElseThrow();
      assertTrue(warning.contains("certificate cannot be parsed (Empty issuer"), warning);
      server.stop();
      assertEquals("FAILED connection refused", run(url, LONG).join());
    }
  }

  @Test
  void serverThatAttendsToItsClientsIsFullAndOneThatLeavesThemUnreadHangs() throws IOException {
    assumeTrue(Files.exists(Path.of("/usr/bin/ss")) || Files.exists(Path.of("/bin/ss")), "ss");
    List<Socket> clients = new ArrayList<>();
    List<Socket> accepted = new ArrayList<>();
    try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      for (int i = 0; i < 6; i++) {
        clients.add(new Socket(server.getInetAddress(), server.getLocalPort()));
        accepted.add(server.accept());
      }
      String port = ":" + server.getLocalPort();
      var url = new ApplicationCheck.Url(URI.create("http://localhost" + port));

      assertEquals(
          "UNKNOWN the server is full; raise its connection limit", run(url, SHORT).join());
      assertFalse(ServerLoad.isFull(URI.create("http://192.0.2.1" + port)), "another host");
      try (ServerSocket other =
          new ServerSocket(server.getLocalPort(), 5, InetAddress.ofLiteral("127.0.0.2"))) {
        var otherUrl = URI.create("http://127.0.0.2:" + other.getLocalPort());
        assertEquals("FAILED no answer", run(new ApplicationCheck.Url(otherUrl), SHORT).join());
      }

      clients.get(0).getOutputStream().write('G');
      clients.get(1).getOutputStream().write('G');
      clients.get(2).close();

      assertEquals("FAILED no answer", run(url, SHORT).join());
    } finally {
      for (Socket socket : Stream.concat(clients.stream(), accepted.stream()).toList()) {
        socket.close();
      }
    }
  }

  @Test
  void commandThatHangsIsKilledAndFails() {
    assertEquals(
        "FAILED killed: timed out after 200 ms", run(command("/bin/sleep", "600"), SHORT).join());
  }

  @Test
  void commandThatIsMissingSaysNothingAboutTheService() {
    String result = run(command("/nonexistent/check", "-q"), LONG).join();

    assertTrue(result.startsWith("UNKNOWN exit code 127"), result);
  }

  @Test
  void argumentsThatACommandRepeatsAreMasked() {
    ApplicationCheck check =
        command("/bin/sh", "-c", "echo $@; exit 3", "sh", "-phunter2", "bob:s3cret@localhost");

    assertEquals("FAILED exit code 3: -p*** bob:***@localhost", run(check, LONG).join());
  }
}
