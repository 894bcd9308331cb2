package heartbeat4j.linux;

import static heartbeat4j.linux.HetznerMock.ACTIONS;
import static heartbeat4j.linux.HetznerMock.OTHER_ID;
import static heartbeat4j.linux.HetznerMock.OWN_ID;
import static heartbeat4j.linux.HetznerMock.TOKEN;
import static heartbeat4j.linux.HetznerMock.UNASSIGNED;
import static heartbeat4j.linux.address.ScriptCall.assertKeepsLsbContract;
import static heartbeat4j.linux.address.ScriptCall.assumeAvailable;
import static heartbeat4j.linux.address.ScriptCall.hasCommand;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.HetznerMock.Response;
import heartbeat4j.linux.address.ScriptCall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** floatip with provider=hetzner, against {@link HetznerMock}. */
@Tag("slow")
class FloatipHetznerTest {
  private static final String ASSIGN = "POST " + ACTIONS + "assign {\"server\":" + OWN_ID + "}";
  private static final String UNASSIGN = "POST " + ACTIONS + "unassign";
  private static final ScriptCall SUCCESS = new ScriptCall(0, "");

  @TempDir Path directory;
  private HetznerMock cloud;
  private final Map<String, String> environment = new HashMap<>();

  @BeforeEach
  void startCloud() throws IOException {
    cloud = new HetznerMock();
    assumeAvailable(hasCommand("curl"), "curl");
    environment.put("HA_DIR", directory.toString());
    configure("");
  }

