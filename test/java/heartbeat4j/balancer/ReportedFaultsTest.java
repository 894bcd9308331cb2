package heartbeat4j.balancer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import heartbeat4j.balancer.health.ServerHealthTracker;
import heartbeat4j.balancer.health.ServerHealthTrackerTest;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.model.TrafficDistribution.Member;
import heartbeat4j.balancer.probe.ProbeRunner;
import heartbeat4j.balancer.runtime.ProgramRunner;
import heartbeat4j.protocol.model.Moment;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lists faults that users have reported for other load balancers, and how each is covered here.
 *
 * <ol>
 *   <li>After a reload, a weight stays 0, a recovered server stays out, the fallback is lost, or a
 *       failed server is added: tested below.
 *   <li>Servers get connections before their first health check, weight 0 becomes 1, a server is
 *       checked once per address, or a manual weight is overwritten: {@link
 *       ServerHealthTrackerTest}.
 *   <li>Removing a server from the file drops its requests or connections: {@code
 *       heartbeat4j.live.balancer.DirectorIT}.
 *   <li>The timeout does not cover the whole check, TLS hangs or requires a matching name, or IPv6
 *       breaks IPv4: tested below and in {@code ProbeRunnerTest}.
 *   <li>A missing route does not count as a failure: here, every exception fails the check.
 *   <li>Checks stop silently: each check yields one result, and a hanging one delays no other; see
 *       {@link ServerHealthTrackerTest}.
 *   <li>TLS checks flap: each check opens its own connection, and failurecount tolerates isolated
 *       failures.
 *   <li>A weight that a script adjusts grows without bound: each agent reply replaces the previous
 *       one; see {@code AgentTest}.
 *   <li>The fallback is used unexpectedly: without the quorum directive, it is used only when no
 *       server is left; see {@link ServerHealthTrackerTest}.
 *   <li>A large file crashes the program or leaves state behind: it is refused if memory is short,
 *       and one transaction deletes and recreates all tables.
 *   <li>A server is not added again after days of failures: tested below.
 *   <li>A reused port reaches a drained server, or new connections wait a second: this affects only
 *       IPVS.
 *   <li>Weight 0 persists after a restart: only an operator's overrides persist; see {@link
 *       WeightOverridesTest}.
 *   <li>Flushing connections blocks changes: it runs on its own thread.
 *   <li>The fallback command does not run at shutdown: {@link ServiceCommandsTest}.
 *   <li>Connections are reset when the director fails over: {@code
 *       heartbeat4j.live.balancer.DirectorIT}.
 * </ol>
 */
@Tag("slow")
class ReportedFaultsTest {
  private static final Moment START = new Moment(0);
  private static final CheckResult GOOD = new CheckResult(true, "good", Duration.ZERO);
  private static final CheckResult BAD = new CheckResult(false, "bad", Duration.ZERO);
  private static final InetAddress LOCAL = InetAddress.ofLiteral("127.0.0.1");

  private static final String SERVICE =
      """
      virtual = 192.0.2.100:80
          real = 198.51.100.11:80 masq 5
          fallback = 198.51.100.99:80 masq
      """;

  private final DirectorFile file = ServerHealthTrackerTest.file(SERVICE);
  private final ServerCheck check = file.services().getFirst().servers().getFirst().healthCheck();
  private final ServerHealthTracker tracker = new ServerHealthTracker(file);

  private List<Integer> weights() {
    return tracker.distributions().getFirst().members().stream().map(Member::weight).toList();
  }

  @Test
  void failedServerComesBackAfterAReloadWithItsWeight() {
    tracker.onCheckResult(START, check, GOOD);
    tracker.onCheckResult(START, check, BAD);

    tracker.reconfigure(ServerHealthTrackerTest.file(SERVICE + "    scheduler = rr\n"));
    assertEquals(List.of(), weights());
    assertTrue(tracker.distributions().getFirst().fallback().isPresent());

    tracker.onCheckResult(START, check, GOOD);
    assertEquals(List.of(5), weights());
    assertFalse(tracker.distributions().getFirst().fallback().isPresent());
  }

