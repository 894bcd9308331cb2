package heartbeat4j.daemon.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.DirectorView;
import heartbeat4j.daemon.control.status.StatusEditor;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.daemon.control.status.StatusSchema;
import heartbeat4j.daemon.history.EventKind;
import heartbeat4j.daemon.history.Failover;
import heartbeat4j.daemon.history.HistoryEvent;
import heartbeat4j.daemon.history.TimedEvent;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.status.DatabaseFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The content of the status page; writes the pages to target, for viewing in a browser. */
class StatusPageTest {
  private static final long START = 1_790_000_000_000L;
  private static final String NODE =
      """
      {name:%s,type:normal,self:%s,state:active,generation:7,silentMillis:420,
      links:[{name:eth0,state:up}]}
      """;

  private final StatusEditor cluster =
      new StatusEditor()
          .set(
              "nodes",
              List.of(
                      NODE.formatted("primary", true),
                      NODE.formatted("secondary", false),
                      NODE.formatted("carol", false))
                  .toString())
          .set("quorum", "{present:true,words:'3 of 3 nodes in contact, 2 required'}")
          .group("primary", "192.0.2.10/24/eth0 Filesystem::hunter Db::hunter nginx");
  private final List<Failover> failovers = new ArrayList<>();
  private final List<DirectorView.Server> servers = new ArrayList<>(List.of(server(21, "in", "")));

  @Test
  void pageNamesTheClusterItsQuorumItsWitnessAndTheResources() throws IOException {
    cluster.group("secondary", "192.0.2.11 postfix");

    assertInOrder(
        text("healthy"),
        "shop as seen by primary",
        "Quorum present 3 of 3 nodes in contact, 2 required",
        "carol active witness",
        "192.0.2.10 running primary",
        "192.0.2.10, Filesystem, Db, nginx");
  }

  @Test
  void pageShowsHowEachServiceIsMonitored() throws IOException {
    cluster
        .group("secondary", "192.0.2.11 tomcat postfix")
        .set(
            "groups.1.resources",
            """
            [{text:'192.0.2.11',lastRun:'',monitor:none},
            {text:tomcat,lastRun:'',monitor:url},{text:postfix,lastRun:'',monitor:none}]
            """);

    assertInOrder(
        text("monitors"), "192.0.2.11, tomcat (monitor: status and url), postfix (monitor: none)");
  }

  @Test
  void problemsComeFirstInEveryList() throws IOException {
    losePeer();
    cluster.group("", "batch").set("admin.disabled", "[batch]");
    cluster.group("", "192.0.2.11 postfix").set("groups.2.state", "failed");
    servers.add(server(22, "drained", ""));
    servers.add(server(23, "out", "HTTP 503"));
    servers.add(server(24, "out", "login failed"));
    failovers.add(failover("192.0.2.10/24/eth0", START, 900, Failover.Result.OK));
    failovers.add(failover("192.0.2.11", START, 100, Failover.Result.FAILED));

    assertInOrder(
        text("degraded"),
        "secondary dead",
        "primary active",
        "192.0.2.11 failed",
        "batch disabled",
        "192.0.2.10 running",
        "23:80 out 0 HTTP 503",
        "24:80 out 0 login failed",
        "22:80 drained",
        "21:80 in",
        "2 groups from secondary to primary failed",
        "The steps are those of 192.0.2.11.");
  }

  @Test
  void pageNamesAPeersFailedServiceWithoutItsArguments() throws IOException {
    cluster
        .group("secondary", "Web::hunter")
        .set(
            "condition.findings",
            """
            [{kind:unanswered,subject:'Web::hunter',text:hunter},
            {kind:failure,subject:'Web::hunter',text:hunter,failure:
            {resource:Web,node:secondary,operation:monitor,cause:'HTTP 404',active:true}}]
            """);

    assertInOrder(
        text("failing"),
        "WARNING 3 of 3 nodes online, 1 of 2 groups started",
        "Web: HTTP 404 on secondary",
        "Next: repair Web on secondary, then run ha clear Web",
        "Web failing secondary");
    StatusSchema.assertValid(StatusJson.write(cluster.document()));
  }

  @Test
  void pastFailureOfAGroupThatRunsIsGreyAndExplained() throws IOException {
    Failover failed = failover("192.0.2.10/24/eth0", START, 100, Failover.Result.FAILED);
    failovers.add(
        new Failover(failed.group(), "", "primary", "unowned", failed.result(), failed.steps()));

    assertInOrder(
        text("recovered"),
        "192.0.2.10 to primary failed, but the group runs now",
        "no node was running the group");
    String html = Files.readString(Path.of("target/status-page-recovered.html"));
    assertFalse(html.substring(html.indexOf("<main>")).contains("critical"), html);
  }

