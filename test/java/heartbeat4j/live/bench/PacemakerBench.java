package heartbeat4j.live.bench;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.FutureTask;

/**
 * Measures failover, switchover and memory of one resource group under each {@link ClusterManager},
 * round by round in turn. Started by test/bench/pacemaker.sh.
 */
final class PacemakerBench {
  /** Time between a settled cluster and the next measurement. */
  private static final Duration REST = Duration.ofSeconds(2);

  private static final Duration LOG_POLL_INTERVAL = Duration.ofMillis(1);

  /** A row of the result table. */
  private enum Metric {
    DETECTION("Power cut: last page to detection, ms"),
    RECOVERY("Power cut: detection to service, ms"),
    OUTAGE("Power cut: client outage, ms"),
    SWITCHOVER("Switchover: command to service, ms"),
    SWITCHOVER_OUTAGE("Switchover: client outage, ms"),
    PSS("Owner at rest: PSS, MB"),
    RESIDENT("Owner at rest: distinct resident pages, MB"),
    LOCKED("Owner at rest: locked part of PSS, MB"),
    PROCESSES("Owner at rest: processes");

    private final String title;

    Metric(String title) {
      this.title = title;
    }
  }

  private final ClusterManager manager;
  private final Lab lab;

  /** Runs the group at the start of each round. */
  private final LabHost owner;

  private final LabHost peer;
  private final Map<Metric, List<Double>> samples = new EnumMap<>(Metric.class);

  private PacemakerBench(ClusterManager manager, WebGroup group) {
    this.manager = manager;
    this.lab = group.lab();
    this.owner = manager.startCluster(group);
    this.peer = lab.hosts().get(1 - lab.hosts().indexOf(owner));
  }

  /** Argument: the number of rounds. */
  public static void main(String[] arguments) throws Exception {
    int rounds = Integer.parseInt(arguments[0]);
    try (WebGroup ourGroup = WebGroup.build();
        WebGroup theirGroup = WebGroup.build();
        WebGroup unmanaged = WebGroup.build()) {
      PacemakerBench ours = new PacemakerBench(new Heartbeat4jManager(), ourGroup);
      PacemakerBench theirs = new PacemakerBench(new PacemakerManager(), theirGroup);
      List<WebGroup.ScriptTimes> scripts = new ArrayList<>();
      for (int round = 1; round <= rounds; round++) {
        // Interleaved, so that a rebooted node has finished starting by its switchover.
        ours.failOver();
        theirs.failOver();
        ours.switchBack();
        scripts.add(unmanaged.timeScripts());
        theirs.switchBack();
        System.err.printf("Round %d%n  %s%n  %s%n", round, ours.progress(), theirs.progress());
      }
      printTable(ours, theirs);
      printScriptTimes(scripts);
    }
  }

  /** The owner loses power, and boots again when its peer serves the page. */
  private void failOver() throws Exception {
    try (PageWatch client = PageWatch.start(lab.client(), WebGroup.ADDRESS)) {
      awaitSteadyState(client, owner);
      measureMemory();
      measurePowerCut(client);
    }
    owner.powerOn();
    manager.startNode(owner);
    awaitIdle();
  }

  private void switchBack() throws InterruptedException {
    try (PageWatch client = PageWatch.start(lab.client(), WebGroup.ADDRESS)) {
      awaitSteadyState(client, peer);
      measureSwitchover(client);
    }
    manager.finishMove(owner);
    awaitIdle();
  }

  private void awaitSteadyState(PageWatch client, LabHost server) throws InterruptedException {
    awaitIdle();
    Thread.sleep(REST);
    IdleMachine.await();
    awaitPage(client, server);
  }

  private void awaitIdle() {
    lab.await(manager + " is idle with both nodes online", () -> manager.isIdle(lab));
  }

  private void awaitPage(PageWatch client, LabHost server) {
    lab.await(server.name() + " serves the page", () -> client.wasServedBy(server));
  }

