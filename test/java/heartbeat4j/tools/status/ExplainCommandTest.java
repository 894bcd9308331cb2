package heartbeat4j.tools.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.status.StatusEditor;
import heartbeat4j.daemon.control.status.StatusFixture;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.tools.FakeDaemon;
import heartbeat4j.tools.common.ExitCode;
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

class ExplainCommandTest {
  @TempDir private Path directory;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private ExitCode explain(StatusDocument document, Optional<String> name) throws IOException {
    Path socket = directory.resolve("control");
    try (FakeDaemon _ = FakeDaemon.showing(socket, document)) {
      return ExplainCommand.explain(
          socket, name, new PrintWriter(out, true), new PrintWriter(err, true));
    }
  }

  @Test
  void groupIsExplainedByItsOwnerItsScriptsAndTheDecisions() throws IOException {
    assertEquals(ExitCode.OK, explain(StatusFixture.healthy(), Optional.of("192.0.2.10")));

    assertEquals(
        """
        group 192.0.2.10, which prefers primary
          wanted on     primary: it is its own node, and alive
          runs on       primary
          on this node  running: this node owns it
            192.0.2.10  status: OK
          check         web is passing: exit code 1: refused (failed 1 of 3 times)
          notified      MASTER to /etc/tell all: exit code 0
          last decisions
            60 s ago: take over 192.0.2.10
              why: this node is preferred
        """,
        out.toString());
  }

  @ParameterizedTest
  @CsvSource({"running, true", "failed, false", "stopped, false"})
  void passingMonitorIsShownOnlyWhileItsGroupRunsHere(String state, boolean shown)
      throws IOException {
    StatusEditor status = new StatusEditor().set("groups", "[]").group("primary", "web nginx");
    status.set("groups.0.state", state);
    status.set(
        "checks",
        "[{name:nginx,good:true,row:0,fall:1,rise:1,required:false,groups:[web],words:OK}]");

    explain(status.document(), Optional.of("web"));

    assertEquals(shown, out.toString().contains("nginx is passing"), out::toString);
  }

  @Test
  void decisionsOnOtherGroupsAreLeftOut() throws IOException {
    explain(StatusFixture.healthy(), Optional.of("192.0.2.11"));

    assertEquals(
        """
        group 192.0.2.11, which prefers secondary
          wanted on     secondary: it is its own node, and alive
          runs on       secondary
          waits         Group 192.0.2.11 is not taken yet: it may run in 4.8 s
          on this node  stopped: the peer owns it
            192.0.2.11  status: OK
          check         web is passing: exit code 1: refused (failed 1 of 3 times)
          check         eth1 is unknown: none yet
          no decisions yet
        """,
        out.toString());
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, 'start 10.0.0.1.'",
    "10.0.0.10, 'address 10.0.0.10: lost'",
    "web, 'stop (web), then wait'",
    "web::2, stop web::2",
    "secondary, secondary's link is dead"
  })
  void decisionsAreFilteredByTheExactGroupOrNodeName(String name, String expected)
      throws IOException {
    List<String> decisions =
        List.of(
            "start 10.0.0.1.",
            "address 10.0.0.10: lost",
            "stop (web), then wait",
            "stop web::2",
            "secondary's link is dead",
            "secondary2 is dead");
    // Decisions that name no group would be shown for every group.
    int end = name.equals("secondary") ? decisions.size() : 4;
    StatusEditor status =
        new StatusEditor()
            .set(
                "decisions",
                decisions.subList(0, end).stream()
                    .map("{agoMillis:0,what:\"%s\",because:''}"::formatted)
                    .toList()
                    .toString());
    List.of("10.0.0.10/24/eth0", "10.0.0.1", "web::2", "web")
        .forEach(it -> status.group("primary", it));

    explain(status.document(), Optional.of(name));

    assertTrue(
        out.toString().endsWith("last decisions\n    0.0 s ago: " + expected + "\n"),
        out.toString());
  }

  @Test
  void groupOfADeadNodeIsWantedOnTheSurvivor() throws IOException {
    explain(StatusFixture.peerDead(), Optional.of("192.0.2.11"));

    assertTrue(
        out.toString().contains("  wanted on     primary: secondary is dead\n"), out.toString());
  }

  @Test
  void nodeExplanationShowsStateLinksAndFencing() throws IOException {
    assertEquals(ExitCode.OK, explain(StatusFixture.peerDead(), Optional.of("SECONDARY")));

    assertEquals(
        """
        node secondary
          state         dead, last heartbeat 0.4 s ago
          owns          no group
          links         eth0 dead
          fencing       by null: attempt 3 in 7.3 s; the last one failed: no answer
          no decisions yet
        """,
        out.toString());
  }

  @Test
  void withoutANameAllGroupsAreExplained() throws IOException {
    explain(StatusFixture.healthy(), Optional.empty());

    assertEquals(2, out.toString().lines().filter(l -> l.startsWith("group ")).count());
  }

  @Test
  void observerExplainsThePredictedPlacement() throws IOException {
    explain(StatusFixture.observed(List.of()), Optional.of("192.0.2.10"));

    assertEquals(
        """
        group 192.0.2.10, which prefers primary
          heartbeat4j   would run it on primary: nobody holds it
          announced by  unknown
          last decisions
            60 s ago: node secondary: is dead
              why: it was silent
        """,
        out.toString());
  }

  @Test
  void unknownNameListsTheValidNames() throws IOException {
    assertEquals(ExitCode.FAILURE, explain(StatusFixture.healthy(), Optional.of("web")));

    assertEquals(
        "ha: unknown group or node web; valid names: 192.0.2.10, 192.0.2.11,"
            + " primary, secondary, 198.51.100.254\n",
        err.toString());
  }

  @Test
  void commandFailsWhenTheDaemonIsStopped() {
    PrintWriter writer = new PrintWriter(out, true);

    assertEquals(
        ExitCode.FAILURE,
        ExplainCommand.explain(directory.resolve("control"), Optional.empty(), writer, writer));
    assertEquals("Heartbeat is not running on this machine.\n", out.toString());
  }

  @Test
  void groupThatRunsNowhereIsNotSaidToRunOnItsOwner() throws IOException {
    StatusEditor status =
        new StatusEditor().group("secondary", "web").finding("not_running", "web");

    explain(status.document(), Optional.of("web"));

    assertTrue(
        out.toString().contains("runs on       nobody; its owner is secondary\n"), out::toString);
  }

  @Test
  void groupOfADeadOwnerMayStillRun() throws IOException {
    explain(new StatusEditor().group("secondary", "web").peerDead().document(), Optional.of("web"));

    assertTrue(
        out.toString().contains("runs on       unknown; its owner secondary is not in contact"),
        out::toString);
  }
}
