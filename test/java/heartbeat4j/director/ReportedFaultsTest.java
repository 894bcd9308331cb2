package heartbeat4j.director;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import heartbeat4j.core.Moment;
import heartbeat4j.director.health.ServerHealthTracker;
import heartbeat4j.director.health.ServerHealthTrackerTest;
import heartbeat4j.director.model.CheckResult;
import heartbeat4j.director.model.DirectorFile;
import heartbeat4j.director.model.ServerCheck;
import heartbeat4j.director.model.TrafficDistribution.Member;
import heartbeat4j.director.probe.ProbeRunner;
import heartbeat4j.director.runtime.ProgramRunner;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

/**
 * What users have reported of other load balancers, and where it is tried here.
 *
 * <ol>
 *   <li>A weight stays 0 after a reload, a failed server stays out, the sorry server is lost, or a
 *       failed server is put in: below.
 *   <li>Servers get connections before the first look, weight 0 becomes 1, a server is looked at
 *       once for each address, a weight set by hand is overwritten: {@link
 *       ServerHealthTrackerTest}.
 *   <li>A server that leaves the file drops requests, or its connections are cut: {@code
 *       heartbeat4j.live.DirectorIT#noRequestFailsWhileTheAddressesMove}.
 *   <li>A timeout is no total, TLS hangs or wants a name, IPv6 breaks IPv4: below and {@code
 *       ProbeRunnerTest}.
 *   <li>No route is no failure: here it is one, as all that a look throws.
 *   <li>Looks stop silently: each answers once, and one that hangs delays no other, {@link
 *       ServerHealthTrackerTest}.
 *   <li>A look by TLS flaps: each makes a connection of its own, and failurecount forgives some.
 *   <li>A weight that a script adds to grows without end: an agent's word replaces the one before,
 *       {@code AgentTest}.
 *   <li>Quorum and sorry server surprise: without the word quorum the sorry server comes when no
 *       server is left, never before, {@link ServerHealthTrackerTest}.
 *   <li>A large file ends the program, or leaves something behind: it is refused where memory is
 *       short, and all tables are removed in the transaction that makes them anew.
 *   <li>After days a server is not added any more: below.
 *   <li>A reused port reaches a drained server, new connections wait a second: of IPVS alone.
 *   <li>Weight 0 stays after a restart: only what an operator said does, {@link
 *       WeightOverridesTest}.
 *   <li>Forgetting connections blocks changes: it has a thread of its own.
 *   <li>The command for the fallback is not called at the end: {@link ServiceCommandsTest}.
 *   <li>Connections are reset when the director changes: {@code heartbeat4j.live.DirectorIT}.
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
    private final ServerCheck look = file.services().getFirst().servers().getFirst().healthCheck();
    private final ServerHealthTracker verdicts = new ServerHealthTracker(file);

    private List<Integer> weights() {
        return verdicts.shares().getFirst().members().stream().map(Member::weight).toList();
    }

    @Test
    void failedServerComesBackAfterAReloadWithItsWeight() {
        verdicts.onResult(START, look, GOOD);
        verdicts.onResult(START, look, BAD);

        verdicts.reloaded(ServerHealthTrackerTest.file(SERVICE + "    scheduler = rr\n"));
        assertEquals(List.of(), weights());
        assertTrue(verdicts.shares().getFirst().fallback().isPresent());

        verdicts.onResult(START, look, GOOD);
        assertEquals(List.of(5), weights());
        assertFalse(verdicts.shares().getFirst().fallback().isPresent());
    }

    @Test
    void serverIsTakenAfterAnyNumberOfFailures() {
        for (int i = 0; i < 2_000_000; i++) {
            verdicts.onResult(START, look, BAD);
        }

        verdicts.onResult(START, look, GOOD);

        assertEquals(List.of(5), weights());
    }

    private static CheckResult answer(String real, String lines) throws Exception {
        String text = "virtual = 192.0.2.100:80\n    real = " + real + " masq\n" + lines.indent(4);
        return look(ServerHealthTrackerTest.file(text));
    }

    private static CheckResult look(DirectorFile file) throws Exception {
        CompletableFuture<CheckResult> answer = new CompletableFuture<>();
        try (ProbeRunner probes =
                new ProbeRunner((_, _, _) -> new ProgramRunner.ProgramResult(false, ""))) {
            probes.run(
                    file.services().getFirst().servers().getFirst().healthCheck(),
                    answer::complete);
            return answer.get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void pageThatDripsIsBadWhenTheTimeIsOver() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 5, LOCAL)) {
            Thread.ofPlatform().daemon().start(() -> drip(server));

            CheckResult answer =
                    answer(
                            "127.0.0.1:" + server.getLocalPort(),
                            "checktimeout = 2\nreceive = \"x\"");

            assertEquals("no answer", answer.text());
        }
    }

    /** One byte now and then, for ever. */
    private static void drip(ServerSocket server) {
        try (Socket client = server.accept()) {
            client.getOutputStream()
                    .write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            while (true) {
                client.getOutputStream().write('.');
                Thread.sleep(100);
            }
        } catch (IOException | InterruptedException _) {
            return;
        }
    }

    @Test
    void certificateOfAnotherNameIsNoFailure(@TempDir Path folder) throws Exception {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(LOCAL, 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context(folder.resolve("keys"))));
        serve(server);
        try {
            String real = "127.0.0.1:" + server.getAddress().getPort();

            assertTrue(answer(real, "service = https\nreceive = \"fine\"").good());
            assertTrue(answer(real, "service = https\nvirtualhost = \"www.example.org\"").good());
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
    void webServerIsAskedByIpv6() throws Exception {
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

            CheckResult answer = look(ServerHealthTrackerTest.file(text));

            assertTrue(answer.good(), answer::toString);
        } finally {
            server.stop(0);
        }
    }
}
