package heartbeat4j.linux;

import static heartbeat4j.linux.address.ScriptCall.assertKeepsLsbContract;
import static heartbeat4j.linux.address.ScriptCall.assumeAvailable;
import static heartbeat4j.linux.address.ScriptCall.hasCommand;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import heartbeat4j.linux.address.ScriptCall;
import heartbeat4j.linux.process.ScriptRunner;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** floatip with its default provider, against a mock of DigitalOcean's API and metadata service. */
@Tag("slow")
class FloatipTest {
  private static final String ATTEMPT = "attempt ";
  private static final String TOKEN = "dop_v1_secret";
  private static final String OWN_ID = "4711";
  private static final String OTHER_ID = "815";
  private static final String PATH = "/v2/reserved_ips/203.0.113.10";

  @TempDir Path directory;
  private HttpServer server;
  private final List<String> requests = new ArrayList<>();
  private final List<String> authorizations = new ArrayList<>();
  private String owner = OTHER_ID;
  private int failures;
  private int failureCode = 503;
  private String retryAfter = "Fri, 31 Dec 2100 23:59:59 GMT";
  private boolean ignoresActions;
  private String addressPath = PATH;
  private int dropletCode = 200;

  /** If not empty, the address is locked for one request and then moves to this droplet. */
  private String pendingOwner = "";

  /** If not empty, replaces the response that describes the address. */
  private String fixedResponse = "";

  @BeforeEach
  void startCloud() throws IOException {
    assumeAvailable(hasCommand("curl"), "curl");
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    configure("");
  }

  @AfterEach
  void stopCloud() {
    server.stop(0);
  }

  private void configure(String extraLines) throws IOException {
    String base = "http://127.0.0.1:" + server.getAddress().getPort();
    Files.writeString(directory.resolve("token"), TOKEN + "\n");
    Files.writeString(
        directory.resolve("floatip.conf"),
        String.join(
            "\n",
            "# a comment with ip_address=192.0.2.1",
            "api_url = " + base + "/",
            "ip_address=\"203.0.113.10\"",
            "token_file=" + directory.resolve("token"),
            "metadata_url=" + base + "/metadata/v1/id",
            "retry_delay=0",
            extraLines,
            ""));
  }

  private synchronized void answer(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    String path = exchange.getRequestURI().getPath();
    if (path.equals("/metadata/v1/id")) {
      send(exchange, 200, OWN_ID);
      return;
    }
    authorizations.add(exchange.getRequestHeaders().getFirst("Authorization"));
    requests.add((exchange.getRequestMethod() + " " + path + " " + body).strip());
    if (failures > 0) {
      failures--;
      exchange.getResponseHeaders().set("Retry-After", retryAfter);
      send(exchange, failureCode, "{\"message\":\"not today\"}");
    } else if (!pendingOwner.isEmpty()) {
      send(exchange, 200, reservedIp().replace("\"locked\":false", "\"locked\":true"));
      owner = pendingOwner;
      pendingOwner = "";
    } else if (path.equals(addressPath)) {
      send(exchange, 200, fixedResponse.isEmpty() ? reservedIp() : fixedResponse);
    } else if (path.equals(addressPath + "/actions")) {
      act(body);
      send(exchange, 201, "{\"action\":{\"id\":1,\"status\":\"in-progress\"}}");
    } else if (path.equals("/v2/droplets/" + OWN_ID)) {
      send(exchange, dropletCode, "{}");
    } else {
      send(exchange, 404, "{\"id\":\"not_found\"}");
    }
  }

  private void act(String body) {
    if (!ignoresActions) {
      owner = body.contains("unassign") ? "" : body.replaceAll(".*:(\\d+)}", "$1");
    }
  }

