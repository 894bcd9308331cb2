package heartbeat4j.daemon.monitoring;

import static heartbeat4j.protocol.replication.status.DatabaseFixture.BOB;
import static heartbeat4j.protocol.replication.status.DatabaseFixture.CAROL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.ProductText;
import heartbeat4j.balancer.DirectorView;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.daemon.control.status.StatusEditor;
import heartbeat4j.daemon.control.status.StatusFixture;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.daemon.control.status.StatusSchema;
import heartbeat4j.daemon.history.EventKind;
import heartbeat4j.daemon.history.Failover;
import heartbeat4j.daemon.history.HistoryEvent;
import heartbeat4j.daemon.history.TimedEvent;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.step.OwnershipReason;
import heartbeat4j.protocol.replication.model.ReplicationView;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.status.DatabaseFixture;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndpointsTest {
  private static final String OWNER = "/owner/192.0.2.10";
  private static final String REPLICA = "/replica/192.0.2.10";
  private static final String DATABASE = "{database=\"" + DatabaseFixture.NAME + "\"";

  private final FakeDaemon daemon = new FakeDaemon();
  private final DurationHistogram delays = new DurationHistogram(0.001, 1);
  private final TakeoverStatistics takeovers = new TakeoverStatistics();
  private final Endpoints endpoints = new Endpoints(daemon, delays, takeovers);

  private static final class FakeDaemon implements StatusSource {
    final List<CompletableFuture<NodeState>> requests = new ArrayList<>();
    Moment now = new Moment(0);
    StatusDocument document = StatusFixture.healthy();
    List<DirectorView.Service> services = List.of();
    List<Failover> failovers = List.of();
    List<ReplicationView> databases = List.of();
    int historyReadings;
    boolean silent;
    boolean stalled;

    @Override
    public Moment now() {
      return now;
    }

    @Override
    public CompletableFuture<NodeState> requestNodeState() {
      requests.add(new CompletableFuture<>());
      if (stalled) {
        now = now.plus(SharedSnapshot.ANSWER_TIMEOUT);
      } else {
        answer();
      }
      return requests.getLast();
    }

    void answer() {
      requests
          .getLast()
          .complete(new NodeState(document, List.of(), silent, "web", List.of(), databases));
    }

    @Override
    public CompletableFuture<List<DirectorView.Service>> requestVirtualServices() {
      return CompletableFuture.completedFuture(services);
    }

    @Override
    public CompletableFuture<Moves> requestMoves() {
      historyReadings++;
      return CompletableFuture.completedFuture(new Moves(failovers, List.of()));
    }
  }

  private int status(String path) throws InterruptedException {
    return endpoints.responseFor(path).status();
  }

  private String metrics() throws IOException, InterruptedException {
    return body("/metrics");
  }

  private String body(String path) throws IOException, InterruptedException {
    Response response = endpoints.responseFor(path);
    try (InputStream body = response.body(false)) {
      byte[] bytes = body.readAllBytes();
      assertEquals(bytes.length, response.length(false));
      return new String(bytes, StandardCharsets.UTF_8);
    }
  }

  private static JsonObject json(StatusDocument document) {
    return JsonParser.parseString(StatusJson.write(document)).getAsJsonObject();
  }

  private static StatusDocument document(String json) {
    return StatusEditor.assess(json);
  }

  private static void assertHasLine(String metrics, String line) {
    assertTrue(metrics.lines().anyMatch(line::equals), () -> line + " is not in\n" + metrics);
  }

  @ParameterizedTest
  @CsvSource({"partial, 503", "incomplete, 200", "unmanaged, 200", "no_standby, 200"})
  void ownerEndpointReturns503ForAPartlyStartedGroup(String finding, int expected)
      throws InterruptedException {
    daemon.document =
        new StatusEditor()
            .group("primary", "192.0.2.10 db")
            .finding(finding, "192.0.2.10")
            .document();

    assertEquals(expected, status(OWNER));
  }

  /** A new key needs a decision whether it may be served without authentication. */
  @Test
  void jsonHasOnlyThePublicKeys() throws IOException, InterruptedException {
    show(
        new DatabaseFixture()
            .inGroup("Db::hunter")
            .report(BOB, ServerCondition.STREAMING, "hunter")
            .unmet(BOB, UnmetCondition.Kind.RESTART_PENDING, "hunter", "hunter")
            .unmet(BOB, UnmetCondition.Kind.DISK_FULL, "hunter", "free space"));
    var server = new DirectorView.Server("192.0.2.21:80", "masq", 3, "in", "hunter", 5, "");
    daemon.services =
        List.of(new DirectorView.Service("192.0.2.10:80 tcp", "rr", true, "", List.of(server)));

    String json = body("/status");

    assertEquals("application/json", endpoints.responseFor("/status").contentType());
    String node = "{name:%s,ping:false,state:active,standby:false,silentMillis:420,links:[]}";
    String full =
        "database " + DatabaseFixture.NAME + ": the disk for the log on bob is almost full";
    String expected =
        """
        {schema:1,version:'%s',cluster:web,self:bob,operational:true,settled:true,nodes:%s,
        groups:[{name:Db,resources:[Db,'%3$s'],disabled:false,unmanaged:false,ageMillis:10800000,
          cluster:{state:running,nodes:[alice],owners:[alice],running:[alice],local:stopped}}],
        databases:[{name:'%3$s',group:Db,summary:'every commit is on alice and bob',
          synchronous:true,
          record:{version:7,confirmed:true,primary:alice,replica:bob,changedAt:1790000000},
          members:[{node:alice,role:primary,state:running,detail:''},
            {node:bob,role:'synchronous replica',state:streaming,detail:'',canTakeOver:true,
              behindBytes:0,behindMillis:0}]}],
        virtualServices:[{address:'192.0.2.10:80 tcp',up:true,
          servers:[{address:'192.0.2.21:80',state:in,weight:3,outReason:''}]}],
        verdict:warning,
        problems:[{code:database_check_failed,severity:warning,subject:Db,text:'%4$s',
          cause:'%4$s',nextStep:'free space'}]}
        """
            .formatted(
                Version.text(),
                Stream.of("alice", "bob", "carol").map(node::formatted).toList(),
                DatabaseFixture.NAME,
                full);
    assertEquals(JsonParser.parseString(expected), JsonParser.parseString(json));
  }

  @Test
  void metricsHaveTheRolesAndTheLagOfADatabase() throws IOException, InterruptedException {
    daemon.document = new DatabaseFixture().inGroup("Db::hunter").lagging(4096).document();
    String database = "{database=\"" + DatabaseFixture.NAME + "\",";

    String metrics = metrics();

    assertHasLine(metrics, "heartbeat_database_synchronous" + database + "group=\"Db\"} 1.0");
    assertHasLine(
        metrics, "heartbeat_database_role" + database + "node=\"alice\",role=\"primary\"} 1.0");
    assertHasLine(
        metrics, "heartbeat_database_role" + database + "node=\"bob\",role=\"primary\"} 0.0");
    assertHasLine(metrics, "heartbeat_database_lag_bytes" + database + "node=\"bob\"} 4096.0");
  }

  @ParameterizedTest
  @CsvSource({"4096, 90500, 90.5", "0, 90500, 0.0", "0, , 0.0"})
  void lagInSecondsIsThatOfThePrimaryUntilTheReplicaHasCaughtUp(
      long bytes, Long millis, String expected) throws IOException, InterruptedException {
    DatabaseFixture database = new DatabaseFixture();
    show(millis == null ? database.lagging(bytes) : database.lagging(bytes, millis));

    assertEquals(List.of(DATABASE + ",node=\"bob\"} " + expected), databaseSeries("lag_seconds"));
  }

  @Test
  void unknownValuesOfADatabaseAreAbsent() throws IOException, InterruptedException {
    show(new DatabaseFixture().lagging(4096));

    assertEquals(List.of(), databaseSeries("lag_seconds"));
    assertEquals(List.of(), databaseSeries("archive_backlog_files"));
    assertEquals(List.of(), databaseSeries("restart_pending"));
  }

  @ParameterizedTest
  @CsvSource({"bob, 1.0", "alice, 0.0"})
  void backlogAndPendingRestartAreThoseOfTheLocalServer(String pending, String expected)
      throws IOException, InterruptedException {
    show(
        new DatabaseFixture()
            .checked(3)
            .unmet(NodeName.of(pending), UnmetCondition.Kind.RESTART_PENDING, "", "restart it"));

    assertEquals(List.of(DATABASE + "} 3.0"), databaseSeries("archive_backlog_files"));
    assertEquals(List.of(DATABASE + "} " + expected), databaseSeries("restart_pending"));
  }

  @Test
  void readOnlyReplicaIsMarkedWithTheLabelsOfItsLag() throws IOException, InterruptedException {
    show(new DatabaseFixture().withThirdDataNode().readOnly(CAROL).lagging(1, 1000));

    assertTrue(databaseSeries("lag_seconds").contains(DATABASE + ",node=\"carol\"} 1.0"));
    assertTrue(databaseSeries("readonly").contains(DATABASE + ",node=\"carol\"} 1.0"));
    assertTrue(databaseSeries("readonly").contains(DATABASE + ",node=\"bob\"} 0.0"));
    StatusSchema.assertValid(StatusJson.write(daemon.document));
  }

  @Test
  void alertRulesUseOnlyExistingMetricsOfADatabase() throws IOException, InterruptedException {
    show(new DatabaseFixture().checked(0));
    String rules = Files.readString(Path.of("src/main/monitoring/prometheus-alerts.yml"));

    for (MatchResult name :
        Pattern.compile("heartbeat_database_(\\w+)").matcher(rules).results().toList()) {
      assertFalse(databaseSeries(name.group(1)).isEmpty(), name.group());
    }
  }

  /** The labels and the value of each series. */
  private List<String> databaseSeries(String suffix) throws IOException, InterruptedException {
    String name = "heartbeat_database_" + suffix;
    return metrics()
        .lines()
        .filter(it -> it.startsWith(name + "{"))
        .map(it -> it.substring(name.length()))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"alice, 503", "bob, 200", "carol, 503"})
  void replicaEndpointPassesOnlyOnTheReplica(String node, int expected)
      throws InterruptedException {
    show(new DatabaseFixture().seenBy(NodeName.of(node)));

    assertEquals(expected, status(REPLICA));
  }

  @Test
  void replicaEndpointFailsWhileTheEventLoopStalls() throws InterruptedException {
    show(new DatabaseFixture());
    daemon.stalled = true;

    assertEquals(503, status(REPLICA));
  }

  @Test
  void replicaEndpointKnowsOnlyGroupsWithADatabase() throws InterruptedException {
    assertEquals(404, status(REPLICA));
    assertEquals(404, status("/replica/other"));
  }

  private void show(DatabaseFixture database) {
    daemon.document = database.document();
    daemon.databases = List.of(database.view());
  }

  @Test
  void clusterWithoutADatabaseHasNoMetricsForOne() throws IOException, InterruptedException {
    assertFalse(metrics().contains("heartbeat_database"));
  }

  @Test
  void labelAddsOneSeriesAndOnePathAndNamesTheGroupOnThePage()
      throws IOException, InterruptedException {
    List<String> before = metrics().lines().toList();
    daemon.document =
        daemon.document.withLabels(new GroupLabels(new TreeMap<>(Map.of("192.0.2.10", "shop"))));
    daemon.now = daemon.now.plus(Endpoints.METRICS_AGE_MAX);

    assertHasLine(metrics(), "heartbeat_group_info{group=\"192.0.2.10\",label=\"shop\"} 1.0");
    assertEquals(before, metrics().lines().filter(it -> !it.contains("group_info")).toList());
    assertEquals(200, status(OWNER));
    assertEquals(200, status("/owner/shop"));
    assertTrue(body("/").contains("<th scope=row>shop<"));
  }

  @Test
  void ownerEndpointReturns200OnlyForALocallyOwnedGroup() throws InterruptedException {
    assertEquals(200, status(OWNER));
    assertEquals(503, status("/owner/192.0.2.11"));
    assertEquals(404, status("/owner/192.0.2.1"));
    assertEquals(404, status("/owner/"));
    assertEquals(404, status("/other"));
  }

  @ParameterizedTest
  @CsvSource({
    "running, primary, 200",
    "running, primary secondary, 503",
    "running, secondary, 503",
    "unknown, primary, 503",
    "starting, primary, 503",
    "stopping, primary, 503",
    "failed, primary, 503",
    "blocked, primary, 503"
  })
  void ownerEndpointReturns503UnlessTheGroupRunsOnlyHere(String state, String owners, int expected)
      throws InterruptedException {
    JsonObject json = json(daemon.document);
    JsonObject group = json.getAsJsonArray("groups").get(0).getAsJsonObject();
    JsonArray names = new JsonArray();
    List.of(owners.split(" ")).forEach(names::add);
    group.addProperty("state", state);
    JsonObject standing = new JsonObject();
    standing.add("owners", names);
    standing.addProperty("words", "");
    group.add("standing", standing);
    daemon.document = document(json.toString());

    assertEquals(expected, status(OWNER));
  }

  @ParameterizedTest
  @CsvSource({"true, 200, 1.0", "false, 503, 0.0"})
  void ownerEndpointReturns503WithoutQuorum(boolean present, int expected, String metric)
      throws IOException, InterruptedException {
    JsonObject json = json(daemon.document);
    JsonObject quorum = new JsonObject();
    quorum.addProperty("present", present);
    quorum.addProperty("words", "");
    json.add("quorum", quorum);
    daemon.document = document(json.toString());

    assertEquals(expected, status(OWNER));
    assertEquals(200, status("/health"));
    assertHasLine(metrics(), "heartbeat_quorate " + metric);
  }

  @ParameterizedTest
  @CsvSource({"primary, [], 503", "secondary, [], 200", "primary, [web], 200"})
  void ownerEndpointReturns503WhenAManagedGroupHasLostAResource(
      String node, String unmanaged, int expected) throws InterruptedException {
    daemon.document =
        new StatusEditor()
            .group("primary", "web")
            .set("admin.transitions", "[{group:web,node:" + node + ",state:stopped}]")
            .set("admin.unmanaged", unmanaged)
            .document();

    assertEquals(expected, status("/owner/web"));
  }

  @Test
  void deadPeerDoesNotMakeThisNodeUnhealthy() throws IOException, InterruptedException {
    daemon.document = StatusFixture.peerDead();

    assertEquals(200, status("/health"));
    assertHasLine(metrics(), "heartbeat_problems{code=\"node_dead\",severity=\"warning\"} 1.0");
    assertHasLine(metrics(), "heartbeat_node_state{node=\"secondary\",state=\"dead\"} 1.0");
  }

  @Test
  void healthAndOwnerReturn503WhileNoHeartbeatsAreSent() throws InterruptedException {
    daemon.silent = true;

    assertEquals(503, status("/health"));
    assertEquals(503, status(OWNER));
  }

  @Test
  void requestsShareOneSnapshotUntilItIsOutdated() throws InterruptedException {
    for (String path : List.of("/health", OWNER, "/metrics", OWNER)) {
      assertEquals(200, status(path));
    }
    assertEquals(1, daemon.requests.size());

    daemon.now = daemon.now.plus(Endpoints.STATUS_AGE_MAX);
    assertEquals(200, status(OWNER));

    assertEquals(2, daemon.requests.size());
  }

  @Test
  void stalledEventLoopYields503AndIsQueriedOnlyOnce() throws IOException, InterruptedException {
    assertHasLine(metrics(), "heartbeat_up 1.0");
    daemon.now = daemon.now.plus(Endpoints.STATUS_AGE_MAX);
    daemon.stalled = true;

    for (int i = 0; i < 100; i++) {
      assertEquals(503, status(OWNER));
      assertEquals(503, status("/health"));
    }

    assertEquals(503, status("/"));
    assertEquals(503, status("/status"));
    assertTrue(body("/").contains("<title>UNKNOWN"));
    assertFalse(body("/").contains("192.0.2.10"));
    assertHasLine(metrics(), "heartbeat_up 0.0");
    assertFalse(metrics().contains(ProductText.GROUP_OWNER_METRIC.text()));
    assertEquals(2, daemon.requests.size());
  }

  @Test
  void statusThatArrivesAfterItsTimeoutIsDiscarded() throws InterruptedException {
    daemon.stalled = true;
    assertEquals(503, status("/health"));
    daemon.answer();
    daemon.stalled = false;
    daemon.silent = true;

    assertEquals(503, status(OWNER));
    assertEquals(2, daemon.requests.size());
  }

  @Test
  void resourceArgumentsAreRedactedAndNamesAreEscaped() throws IOException, InterruptedException {
    daemon.document =
        document(
            json(StatusFixture.peerDead())
                .toString()
                .replaceAll("192\\.0\\.2\\.1([01])", "a\\\\\"b\\\\\\\\::hunter$1")
                .replace("\"web\"", "\"Db::hunter\"")
                .replace("\"running\"", "\"failed\""));

    String metrics = metrics();

    assertFalse(metrics.contains("hunter"), metrics);
    String view =
        PublicStatus.of(
                new StatusSource.NodeState(
                    daemon.document, List.of(), false, "web", List.of(), List.of()))
            .toString();
    assertTrue(view.contains("GROUP_FAILED"), view);
    assertFalse(view.contains("hunter"), view);
    assertFalse(body("/").contains("hunter"));
    assertFalse(body("/status").contains("hunter"));
    assertTrue(body("/status").contains("\"code\":\"group_failed\""));
    assertTrue(body("/").contains("Next: fix the cause, then run <code>ha clear a&#34;b"));
    assertHasLine(metrics, "heartbeat_check_up{check=\"Db\",group=\"\"} 1.0");
    assertHasLine(metrics, "heartbeat_group_disabled{group=\"a\\\"b\\\\-2\"} 0.0");
  }

  @Test
  void loopDelayIsAHistogram() throws IOException, InterruptedException {
    List.of(1, 500, 2500).forEach(millis -> delays.record(Duration.ofMillis(millis)));

    assertHasLine(metrics(), "heartbeat_loop_delay_seconds_bucket{le=\"0.001\"} 1");
    assertHasLine(metrics(), "heartbeat_loop_delay_seconds_bucket{le=\"1.0\"} 2");
    assertHasLine(metrics(), "heartbeat_loop_delay_seconds_count 3");
    assertHasLine(metrics(), "heartbeat_loop_delay_seconds_sum 3.001");
  }

  @Test
  void tenThousandRealServersNeedLittleHeapPerClient() throws IOException, InterruptedException {
    // The last server repeats the first.
    List<DirectorView.Server> servers =
        IntStream.rangeClosed(0, 10_000)
            .mapToObj(i -> "10.0.%d.%d:80".formatted(i % 10_000 / 250, i % 250))
            .map(it -> new DirectorView.Server(it, "masq", 3, "in", "hunter", 5, ""))
            .toList();
    daemon.services =
        List.of(new DirectorView.Service("192.0.2.10:80 tcp", "rr", true, "", servers));

    String metrics = metrics();

    assertEquals(
        10_000,
        metrics.lines().filter(it -> it.startsWith("heartbeat_director_server_up")).count());
    assertFalse(metrics.contains("hunter"));
    assertTrue(endpoints.responseFor("/metrics").length(true) < 150_000);
    assertTrue(body("/").contains("10000 of 10000 real servers healthy"));
    assertTrue(body("/").contains("9980 more"));
    assertFalse(body("/status").contains("hunter"));
    assertTrue(endpoints.responseFor("/status").length(true) < 150_000);
    assertTrue(body("/").length() < 20_000);
  }

  @Test
  void pageOf500GroupsListsTheFailedOneAndStaysSmall() throws IOException, InterruptedException {
    JsonObject json = json(daemon.document);
    JsonArray groups = json.getAsJsonArray("groups");
    String first = groups.get(0).toString();
    for (int i = groups.size(); i < 500; i++) {
      String group = first.replace("192.0.2.10", "10.0.%d.%d".formatted(i / 250, i % 250));
      groups.add(JsonParser.parseString(i == 499 ? group.replace("running", "failed") : group));
    }
    daemon.document = document(json.toString());

    String page = body("/");

    assertTrue(page.contains("<th scope=row>10.0.1.249<"), page);
    assertTrue(page.contains("400 more"), page);
    assertTrue(page.length() < 40_000, page);
  }

  private static Failover failover(String group, Failover.Result result) {
    HistoryEvent acquired = HistoryEvent.of(EventKind.GROUP_ACQUIRED).withGroup(group);
    HistoryEvent start =
        HistoryEvent.of(EventKind.RESOURCE_START)
            .withGroup(group)
            .withResource(group)
            .withOutcome("exit 1")
            .withDetail("hunter");
    List<TimedEvent> steps = new ArrayList<>(List.of(new TimedEvent("primary", 0, acquired)));
    IntStream.range(0, 100).forEach(i -> steps.add(new TimedEvent("primary", i, start)));
    steps.add(new TimedEvent("primary", 1500, HistoryEvent.of(EventKind.GROUP_RUNNING)));
    return new Failover(group, "<i>", "primary", "node_failure", result, steps);
  }

  @Test
  void timelinesAreBoundedRedactedAndEscaped() throws IOException, InterruptedException {
    daemon.failovers =
        IntStream.range(0, 100)
            .mapToObj(i ->
                failover(
                    i == 99 ? "IPaddr::192.0.2.9::hunter" : "<b>::hunter", Failover.Result.FAILED))
            .toList();

    String page = body("/");

    assertTrue(page.contains("start of &#60;b&#62; failed (exit 1)"), page);
    assertTrue(page.contains("+1.500 s") && page.contains("95 more"), page);
    assertFalse(page.contains("hunter") || page.contains("<b>") || page.contains("<i>"), page);
    assertTrue(page.length() < 40_000, page);
  }

  @Test
  void historiesAreReadAgainOnlyAfterAChange() throws InterruptedException {
    StatusEditor cluster = new StatusEditor().group("primary", "web");
    daemon.document = cluster.document();
    for (int i = 0; i < 5; i++) {
      assertEquals(200, status("/"));
      daemon.now = daemon.now.plus(Duration.ofSeconds(3));
    }
    assertEquals(1, daemon.historyReadings);

    daemon.document = cluster.set("groups.0.ageMillis", "500").document();

    assertEquals(200, status("/"));
    assertEquals(2, daemon.historyReadings);
  }

  @Test
  void takeoversAreCountedAndTimed() throws IOException, InterruptedException {
    for (String reason : List.of("node_failure", OwnershipReason.ALREADY_RUNNING.code())) {
      takeovers.onEventRecorded(HistoryEvent.of(EventKind.GROUP_ACQUIRED).withReason(reason));
    }
    takeovers.onEventRecorded(HistoryEvent.of(EventKind.GROUP_RELEASED).withReason("standby"));
    takeovers.onFailoverCompleted(failover("Db", Failover.Result.OK));
    takeovers.onFailoverCompleted(failover("Db", Failover.Result.FAILED));

    assertHasLine(metrics(), "heartbeat_takeovers_total{reason=\"node_failure\"} 1.0");
    assertHasLine(metrics(), "heartbeat_releases_total{reason=\"node_failure\"} 0.0");
    assertHasLine(metrics(), "heartbeat_releases_total{reason=\"standby\"} 1.0");
    assertHasLine(metrics(), "heartbeat_takeover_duration_seconds_sum{phase=\"start\"} 1.5");
    assertFalse(metrics().contains(OwnershipReason.ALREADY_RUNNING.code()));
  }
}
