package heartbeat4j.tools.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.status.StatusEditor;
import heartbeat4j.daemon.control.status.StatusFixture;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.tools.Ha;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NagiosResultTest {
  private static String check(ControlResult answer, Optional<String> group) {
    NagiosResult result = NagiosResult.of(answer, group);
    return result.code().number() + " " + result.line();
  }

  private static String check(StatusDocument document, Optional<String> group) {
    return check(new ControlResult.Answered(List.of(StatusJson.write(document))), group);
  }

  @Test
  void healthyClusterIsOk() {
    assertEquals(
        "0 HEARTBEAT OK - 2 of 2 nodes online, 2 of 2 groups started | nodes_online=2;;;0;2"
            + " groups_started=2;;;0;2 groups_here=1;;;0;2 warnings=0;;;0"
            + " critical=0;;;0",
        check(StatusFixture.healthy(), Optional.empty()));
  }

  @Test
  void deadPeerIsAWarningButNotForAGroupThatRunsHere() {
    StatusDocument document = new StatusEditor().group("primary", "web").peerDead().document();

    String cluster = check(document, Optional.empty());
    String group = check(document, Optional.of("web"));

    assertTrue(cluster.startsWith("1 HEARTBEAT WARNING - node secondary is dead | "), cluster);
    assertTrue(group.startsWith("0 HEARTBEAT OK - "), group);
  }

  @Test
  void problemListIsTruncatedAndPipeCharactersAreReplaced() {
    StatusEditor status = new StatusEditor();
    List.of("a|b", "c", "d", "e", "f").forEach(name -> status.group("", name));

    assertEquals(
        "2 HEARTBEAT CRITICAL - group a/b runs nowhere, group c runs nowhere, group d runs"
            + " nowhere, and 2 more | nodes_online=2;;;0;2 groups_started=0;;;0;5"
            + " groups_here=0;;;0;5 warnings=0;;;0 critical=5;;;0",
        check(status.document(), Optional.empty()));
  }

  @Test
  void observerReportsItsDifferences() {
    assertEquals(
        "0 HEARTBEAT OK - observing, no differences | nodes_online=2;;;0;2 warnings=0;;;0"
            + " critical=0;;;0",
        check(StatusFixture.observed(List.of()), Optional.empty()));
    assertTrue(check(StatusFixture.observed(List.of("d")), Optional.empty()).startsWith("1 "));
  }

  @Test
  void daemonThatIsDownOrHangsIsCritical() {
    assertEquals(
        "2 HEARTBEAT CRITICAL - heartbeat is not running on this machine",
        check(new ControlResult.NotRunning(), Optional.empty()));
    assertEquals(
        "2 HEARTBEAT CRITICAL - the daemon did not respond within 5 s",
        check(new ControlResult.Hung(Duration.ofSeconds(5)), Optional.empty()));
  }

  @Test
  void unreadableStatusAndUnknownGroupAreUnknown() {
    for (String result :
        List.of(
            check(new ControlResult.Denied("permission denied"), Optional.empty()),
            check(new ControlResult.Answered(List.of("{")), Optional.empty()),
            check(StatusFixture.healthy(), Optional.of("192.0.2.1")))) {
      assertTrue(result.startsWith("3 HEARTBEAT UNKNOWN - "), result);
      assertEquals(1, result.lines().count(), result);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"--nagios --json", "--bogus --nagios", "--nagios a b"})
  void invalidArgumentsExitWithStatusUnknown(String arguments) {
    PrintWriter ignored = new PrintWriter(Writer.nullWriter());

    assertEquals(
        3, Ha.commandLine().setErr(ignored).execute(("status " + arguments).split(" ", -1)));
  }

  @Test
  void cleanShutdownIsNotReportedAsAFailure() {
    StatusEditor status = new StatusEditor().peerDead().set("nodes.1.shutDown", "true");

    String line = check(status.document(), Optional.empty());

    assertTrue(line.startsWith("1 HEARTBEAT WARNING - node secondary has shut down | "), line);
  }

  @Test
  void disabledGroupsAreCountedSeparately() {
    StatusEditor status =
        new StatusEditor().group("primary", "web").group("", "db").set("admin.disabled", "[db]");

    String line = check(status.document(), Optional.empty());

    assertTrue(
        line.startsWith(
            "0 HEARTBEAT OK - 2 of 2 nodes online, 1 of 2 groups started, 1 disabled |"),
        line);
  }

  @Test
  void clusterAndEachGroupWarnWhileAllGroupsAreDisabled() {
    StatusEditor status =
        new StatusEditor().group("", "web").group("", "db").set("admin.disabled", "[web,db]");

    for (Optional<String> group : List.of(Optional.<String>empty(), Optional.of("db"))) {
      String line = check(status.document(), group);
      assertTrue(line.startsWith("1 HEARTBEAT WARNING - all groups are disabled | "), line);
    }
  }
}