  // As in the provider's real responses, other "id" members precede and follow the droplet's.
  private String reservedIp() {
    String droplet =
        owner.isEmpty()
            ? "null"
            : "{\"image\":{\"id\":1,\"name\":\"a } \\\" b\"},\n \"id\": "
                + owner
                + ",\"region\":{\"id\":2}}";
    if (!addressPath.equals(PATH)) {
      return "{\"reserved_ipv6\":{\"ip\":\"2001:db8::10\",\"droplet\":" + droplet + "}}";
    }
    return "{\"reserved_ip\":{\"project\":{\"id\":99},\"ip\":\"203.0.113.10\",\"droplet\": "
        + droplet
        + ",\"locked\":false},\"links\":{}}";
  }

  private static void send(HttpExchange exchange, int code, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(code, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "release_on_stop=yes"})
  void startStopAndStatusAreLsbCompliant(String setting) throws Exception {
    configure(setting);

    assertKeepsLsbContract(directory, environment(), List.of(), "floatip");

    assertEquals(setting.isEmpty() ? OWN_ID : "", owner);
  }

  @Test
  void startAssignsTheAddressToThisMachine() throws Exception {
    assertEquals(0, floatip("start").exitCode());

    assertEquals(OWN_ID, owner);
    assertEquals(
        List.of(
            "GET " + PATH,
            "POST " + PATH + "/actions {\"type\":\"assign\",\"droplet_id\":" + OWN_ID + "}",
            "GET " + PATH),
        requests);
  }

  @Test
  void ipv6AddressIsAssignedAndReleasedThroughItsOwnEndpoint() throws Exception {
    configure("provider=digitalocean\nip_address=2001:db8::10\nrelease_on_stop=yes");
    addressPath = "/v2/reserved_ipv6/2001:db8::10";

    assertEquals(new ScriptCall(0, ""), floatip("start"));
    assertEquals(OWN_ID, owner);
    assertEquals(new ScriptCall(0, "running\n"), floatip("status"));
    assertEquals(new ScriptCall(0, ""), floatip("stop"));
    assertEquals("", owner);
  }

  /** The API reference does not say whether a hidden droplet is null or omitted. */
  @ParameterizedTest
  @ValueSource(strings = {",\"droplet\":null", ""})
  void tokenThatCannotSeeTheOwnerIsReportedWithTheMissingScope(String droplet) throws Exception {
    configure("retries=1");
    fixedResponse = "{\"reserved_ip\":{\"ip\":\"203.0.113.10\"" + droplet + "}}";
    dropletCode = 403;

    ScriptCall start = floatip("start");
    ScriptCall status = floatip("status");

    assertEquals(1, start.exitCode());
    assertTrue(start.output().contains("lacks the scope droplet:read"), start.output());
    assertEquals(4, status.exitCode());
    assertTrue(status.output().contains("lacks the scope droplet:read"), status.output());
  }