  @Test
  void failoversOfOneNodeFailureShareOneTimeline() throws IOException {
    losePeer();
    failovers.add(failover("192.0.2.11", START - 60_000, 5, Failover.Result.OK));
    for (int i = 11; i < 60; i++) {
      cluster.group("primary", "192.0.2." + i + " Filesystem::hunter app" + i);
      if (i >= 35) {
        failovers.add(failover("192.0.2." + i, START, i * 10, Failover.Result.OK));
      }
    }

    String text = text("large");

    assertInOrder(
        text, "25 groups from secondary to primary ok", "total 3.590 s", "192.0.2.11 from");
    assertEquals(2, text.split("declared dead", -1).length - 1);
    assertEquals(2, text.split("Group State Node", -1).length - 1);
  }

  @Test
  void plannedMovesAreToldFromFailoversWhateverTheirTarget() throws IOException {
    Failover failover = failover("Db#0123abcd", START, 100, Failover.Result.OK);
    failovers.add(failover);
    failovers.add(
        new Failover(
            "web", "primary", "secondary", "standby", failover.result(), failover.steps()));

    assertInOrder(
        text("moves"),
        "Moves to dave may be missing",
        "Planned move: web from primary to secondary ok",
        "Failover: Db from secondary to primary ok");
  }

  @Test
  void failoverNamesTheCheckThatFailed() throws IOException {
    var release = HistoryEvent.of(EventKind.GROUP_RELEASED).withGroup("web").withSubject("nginx");
    List<TimedEvent> steps =
        List.of(
            new TimedEvent("secondary", START, release),
            step(EventKind.GROUP_ACQUIRED, "web", START + 1));
    failovers.add(new Failover("web", "secondary", "primary", "health", Failover.Result.OK, steps));

    assertInOrder(text("cause"), "Failover: web", "the check of nginx failed on secondary");
  }

  private void losePeer() {
    cluster.peerDead().set("quorum.words", "'2 of 3 nodes in contact, 2 required'");
  }

  private static DirectorView.Server server(int host, String state, String outReason) {
    int weight = state.equals("in") ? 1 : 0;
    return new DirectorView.Server(
        "192.0.2." + host + ":80", "masq", weight, state, "login as hunter failed", 5, outReason);
  }

  private static Failover failover(String group, long deadAt, int took, Failover.Result result) {
    List<TimedEvent> steps =
        List.of(
            step(EventKind.LAST_HEARTBEAT, "", deadAt - 3000),
            step(EventKind.NODE_DEAD, "", deadAt),
            step(EventKind.GROUP_ACQUIRED, group, deadAt),
            step(
                result == Failover.Result.OK ? EventKind.GROUP_RUNNING : EventKind.GROUP_FAULT,
                group,
                deadAt + took));
    return new Failover(group, "secondary", "primary", "node_failure", result, steps);
  }

  private static TimedEvent step(EventKind kind, String group, long millis) {
    return new TimedEvent(
        "primary", millis, HistoryEvent.of(kind).withPeer("secondary").withGroup(group));
  }

  @Test
  void pageShowsADatabaseWithoutItsServersOutputOrItsGroupsArguments() throws IOException {
    DatabaseFixture database = new DatabaseFixture().inGroup("Db::hunter").withoutReplica();
    database.report(DatabaseFixture.BOB, ServerCondition.NEEDS_COPY, "FATAL: hunter");

    assertInOrder(
        text("database", database.document()),
        "the replica bob needs a full copy of the data",
        "Next: run ha replica copy postgresql::15/main on bob",
        "Databases postgresql::15/main only alice has the commits since 10:12:31",
        "alice primary running - -",
        "bob replica needs copy - no");
  }

  private String text(String name) throws IOException {
    return text(name, cluster.document());
  }

  private String text(String name, StatusDocument document) throws IOException {
    var state =
        new StatusSource.NodeState(
            document, List.of(), false, "shop", List.of(NodeName.of("carol")), List.of());
    var service = new DirectorView.Service("192.0.2.10:80 tcp", "rr", true, "", servers);
    String html =
        StatusPage.render(
            PublicStatus.of(state),
            Optional.of(List.of(PublicStatus.VirtualService.of(service))),
            Optional.of(new StatusSource.Moves(failovers, List.of("dave"))));
    Files.writeString(Path.of("target/status-page-" + name + ".html"), html);
    assertFalse(html.contains("hunter"), html);
    return html.substring(html.indexOf("<body>"), html.indexOf("</main>"))
        .replaceAll("<[^>]*>", " ")
        .replaceAll("\\s+", " ");
  }

  private static void assertInOrder(String text, String... parts) {
    int from = 0;
    for (String part : parts) {
      from = text.indexOf(part, from);
      assertTrue(from >= 0, () -> part + " is missing or misplaced in " + text);
    }
  }
}
