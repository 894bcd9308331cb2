package heartbeat4j.daemon.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import heartbeat4j.balancer.DataPlaneFixture;
import heartbeat4j.balancer.health.ServerHealthTracker;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.probe.ProbeRunner;
import heartbeat4j.balancer.runtime.ProgramRunner;
import heartbeat4j.linux.process.OperatorCommands;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.tools.migrate.ImportResult;
import heartbeat4j.tools.migrate.KeepalivedImport;
import heartbeat4j.tools.migrate.syntax.IncludeResolver;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

/** Imports a virtual_server, and runs its checks and commands against servers on loopback. */
class ImportedChecksTest {
  private static final InetAddress LOCAL = InetAddress.ofLiteral("127.0.0.1");
  private static final int WAIT_MILLIS = 60_000;

  @TempDir private Path directory;
  private OperatorCommands commands;
  private final ProbeRunner probes = new ProbeRunner(this::runProgram);
  private ServerHealthTracker tracker;

  @BeforeEach
  void start() {
    commands = new OperatorCommands(directory, directory.resolve("run"));
  }

  @AfterEach
  void stop() {
    probes.close();
    commands.close();
  }

  @ParameterizedTest
  @CsvSource({
    "UDP, '', . SOA",
    "UDP, name example.org, example.org. SOA",
    "TCP, type mx;name example.org, example.org. MX"
  })
  void dnsCheckQueriesOverUdpAndEvaluatesOnlyTheResponseCode(
      String protocol, String settings, String question) throws Exception {
    try (DatagramSocket server = new DatagramSocket(0, LOCAL)) {
      load(service(protocol, server.getLocalPort(), "DNS_CHECK {;retry 0;" + settings + ";}"));

      for (int code : List.of(Rcode.NOERROR, Rcode.SERVFAIL, Rcode.NOERROR, Rcode.NXDOMAIN)) {
        CompletableFuture<CheckResult> result = startCheck();
        answerWithoutRecords(server, question, code, result);

        assertEquals(code == Rcode.NOERROR ? List.of(5) : List.of(), weightsAfter(result));
      }
    }
  }

  @Test
  void stoppedNameServerIsRemovedAlthoughItsHostIsUp() throws Exception {
    try (DatagramSocket silent = new DatagramSocket(0, LOCAL)) {
      load(service("UDP", silent.getLocalPort(), "DNS_CHECK {;retry 0;connect_timeout 1;}"));

      assertEquals(List.of(), weightsAfter(startCheck()));
    }
  }

  /** Answers until the check has ended, because a query is repeated on a busy machine. */
  private static void answerWithoutRecords(
      DatagramSocket server, String question, int code, CompletableFuture<?> check)
      throws IOException {
    server.setSoTimeout(20);
    while (!check.isDone()) {
      DatagramPacket packet = new DatagramPacket(new byte[512], 512);
      try {
        server.receive(packet);
      } catch (SocketTimeoutException _) {
        continue;
      }
      Message message = new Message(Arrays.copyOf(packet.getData(), packet.getLength()));
      assertEquals(
          question,
          message.getQuestion().getName() + " " + Type.string(message.getQuestion().getType()));
      message.getHeader().setFlag(Flags.QR);
      message.getHeader().setRcode(code);
      packet.setData(message.toWire());
      server.send(packet);
    }
  }