  @ParameterizedTest
  @CsvSource({"200,3", "404,3", "429,4", "500,4"})
  void addressWithoutDropletIsUnknownWhileTheScopeCheckFails(int code, int exitCode)
      throws Exception {
    fixedResponse = "{\"reserved_ip\":{\"ip\":\"203.0.113.10\"}}";
    dropletCode = code;

    assertEquals(exitCode, floatip("status").exitCode());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<html>maintenance</html>",
        "{}",
        "{\"reserved_ip\":{\"ip\":\"203.0.113.10\",\"droplet\":{}}}",
        "{\"reserved_ip\":{\"ip\":\"203.0.113.10\",\"droplet\":{\"id\":47"
      })
  void statusIsUnknownWhenTheResponseIsMalformed(String response) throws Exception {
    fixedResponse = response;

    ScriptCall call = floatip("status");

    assertEquals(4, call.exitCode());
    assertTrue(call.output().contains("names no droplet: " + response), call.output());
  }

  @Test
  void tokenIsSentButAppearsInNoCommandLineOrOutput() throws Exception {
    Path seen = directory.resolve("seen");
    Map<String, String> path =
        ScriptCall.installStub(
            directory, "curl", "echo \"$0 $*\" >>" + seen + "; exec /usr/bin/curl \"$@\"");
    failures = 1;
    Map<String, String> environment =
        Map.of("PATH", path.get("PATH"), "HA_DIR", directory.toString());

    ScriptCall call = ScriptCall.script(directory, environment, "floatip", "start");

    assertTrue(authorizations.contains("Bearer " + TOKEN));
    assertTrue(Files.readString(seen).contains("-X POST"));
    assertFalse(Files.readString(seen).contains(TOKEN));
    assertFalse(call.output().contains(TOKEN), call.output());
  }

  @Test
  void startIsRetriedAfterTransientApiErrors() throws Exception {
    failures = 3;

    ScriptCall call = floatip("start");

    assertEquals(0, call.exitCode(), call.output());
    assertEquals(OWN_ID, owner);
    assertTrue(call.output().contains("HTTP 503: {\"message\":\"not today\"}"), call.output());
  }

  @Test
  void startWaitsForAPendingActionAndTakesTheAddressBack() throws Exception {
    owner = OWN_ID;
    pendingOwner = OTHER_ID;

    assertEquals(new ScriptCall(0, ""), floatip("start"));

    assertEquals(OWN_ID, owner);
  }

  @ParameterizedTest
  @ValueSource(ints = {401, 404})
  void permanentErrorIsNotRetried(int code) throws Exception {
    failures = 100;
    failureCode = code;

    ScriptCall call = floatip("start");

    assertEquals(1, call.exitCode());
    assertFalse(call.output().contains(ATTEMPT + "2"), call.output());
  }

  @Test
  void startGivesUpAfterTheConfiguredNumberOfTries() throws Exception {
    configure("retries=3");
    ignoresActions = true;

    ScriptCall call = floatip("start");

    assertEquals(1, call.exitCode());
    assertTrue(call.output().contains(ATTEMPT + "3 of 3"), call.output());
    assertFalse(call.output().contains(ATTEMPT + "4"), call.output());
    assertTrue(call.output().contains("is still assigned to " + OTHER_ID), call.output());
  }

  @ParameterizedTest
  @CsvSource({"4711,0,running", "815,3,stopped", "'',3,stopped"})
  void statusIsRunningOnlyIfThisDropletOwnsTheAddress(String ownerId, int exitCode, String expected)
      throws Exception {
    owner = ownerId;

    assertEquals(new ScriptCall(exitCode, expected + "\n"), floatip("status"));
  }

  @ParameterizedTest
  @CsvSource({"401,renew it", "404,correct ip_address", "429,too many requests"})
  void statusIsUnknownAndExplainedWhenTheApiRefuses(int code, String text) throws Exception {
    failures = 1;
    failureCode = code;

    ScriptCall call = floatip("status");

    assertEquals(4, call.exitCode());
    assertTrue(call.output().contains(text), call.output());
    assertFalse(call.output().contains("running"), call.output());
  }

  @ParameterizedTest
  @CsvSource({"7,7", "1,2", "86400,60", "soon,2"})
  void retryWaitsAsLongAsTheApiAsks(String header, String seconds) throws Exception {
    configure("retry_delay=2");
    failures = 2;
    failureCode = 429;
    retryAfter = header;
    String path = ScriptCall.installStub(directory, "sleep", "echo slept $1 s").get("PATH");

    ScriptCall call =
        ScriptCall.script(
            directory, Map.of("HA_DIR", directory.toString(), "PATH", path), "floatip", "start");

    assertEquals(0, call.exitCode(), call.output());
    assertTrue(call.output().contains("slept " + seconds + " s"), call.output());
  }

  @Test
  void serverIdIsNotReadThroughAProxy() throws Exception {
    HttpServer proxy =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.createContext("/", this::answer);
    proxy.createContext("/metadata", it -> send(it, 200, OTHER_ID));
    proxy.start();
    try {
      String url = "http://127.0.0.1:" + proxy.getAddress().getPort();
      Map<String, String> variables =
          Map.of("HA_DIR", directory.toString(), "http_proxy", url, "no_proxy", "example.invalid");

      assertEquals(0, ScriptCall.script(directory, variables, "floatip", "start").exitCode());

      assertEquals(OWN_ID, owner);
    } finally {
      proxy.stop(0);
    }
  }

  @Test
  void statusIsUnknownWhenTheApiIsUnreachable() throws Exception {
    server.stop(0);

    assertEquals(4, floatip("status").exitCode());
  }

  @Test
  void stopDoesNotUnassignTheAddressFromAnotherDroplet() throws Exception {
    configure("release_on_stop=yes");

    assertEquals(0, floatip("stop").exitCode());

    assertEquals(List.of("GET " + PATH), requests);
    assertEquals(OTHER_ID, owner);
  }

  @Test
  void stopKeepsTheAddressAssignedByDefault() throws Exception {
    owner = OWN_ID;

    assertEquals(0, floatip("stop").exitCode());

    assertEquals(OWN_ID, owner);
    assertTrue(requests.isEmpty(), "an API that is down must not matter");
    assertEquals(3, floatip("status").exitCode());
  }

  @ParameterizedTest
  @CsvSource({
    "ip_address=none, is not an address",
    "token_file=/nowhere, cannot read token_file",
    "retries=many, is not a number",
    "provider=aws, use digitalocean or hetzner",
    "ip_address=2001:db8::/64, is not an address"
  })
  void invalidSettingExitsWith6BeforeAnyRequest(String line, String text) throws Exception {
    configure(line);

    ScriptCall call = floatip("start");

    assertEquals(6, call.exitCode());
    assertTrue(call.output().contains(text), call.output());
    assertTrue(requests.isEmpty());
  }

  @Test
  void stopOnANodeWithoutConfigurationSucceeds() throws Exception {
    ScriptCall call =
        ScriptCall.script(directory, environment(), "floatip", "/nowhere/x.conf", "stop");

    assertEquals(0, call.exitCode(), call.output());
  }

  @Test
  void releaseThatFailsIsAFailedStop() throws Exception {
    configure("release_on_stop=yes\nretries=2");
    owner = OWN_ID;
    ignoresActions = true;

    ScriptCall call = floatip("stop");

    assertEquals(1, call.exitCode());
    assertTrue(call.output().contains("is still assigned to this server"), call.output());
  }

  @Test
  void sampleConfigurationIsValidExceptForTheMissingToken() throws Exception {
    String sample = ScriptCall.RESOURCES.resolve("floatip.conf").toString();

    ScriptCall call = ScriptCall.script(directory, environment(), "floatip", sample, "start");

    assertEquals(6, call.exitCode());
    assertTrue(
        call.output().contains("cannot read token_file /etc/ha.d/floatip.token"), call.output());
  }

  @Test
  void missingConfigurationExitsWith6AndPointsToTheSample() throws Exception {
    ScriptCall call =
        ScriptCall.script(directory, environment(), "floatip", "/nowhere/x.conf", "start");

    assertEquals(6, call.exitCode());
    assertTrue(call.output().contains("copy the sample"), call.output());
  }

  @Test
  void aStatusThatIsKilledWhileTheApiHangsSaysUnknown() throws Exception {
    ScriptRunner runner = new ScriptRunner(directory, directory.resolve("output"));
    JobId job = new JobId(1);
    server.createContext(PATH, _ -> runner.kill(job));
    CompletableFuture<ScriptResult> result = new CompletableFuture<>();

    runner.run(
        job,
        Path.of("resources.d/floatip").toAbsolutePath(),
        List.of("status"),
        Map.of("HA_DIR", directory.toString(), "PATH", System.getenv("PATH")),
        Duration.ofMinutes(1),
        result::complete);

    assertEquals(137, result.get().exitCode());
    assertEquals("unknown", result.get().output().strip());
  }

  private ScriptCall floatip(String action) throws Exception {
    return ScriptCall.script(directory, environment(), "floatip", action);
  }

  private Map<String, String> environment() {
    return Map.of("HA_DIR", directory.toString());
  }
}
