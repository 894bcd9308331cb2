package heartbeat4j.live.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A pair on which a test verifies several {@link AcceptanceRow}s in sequence. Group p (services p1
 * and p2) prefers primary, group s (service s1) prefers secondary. Starts and stops are read from
 * the services' own log, since the latest {@link #mark}.
 */
public final class RowCluster implements AutoCloseable {
  static final String RESOURCES = "primary Svc::p1 Svc::p2\nsecondary Svc::s1\n";

  private static final List<String> SETTLED =
      List.of("local local", "none all", "all none", "foreign foreign");

  public final Pair pair;
  public final Lab lab;
  public final LabHost primary;
  public final LabHost secondary;
  private final Cluster cluster;
  private final Map<AcceptanceRow, List<String>> remarks = new TreeMap<>();

  /** When each host last lost power; earlier log lines of that host are ignored. */
  private final Map<String, Double> powerCutAt = new TreeMap<>();

  private double since;

  private RowCluster(Cluster cluster) {
    this.cluster = cluster;
    this.lab = cluster.lab;
    this.pair = lab.pair();
    this.primary = cluster.primary;
    this.secondary = cluster.secondary;
  }

  /** Runs a scenario, and then fills its cells of the {@link Interop} table. */
  public static void run(Supplier<RowCluster> factory, Consumer<RowCluster> scenario) {
    try (RowCluster rows = factory.get()) {
      scenario.accept(rows);
      rows.publish();
    }
  }

  private void publish() {
    remarks.forEach((row, all) -> all.forEach(r -> Interop.record(row, pair, r)));
  }

  /** Builds the hosts; nothing runs yet. Later lines overrule the ha.cf of {@link Cluster}. */
  public static RowCluster build(Pair pair, String failback, String... moreLines) {
    return build(pair, failback, 1, moreLines);
  }

  public static RowCluster build(Pair pair, String failback, int links, String... moreLines) {
    RowCluster rows = new RowCluster(Cluster.build(pair, failback, links, moreLines));
    rows.writeResources(RESOURCES);
    rows.mark();
    return rows;
  }

  public void writeResources(String text) {
    lab.hosts().forEach(h -> h.write("ha.d/haresources", "rw-r--r--", text));
  }

  public LabHost other(LabHost host) {
    return host == primary ? secondary : primary;
  }

  public void start() {
    lab.hosts().forEach(LabHost::startDaemon);
  }

  /** Starts both and waits until each serves its own group. */
  public void coldStart() {
    mark();
    start();
    awaitMoves("p", "primary p1 start", "primary p2 start");
    awaitMoves("s", "secondary s1 start");
    awaitRscStatus("local", "local");
  }

  // --- what moved ---------------------------------------------------------------------------

  /** Counts starts and stops from now on. */
  public void mark() {
    since = now();
  }

  private static double now() {
    return System.currentTimeMillis() / 1000.0;
  }

  /** Successful starts, and stops of what ran there, since the mark. */
  public List<SvcLog.Line> moves() {
    TreeSet<String> running = new TreeSet<>();
    List<SvcLog.Line> moves = new ArrayList<>();
    for (SvcLog.Line line : SvcLog.of(lab).lines()) {
      if (line.at() < powerCutAt.getOrDefault(line.host(), 0.0)) {
        continue;
      }
      String where = line.host() + " " + line.service();
      boolean start = line.action().equals("start");
      boolean moved =
          line.exit().equals("0")
              && (start || line.action().equals("stop"))
              && (start ? running.add(where) : running.remove(where));
      if (moved && line.at() > since) {
        moves.add(line);
      }
    }
    return moves;
  }

  public List<String> moves(String group) {
    return moves().stream()
        .filter(m -> m.service().startsWith(group))
        .map(SvcLog.Line::call)
        .toList();
  }

  /** Waits until exactly this has happened to the group since the mark, in this order. */
  public void awaitMoves(String group, String... expected) {
    await(group + " moves: " + List.of(expected), () -> moves(group).size() >= expected.length);
    assertEquals(List.of(expected), moves(group), lab::diagnostics);
  }

  /** Asserts that the first start or stop came at least this long after the mark. */
  public void assertNotBefore(Duration wait) {
    double first = moves().stream().mapToDouble(SvcLog.Line::at).min().orElseThrow();
    assertTrue(first - since >= wait.toMillis() / 1000.0, lab::diagnostics);
  }

  /** Asserts the exact number of starts and stops since the mark. */
  public void assertMoved(int count) {
    // A service is running shortly before its script logs the result.
    await(count + " moves", () -> moves().size() >= count);
    assertEquals(count, moves().size(), lab::diagnostics);
  }

  /** Waits for the given time, then asserts the number of starts and stops. */
  public void assertMovedAfter(Duration time, int count) {
    long end = System.nanoTime() + time.toNanos();
    lab.await(time + " have passed", () -> System.nanoTime() - end >= 0);
    assertMoved(count);
  }

