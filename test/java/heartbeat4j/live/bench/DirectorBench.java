package heartbeat4j.live.bench;

import static heartbeat4j.live.balancer.BalancerLab.VIRTUAL;

import com.google.gson.JsonParser;
import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.live.balancer.BalancerLab;
import heartbeat4j.live.balancer.RequestLoad;
import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.WebServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Measures the load balancer: distribution by weight, failed requests during changes, how long a
 * dead real server gets connections, and the load time of a large configuration. Also runs {@link
 * ThroughputBench}. Started by test/bench/director.sh.
 */
final class DirectorBench {
  private static final int REQUESTS = 10_000;
  private static final int ROUNDS = 5;

  /** The request limit during a change; high enough to outlast every change. */
  private static final int LOAD_MAX = 500_000;

  private static final int SERVICES = 1000;
  private static final int SERVERS_EACH = 10;

  private static final String SMALL =
      """
      checkinterval = 1
      checktimeout = 2
      virtual = 198.51.100.100:80
          real = 192.0.2.7:80 masq 5
          real = 192.0.2.8:80 masq 3
          service = http
          request = "/health.cgi"
          scheduler = %s
      """;

  /** The configuration for timing health checks; ldirectord accepts it too. */
  private static final String DETECTION_SERVICES =
      """
      checkinterval = 1
      checktimeout = 2
      negotiatetimeout = 2
      virtual = 198.51.100.100:80
          real = 192.0.2.7:80 masq
          real = 192.0.2.8:80 masq
      %s    service = http
          request = "/health.cgi"
      """;

  private final Lab lab;
  private final LabHost alice;
  private final LabHost bob;

  private DirectorBench(Lab lab) {
    this.lab = lab;
    this.alice = lab.host("alice");
    this.bob = lab.host("bob");
  }

  public static void main(String[] arguments) throws Exception {
    List<String> parts = List.of(arguments);
    if (!parts.contains("scale")) {
      ThroughputBench.run();
    }
    if (parts.contains("throughput")) {
      return;
    }
    try (Lab lab = BalancerLab.build()) {
      BalancerLab.routeThroughBalancers(lab.host("web1"));
      BalancerLab.routeThroughBalancers(lab.host("web2"));
      BalancerLab.start(lab, SMALL.formatted("wrr"));
      lab.await("web1 serves", () -> serves(lab, "web1"));
      lab.await("web2 serves", () -> serves(lab, "web2"));
      DirectorBench bench = new DirectorBench(lab);
      if (parts.contains("scale")) {
        bench.measureScale();
      } else {
        bench.measureAll();
      }
    }
  }

  private static boolean serves(Lab lab, String name) {
    String page = lab.client().run("curl", "-s", "-m", "3", "http://" + VIRTUAL).line();
    return page.equals(name);
  }

  private void measureAll() throws Exception {
    printResult("requests by weight 5 : 3, scheduler wrr", "" + requests().awaitAll());
    setFile(SMALL.formatted("random"));
    reload(alice);
    printResult("requests by weight 5 : 3, scheduler random", "" + requests().awaitAll());
    setFile(SMALL.formatted("wrr"));
    reload(alice);
    measureFailuresDuring("a server is drained and made ready", this::drain);
    measureFailuresDuring("the file is read anew with other weights", this::changeWeights);
    measureFailuresDuring("hb_standby all", this::handOver);
    measureDeadServers("", "");
    measureDeadServers("passive = yes\n", ", with passive");
    measureDetection();
    measureScale();
  }

  // --- dead servers --------------------------------------------------------------------------