  @Test
  void serverRecoversAfterAnyNumberOfFailures() {
    for (int i = 0; i < 2_000_000; i++) {
      tracker.onCheckResult(START, check, BAD);
    }

    tracker.onCheckResult(START, check, GOOD);

    assertEquals(List.of(5), weights());
  }

  private static CheckResult probeServer(String real, String lines) throws Exception {
    String text = "virtual = 192.0.2.100:80\n    real = " + real + " masq\n" + lines.indent(4);
    return probe(ServerHealthTrackerTest.file(text));
  }

  private static CheckResult probe(DirectorFile file) throws Exception {
    CompletableFuture<CheckResult> answer = new CompletableFuture<>();
    try (ProbeRunner probes =
        new ProbeRunner((_, _, _) -> new ProgramRunner.ProgramResult(false, ""))) {
      probes.run(file.services().getFirst().servers().getFirst().healthCheck(), answer::complete);
      return answer.get(60, TimeUnit.SECONDS);
    }
  }

  @Test
  void slowEndlessResponseFailsAtTheTimeout() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 5, LOCAL)) {
      Thread.ofPlatform().daemon().start(() -> drip(server));

      CheckResult answer =
          probeServer("127.0.0.1:" + server.getLocalPort(), "checktimeout = 2\nreceive = \"x\"");

      assertEquals("no answer", answer.text());
    }
  }

  /** Sends an endless response body, one byte every 100 ms. */
  private static void drip(ServerSocket server) {
    try (Socket client = server.accept()) {
      client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      while (true) {
        client.getOutputStream().write('.');
        Thread.sleep(100);
      }
    } catch (IOException | InterruptedException _) {
      return;
    }
  }

  @Test
  void httpsCheckAcceptsACertificateForAnotherHostName(@TempDir Path directory) throws Exception {
    HttpsServer server = HttpsServer.create(new InetSocketAddress(LOCAL, 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(context(directory.resolve("keys"))));
    serve(server);
    try {
      String real = "127.0.0.1:" + server.getAddress().getPort();

      assertTrue(probeServer(real, "service = https\nreceive = \"fine\"").healthy());
      assertTrue(probeServer(real, "service = https\nvirtualhost = \"www.example.org\"").healthy());
    } finally {
      server.stop(0);
    }
  }

  private static void serve(HttpServer server) {
    server.createContext(
        "/",
        exchange -> {
          byte[] page = "fine".getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, page.length);
          exchange.getResponseBody().write(page);
          exchange.close();
        });
    server.start();
  }

  private static SSLContext context(Path keys) throws Exception {
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    String options =
        "-genkeypair -alias a -keyalg EC -dname CN=other.example.org -storepass secret"
            + " -storetype PKCS12 -keystore "
            + keys;
    List<String> command = new java.util.ArrayList<>(List.of(keytool));
    command.addAll(List.of(options.split(" ")));
    assertEquals(0, new ProcessBuilder(command).inheritIO().start().waitFor());
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(keys)) {
      store.load(in, "secret".toCharArray());
    }
    KeyManagerFactory managers =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(store, "secret".toCharArray());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(managers.getKeyManagers(), null, null);
    return context;
  }

  @Test
  void webServerIsProbedOverIpv6() throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("::1"), 0), 0);
    serve(server);
    try {
      String text =
          """
          virtual6 = [2001:db8::100]:80
              real6 = [::1]:%d masq
              receive = "fine"
          """
              .formatted(server.getAddress().getPort());

      CheckResult answer = probe(ServerHealthTrackerTest.file(text));

      assertTrue(answer.healthy(), answer::toString);
    } finally {
      server.stop(0);
    }
  }
}