  /** Asserts that all stops since the mark came before the first start. */
  public void assertStopsBeforeStarts() {
    List<String> actions = moves().stream().map(SvcLog.Line::action).toList();
    Safety.check(() ->
        assertEquals(actions.stream().sorted().toList().reversed(), actions, lab::diagnostics));
  }

  public long starts() {
    return moves().stream().filter(m -> m.action().equals("start")).count();
  }

  /** How often a script was called since the mark, such as "primary p2 stop". */
  public long calls(String what) {
    return SvcLog.of(lab).lines().stream()
        .filter(l -> l.isBegin() && l.at() > since && l.call().equals(what))
        .count();
  }

  /** Records a power cut, which ends the host's services without a script call. */
  public void recordPowerCut(LabHost host) {
    powerCutAt.put(host.name(), now());
  }

  public String nodeStatus(LabHost host, String node) {
    return host.command("cl_status", "nodestatus", node).line();
  }

  /** The time from the mark to the latest move, for the table. */
  public String elapsedRemark() {
    double last = moves().stream().mapToDouble(SvcLog.Line::at).max().orElse(since);
    return String.format(Locale.ROOT, "ok %.1f s", last - since);
  }

  public void await(String fact, BooleanSupplier holds) {
    long begin = System.nanoTime();
    lab.await(
        fact,
        () -> {
          boolean reached = holds.getAsBoolean();
          if (!reached
              && System.nanoTime() - begin > LOST_AFTER
              && lab.hasHeartbeat3LostAMessage()) {
            throw new ScenarioRetry.LostScriptMessage(fact, lab.diagnostics());
          }
          return reached;
        });
  }

  /**
   * After this time, a wait is attributed to a message that Heartbeat 3 has lost, if there is one.
   */
  private static final long LOST_AFTER = Duration.ofSeconds(25).toNanos();

  /** Waits until both have settled on these answers of cl_status rscstatus. */
  public void awaitRscStatus(String ofPrimary, String ofSecondary) {
    await(
        "primary holds " + ofPrimary + ", secondary holds " + ofSecondary,
        () -> primary.rscStatus().equals(ofPrimary) && secondary.rscStatus().equals(ofSecondary));
  }

  /** Waits until that host, the only live one, has settled on everything. */
  public void awaitAll(LabHost host) {
    await(host.name() + " holds all", () -> host.rscStatus().equals("all"));
  }

  public void assertAddressOn(LabHost owner) {
    cluster.assertAddressOn(owner);
  }

  public void awaitLog(LabHost host, String text) {
    await(host.name() + " logs: " + text, () -> host.log("ha-log").contains(text));
  }

  /** Waits until the script has been called since the mark. */
  public void awaitBegin(LabHost host, String service, String action) {
    String what = host.name() + " " + service + " " + action;
    await(what + " begins", () -> calls(what) > 0);
  }

  public void awaitRuns(LabHost host, String... services) {
    await(
        List.of(services) + " run on " + host.name(),
        () -> List.of(services).stream().allMatch(host::serves));
  }

  /** Waits until each service runs on exactly one node and no handover is in progress. */
  public void awaitOneOwnerEach() {
    await(
        "each group runs once, and both nodes agree",
        () ->
            List.of("p1", "p2", "s1").stream().allMatch(this::runsOnce)
                && SETTLED.contains(primary.rscStatus() + " " + secondary.rscStatus()));
  }

  /** Moves each group back to its preferred node, from any settled state. */
  public void failBack() {
    failBack(primary, "p1");
    failBack(secondary, "s1");
    awaitRscStatus("local", "local");
  }

  private void failBack(LabHost host, String service) {
    if (!host.serves(service)) {
      host.command("hb_takeover", "local").mustSucceed();
      awaitRuns(host, service);
      awaitOneOwnerEach();
    }
  }

  public boolean runsNowhere(String service) {
    return cluster.owners(service).isEmpty();
  }

  public boolean runsOnce(String service) {
    return cluster.owners(service).size() == 1;
  }

  public void recordPass(AcceptanceRow row) {
    record(row, "ok");
  }

  public void record(AcceptanceRow row, String remark) {
    remarks.computeIfAbsent(row, _ -> new ArrayList<>()).add(remark);
  }

  /** Records a row in which heartbeat4j, if it is the deciding node, improves on Heartbeat 3. */
  public void record(AcceptanceRow row, LabHost decidingHost, String better) {
    record(row, decidingHost.program() == Program.HEARTBEAT4J ? "ok, better: " + better : "ok");
  }

  /** Asserts that no service ever ran on two hosts and that Heartbeat 3 logged no complaint. */
  public void assertClean(Heartbeat3Log.Tolerated... tolerated) {
    SvcLog.of(lab).assertNeverOnTwoHosts();
    Heartbeat3Log.assertClean(lab, tolerated);
  }

  @Override
  public void close() {
    lab.close();
  }
}
