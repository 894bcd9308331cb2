package heartbeat4j.tools.demo;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Runs the demo's steps: startup, power cut, failover and failback. */
final class DemoScenario {
  /** Longer than any step takes, even with slow timings on a busy machine. */
  private static final Duration STEP_MAX = Duration.ofMinutes(2);

  private static final Duration PAUSE = Duration.ofMillis(100);

  /** How long a state is shown before the next step. */
  private static final Duration DISPLAY_TIME = Duration.ofSeconds(2);

  private final DemoHosts hosts;
  private final DemoTiming timing;
  private final DemoScreen screen;
  private final DemoTimeline timeline = new DemoTimeline("alice and bob are switched on");
  private final DemoClient client = new DemoClient(timeline);
  private final Map<String, DemoHostMonitor> monitors = new TreeMap<>();
  private final Map<String, String> power = new TreeMap<>();

  DemoScenario(DemoHosts hosts, DemoTiming timing, DemoScreen screen) {
    this.hosts = hosts;
    this.timing = timing;
    this.screen = screen;
  }

  /** Returns the exit code: 0, or 1 if a step failed. */
  int run() {
    try {
      printIntroduction();
      startCluster();
      demonstrateTakeover();
      demonstrateFailback();
      screen.printLine("Next");
      screen.printLine("  ha demo --keep    leaves the two hosts running for experiments");
      screen.printLine("  real hosts        \"Set up a cluster\" in " + DemoProgram.manualPath());
      return 0;
    } catch (IOException e) {
      screen.printLine("FAILED: " + e.getMessage());
      hosts.logTails().lines().forEach(screen::printLine);
      return 1;
    }
  }

  private void printIntroduction() {
    screen.printLine("Two nodes on this machine, each with its own network, processes and files:");
    screen.printLine(
        "  alice   198.51.100.5    runs a group with the virtual IP %s".formatted(DemoHosts.VIP));
    screen.printLine("  bob     198.51.100.6    takes over when alice fails");
    screen.printLine("  client  198.51.100.254  pings %s every 20 ms".formatted(DemoHosts.VIP));
    screen.printLine(
        "  ha.cf: keepalive %s, deadtime %s, auto_failback on"
            .formatted(timing.keepalive(), timing.deadtime()));
    screen.printLine("  haresources: alice %s/24/eth0".formatted(DemoHosts.VIP));
    screen.printLine("");
  }

  private void startCluster() throws IOException {
    hosts.createAndConfigure(timing);
    client.start(hosts);
    for (String host : DemoHosts.NAMES) {
      monitors.put(host, new DemoHostMonitor(timeline, host));
      startDaemon(host);
    }
    awaitRepliesFrom("alice");
    printStepTimeline("1. Both nodes start");
  }

  private void startDaemon(String host) throws IOException {
    monitors.get(host).startAddressMonitor(hosts);
    hosts.startDaemon(host);
    power.put(host, "on");
  }

  private void demonstrateTakeover() throws IOException {
    client.resetLongestGap();
    timeline.beginStep("POWER CUT: every process of alice dies at once");
    monitors.get("alice").setPoweredOn(false);
    hosts.runHostsScript("power_cut", "alice");
    timeline.setStartTime(hosts.powerCutMicros("alice"));
    power.put("alice", "OFF");
    awaitRepliesFrom("bob");
    printStepTimeline("2. alice loses power");
  }

  private void demonstrateFailback() throws IOException {
    client.resetLongestGap();
    timeline.beginStep("alice is switched on again");
    hosts.runHostsScript("power_on", "alice");
    startDaemon("alice");
    awaitRepliesFrom("alice");
    printStepTimeline("3. alice returns");
  }

  private void awaitRepliesFrom(String host) throws IOException {
    long deadline = System.nanoTime() + STEP_MAX.toNanos();
    while (!client.respondingHost().equals(host)) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(
            "%s does not answer for %s within %s s"
                .formatted(host, DemoHosts.VIP, STEP_MAX.toSeconds()));
      }
      showProgressAndSleep();
    }
    long displayUntil = System.nanoTime() + DISPLAY_TIME.toNanos();
    while (System.nanoTime() - displayUntil < 0) {
      showProgressAndSleep();
    }
  }

  private void showProgressAndSleep() throws IOException {
    screen.updateLiveLine(this::progressLine);
    try {
      Thread.sleep(PAUSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /** The progress line: each host's power state, and which host replies to the client. */
  private String progressLine() {
    StringBuilder text = new StringBuilder("  ");
    power.forEach((host, state) -> text.append(host).append(' ').append(state).append("   "));
    return text + DemoHosts.VIP + " is answered by " + client.respondingHost();
  }

  private void printStepTimeline(String title) throws IOException {
    for (DemoHostMonitor monitor : monitors.values()) {
      monitor.readHistory(hosts);
    }
    screen.printLine(title);
    List<String> lines = timeline.lines();
    lines.forEach(screen::printLine);
    if (client.longestGapMillis() > 0) {
      screen.printLine("  The client saw an outage of %d ms.".formatted(client.longestGapMillis()));
    }
    screen.printLine("");
  }
}
