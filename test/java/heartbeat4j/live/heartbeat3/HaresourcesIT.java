package heartbeat4j.live.heartbeat3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.RowCluster;
import heartbeat4j.live.lab.Shell;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;

/** haresources as administrators have written it, with every pair of programs. */
@LabTest
class HaresourcesIT {
  /** What a status script may print, and whether Heartbeat takes that for a running resource. */
  private record Says(String text, boolean running) {}

  private static final List<Says> STATUS =
      List.of(
          new Says("stopped", false),
          new Says("running", true),
          new Says("Running", true),
          new Says("service OK now", true),
          new Says("notrunning", true),
          new Says("nothing\\nrunning", true),
          new Says("BROKEN", true),
          new Says("RUNNING", false),
          new Says("ok", false),
          new Says("", false),
          new Says("not running", false),
          new Says("is NOT Running", false),
          new Says("not currently running", false),
          new Says("running, but not running", false));

  /** Capitals, tabs, indented and trailing comments, a continuation; init.d and resource.d. */
  private static final String FILE =
      """
      # who runs what
        # indented
      PRIMARY\tSvc::p1 \t Svc::p2   # the pair
      primary Svc::q1 \\
      Svc::q2
      Primary old both
      primary Text::0 %s
      secondary Svc::s1
      """
          .formatted(textResources());

  private static String textResources() {
    StringBuilder words = new StringBuilder();
    for (int i = 1; i < STATUS.size(); i++) {
      words.append(" Text::").append(i);
    }
    return words.toString().strip();
  }

  /** Prints its text as status, with the exit code for "not known", and notes each start. */
  private static String textScript() {
    StringBuilder script = new StringBuilder("#!/bin/sh\ncase $2$1 in\n");
    for (int i = 0; i < STATUS.size(); i++) {
      script.append("status%d) printf '%s\\n'; exit 4;;%n".formatted(i, STATUS.get(i).text));
    }
    return script + "start*) echo $1 >>/var/log/text-starts;;\nesac\nexit 0\n";
  }

  @ParameterizedTest
  @Pairs
  void groupsAreReadAsTheyAreWritten(Pair pair) {
    RowCluster.run(() -> RowCluster.build(pair, "off"), HaresourcesIT::scenario);
  }

  private static void scenario(RowCluster rows) {
    String svc = rows.primary.read("ha.d/resource.d/Svc");
    for (LabHost host : rows.lab.hosts()) {
      host.write("ha.d/resource.d/Text", "rwxr-xr-x", textScript());
      host.write("init.d/old", "rwxr-xr-x", svc);
      host.write("ha.d/resource.d/both", "rwxr-xr-x", svc);
      host.write("init.d/both", "rwxr-xr-x", "#!/bin/sh\necho ran >/var/log/wrong-script\n");
    }
    refuseUnknownNode(rows);
    rows.writeResources(FILE);
    rows.primary.setBehavior("p1", "start", "sleep", "2");
    rows.primary.setBehavior("q1", "start", "sleep", "2");
    rows.primary.setBehavior("old", "start", "sleep", "2");
    // p2 runs already: it is asked, and not started.
    rows.primary.run("touch", "/run/svc-p2").mustSucceed();
    rows.mark();
    rows.start();
    assertGroupsStarted(rows);
    addGroup(rows);
    rows.assertClean(Heartbeat3Log.Tolerated.REFUSED_FILE);
  }

  private static void refuseUnknownNode(RowCluster rows) {
    rows.writeResources("third Svc::p1\n");
    for (LabHost host : rows.lab.hosts()) {
      Shell.Output answer = host.command("heartbeat", "-f");
      assertEquals(6, answer.exit(), answer::text);
      String output = answer.text() + host.log("ha-log");
      assertTrue(
          output.contains("Bad nodename in") || output.contains("unknown node \"third\""), output);
    }
  }

  private static void assertGroupsStarted(RowCluster rows) {
    rows.awaitMoves("p", "primary p1 start");
    rows.awaitMoves("q", "primary q1 start", "primary q2 start");
    rows.awaitMoves("old", "primary old start");
    rows.awaitMoves("both", "primary both start");
    rows.awaitMoves("s", "secondary s1 start");
    rows.awaitRscStatus("local", "local");
    rows.record(
        AcceptanceRow.HARESOURCES_SYNTAX,
        rows.primary,
        "a wrong line is named with its number and all nodes");
    assertEquals("", rows.primary.log("wrong-script") + rows.secondary.log("wrong-script"));
    rows.recordPass(AcceptanceRow.SCRIPT_SEARCH_ORDER);
    assertEquals(0, rows.calls("primary p2 start"));
    assertTrue(rows.calls("primary p2 status") > 0);
    rows.recordPass(AcceptanceRow.ALREADY_RUNNING);
    rows.record(AcceptanceRow.SLOW_GROUPS, rows.elapsedRemark());
    rows.record(AcceptanceRow.SLOW_GROUPS, rows.primary, "independent groups start side by side");

    List<String> notRunning = new ArrayList<>();
    for (int i = 0; i < STATUS.size(); i++) {
      if (!STATUS.get(i).running) {
        notRunning.add(Integer.toString(i));
      }
    }
    assertEquals(notRunning, rows.primary.log("text-starts").lines().toList());
    rows.recordPass(AcceptanceRow.STATUS_TEXT);
  }

  private static void addGroup(RowCluster rows) {
    rows.mark();
    rows.writeResources(FILE + "secondary Svc::new\n");
    for (LabHost host : rows.lab.hosts()) {
      host.command("heartbeat", "-r").mustSucceed();
    }
    rows.primary.command("hb_takeover", "all").mustSucceed();
    rows.await("new runs", () -> rows.primary.serves("new") && rows.runsOnce("new"));
    rows.awaitRscStatus("all", "none");
    rows.recordPass(AcceptanceRow.GROUP_ADDED);
  }
}
