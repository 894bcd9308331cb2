package heartbeat4j.live.bench;

import static heartbeat4j.live.bench.ManyBench.print;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Pair;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Measures a cluster of many nodes: startup time, idle cost, and the redistribution of virtual IPs
 * after one node loses power. Started by test/bench/nodes.sh.
 */
final class NodesBench {
  private static final Duration REST = Duration.ofSeconds(20);
  private static final int PER_NETWORK = 250;

  private NodesBench() {}

  /** Arguments: how many nodes, how many groups, how many addresses in each. */
  public static void main(String[] arguments) throws InterruptedException {
    String[] names =
        IntStream.rangeClosed(1, Integer.parseInt(arguments[0]))
            .mapToObj(i -> "node" + i)
            .toArray(String[]::new);
    int groups = Integer.parseInt(arguments[1]);
    int each = Integer.parseInt(arguments[2]);
    try (Lab lab = Lab.build(Pair.BOTH_HEARTBEAT4J, 2, names)) {
      lab.hosts().forEach(host -> write(host, names, groups, each));
      print(
          "| %d nodes, %d groups, %d addresses | |%n| --- | ---: |",
          names.length, groups, groups * each);
      start(lab, groups * each);
      Thread.sleep(REST);
      measureIdle(lab);
      measurePowerCut(lab, groups * each);
    }
  }

  private static void write(LabHost host, String[] names, int groups, int each) {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < groups * each; i++) {
      lines.append(i % each == 0 ? "\n" + names[i / each % names.length] : "");
      lines.append(" 10.1.%d.%d/16/eth0".formatted(i / PER_NETWORK, i % PER_NETWORK + 1));
    }
    ManyBench.write(host, String.join(" ", names), lines + "\n");
  }

  private static void start(Lab lab, int addresses) {
    long begin = System.currentTimeMillis();
    lab.hosts().forEach(LabHost::startDaemon);
    lab.await(
        "all daemons speak",
        () -> lab.hosts().stream().allMatch(it -> it.log("ha-log").contains("set to: 'up'")));
    long up = System.currentTimeMillis();
    print("| all daemons speak after | %d ms |", up - begin);
    print(
        "| all addresses are up after another | %d ms |",
        awaitAll(lab, lab.hosts(), addresses) - up);
  }

  /** Waits for all addresses and returns when the last one was added. */
  private static long awaitAll(Lab lab, List<LabHost> hosts, int addresses) {
    lab.await(
        "all addresses are up",
        () -> hosts.stream().mapToInt(it -> ManyBench.addedTimes(it).size()).sum() >= addresses);
    lab.await(
        "each is there once",
        () -> hosts.stream().mapToLong(NodesBench::countAddresses).sum() == addresses);
    return hosts.stream()
        .flatMap(it -> ManyBench.addedTimes(it).stream())
        .max(Long::compare)
        .orElseThrow();
  }

  private static long countAddresses(LabHost host) {
    return host.run("ip", "-o", "addr", "show", "to", "10.1.0.0/16").text().lines().count();
  }

  private static void measureIdle(Lab lab) throws InterruptedException {
    LabHost host = lab.hosts().getFirst();
    long busy = IdleBench.Cost.of(host).busy();
    Sent before = Sent.by(host);
    Thread.sleep(REST);
    Sent after = Sent.by(host);
    long packets = after.packets() - before.packets();
    print(
        "| a node at rest sends | %.1f packets a second, of %d bytes |",
        packets / (double) REST.toSeconds(), (after.bytes() - before.bytes()) / packets);
    print(
        "| and takes of a processor | %.1f %% |",
        (IdleBench.Cost.of(host).busy() - busy) * 100.0 / REST.toMillis());
  }

  /** The transmit counters of the cluster network interface. */
  private record Sent(long bytes, long packets) {
    static Sent by(LabHost host) {
      String[] words =
          host.run("grep", "eth1:", "/proc/net/dev").mustSucceed().line().split("[: ]+");
      return new Sent(Long.parseLong(words[9]), Long.parseLong(words[10]));
    }
  }

  private static void measurePowerCut(Lab lab, int addresses) {
    List<LabHost> others = lab.hosts().subList(1, lab.hosts().size());
    long cut = System.currentTimeMillis();
    lab.hosts().getFirst().powerCut();
    print(
        "| power cut of one: all are elsewhere after | %d ms |",
        awaitAll(lab, others, addresses) - cut);
    List<Long> held = others.stream().map(NodesBench::countAddresses).sorted().toList();
    print("| each of the others then has | %d to %d |", held.getFirst(), held.getLast());
  }
}