  @ParameterizedTest
  @CsvSource({"0, false", "4, false", "3000000, false", "3000000, true"})
  void serverWithAnotherPageIsRemoved(int length, boolean withReceive) throws Exception {
    byte[] healthy = "x".repeat(length).getBytes(StandardCharsets.UTF_8);
    String digest =
        HexFormat.of().withUpperCase().formatHex(MessageDigest.getInstance("MD5").digest(healthy));
    AtomicReference<byte[]> page = new AtomicReference<>(healthy);
    HttpServer web = HttpServer.create(new InetSocketAddress(LOCAL, 0), 0);
    web.createContext(
        "/ping",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write(page.get());
          exchange.close();
        });
    web.start();
    try {
      String check = "HTTP_GET {;retry 0;url {;path /ping;digest " + digest + ";};}";
      String file = importFiles(service("TCP", web.getAddress().getPort(), check));
      track(file + (withReceive ? "    receive = \"x\"\n" : ""));
      assertEquals(List.of(5), weightsAfter(startCheck()));

      page.set(Arrays.copyOf(healthy, length + 1));

      assertEquals(List.of(), weightsAfter(startCheck()));
    } finally {
      web.stop(0);
    }
  }

  @Test
  void tlsCheckSendsTheVirtualHostAsServerName() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, LOCAL)) {
      server.setSoTimeout(WAIT_MILLIS);
      load(
          service(
              "TCP",
              server.getLocalPort(),
              "virtualhost shop.example.org;SSL_GET {;enable_sni;url {;path /;};}"));

      var _ = startCheck();

      try (Socket client = server.accept()) {
        DataInputStream in = new DataInputStream(client.getInputStream());
        in.skipNBytes(3);
        String hello =
            new String(in.readNBytes(in.readUnsignedShort()), StandardCharsets.ISO_8859_1);
        assertTrue(hello.contains("shop.example.org"));
      }
    }
  }

  @Test
  void exitCodeSetsTheWeightUnlessTheCommandIsMissingOrCrashes() throws Exception {
    Path script = directory.resolve("load");
    load(service("TCP", 80, "MISC_CHECK {;misc_path \"/bin/sh " + script + "\";misc_dynamic;}"));

    assertEquals(List.of(5), weightsAfterScript("exit 0"));
    assertEquals(List.of(3), weightsAfterScript("exit 5"));
    assertEquals(List.of(), weightsAfterScript("exit 1"));
    assertEquals(List.of(5), weightsAfterScript("exit 0"));
    assertEquals(List.of(0), weightsAfterScript("exit 2"));
    assertEquals(List.of(5), weightsAfterScript("exit 0"));
    assertEquals(List.of(253), weightsAfterScript("exit 255"));
    assertEquals(List.of(125), weightsAfterScript("echo idle; exit 127"));
    assertEquals(List.of(135), weightsAfterScript("echo idle >&2; exit 137"));
    assertEquals(List.of(135), weightsAfterScript(directory + "/missing"), "it has no result");
    assertEquals(List.of(), weightsAfterScript("kill -9 $$"));
  }

  @Test
  void hangingCommandSetsNoWeight() throws Exception {
    load(
        service(
            "TCP", 80, "MISC_CHECK {;misc_path \"/bin/sleep 600\";misc_timeout 1;misc_dynamic;}"));

    assertEquals(List.of(), weightsAfter(startCheck()));
    assertTrue(runProgram("-c 'sleep 600'", List.of(), Duration.ofMillis(50)).exitCode().isEmpty());
  }

  @Test
  void eachNodeRunsItsOwnCheckAndNotifyCommands() throws Exception {
    String server =
        "notify_down \"echo NODE lost it\";MISC_CHECK {;misc_path \"sh -c 'exit CODE'\";}";
    String file =
        importFiles(
            service("TCP", 80, server.replace("NODE", "alice").replace("CODE", "3")),
            service("TCP", 80, server.replace("NODE", "bob").replace("CODE", "4")));

    track(file);
    assertEquals(List.of("exit code 3", "alice lost it"), checkAndNotify());

    // The fixture always reads the file as alice.
    track(file.replace("nodes = alice", "nodes = carol").replace("nodes = bob", "nodes = alice"));
    assertEquals(List.of("exit code 4", "bob lost it"), checkAndNotify());
  }

  private List<String> checkAndNotify() throws Exception {
    CompletableFuture<CheckResult> result = startCheck();
    assertEquals(List.of(), weightsAfter(result));
    List<String> texts = new ArrayList<>(List.of(result.get().text()));
    for (var due : tracker.notifications().takeDue()) {
      String output =
          runProgram(due.command(), due.arguments(), Duration.ofMinutes(1)).description();
      texts.add(ScriptText.reveal(output));
    }
    return texts;
  }

  /** A virtual_server with one real server of weight 5; semicolons separate its lines. */
  private static String service(String protocol, int port, String server) {
    return ("virtual_server 192.0.2.10 80 {;protocol %s;connect_timeout 60;"
            + "real_server 127.0.0.1 %d {;weight 5;%s;};};")
        .formatted(protocol, port, server)
        .replace(';', '\n');
  }

  private void load(String configuration) throws IOException {
    track(importFiles(configuration));
  }

  private void track(String file) {
    tracker = new ServerHealthTracker(DataPlaneFixture.file(file));
  }

  /** Imports the files of alice and bob, writes the result, and returns ldirectord.cf. */
  private String importFiles(String... configurations) throws IOException {
    List<KeepalivedImport.Input> inputs = new ArrayList<>();
    for (String text : configurations) {
      String node = inputs.isEmpty() ? "alice" : "bob";
      inputs.add(new KeepalivedImport.Input(node, node + ".conf", text));
    }
    ImportResult result =
        KeepalivedImport.run(inputs, List.of(), IncludeResolver.NONE, "00".repeat(32));
    Map<String, String> files =
        assertInstanceOf(ImportResult.Ready.class, result, result::toString).files();
    for (var file : files.entrySet()) {
      Files.writeString(directory.resolve(file.getKey()), file.getValue());
    }
    return files.get("ldirectord.cf").replace("/etc/ha.d", directory.toString());
  }

  private ProgramRunner.ProgramResult runProgram(
      String line, List<String> arguments, Duration limit) throws InterruptedException {
    var command = new OperatorCommands.Command("/bin/sh " + line, System.getProperty("user.name"));
    return DirectorPrograms.resultOf(
        commands.run(command, arguments, Map.of("PATH", "/usr/bin:/bin"), limit));
  }

  private ServerCheck check() {
    return tracker.file().services().getFirst().servers().getFirst().healthCheck();
  }

  private CompletableFuture<CheckResult> startCheck() {
    CompletableFuture<CheckResult> result = new CompletableFuture<>();
    probes.run(check(), result::complete);
    return result;
  }

  private List<Integer> weightsAfterScript(String code) throws Exception {
    Files.writeString(directory.resolve("load"), code + "\n");
    return weightsAfter(startCheck());
  }

  /** The weight of the real server; empty if it has been removed. */
  private List<Integer> weightsAfter(CompletableFuture<CheckResult> result) throws Exception {
    tracker.onCheckResult(new Moment(0), check(), result.get(2, TimeUnit.MINUTES));
    return tracker.distributions().getFirst().members().stream()
        .map(TrafficDistribution.Member::weight)
        .toList();
  }
}
