package heartbeat4j.tools.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.status.StatusEditor;
import heartbeat4j.daemon.control.status.StatusFixture;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.tools.FakeDaemon;
import heartbeat4j.tools.Ha;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.status.StatusOptions.Format;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusCommandTest {
  @TempDir private Path directory;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private Optional<String> group = Optional.empty();

  private ExitCode show(StatusDocument document, boolean json) throws IOException {
    try (FakeDaemon _ = FakeDaemon.showing(directory.resolve("control"), document)) {
      return show(json);
    }
  }

  private ExitCode show(boolean json) {
    return StatusQuery.show(
        ControlClient.endpointAt(directory.resolve("control")),
        new PrintWriter(out),
        new PrintWriter(err),
        new StatusOptions(json ? Format.JSON : Format.VERBOSE, group, false));
  }

  @Test
  void verboseStatusShowsEveryDetail() throws IOException {
    assertEquals(ExitCode.OK, show(StatusFixture.healthy(), false));

    assertEquals(
        """
        primary is active, holds the local groups, settled
        heartbeat 5.0.0 (heartbeat4j), pid 4711, auto_failback on

        NODE            STATE   HOLDS  LAST SEEN  LINKS
        primary         active  local  this node  eth0 up
        secondary       active  local  0.4 s ago  eth0 up
        198.51.100.254  ping    -      0.9 s ago  198.51.100.254 up

        1 of 1 ping nodes answer here; secondary reaches 1

        1 of 2 tie-breakers answer here, 1 needed

        own health 2 of 4: loop 1.3 s late 20 s ago

        Group 192.0.2.11 is not taken yet: it may run in 4.8 s

        GROUP       HERE     RUNS ON    PREFERS    WANTED HERE  REASON
        192.0.2.10  running  primary    primary    yes          this node owns it
        192.0.2.11  stopped  secondary  secondary  no           the peer owns it

        ADDRESS     GROUP       LEASE  REFRESHED  RESTORED  INTERFACE  STATE      REASON
        192.0.2.10  192.0.2.10  3 s    0.4 s ago  1x        eth0       confirmed  \
        announced 3x, confirmed by 192.0.2.254 after 4 ms

        FAILURE                 DUPLICATE ADDRESS FOR  REASON
        this node stands still  0.0 s at most          they go by themselves
        all links are cut       as long as it lasts    neither node can know

        HELPER                              STATE  REASON
        respawn hacluster /usr/lib/monitor  runs   pid 812

        CHECK  STATE    SINCE      NEXT CHECK  ON FAILURE  GROUPS      LAST RESULT
        web    passing  5 min ago  in 1.6 s    unhealthy   all         \
        exit code 1: refused (failed 1 of 3 times)
        eth1   unknown  -          -           penalty 20  192.0.2.11  none yet

        GROUP       NOTIFIED  ENDED      COMMAND        RESULT
        192.0.2.10  MASTER    3.0 s ago  /etc/tell all  exit code 0

        LAST DECISIONS
          60 s ago: take over 192.0.2.10
            why: this node is preferred

        DROPPED PACKETS  3 wrong signature
        """,
        out.toString());
  }

  @Test
  void deadPeerNeedsAttention() throws IOException {
    assertEquals(ExitCode.DEGRADED, show(StatusFixture.peerDead(), false));

    assertEquals(
        """
        Needs attention
          fencing of secondary by null: attempt 3 in 7.3 s; the last one failed: no answer
            next: repair the device, or power secondary off and run \
        ha fence-confirm secondary
          node secondary is dead
            next: check the power, network and heartbeat service of secondary
        """,
        out.toString().substring(out.toString().indexOf("Needs attention")));
  }

  @Test
  void oneGroupIsShownInDetailAndOnlyItsProblemsCount() throws IOException {
    group = Optional.of("192.0.2.10");

    assertEquals(ExitCode.OK, show(StatusFixture.peerDead(), false));

    String text = out.toString();
    assertTrue(text.startsWith("OK: group 192.0.2.10 is running on primary\n"), text);
    assertTrue(text.contains("    192.0.2.10  status: OK\n"), text);
    assertTrue(text.contains("confirmed by 192.0.2.254"), text);
    assertFalse(text.contains("192.0.2.11"), text);
  }

  @Test
  void addressPrefixMatchesNoGroup() throws IOException {
    group = Optional.of("192.0.2.1");

    assertEquals(ExitCode.FAILURE, show(StatusFixture.healthy(), false));

    assertTrue(err.toString().startsWith("ha: 192.0.2.1 matches no group"), err.toString());
  }

  @Test
  void transitionIsShownAndIsNotAProblem() throws IOException {
    assertEquals(ExitCode.OK, show(StatusFixture.handOver(), false));

    assertTrue(out.toString().contains("in transition (standby)"), out.toString());
  }

  @Test
  void blockedGroupAndDeadLinkNeedAttention() {
    StatusDocument text = StatusFixture.healthy();
    String json =
        StatusJson.write(text)
            .replaceFirst("\"state\":\"running\"", "\"state\":\"blocked\"")
            .replaceFirst("(\"name\":\"secondary\".*?\"state\":)\"up\"", "$1\"dead\"");

    assertEquals(
        List.of("group 192.0.2.10 is blocked: this node owns it", "link eth0 to secondary is dead"),
        problemsOf(json));
  }

  @Test
  void groupOnTwoNodesOrOnNoneNeedsAttention() {
    String json = StatusJson.write(StatusFixture.healthy());
    String twice = json.replace("\"state\":\"stopped\"", "\"state\":\"running\"");
    String nowhere = json.replace("\"state\":\"running\"", "\"state\":\"stopped\"");

    assertEquals(List.of("group 192.0.2.11 runs on primary and secondary"), problemsOf(twice));
    assertEquals(List.of("group 192.0.2.10 runs nowhere: this node owns it"), problemsOf(nowhere));
  }

  private static List<String> problemsOf(String json) {
    return StatusEditor.assess(json).problems().stream().map(StatusProblem::text).toList();
  }

  @Test
  void servicesWithoutAServerAreCountedAndNamed() throws IOException {
    String json =
        StatusJson.write(StatusFixture.healthy())
            .replace(
                "\"overlaps\":",
                "\"balancer\":{\"services\":3,\"withoutServer\":"
                    + "[\"198.51.100.100:80 tcp\"],\"problems\":[],\"notes\":[]},\"overlaps\":");
    StatusDocument document = StatusEditor.assess(json);

    String written = StatusJson.write(document);
    assertTrue(written.contains("tcp\"],\"problems\":[],\"notes\":[]}"), written);
    assertEquals(ExitCode.DEGRADED, show(document, false));
    assertTrue(out.toString().contains("LOAD BALANCER  3 services, 1 without a server"), "" + out);
    assertTrue(out.toString().contains("service 198.51.100.100:80 tcp has no server"), "" + out);
  }

  @Test
  void jsonIsPassedOnUnchanged() throws IOException {
    assertEquals(ExitCode.DEGRADED, show(StatusFixture.peerDead(), true));

    assertEquals(StatusJson.write(StatusFixture.peerDead()) + "\n", out.toString());
  }

  @Test
  void commandFailsWhenTheDaemonIsStopped() {
    assertEquals(ExitCode.FAILURE, show(false));
    assertEquals("Heartbeat is not running on this machine.\n", out.toString());
  }

  @Test
  void coloursAppearOnlyWhenEnabled() {
    String plain = new StatusView(StatusFixture.peerDead(), false).render();
    String coloured = new StatusView(StatusFixture.peerDead(), true).render();

    assertFalse(plain.contains("\033"));
    assertTrue(coloured.contains("\033[31mdead\033[0m"));
    assertEquals(plain, coloured.replaceAll("\033\\[\\d+m", ""));
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0.0 s ago",
    "9999, 10.0 s ago",
    "10000, 10 s ago",
    "119999, 119 s ago",
    "120000, 2 min ago",
    "7199999, 119 min ago",
    "7200000, 2 h ago"
  })
  void ageIsFormattedInSecondsMinutesOrHours(long millis, String text) {
    assertEquals(text, StatusView.formatAgo(millis));
  }

  @Test
  void restartOfAGroupSaysHowToRestartAService() {
    StringWriter error = new StringWriter();

    assertEquals(2, Ha.commandLine().setErr(new PrintWriter(error)).execute("restart", "shop"));

    assertTrue(error.toString().contains("ha maintenance --off shop"), error::toString);
  }

  @Test
  void everySubCommandHasHelp() {
    assertEquals(0, Ha.commandLine().execute("--help"));
    for (String name : Ha.commandLine().getSubcommands().keySet()) {
      assertEquals(0, Ha.commandLine().execute(name, "--help"), name);
    }
    assertEquals(2, Ha.commandLine().execute("nosuch"));
  }
}
