package heartbeat4j.tools.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.history.EventKind;
import heartbeat4j.daemon.history.Failover;
import heartbeat4j.daemon.history.HistoryEvent;
import heartbeat4j.daemon.history.HistoryReport;
import heartbeat4j.daemon.history.TimedEvent;
import heartbeat4j.protocol.model.resource.GroupLabels;
import java.io.IOException;
import java.io.StringWriter;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HistoryViewTest {
  private static final TimedEvent ACQUIRED =
      new TimedEvent(
          "bob",
          1000,
          HistoryEvent.of(EventKind.GROUP_ACQUIRED)
              .withGroup("10.0.0.1")
              .withPeer("alice")
              .withReason("operator"));
  private static final TimedEvent OTHER = running("alice", 1100, "10.0.0.10");
  private static final TimedEvent RUNNING = running("bob", 1250, "10.0.0.1");
  private static final HistoryReport REPORT =
      new HistoryReport(
          List.of(
              new HistoryReport.Source("bob", true, ""),
              new HistoryReport.Source("carol", false, "it did not respond")),
          List.of(),
          List.of(ACQUIRED, OTHER, RUNNING),
          List.of(
              new Failover(
                  "10.0.0.1",
                  "alice",
                  "bob",
                  "operator",
                  Failover.Result.OK,
                  List.of(ACQUIRED, RUNNING))));

  private static TimedEvent running(String node, long millis, String group) {
    return new TimedEvent(node, millis, HistoryEvent.of(EventKind.GROUP_RUNNING).withGroup(group));
  }

  @Test
  void stepsOfAFailoverShowTheirOffsets() {
    assertEquals(
        List.of(
            "1970-01-01 00:00:01.000  bob        +0 ms  acquiring group 10.0.0.1"
                + " from alice (operator)",
            "1970-01-01 00:00:01.100  alice             group 10.0.0.10 is running",
            "1970-01-01 00:00:01.250  bob      +250 ms  group 10.0.0.1 is running",
            "  => takeover of 10.0.0.1 from alice to bob took 250 ms (start 250)"),
        HistoryView.lines(REPORT, ZoneOffset.UTC));
    assertEquals(
        List.of("Missing: carol: it did not respond"), HistoryView.missingEventWarnings(REPORT));
  }

  @Test
  void failoverIsTimedFromTheStartOfTheOutage() {
    HistoryEvent began = HistoryEvent.of(EventKind.OUTAGE_BEGAN).withGroup("10.0.0.1");
    List<TimedEvent> steps = List.of(new TimedEvent("bob", 0, began), ACQUIRED, RUNNING);
    var failover = new Failover("10.0.0.1", "alice", "bob", "", Failover.Result.OK, steps);
    var report = new HistoryReport(List.of(), List.of(), REPORT.events(), List.of(failover));

    List<String> lines = HistoryView.lines(report, ZoneOffset.UTC);

    assertEquals(
        "1970-01-01 00:00:00.000  bob        +0 ms  outage of group 10.0.0.1 began",
        lines.getFirst());
    assertEquals(
        "  => takeover of 10.0.0.1 from alice to bob took 1250 ms (earlier 1000, start 250)",
        lines.getLast());
  }

  private static List<String> lastMove(EventKind kind, String reason) {
    HistoryEvent later = HistoryEvent.of(kind).withGroup("10.0.0.1").withReason(reason);
    List<TimedEvent> events = List.of(ACQUIRED, RUNNING, new TimedEvent("bob", 9000, later));
    return LastMove.lines(
        new HistoryReport(List.of(), List.of(), events, REPORT.failovers()), ZoneOffset.UTC);
  }

  @Test
  void aRestartOfTheDaemonDoesNotHideTheLastMove() {
    assertEquals(
        List.of(
            "  last move to or from this node (ha history shows all nodes)",
            "    1970-01-01 00:00:01.000  bob      +0 ms  acquiring group 10.0.0.1"
                + " from alice (operator)",
            "    1970-01-01 00:00:01.250  bob    +250 ms  group 10.0.0.1 is running",
            "      => takeover of 10.0.0.1 from alice to bob took 250 ms (start 250)"),
        lastMove(EventKind.GROUP_ACQUIRED, "already_running"));
  }

  @Test
  void aLaterReleaseIsTheLastMove() {
    assertEquals(
        List.of(
            "  last move to or from this node (ha history shows all nodes)",
            "    1970-01-01 00:00:09.000  bob             releasing group 10.0.0.1 (health)"),
        lastMove(EventKind.GROUP_RELEASED, "health"));
  }

  @Test
  void aDaemonWithoutAHistoryShowsNoLastMove() {
    assertEquals(
        List.of(),
        LastMove.lines(
            _ -> new ControlResult.UnknownCommand("unknown command \"history\""), "web"));
    assertEquals(
        List.of(), LastMove.lines(_ -> new ControlResult.Refused("observer", false), "web"));
  }

  @Test
  void labelSelectsAndNamesAGroupWhileJsonKeepsItsName() throws IOException {
    GroupLabels labels = new GroupLabels(new TreeMap<>(Map.of("10.0.0.1", "web")));
    StringWriter json = new StringWriter();

    HistoryReport web = HistoryCommand.filterByNodeOrGroup(REPORT.withLabels(labels), "web");
    HistoryJson.write(web, true, json);

    assertEquals(
        HistoryView.lines(REPORT.ofGroup("10.0.0.1"), ZoneOffset.UTC)
            .toString()
            .replace("10.0.0.1", "web"),
        HistoryView.lines(web, ZoneOffset.UTC).toString());
    assertTrue(
        json.toString().contains("\"group\":\"10.0.0.1\",\"label\":\"web\""), json::toString);
  }

  @Test
  void groupFilterRequiresAnExactName() throws IOException {
    assertEquals(
        List.of(ACQUIRED, RUNNING),
        HistoryCommand.filterByNodeOrGroup(REPORT, "10.0.0.1").events());
    assertEquals(List.of(OTHER), HistoryCommand.filterByNodeOrGroup(REPORT, "10.0.0.10").events());
    assertThrows(IOException.class, () -> HistoryCommand.filterByNodeOrGroup(REPORT, "10.0.0"));
  }

  @Test
  void sinceFilterKeepsAllStepsOfAFailoverThatEndsInThePeriod() {
    assertEquals(List.of(ACQUIRED, RUNNING), REPORT.since(1200).events());
    assertEquals(List.of(), REPORT.since(1251).events());
  }

  @Test
  void jsonOutputHasTheExpectedKeysAndValues() throws IOException {
    StringWriter out = new StringWriter();

    HistoryJson.write(REPORT.ofGroup("10.0.0.1"), true, out);

    String acquired =
        "'time':'1970-01-01T00:00:01Z','node':'bob','kind':'group_acquired',"
            + "'peer':'alice','group':'10.0.0.1','reason':'operator'}";
    String running =
        "'time':'1970-01-01T00:00:01.250Z','node':'bob','kind':'group_running',"
            + "'group':'10.0.0.1'}";
    assertEquals(
        "{'source':'daemon','nodes':[{'name':'bob','included':true},"
            + "{'name':'carol','included':false,'problem':'it did not respond'}],"
            + ("'events':[{" + acquired + ",{" + running + "],")
            + "'failovers':[{'time':'1970-01-01T00:00:01Z','group':'10.0.0.1',"
            + "'from':'alice','to':'bob','reason':'operator','outcome':'ok',"
            + "'duration_ms':250,'phases_ms':{'start':250},'parts_ms':{'start':250},'steps':["
            + ("{'offset_ms':0," + acquired + ",{'offset_ms':250," + running + "]}]}"),
        out.toString().replace('"', '\''));
  }
}