  private void measureDeadServers(String directives, String titleSuffix) throws Exception {
    setFile(directives + SMALL.formatted("wrr"));
    reload(alice);
    reload(bob);
    LabHost web = lab.host("web1");
    for (int i = 0; i < ROUNDS; i++) {
      measureLostConnections(
          "a server that refuses" + titleSuffix, () -> WebServer.run(web, "-s", "stop"));
      BalancerLab.serve(web, "200 ok");
      awaitInService(true);
    }
    for (int i = 0; i < ROUNDS; i++) {
      measureLostConnections("a server without power" + titleSuffix, web::powerCut);
      web.powerOn();
      BalancerLab.serve(web, "200 ok");
      BalancerLab.routeThroughBalancers(web);
      awaitInService(true);
    }
  }

  private void measureLostConnections(String what, Runnable death) throws Exception {
    BalancerProbe probe = BalancerProbe.start(lab.client(), VIRTUAL);
    // The load balancer must first learn the normal response time.
    pause(2000);
    death.run();
    awaitInService(false);
    printResult("new connections go to " + what + " for", probe.end().toMillis() + " ms");
  }

  private void awaitInService(boolean expected) {
    until(() -> isInService() == expected);
  }

  /** Asks the owner whether the first real server is enabled; its log omits repetitions. */
  private boolean isInService() {
    LabHost owner = alice.holds(VIRTUAL) ? alice : bob;
    long process = owner.namespaces().process().orElseThrow();
    String inHost = RuntimePaths.of(Map.of()).controlSocket().toString();
    Path socket = Path.of("/proc", Long.toString(process), "root", inHost);
    return ControlClient.send(socket, new ControlRequest.Balancer())
            instanceof ControlResult.Answered(List<String> lines)
        && JsonParser.parseString(String.join("", lines))
            .getAsJsonObject()
            .getAsJsonArray("services")
            .get(0)
            .getAsJsonObject()
            .getAsJsonArray("servers")
            .get(0)
            .getAsJsonObject()
            .get("state")
            .getAsString()
            .equals("in");
  }

  /** Times the detection of a stopped real server, with and without unresponsive others. */
  private void measureDetection() {
    for (String others : List.of("", "    real = 192.0.2.201->192.0.2.205:80 masq\n")) {
      String file = DETECTION_SERVICES.formatted(others);
      String what = "a stopped server is out after" + (others.isEmpty() ? "" : ", 5 others silent");
      setFile(file);
      reload(alice);
      reload(bob);
      printResult(what, slowest(this::isInService));
      if (LdirectordRunner.isInstalled(alice)) {
        LdirectordRunner ldirectord = LdirectordRunner.start(alice, file);
        printResult(what + ": ldirectord", slowest(() -> ldirectord.has("192.0.2.7:80")));
        ldirectord.end();
      }
    }
  }

  private String slowest(BooleanSupplier in) {
    LabHost web = lab.host("web1");
    long most = 0;
    for (int i = 0; i < ROUNDS; i++) {
      until(in);
      // Vary the moment of the failure between two health checks.
      pause(1000 + i * 300L);
      long start = System.nanoTime();
      WebServer.run(web, "-s", "stop");
      until(() -> !in.getAsBoolean());
      most = Math.max(most, System.nanoTime() - start);
      BalancerLab.serve(web, "200 ok");
    }
    return "%.1f s, the slowest of %d".formatted(most / 1e9, ROUNDS);
  }

  // --- requests ------------------------------------------------------------------------------

  static void printResult(String what, String figure) {
    System.out.printf("%-58s %s%n", what, figure);
  }

  private RequestLoad requests() {
    return RequestLoad.start(lab.client(), VIRTUAL, REQUESTS);
  }

  /** A change that is made under load; it receives the number of the round. */
  private interface Change {
    void make(int round) throws Exception;
  }

  private void measureFailuresDuring(String what, Change change) throws Exception {
    RequestLoad load = RequestLoad.start(lab.client(), VIRTUAL, LOAD_MAX);
    for (int i = 0; i < ROUNDS; i++) {
      change.make(i);
    }
    int answered = load.end().values().stream().mapToInt(Integer::intValue).sum();
    Map<String, Integer> failed = load.failures();
    int failures = failed.values().stream().mapToInt(Integer::intValue).sum();
    printResult(
        "failed requests, %d times %s".formatted(ROUNDS, what),
        "%d of %d %s".formatted(failures, answered + failures, failed.isEmpty() ? "" : failed));
  }

