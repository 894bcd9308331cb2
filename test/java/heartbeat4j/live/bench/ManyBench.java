package heartbeat4j.live.bench;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Pair;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures how long a pair takes to add many virtual IPs, at a cold start and after a power cut of
 * their owner, as reported by ip monitor. Started by test/bench/many.sh.
 */
final class ManyBench {
  private static final String SETTINGS =
      """
      logfile /var/log/ha-log
      keepalive 500ms
      deadtime 5
      initdead 60
      auto_failback on
      bcast eth1
      node %s
      """;

  /** Time for the announcements of a start and for JIT compilation to finish. */
  private static final Duration REST = Duration.ofSeconds(15);

  private static final String MONITOR = "added";

  private static final Pattern ADDED =
      Pattern.compile("(?m)^\\[(\\S+)] *\\d+: .* inet (10\\.1\\.\\S+)");

  /** Matches a neighbour entry with the MAC address of the second host. */
  private static final Pattern NEIGHBOUR_UPDATED =
      Pattern.compile("(?m)^\\[(\\S+)] *(10\\.1\\.\\S+) dev br0 lladdr 02:00:00:00:00:02 ");

  private static final int PER_NETWORK = 250;

  private final int addresses;

  private ManyBench(int addresses) {
    this.addresses = addresses;
  }

  /** Arguments: how many addresses, how many rounds, then "lines", "line" or both. */
  public static void main(String[] arguments) throws InterruptedException {
    ManyBench bench = new ManyBench(Integer.parseInt(arguments[0]));
    int rounds = Integer.parseInt(arguments[1]);
    print("| ms | cut: first after | last after first | all told after first | cold start |");
    print("| --- | ---: | ---: | ---: | ---: |");
    for (int i = 0; i < rounds; i++) {
      for (String shape : List.of(arguments).subList(2, arguments.length)) {
        bench.round(shape);
      }
    }
  }

  private void round(String shape) throws InterruptedException {
    try (Lab lab = Lab.build(Pair.BOTH_HEARTBEAT4J, 2, "primary", "secondary")) {
      lab.hosts().forEach(host -> write(host, "primary secondary", resources(shape)));
      watchNeighbour(lab.client());
      LabHost owner = lab.hosts().getFirst();
      LabHost other = lab.hosts().getLast();
      long begin = now();
      lab.hosts().forEach(LabHost::startDaemon);
      long up = awaitAll(lab, owner).getLast();
      Thread.sleep(REST);
      long cut = now();
      owner.powerCut();
      List<Long> moved = awaitAll(lab, other);
      List<Long> announced = awaitAnnounced(lab);
      print(
          "| %d addresses, %s | %d | %d | %d | %d |",
          addresses,
          shape.equals("line") ? "one group" : "a group each",
          moved.getFirst() - cut,
          moved.getLast() - moved.getFirst(),
          announced.getLast() - moved.getFirst(),
          up - begin);
    }
  }

  private String resources(String shape) {
    return IntStream.range(0, addresses)
        .mapToObj(i -> "10.1.%d.%d/16/eth0".formatted(i / PER_NETWORK, i % PER_NETWORK + 1))
        .collect(
            Collectors.joining(shape.equals("line") ? " \\\n" : "\nprimary ", "primary ", "\n"));
  }

  static void write(LabHost host, String nodes, String resources, String... directives) {
    String readable = "rw-r--r--";
    host.write(
        "ha.d/ha.cf", readable, SETTINGS.formatted(nodes) + String.join("\n", directives) + "\n");
    host.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 only-a-benchmark\n");
    host.write("ha.d/haresources", readable, resources);
    host.runInBackground(MONITOR, "ip", "-ts", "-o", "monitor", "address");
  }

  private static long now() {
    return System.currentTimeMillis();
  }

  /** Waits for all addresses and returns when each was added, in milliseconds. */
  private List<Long> awaitAll(Lab lab, LabHost host) {
    lab.await(host.name() + " has all", () -> addedTimes(host).size() >= addresses);
    return addedTimes(host);
  }

  /** Makes the switch learn neighbours from gratuitous ARP, and logs when it does. */
  private static void watchNeighbour(LabHost client) {
    client.run("ip", "addr", "add", "10.1.255.254/16", "dev", "br0").mustSucceed();
    client.run("sysctl", "-w", "net.ipv4.conf.br0.arp_accept=1").mustSucceed();
    client.runInBackground(MONITOR, "ip", "-ts", "-o", "monitor", "neigh");
  }

  private List<Long> awaitAnnounced(Lab lab) {
    lab.await(
        "all are told", () -> firstEventTimes(lab.client(), NEIGHBOUR_UPDATED).size() >= addresses);
    return firstEventTimes(lab.client(), NEIGHBOUR_UPDATED);
  }

  static List<Long> addedTimes(LabHost host) {
    return firstEventTimes(host, ADDED);
  }

  /** Only the first event per address: lease renewals and repeated announcements match too. */
  private static List<Long> firstEventTimes(LabHost host, Pattern pattern) {
    Map<String, Long> first = new LinkedHashMap<>();
    pattern
        .matcher(host.log(MONITOR))
        .results()
        .forEach(line -> first.putIfAbsent(line.group(2), time(line)));
    return List.copyOf(first.values());
  }

  private static long time(MatchResult line) {
    return LocalDateTime.parse(line.group(1)).toInstant(ZoneOffset.UTC).toEpochMilli();
  }

  static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