  private void measureMemory() throws IOException {
    NodeMemory memory = NodeMemory.of(owner, manager.processPattern());
    add(Metric.PSS, memory.pssKilobytes() / 1024.0);
    add(Metric.RESIDENT, memory.residentKilobytes() / 1024.0);
    add(Metric.LOCKED, memory.lockedKilobytes() / 1024.0);
    add(Metric.PROCESSES, memory.processes());
  }

  private void measurePowerCut(PageWatch client) throws Exception {
    FutureTask<Long> detection = watchLog(peer, manager.peerLostMessage(owner));
    owner.powerCut();
    awaitPage(client, peer);
    long detected = detection.get();
    addInterval(Metric.DETECTION, client.lastPageNanos(owner), detected);
    addInterval(Metric.RECOVERY, detected, client.firstPageNanos(peer));
    addInterval(Metric.OUTAGE, client.lastPageNanos(owner), client.firstPageNanos(peer));
  }

  /**
   * Yields the time at which the message is next written to the host's log. Both logs are polled,
   * because the timestamps of ha-log have only seconds.
   */
  private FutureTask<Long> watchLog(LabHost host, String message) {
    int offset = host.log(manager.logFile()).length();
    long deadline = System.nanoTime() + Await.GENEROUS.toNanos();
    FutureTask<Long> task =
        new FutureTask<>(() -> {
          while (host.log(manager.logFile()).indexOf(message, offset) < 0) {
            if (System.nanoTime() - deadline > 0) {
              throw new AssertionError(manager + " did not log " + message);
            }
            Thread.sleep(LOG_POLL_INTERVAL);
          }
          return System.nanoTime();
        });
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private void measureSwitchover(PageWatch client) {
    long commanded = System.nanoTime();
    manager.move(peer, owner);
    awaitPage(client, owner);
    long served = client.firstPageNanos(owner);
    addInterval(Metric.SWITCHOVER, commanded, served);
    addInterval(Metric.SWITCHOVER_OUTAGE, client.lastPageNanos(peer), served);
  }

  private void addInterval(Metric metric, long beginNanos, long endNanos) {
    add(metric, (endNanos - beginNanos) / 1e6);
  }

  private void add(Metric metric, double value) {
    samples.computeIfAbsent(metric, _ -> new ArrayList<>()).add(value);
  }

  private String progress() {
    Map<Metric, Long> last = new EnumMap<>(Metric.class);
    samples.forEach((metric, values) -> last.put(metric, Math.round(values.getLast())));
    return manager + ": " + last;
  }

  private static void printTable(PacemakerBench ours, PacemakerBench theirs) {
    System.out.printf(
        "| Minimum, median, maximum of %d | %s | %s | Ratio of medians |%n",
        ours.samples.get(Metric.OUTAGE).size(), ours.manager, theirs.manager);
    System.out.println("| --- | ---: | ---: | ---: |");
    for (Metric metric : Metric.values()) {
      List<Double> ourValues = ours.samples.get(metric);
      List<Double> theirValues = theirs.samples.get(metric);
      double ratio = median(ourValues) / median(theirValues);
      System.out.printf(
          "| %s | %s | %s | %s |%n",
          metric.title,
          summary(ourValues),
          summary(theirValues),
          Double.isFinite(ratio) ? String.format(Locale.ROOT, "%.2f", ratio) : "-");
    }
  }

  /** The lower bound for any cluster manager that calls these scripts in sequence. */
  private static void printScriptTimes(List<WebGroup.ScriptTimes> times) {
    System.out.printf(
        "%nFile system and service without a cluster manager, ms: start %s; stop %s%n",
        summary(times.stream().map(WebGroup.ScriptTimes::startMillis).toList()),
        summary(times.stream().map(WebGroup.ScriptTimes::stopMillis).toList()));
  }

  private static String summary(List<Double> values) {
    return String.format(
        Locale.ROOT,
        "%.0f, %.0f, %.0f",
        Collections.min(values),
        median(values),
        Collections.max(values));
  }

  private static double median(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }
}
