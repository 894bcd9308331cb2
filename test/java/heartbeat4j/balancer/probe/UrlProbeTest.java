package heartbeat4j.balancer.probe;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.model.StatusCodes;
import heartbeat4j.balancer.model.TlsTrust;
import heartbeat4j.balancer.runtime.ProgramRunner;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The URL check of a monitor against servers on loopback, and the failures of its own means. */
class UrlProbeTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final Duration LONG = Duration.ofMinutes(1);

  @TempDir Path directory;
  private final List<AutoCloseable> resources = new ArrayList<>();
  private volatile ResolvedNames.Resolver resolver = _ -> new InetAddress[] {LOOPBACK};
  private volatile List<String> lastRequest = List.of();
  private final ProbeRunner probes =
      new ProbeRunner(
          (_, _, _) -> new ProgramRunner.ProgramResult(true, ""),
          4,
          name -> resolver.lookUp(name),
          _ -> {});

  @AfterEach
  void close() throws Exception {
    probes.close();
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  @Test
  void lastAddressOutlivesTheNameServerAndStillFindsADeadService() throws IOException {
    ServerSocket server = serve("HTTP/1.1 200 OK");
    String url = "http://shop.test:" + server.getLocalPort();
    assertEquals("passes: HTTP 200", check(url));

    resolver = UrlProbeTest::failLookup;
    assertEquals("passes: HTTP 200", check(url));
    assertEquals("NOT_RUN: the DNS lookup has failed", check("http://other.test/"));

    CompletableFuture<InetAddress[]> hanging = new CompletableFuture<>();
    resources.add(() -> hanging.complete(new InetAddress[] {LOOPBACK}));
    resolver = _ -> hanging.join();
    assertEquals("passes: HTTP 200", check(url));
    assertEquals("REFUSED: connection refused", check("http://shop.test:1/"));
  }

  @Test
  void slowLookupDoesNotCountAgainstTheTimeout() {
    resolver =
        name -> {
          new CompletableFuture<>().completeOnTimeout("", 2500, TimeUnit.MILLISECONDS).join();
          return failLookup(name);
        };

    assertTrue(run(new ServerCheck.Url("http://shop.test/", Duration.ofSeconds(2))).isUnknown());
  }

  private static InetAddress[] failLookup(String name) throws UnknownHostException {
    throw new UnknownHostException(name);
  }

  @Test
  void unreadableCaFileSaysNothingAboutTheServer() throws IOException {
    Endpoint server = new Endpoint(LOOPBACK, serve("").getLocalPort());
    var trust = new TlsTrust("", Optional.of(directory.resolve("missing").toString()));

    CheckResult result =
        run(
            new ServerCheck.Http(
                server,
                ServerCheck.Scheme.HTTPS,
                "GET",
                "/",
                "shop.test",
                Optional.empty(),
                Optional.empty(),
                StatusCodes.SUCCESS,
                trust,
                LONG));

    assertTrue(result.isUnknown(), result::toString);
  }

  @ParameterizedTest
  @CsvSource({"token, dG9rZW46", "a+b:p%40%E9, YStiOnBA6Q=="})
  void loginIsSentAsCurlSendsIt(String login, String encoded) throws IOException {
    check("http://%s@shop.test:%d/".formatted(login, serve("HTTP/1.1 200 OK").getLocalPort()));

    assertTrue(lastRequest.contains("Authorization: Basic " + encoded), lastRequest::toString);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "200 OK\r\nContent-Length: 0\r\nContent-Length: 0",
        "200 OK\r\nTransfer-Encoding: gzip, chunked",
        "200 OK\r\nName : value",
        "302 Found\r\nLocation: /",
        "302 Found\r\nLocation: http://localhost:1/",
        "302 Found\r\nLocation: https://login.test:1/authorize?next=/",
        "302 Found\r\nLocation: https://[",
      })
  void unusualHeadersAndRedirectsOfTheApplicationPass(String response) throws IOException {
    int port = serve("HTTP/1.1 " + response).getLocalPort();

    assertEquals("passes: HTTP " + response.substring(0, 3), check("http://shop.test:" + port));
  }

  @ParameterizedTest
  @ValueSource(strings = {"shop.test", "www.shop.test"})
  void httpsSiteBehindARedirectFailsOnlyWithAServerErrorAfterItHasPassed(String host)
      throws IOException, InterruptedException {
    Files.writeString(directory.resolve("page"), "HTTP/1.0 503 Busy\r\n\r\n");
    OpensslServer site = startHttps("/CN=shop.test");
    String location = "https://%s:%d/page".formatted(host, site.port());
    int port = serve("HTTP/1.1 301 Moved\r\nLocation: " + location).getLocalPort();
    String url = "http://shop.test:" + port + "/page";

    assertEquals("ONLY_REDIRECT: HTTP 301 to HTTPS, then HTTP 503", check(url));
    Files.writeString(directory.resolve("page"), "HTTP/1.0 401 Login\r\n\r\n");
    assertEquals("passes: HTTP 301 to HTTPS, then HTTP 401", check(url));
    Files.writeString(directory.resolve("page"), "HTTP/1.0 503 Busy\r\n\r\n");
    assertEquals("HTTP_STATUS: HTTP 301 to HTTPS, then HTTP 503", check(url));
    site.stop();
    assertEquals("ONLY_REDIRECT: HTTP 301 to HTTPS, then connection refused", check(url));
  }

  /** In a health check process, because the JVM of the tests must keep its own TLS settings. */
  @Test
  void serverWithOnlyRsaKeyExchangePasses() throws IOException, InterruptedException {
    Files.writeString(directory.resolve("page"), "HTTP/1.0 200 OK\r\n\r\n");
    int port = startHttps("/CN=shop.test", "-tls1_2", "-cipher", "AES128-GCM-SHA256").port();
    CompletableFuture<CheckResult> result = new CompletableFuture<>();

    try (CheckSupervisor supervisor = new CheckSupervisor((_, _) -> {})) {
      supervisor.submitCheck(
          new ServerCheck.Url("https://127.0.0.1:" + port + "/page", LONG), result::complete);

      assertEquals("HTTP 200", result.join().text());
    }
  }

  @Test
  void trailingDotIsNotSentAsTheServerName() throws IOException, InterruptedException {
    Files.writeString(directory.resolve("page"), "HTTP/1.0 200 OK\r\n\r\n");
    int port = startHttps("/CN=shop.test").port();

    assertEquals("passes: HTTP 200", check("https://shop.test.:" + port + "/page"));
  }

  private String check(String url) {
    CheckResult result = run(new ServerCheck.Url(url, LONG));
    return (result.healthy() ? "passes" : result.failure().cause()) + ": " + result.text();
  }

  private CheckResult run(ServerCheck check) {
    CompletableFuture<CheckResult> result = new CompletableFuture<>();
    probes.run(check, result::complete);
    return result.join();
  }

  /** Gives every request the same response, until the test ends. */
  private ServerSocket serve(String response) throws IOException {
    ServerSocket server = new ServerSocket(0, 5, LOOPBACK);
    resources.add(server);
    Thread.ofVirtual().start(() -> answerAll(server, response));
    return server;
  }

  private void answerAll(ServerSocket server, String response) {
    while (!server.isClosed()) {
      try (Socket client = server.accept()) {
        var in = new BufferedReader(new InputStreamReader(client.getInputStream(), ISO_8859_1));
        lastRequest = in.lines().takeWhile(line -> !line.isEmpty()).toList();
        client.getOutputStream().write((response + "\r\n\r\n").getBytes(ISO_8859_1));
      } catch (IOException _) {
        // The test has ended.
      }
    }
  }

  private OpensslServer startHttps(String subject, String... options)
      throws IOException, InterruptedException {
    OpensslServer server = new OpensslServer(directory, subject, options);
    resources.add(server);
    return server;
  }
}
