package heartbeat4j.tools.demo;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Runs the demo's steps: startup, power cut, failover and failback. */
final class DemoScenario {
  /** Longer than any step takes, even with slow timings on a busy machine. */
  private static final Duration STEP_MAX = Duration.ofMinutes(2);

  /** The TCP client then counts as hanging, as it does with Heartbeat 3. */
  private static final Duration RECOVERY_MAX = Duration.ofSeconds(20);

  private static final Duration PAUSE = Duration.ofMillis(100);

  /** How long a state is shown. The standby also needs this to learn of the TCP connection. */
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
    screen.printLine(
        "  client  198.51.100.254  pings %s every 20 ms, and waits for a TCP server there"
            .formatted(DemoHosts.VIP));
    screen.printLine("                          with default sockets: no timeout, no keepalive");
    screen.printLine(
        "  ha.cf: keepalive %s, deadtime %s, auto_failback on"
            .formatted(timing.keepalive(), timing.deadtime()));
    screen.printLine("  haresources: alice %s/24/eth0".formatted(DemoHosts.VIP));
    screen.printLine("");
  }

  private void startCluster() throws IOException {
    hosts.createAndConfigure(timing);
    client.startPinging(hosts);
    for (String host : DemoHosts.NAMES) {
      monitors.put(host, new DemoHostMonitor(timeline, host));
      startDaemon(host);
    }
    awaitRepliesFrom("alice");
    client.connect(hosts);
    finishStep("1. Both nodes start", "alice");
  }

  private void startDaemon(String host) throws IOException {
    monitors.get(host).startAddressMonitor(hosts);
    hosts.startJava(host, DemoApplication.class.getName(), "" + DemoHosts.NAMES.indexOf(host));
    hosts.startDaemon(host);
    power.put(host, "on");
  }

  private void demonstrateTakeover() throws IOException {
    client.beginStep();
    timeline.beginStep("POWER CUT: every process of alice dies at once");
    monitors.get("alice").setPoweredOn(false);
    hosts.runHostsScript("power_cut", "alice");
    timeline.setStartTime(hosts.powerCutMicros("alice"));
    power.put("alice", "OFF");
    awaitRepliesFrom("bob");
    finishStep("2. alice loses power", "bob");
  }

  private void demonstrateFailback() throws IOException {
    client.beginStep();
    timeline.beginStep("alice is switched on again");
    hosts.runHostsScript("power_on", "alice");
    startDaemon("alice");
    awaitRepliesFrom("alice");
    finishStep("3. alice returns", "alice");
  }

  private void awaitRepliesFrom(String host) throws IOException {
    if (!showProgressUntil(() -> client.respondingHost().equals(host), STEP_MAX)) {
      throw new IOException(
          "%s does not answer for %s within %s s"
              .formatted(host, DemoHosts.VIP, STEP_MAX.toSeconds()));
    }
  }

  private void finishStep(String title, String owner) throws IOException {
    showProgressUntil(() -> client.tcpHost().equals(owner), RECOVERY_MAX);
    showProgressUntil(() -> false, DISPLAY_TIME);
    printStepTimeline(title, owner);
  }

  private boolean showProgressUntil(BooleanSupplier done, Duration limit) throws IOException {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!done.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      showProgressAndSleep();
    }
    return true;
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

  private void printStepTimeline(String title, String owner) throws IOException {
    for (DemoHostMonitor monitor : monitors.values()) {
      monitor.readHistory(hosts);
    }
    screen.printLine(title);
    List<String> lines = timeline.lines();
    lines.forEach(screen::printLine);
    if (client.longestGapMillis() > 0) {
      screen.printLine("  The ping saw an outage of %d ms.".formatted(client.longestGapMillis()));
    }
    if (!client.tcpHost().equals(owner)) {
      screen.printLine("  The TCP client still waits.");
    }
    screen.printLine("");
  }
}