  private void drain(int round) {
    alice.command("ha", "director", "drain", "192.0.2.7").mustSucceed();
    alice.command("ha", "director", "ready", "192.0.2.7").mustSucceed();
  }

  private void changeWeights(int round) {
    setFile(SMALL.formatted("wrr").replace("masq 5", "masq " + (round + 1)));
    reload(alice);
  }

  private void handOver(int round) {
    LabHost owner = alice.holds(VIRTUAL) ? alice : bob;
    LabHost next = owner == alice ? bob : alice;
    owner.command("hb_standby", "all").mustSucceed();
    lab.await("all is at " + next.name(), () -> next.rscStatus().equals("all"));
    // Pause as an operator would, so that the previous owner has dropped its connection state.
    pause(7000);
  }

  private static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }

  // --- thousands of services -----------------------------------------------------------------

  private void measureScale() throws Exception {
    // The daemon sizes its memory for the real servers that are configured when it starts.
    String before = alice.read("ha.d/ldirectord.cf");
    setFile(largeConfiguration(1));
    alice.command("ha", "restart", "--within", "60").mustSucceed();
    setFile(before);
    reload(alice);
    alice.runInBackground("rules", "stdbuf", "-oL", "nft", "monitor", "rules");
    pause(5000);
    printResult("heartbeat -r itself takes", seconds(() -> reload(alice)));
    String all = "%d services with %d servers".formatted(SERVICES, SERVICES * SERVERS_EACH);
    printResult(all + " are loaded within", seconds(() -> loadLargeConfiguration(1)));
    printResult(
        "the same file with one other weight is in force after",
        seconds(() -> loadLargeConfiguration(7)));
  }

  /**
   * Reloads, and waits for the last service's new rule. It reads the output of nft monitor, because
   * nft loads all real servers before it lists a rule.
   */
  private void loadLargeConfiguration(int lastWeight) {
    long before = lastRules();
    setFile(largeConfiguration(lastWeight));
    reload(alice);
    until(() -> lastRules() > before);
  }

  private long lastRules() {
    String last = "add rule inet heartbeat4j s" + SERVICES + " ";
    return alice.log("rules").lines().filter(line -> line.startsWith(last)).count();
  }

  /** A large configuration without health checks: its real servers do not exist. */
  private static String largeConfiguration(int lastWeight) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < SERVICES; i++) {
      text.append("virtual = 198.51.%d.%d:80\n".formatted(101 + i / 250, 1 + i % 250));
      for (int j = 0; j < SERVERS_EACH; j++) {
        int number = i * SERVERS_EACH + j;
        boolean last = number == SERVICES * SERVERS_EACH - 1;
        text.append(
            "    real = 192.0.%d.%d:80 masq %d\n"
                .formatted(100 + number / 250, 1 + number % 250, last ? lastWeight : 1));
      }
      text.append("    checktype = on\n");
    }
    return text.toString();
  }

  // --- tools ---------------------------------------------------------------------------------

  private void setFile(String text) {
    for (LabHost host : List.of(alice, bob)) {
      host.write("ha.d/ldirectord.cf", BalancerLab.READABLE, text);
    }
  }

  private static void reload(LabHost host) {
    host.command("heartbeat", "-r").mustSucceed();
  }

  private static String seconds(Runnable work) {
    long start = System.nanoTime();
    work.run();
    return "%.2f s".formatted((System.nanoTime() - start) / 1e9);
  }

  private void until(BooleanSupplier holds) {
    long end = System.nanoTime() + Await.GENEROUS.toNanos();
    while (!holds.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        throw new AssertionError(lab.diagnostics());
      }
      pause(10);
    }
  }
}
