package heartbeat4j.live.bench;

import static heartbeat4j.live.bench.ManyBench.print;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Pair;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures the cost of the metrics listener: scrape time, memory and failover time. Started by
 * test/bench/monitoring.sh.
 */
final class MonitoringBench {
  private static final int PORT = 9694;
  private static final String DIRECTIVE = "metrics 127.0.0.1:" + PORT + "\n";
  private static final String FAST = "keepalive 100ms\nwarntime 300ms\ndeadtime 500ms\n";
  private static final int SCRAPES = 12;

  /** Longer than the daemon reuses rendered metrics, so that every scrape does all the work. */
  private static final Duration SCRAPE_INTERVAL = Duration.ofMillis(1100);

  private static final Duration LOAD_TIME = Duration.ofSeconds(5);

  private MonitoringBench() {}

  /** Arguments: the number of groups, and the rounds of the failover with one group. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    int groups = Integer.parseInt(arguments[0]);
    print("%d groups, keepalive 500ms, deadtime 5; memory of the standby node", groups);
    manyGroups(groups, false);
    manyGroups(groups, true);
    print("One group, keepalive 100ms, deadtime 500ms; ms from power cut to address");
    List<Long> idle = new ArrayList<>();
    List<Long> loaded = new ArrayList<>();
    for (int i = 0; i < Integer.parseInt(arguments[1]); i++) {
      idle.add(oneGroup(false));
      loaded.add(oneGroup(true));
    }
    print("  no requests:           median %d of %s", median(idle), idle);
    print("  100 requests a second: median %d of %s", median(loaded), loaded);
  }

  private static void manyGroups(int groups, boolean on) throws IOException, InterruptedException {
    try (Lab lab = start(groups, on ? DIRECTIVE : "")) {
      LabHost standby = lab.hosts().getLast();
      print("listener %s", on ? "on" : "off");
      List<Long> micros = new ArrayList<>();
      for (int i = 0; i < SCRAPES; i++) {
        Thread.sleep(SCRAPE_INTERVAL);
        if (on) {
          micros.add(standby.inNetwork(MonitoringBench::scrapeMicros));
        }
      }
      if (on) {
        print(
            "  scrape: median %.1f ms, first %.1f ms, slowest of the others %.1f ms",
            median(micros) / 1e3,
            micros.getFirst() / 1e3,
            micros.stream().skip(1).max(Long::compare).orElseThrow() / 1e3);
      }
      printMemory(standby, on ? "after the scrapes" : "idle");
      try (Load load = new Load(standby, on)) {
        Thread.sleep(LOAD_TIME);
        printMemory(standby, on ? "under 100 requests a second" : "idle");
        print("  power cut to last address: %d ms%s", failover(lab, groups), load);
      }
    }
  }

  private static long oneGroup(boolean loaded) throws InterruptedException {
    try (Lab lab = start(1, FAST + DIRECTIVE);
        Load _ = new Load(lab.hosts().getLast(), loaded)) {
      Thread.sleep(Duration.ofSeconds(2));
      return failover(lab, 1);
    }
  }

  private static Lab start(int groups, String directives) {
    Lab lab = Lab.build(Pair.BOTH_HEARTBEAT4J, 2, "primary", "secondary");
    String resources =
        IntStream.range(0, groups)
            .mapToObj(i -> "primary 10.1.%d.%d/16/eth0\n".formatted(i / 250, i % 250 + 1))
            .collect(Collectors.joining());
    for (LabHost host : lab.hosts()) {
      ManyBench.write(host, "primary secondary", resources, directives);
      host.startDaemon();
    }
    awaitAddresses(lab, lab.hosts().getFirst(), groups);
    return lab;
  }

  private static long failover(Lab lab, int groups) {
    long cut = System.currentTimeMillis();
    lab.hosts().getFirst().powerCut();
    return awaitAddresses(lab, lab.hosts().getLast(), groups) - cut;
  }

  /** Returns when the kernel added the last one. */
  private static long awaitAddresses(Lab lab, LabHost host, int count) {
    lab.await(host.name() + " has all addresses", () -> ManyBench.addedTimes(host).size() >= count);
    return ManyBench.addedTimes(host).getLast();
  }

  private static void printMemory(LabHost host, String when) throws IOException {
    long kilobytes = NodeMemory.of(host, ".*/java").residentKilobytes();
    print("  resident memory %s: %.1f MB", when, kilobytes / 1024.0);
  }

  private static long median(List<Long> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }

  private static long scrapeMicros() throws IOException {
    long begin = System.nanoTime();
    String status = get("/metrics");
    if (!status.equals("200")) {
      throw new IOException("the scrape returned status " + status);
    }
    return (System.nanoTime() - begin) / 1000;
  }

  /** Requests the path as Prometheus does, reads the response and returns its status code. */
  private static String get(String path) throws IOException {
    try (Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), PORT)) {
      socket.setSoTimeout(10_000);
      String request = "GET " + path + " HTTP/1.1\r\nAccept-Encoding: gzip\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      byte[] response = socket.getInputStream().readAllBytes();
      return response.length < 12 ? "" : new String(response, 9, 3, StandardCharsets.US_ASCII);
    }
  }

  /** Sends 100 requests a second, a quarter of them scrapes. */
  private static final class Load implements AutoCloseable {
    private static final List<String> PATHS =
        List.of("/metrics", "/health", "/owner/10.1.0.1", "/owner/10.1.0.1");

    private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(PATHS.size());
    private final AtomicInteger answered = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();
    private final long begin = System.nanoTime();
    private final boolean on;

    Load(LabHost host, boolean on) {
      this.on = on;
      if (on) {
        // The pool's threads are created here, and so in the host's network namespace.
        var _ = host.inNetwork(() -> PATHS.stream().map(this::schedule).toList());
      }
    }

    private Future<?> schedule(String path) {
      return clients.scheduleAtFixedRate(() -> request(path), 0, 40, TimeUnit.MILLISECONDS);
    }

    private void request(String path) {
      try {
        String status = get(path);
        boolean valid = status.equals("200") || (status.equals("503") && path.startsWith("/owner"));
        (valid ? answered : failed).incrementAndGet();
      } catch (IOException _) {
        failed.incrementAndGet();
      }
    }

    @Override
    public String toString() {
      long perSecond = answered.get() * 1_000_000_000L / (System.nanoTime() - begin);
      return on ? "; %d answers a second, %d failed".formatted(perSecond, failed.get()) : "";
    }

    @Override
    public void close() {
      clients.close();
    }
  }
}
