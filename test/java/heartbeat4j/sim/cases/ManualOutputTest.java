package heartbeat4j.sim.cases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.ProductText;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.status.GroupAges;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.daemon.history.ClockReading;
import heartbeat4j.daemon.history.HistoryCollector;
import heartbeat4j.daemon.history.HistoryReport;
import heartbeat4j.daemon.history.SimulatedHistory;
import heartbeat4j.daemon.history.StepRecorder;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.protocol.assessment.StatusDocuments;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.ownership.ClusterSnapshot;
import heartbeat4j.protocol.plan.Change;
import heartbeat4j.protocol.plan.NoPlanException;
import heartbeat4j.protocol.plan.Planner;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.Verdicts;
import heartbeat4j.sim.world.World;
import heartbeat4j.tools.history.HistoryView;
import heartbeat4j.tools.plan.PlanText;
import heartbeat4j.tools.status.ExplainText;
import heartbeat4j.tools.status.StatusOptions;
import heartbeat4j.tools.status.StatusQuery;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Compares the manual's "console simulated" blocks with what the commands print for a simulated
 * pair. On real hosts, the order of decisions and events varies from run to run.
 */
class ManualOutputTest {
  private static final Path PAGES = Path.of("src/site/markdown");
  private static final Group WEB = World.group("alice", "198.51.100.100/24/eth0", "nginx");
  private static final Timing TIMING =
      new Timing(
          Duration.ofMillis(500),
          Duration.ofMillis(1500),
          Duration.ofSeconds(3),
          Duration.ofSeconds(30),
          Duration.ofMillis(250));

  private final World world =
      new World(
          new Random(1),
          Faults.NONE,
          TIMING,
          ClusterSetup.heartbeat4jOnly(Failback.OFF, 2, 0).with(GroupMoves.LINKED),
          List.of(WEB),
          Sabotage.NONE,
          Method.SHA1,
          World.NO_TRANSCRIPT);
  private final Machine alice = world.machines().getFirst();
  private final Machine bob = world.machines().getLast();
  private final GroupAges ages = new GroupAges();

  @Test
  void monitoringShowsTheNagiosLine() throws IOException {
    startPair();

    assertPageShows("monitoring.md", "bob# ha status --nagios", status("--nagios"));
  }

  @Test
  void specificationShowsThePlanForAPowerLossAndItsExplanation()
      throws IOException, NoPlanException {
    startPair();
    String plan = plan(new Change.Kill(alice.name()));

    alice.powerCut();
    runForSeconds(20);

    assertPageShows(
        "specification/commands.md",
        "bob# ha plan --kill alice",
        plan,
        "bob# ha explain",
        ExplainText.of(document()));
  }

  @Test
  void monitoringShowsTheJsonOfADeadNode() throws IOException {
    startPair();
    alice.powerCut();
    runForSeconds(20);

    JsonObject printed = JsonParser.parseString(status("--json")).getAsJsonObject();

    printed.keySet().retainAll(List.of("verdict", "problems"));
    String shown = ManualPage.read(PAGES.resolve("monitoring.md")).blocks("json status");
    assertEquals(printed, JsonParser.parseString(shown));
  }

  @Test
  void troubleshootingShowsAFailoverAfterAPowerCut() throws IOException {
    SimulatedHistory history = new SimulatedHistory("bob", this::readClock);
    recordSteps(history.newRecorder());
    startPair();

    alice.powerCut();
    runForSeconds(20);

    assertPageShows("troubleshooting.md", "bob# ha history nginx", history(history.finish()));
  }

  private static void assertPageShows(String page, String... transcript) throws IOException {
    String shown = ManualPage.read(PAGES.resolve(page)).blocks("console simulated");
    String printed = String.join("\n", transcript);
    assertEquals(
        ManualPage.maskTimes(printed),
        ManualPage.maskTimes(shown),
        page + " should show:\n" + printed + "\n");
  }

  private void startPair() {
    world.setHealthChecks(HealthRules.NONE, Time.SECOND);
    world.checks().watchInterface("eth0", List.of(WEB.name()));
    world.machines().forEach(Machine::start);
    runForSeconds(45);
  }

  private void runForSeconds(int seconds) {
    for (int i = 0; i < seconds; i++) {
      world.scheduler().runUntil(world.now() + Time.SECOND);
      bob.input(
          engine -> ages.sample(bob.moment(), engine.isSteady(), _ -> engine.groupPlacements()));
    }
  }

  private ClockReading readClock() {
    long millis = Duration.ofNanos(world.now()).toMillis();
    return new ClockReading(1, millis, 1_798_000_000_000L + millis);
  }

  /** The simulator sends no gratuitous ARP, so an address counts as announced by its start. */
  private void recordSteps(StepRecorder recorder) {
    bob.stepObserver =
        (now, input, changes, actions) -> {
          recorder.onStep(now, input, changes, actions);
          recorder.onAddressAnnounced(WEB.resources().getFirst());
        };
  }

  private StatusDocument document() {
    // The result of a real interface check; simulated checks report only an exit code.
    CheckName eth0 = new CheckName("eth0");
    String detail = "eth0" + ProductText.INTERFACE_HAS_CARRIER.text();
    bob.input(engine ->
        engine.onCheckFinished(bob.moment(), new Event.CheckFinished(eth0, true, detail)));
    return StatusDocuments.of(
        bob.status().orElseThrow(), bob.moment(), Verdicts.DAEMON, ages::ageMillis);
  }

  private String status(String... options) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    StatusQuery.show(
        _ -> new ControlResult.Answered(List.of(StatusJson.write(document()))),
        out,
        out,
        StatusOptions.parse(List.of(options), /* coloured= */ false).orElseThrow());
    return text.toString().stripTrailing();
  }

  private String plan(Change change) throws NoPlanException {
    List<ClusterSnapshot> snapshot = new ArrayList<>();
    bob.input(engine -> snapshot.add(engine.clusterSnapshot(bob.moment()).orElseThrow()));
    return PlanText.of(change, Planner.plan(snapshot.getFirst(), change, () -> false));
  }

  private static String history(HistoryCollector collector) {
    collector.fetch(
        "alice",
        0,
        (_, _) -> {
          throw new IOException(ProductText.HISTORY_UNREACHABLE.text());
        });
    HistoryReport report = collector.buildReport().ofGroup(WEB.name().text());
    List<String> lines = new ArrayList<>(HistoryView.lines(report, ZoneOffset.UTC));
    lines.addAll(HistoryView.missingEventWarnings(report));
    return String.join("\n", lines);
  }
}