  @AfterEach
  void stopCloud() {
    cloud.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "release_on_stop=yes"})
  void startStopAndStatusAreLsbCompliant(String setting) throws Exception {
    configure(setting);

    assertKeepsLsbContract(directory, environment, List.of(), "floatip");

    assertEquals(setting.isEmpty() ? OWN_ID : UNASSIGNED, cloud.owner);
    assertEquals(setting.isEmpty() ? List.of(ASSIGN) : List.of(ASSIGN, UNASSIGN), cloud.writes);
  }

  @Test
  void startWaitsForTheActionInsteadOfRepeatingTheRequest() throws Exception {
    cloud.runningPolls = 1;

    assertEquals(SUCCESS, floatip("start"));

    assertEquals(OWN_ID, cloud.owner);
    assertEquals(List.of(ASSIGN), cloud.writes);
  }

  @Test
  void actionThatNeverFinishesFailsTheStart() throws Exception {
    configure("timeout=3");
    cloud.runningPolls = Integer.MAX_VALUE;

    assertFails(1, "assign action 13 has not finished", floatip("start"));
  }

  @Test
  void failedActionIsReportedWithItsMessage() throws Exception {
    cloud.actionsFail = true;

    assertFails(1, "assign action 13 failed: No route", floatip("start"));
  }

  @Test
  void startIsRetriedWhileTheAddressIsLocked() throws Exception {
    configure("retries=3");
    cloud.lockedRequests = 2;

    ScriptCall call = floatip("start");

    assertEquals(0, call.exitCode(), call.output());
    assertEquals(List.of(ASSIGN, ASSIGN, ASSIGN), cloud.writes);
    assertTrue(call.output().contains("another action locks"), call.output());
  }

  @Test
  void addressIsUnassignedFirstIfTheApiRefusesToReassignIt() throws Exception {
    cloud.refusesReassignment = true;

    assertEquals(SUCCESS, floatip("start"));

    assertEquals(OWN_ID, cloud.owner);
    assertEquals(List.of(ASSIGN, UNASSIGN, ASSIGN), cloud.writes);
  }

  @Test
  void addressIsFoundOnALaterPage() throws Exception {
    cloud.otherAddresses = 60;

    assertEquals(SUCCESS, floatip("start"));

    assertEquals(List.of(ASSIGN), cloud.writes);
  }

  @ParameterizedTest
  @CsvSource({
    "2001:db8:0:1::/64, 2001:db8:0:1::/64",
    "2001:db8:0:1::/64, 2001:0DB8:0000:0001:0:0:0:5",
    "2001:db8:0:1::/64, 2001:db8::1:0:0:0:5",
    "2001:db8::/64, 2001:db8::1"
  })
  void ipv6AddressMatchesTheFloatingIpOfItsPrefix(String network, String configured)
      throws Exception {
    cloud.address = network;
    configure("ip_address=" + configured);

    assertEquals(SUCCESS, floatip("start"));

    assertEquals(List.of(ASSIGN), cloud.writes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"203.0.113.1", "2001:db8:0:1::1"})
  void addressOutsideTheProjectIsReportedAndNothingIsAssigned(String address) throws Exception {
    configure("ip_address=" + address);

    assertFails(1, "project has no floating IP " + address, floatip("start"));
    assertUnknown("correct ip_address");
    assertEquals(List.of(), cloud.writes);
  }

  @ParameterizedTest
  @CsvSource({OWN_ID + ",0,running", OTHER_ID + ",3,stopped", UNASSIGNED + ",3,stopped"})
  void statusIsRunningOnlyIfThisServerOwnsTheAddress(String owner, int exitCode, String text)
      throws Exception {
    cloud.owner = owner;

    assertEquals(new ScriptCall(exitCode, text + "\n"), floatip("status"));
  }

  @ParameterizedTest
  @CsvSource({
    "401, unauthorized, renew it",
    "403, forbidden, renew it",
    "403, maintenance, status page",
    "429, rate_limit_exceeded, raise the monitor interval",
    "500, server_error, status page",
    "503, maintenance, maintenance"
  })
  void statusIsUnknownWhenTheApiFails(int code, String name, String text) throws Exception {
    cloud.fault = HetznerMock.error(code, name);

    assertUnknown(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<html>maintenance</html>",
        "{\"floating_ips\":[{\"id\":42,\"ip\":\"203.0.113.10\"}]}",
        "{\"floating_ips\":[{\"id\":42,\"ip\":\"203.0.113.10\",\"server\":900"
      })
  void statusIsUnknownWhenTheResponseIsMalformed(String body) throws Exception {
    cloud.fault = new Response(200, body);

    assertUnknown("check provider and api_url");
  }

  @Test
  void statusIsUnknownWhenTheConnectionBreaks() throws Exception {
    cloud.fault = new Response(200, "{\"floating_ips\":[", 1000);

    assertUnknown("does not answer: curl: (");
  }

  @Test
  void statusIsUnknownWithoutTheServerId() throws Exception {
    configure("metadata_url=" + cloud.url() + "/metadata/v1/id");

    assertUnknown("check provider and metadata_url");
  }

  @Test
  void readOnlyTokenIsReportedWithTheRequiredPermission() throws Exception {
    cloud.readOnlyToken = true;

    assertFails(1, "with the permission Read & Write", floatip("start"));
  }

  @Test
  void stopDoesNotUnassignTheAddressFromAnotherServer() throws Exception {
    configure("release_on_stop=yes");

    assertEquals(SUCCESS, floatip("stop"));

    assertEquals(List.of(), cloud.writes);
  }

  @Test
  void stopSucceedsDuringAnOutageUnlessItMustRelease() throws Exception {
    cloud.owner = OWN_ID;
    cloud.fault = HetznerMock.error(503, "maintenance");

    assertEquals(SUCCESS, floatip("stop"));
    configure("release_on_stop=yes");
    assertFails(1, "HTTP 503", floatip("stop"));
  }

  @Test
  void tokenIsInNoArgumentOrEnvironmentOfAChildProcess() throws Exception {
    Path seen = directory.resolve("seen");
    for (String name : List.of("curl", "awk", "sed", "tr")) {
      String spy = "{ echo \"$0 $*\"; env; } >>%s; PATH=${PATH#*:} exec %s \"$@\"";
      environment.putAll(ScriptCall.installStub(directory, name, spy.formatted(seen, name)));
    }
    environment.put("token", "inherited");

    assertEquals(SUCCESS, floatip("start"));

    assertTrue(Files.readString(seen).contains("-X POST"));
    assertFalse(Files.readString(seen).contains(TOKEN));
  }

  @Test
  void responseThatQuotesTheTokenIsNotLogged() throws Exception {
    cloud.fault = new Response(502, "bad header Authorization: Bearer " + TOKEN);

    assertFails(1, "HTTP 502: (response withheld", floatip("start"));
  }

  private void assertUnknown(String text) throws Exception {
    ScriptCall call = floatip("status");
    assertFails(4, text, call);
    assertTrue(call.output().endsWith("\nunknown\n"), call.output());
  }

  private static void assertFails(int exitCode, String text, ScriptCall call) {
    assertEquals(exitCode, call.exitCode(), call.output());
    assertTrue(call.output().contains(text), call.output());
    assertFalse(call.output().contains(TOKEN), call.output());
  }

  private ScriptCall floatip(String action) throws Exception {
    return ScriptCall.script(directory, environment, "floatip", action);
  }

  private void configure(String further) throws IOException {
    Files.writeString(
        directory.resolve("floatip.conf"),
        String.join(
            "\n",
            "provider=hetzner",
            "api_url=" + cloud.url(),
            "metadata_url=" + cloud.url() + HetznerMock.METADATA,
            "ip_address=203.0.113.10",
            "token=" + TOKEN,
            "retries=1",
            "retry_delay=0",
            further,
            ""));
  }
}
