package heartbeat4j.daemon.control.clientapi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Unless noted otherwise, the expected replies are those of Heartbeat 3.0.6 to the same bytes. */
@Timeout(60)
class ClientSocketTest {
  private static final String GREETING =
      "|deadtime=1770|keepalive=3e8|node=primary|hbversion=5.0.0 (heartbeat4j)"
          + "|pacemaker=false|logfacility=-1";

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

  @Test
  void socketIsWorldAccessible() throws IOException {
    assertEquals("rwxrwxrwx", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)));
  }

  @Test
  void closeRemovesTheSocketFile() throws IOException {
    daemon.close();
    assertFalse(Files.exists(socket));
  }

  @Test
  void signOnResponseContainsTimingsAndVersion() throws IOException {
    try (TestClient client = TestClient.signingOn(socket, "")) {
      assertEquals("t=hbapi-resp|reqtype=signon|result=OK" + GREETING, client.receive());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "nodestatus; node=SECONDARY; st=active|result=OK",
        "nodestatus; node=nosuch; result=badreq|info=EINVAL",
        "nodestatus; x=y; result=badreq|info=EINVAL",
        "nodetype; node=198.51.100.254; nodetype=ping|result=OK",
        "nodeweight; node=secondary; weight=100|result=OK",
        "nodesite; node=secondary; site=|result=OK",
        "numnodes; x=y; numnodes=2|result=OK",
        "iflist; node=secondary; ifname=eth0|st=up|result=OK",
        "iflist; node=198.51.100.254; ifname=198.51.100.254|st=up|result=OK",
        "iflist; node=nosuch; result=badreq|info=EINVAL",
        "ifstatus; node=secondary,ifname=eth0; st=up|result=OK",
        "ifstatus; node=secondary,ifname=eth9; result=badreq|info=EINVAL",
        "clientstatus; node=primary,cn=x; subt=respond-cstatus|cs=offline|result=OK",
        "clientstatus; node=nosuch,cn=x; result=badreq|info=EINVAL",
        "clientstatus; node=198.51.100.254,cn=x; subt=respond-cstatus|cs=offline|result=OK",
        "getparm; pname=deadtime; pvalue=6|result=OK",
        "getparm; pname=nosuch; result=OK",
        "getparm; pname=hbversion; pvalue=5.0.0|result=OK",
        "getparm; x=y; result=badreq|info=EINVAL",
        "getrsc; x=y; rsc_hold=local|result=OK",
        "setfilter; fmask=0; result=badreq|info=EINVAL",
        "setfilter; fmask=1; result=OK",
        "setfilter; fmask=zz; result=badreq|info=EINVAL",
        "setsignal; signal=9; result=badreq|info=EINVAL",
        "setsignal; signal=0; result=OK",
        "setsignal; x=y; result=badreq",
        "getuuid; queryname=secondary;"
            + " queryuuid=binary 00000000000000010000000000000002|result=OK",
        "getuuid; queryname=nosuch; result=OK",
        "getuuid; x=y; result=badreq|info=no query node name found",
        "getnodename; x=y; result=badreq|info=no query node name found",
        "bogus; x=y; result=badreq",
        "signon; x=y; result=badreq"
      })
  void responsesMatchHeartbeat3(String kind, String arguments, String answer) throws IOException {
    try (TestClient client = TestClient.signedOn(socket, "")) {
      ClientMessage request = client.request(kind);
      for (String argument : arguments.split(",")) {
        String[] nameAndValue = argument.split("=");
        request = request.with(nameAndValue[0], nameAndValue[1]);
      }
      client.send(request);
      assertEquals("t=hbapi-resp|reqtype=" + kind + "|" + answer, client.receive());
    }
  }

  @Test
  void nodeweightAndNodesiteReturnTheStoredValues() throws IOException {
    daemon.weights.put("secondary", 37);
    daemon.sites.put("secondary", "berlin");
    try (TestClient client = TestClient.signedOn(socket, "")) {
      client.send(client.request("nodeweight").with("node", "secondary"));
      client.send(client.request("nodesite").with("node", "Secondary"));

      assertEquals("t=hbapi-resp|reqtype=nodeweight|weight=37|result=OK", client.receive());
      assertEquals("t=hbapi-resp|reqtype=nodesite|site=berlin|result=OK", client.receive());
    }
  }

  @Test
  void nodeListIsOrderedAndMarksItsLastEntry() throws IOException {
    try (TestClient client = TestClient.signedOn(socket, "")) {
      client.send(client.request("nodelist"));
      List<String> nodes = new ArrayList<>();
      String line;
      do {
        line = client.receive();
        nodes.add(line);
      } while (line.endsWith("|result=ok/more"));
      assertEquals(3, nodes.size());
      assertEquals(
          "t=hbapi-resp|reqtype=nodelist|node=primary|nodetype=normal|st=active"
              + "|result=ok/more",
          nodes.getFirst());
      assertTrue(nodes.getLast().endsWith("|result=OK"), nodes::toString);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "pid, 0, bad pid",
    "pid, none, bad pid",
    "uid, none, invalid id info",
    "uid, 4711, incorrect/false credentials",
    "gid, 4711, incorrect/false credentials",
    "from_id, nobodys, no default client auth",
    "from_id, guarded, client failed authorization",
    "from_id, a-name-of-more-than-31-characters, invalid id info",
  })
  void refusalReasonMatchesHeartbeat3(String field, String value, String reason)
      throws IOException {
    daemon.permit("guarded", new ApiPermissions.Permission(List.of("4711"), List.of("4711")));
    try (TestClient client = TestClient.connect(socket)) {
      client.send(client.signOnRequest().with(field, value));
      assertEquals(
          "t=hbapi-resp|reqtype=signon|info=" + reason + "|result=badreq" + GREETING,
          client.receive());
      assertEquals(
          field.equals("from_id") && !reason.startsWith("invalid"),
          client.receiveUntil("t=hbapi-clstat|st=leave").contains("info=" + reason));
    }
  }

  @Test
  void pidOfAnotherProcessIsRefused() throws IOException {
    try (TestClient client = TestClient.connect(socket)) {
      client.send(client.signOnRequest().with("pid", "1").with("from_id", "1"));
      assertTrue(client.receive().contains("|info=pid mismatch|"));
    }
  }

  @Test
  void duplicateClientNameIsRefused() throws IOException {
    try (TestClient _ = TestClient.signedOn(socket, "tester");
        TestClient second = TestClient.signingOn(socket, "tester")) {
      assertTrue(second.receive().contains("|info=duplicate add request|"));
      assertEquals("EOF", second.receive());
    }
  }

  @Test
  void builtInClientNameIsReservedAndReportedOnline() throws IOException {
    daemon.builtIn = List.of("tester");
    try (TestClient other = TestClient.signedOn(socket, "");
        TestClient program = TestClient.signingOn(socket, "tester")) {
      assertTrue(program.receive().contains("|info=duplicate add request|"));
      assertEquals("EOF", program.receive());
      String log = daemon.logLines().toString();
      assertTrue(log.contains("tester is built into heartbeat"), log);

      other.send(other.request("clientstatus").with("node", "primary").with("cn", "tester"));
      assertTrue(other.receive().contains("|cs=online|"));
    }
  }

  @Test
  void clientIsDisconnectedWhenAReloadMakesItBuiltIn() throws Exception {
    try (TestClient program = TestClient.signedOn(socket, "tester")) {
      daemon.builtIn = List.of("tester");

      program.send(ClientMessage.of("t", "custom"));

      assertTrue(program.receiveUntil("t=hbapi-clstat|st=leave").contains("info=duplicate"));
      assertEquals("EOF", program.receiveUntil("EOF"));
      daemon.await("the name is free", () -> daemon.clientNames().isEmpty());
      assertFalse(daemon.sentMessages().toString().contains("custom"));
    }
  }

  @Test
  void nameIsFreeAgainWhenItsClientHasGone() throws Exception {
    TestClient.signedOn(socket, "tester").close();
    daemon.await("the name is free", () -> daemon.clientNames().isEmpty());

    try (TestClient _ = TestClient.signedOn(socket, "tester")) {
      daemon.await("it is taken again", () -> daemon.clientNames().equals(List.of("tester")));
    }
  }

  @Test
  void joinAndLeaveOfNamedClientsAreBroadcast() throws Exception {
    try (TestClient client = TestClient.signingOn(socket, "tester")) {
      String joined = client.receive();
      assertTrue(
          joined.startsWith(
              "t=hbapi-clstat|st=join|from_id=tester|to_id=tester|src=primary"
                  + "|info=signon|client_gen="),
          joined);
      assertTrue(client.receive().startsWith("t=hbapi-resp|reqtype=signon|result=OK"));
      client.send(client.request("signoff"));
      assertTrue(client.receive().contains("st=leave|from_id=tester"));
      assertEquals("EOF", client.receive());
    }
    daemon.await("it left", () -> daemon.sentMessages().size() == 2);
    assertTrue(daemon.sentMessages().getLast().toString().contains("signoff"));
  }

  @Test
  void fromIdAndToIdAreOverwrittenWithTheClientName() throws IOException {
    try (TestClient client = TestClient.signedOn(socket, "tester")) {
      client.send(ClientMessage.of("t", "custom", "a", "b", "from_id", "x", "to_id", "y"));
      assertTrue(
          client.receive().startsWith("t=custom|a=b|from_id=tester|to_id=tester|client_gen"),
          () -> daemon.logLines().toString());
    }
  }

  @Test
  void anonymousClientThatSendsAMessageIsDisconnected() throws IOException {
    try (TestClient client = TestClient.signedOn(socket, "")) {
      client.send(ClientMessage.of("t", "custom"));
      assertEquals("EOF", client.receive());
    }
    assertEquals(List.of(), daemon.sentMessages());
  }

  @Test
  void congestionDelaysNamedClientsButNotAnonymousOnes() throws IOException {
    try (TestClient client = TestClient.signedOn(socket, "tester");
        TestClient other = TestClient.signedOn(socket, "")) {
      daemon.congested = true;
      client.send(ClientMessage.of("t", "custom"));
      client.send(client.request("getrsc"));
      other.send(other.request("getrsc"));
      assertTrue(other.receive().contains("rsc_hold=local"), "others are served meanwhile");

      daemon.endCongestion();

      assertTrue(client.receive().startsWith("t=custom"));
      assertTrue(client.receive().contains("rsc_hold=local"));
    }
  }

  @Test
  void eventsReachAllClientsAndAddressedMessagesOnlyTheirTarget() throws IOException {
    try (TestClient named = TestClient.signedOn(socket, "tester");
        TestClient casual = TestClient.signedOn(socket, "")) {
      daemon.publish(true, "t", "first", "to_id", "tester");
      daemon.publish(false, "t", "unchanged");
      daemon.publish(true, "t", "last");

      assertEquals("t=first|to_id=tester", named.receive());
      assertEquals("t=last", named.receive());
      assertEquals("t=last", casual.receive());
    }
  }

  @Test
  void onlyRootMaySubscribeToUnfilteredMessages() throws IOException {
    try (TestClient client = TestClient.signedOn(socket, "")) {
      client.send(client.request("setfilter").with("fmask", "3f"));
      String answer = client.receive();
      daemon.publish(false, "t", "unchanged");
      daemon.publish(true, "t", "news");
      assertEquals(
          TestClient.processAttribute("uid").equals("0") ? "t=unchanged" : "t=news",
          client.receive());
      assertTrue(answer.contains("reqtype=setfilter|result="), answer);
    }
  }

  @Test
  void queryOnlyClientReceivesNoEvents() throws IOException {
    try (TestClient client = TestClient.connect(socket)) {
      client.send(client.signOnRequest().with(ClientSignOn.QUERY_ONLY, "1"));
      client.receive();
      daemon.publish(true, "t", "news");
      client.send(client.request("getrsc"));
      assertTrue(client.receive().contains("rsc_hold=local"));
    }
  }

  @Test
  void clientIsSignalledWithEachMessage() throws IOException {
    try (TestClient client = TestClient.signedOn(socket, "")) {
      client.send(client.request("setsignal").with("signal", "12"));
      client.receive();
      daemon.publish(true, "t", "news");
      assertEquals("t=news", client.receive());
      assertEquals(ProcessHandle.current().pid() + " 12", daemon.signals.getLast());
    }
  }

  @Test
  void requestWithAnotherClientsIdIsIgnored() throws IOException {
    try (TestClient client = TestClient.signedOn(socket, "")) {
      client.send(
          ClientMessage.of("t", "hbapi-req", "reqtype", "getrsc", "pid", "1", "from_id", "x"));
      client.send(client.request("numnodes"));
      assertTrue(client.receive().contains("reqtype=numnodes"));
    }
  }
}
