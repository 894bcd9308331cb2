package heartbeat4j.live.bench;

import static heartbeat4j.live.balancer.BalancerLab.VIRTUAL;

import heartbeat4j.live.balancer.BalancerLab;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.WebServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Compares the load balancer's requests per second with those of HAProxy in TCP mode. Both balance
 * one client over the same two real servers, through the same two networks. HAProxy has a host of
 * its own, since on a director it would pay for connection tracking that it does not need.
 */
final class ThroughputBench {
  /** Odd, so that the median is a measured value. */
  private static final int ROUNDS = 7;

  private static final int ROUND_SECONDS =
      Optional.ofNullable(System.getenv("ROUND_SECONDS")).map(Integer::valueOf).orElse(3);

  private static final List<String> SERVERS = List.of("web1", "web2");

  private static final String SERVICES =
      """
      checkinterval = 1
      checktimeout = 2
      virtual = 198.51.100.100:80
          real = 192.0.2.7:80 masq
          real = 192.0.2.8:80 masq
          service = http
          request = "/"
          scheduler = rr
      """;

  /** One thread per CPU (its default), no log, and no ACK that can travel with data instead. */
  private static final String HAPROXY_CFG =
      """
      global
          maxconn 1000
      listen web
          bind :80
          mode tcp
          balance roundrobin
          option tcp-smart-accept
          option tcp-smart-connect
          option httpchk GET /
          timeout check 2s
          timeout connect 5s
          timeout client 30s
          timeout server 30s
          server web1 192.0.2.7:80 check inter 1s
          server web2 192.0.2.8:80 check inter 1s
      """;

  private static final String NGINX_SERVER =
      """
      listen 80 backlog=4096;
      keepalive_requests 100000000;
      location / { return 200 "%s\\n"; }
      """;

  private final Lab lab;
  private final LabHost proxy;

  private ThroughputBench(Lab lab) {
    this.lab = lab;
    this.proxy = lab.host("proxy");
  }

  static void run() {
    try (Lab lab = Lab.build(Pair.BOTH_HEARTBEAT4J, 2, "alice", "bob", "web1", "web2", "proxy")) {
      ThroughputBench bench = new ThroughputBench(lab);
      bench.start();
      System.out.printf(
          "requests per second: wrk, %d connections, median of %d rounds of %d s%n",
          Wrk.CONNECTIONS, ROUNDS, ROUND_SECONDS);
      bench.compare("keep-alive", Wrk.Mode.KEEP_ALIVE);
      bench.compare("one connection per request", Wrk.Mode.CLOSE);
    }
  }

  private void start() {
    for (String name : SERVERS) {
      LabHost server = lab.host(name);
      WebServer.configure(server, NGINX_SERVER.formatted(name));
      WebServer.run(server);
      BalancerLab.routeThroughBalancers(server);
    }
    avoidPortExhaustion(lab.client());
    avoidPortExhaustion(proxy);
    proxy.write("ha.d/haproxy.cfg", BalancerLab.READABLE, HAPROXY_CFG);
    proxy.run("haproxy", "-c", "-f", "/etc/ha.d/haproxy.cfg").mustSucceed();
    proxy.runInBackground("haproxy", "haproxy", "-db", "-f", "/etc/ha.d/haproxy.cfg");
    BalancerLab.start(lab, SERVICES);
    for (String address : List.of(VIRTUAL, proxy.address())) {
      for (String name : SERVERS) {
        lab.await(name + " serves " + address, () -> page(address).equals(name));
      }
    }
  }

  /** Otherwise sockets in TIME_WAIT would limit the rate of new connections. */
  private static void avoidPortExhaustion(LabHost host) {
    host.run("sysctl", "net.ipv4.tcp_tw_reuse=1", "net.ipv4.ip_local_port_range=1024 65535")
        .mustSucceed();
  }

  private String page(String address) {
    return lab.client().run("curl", "-s", "-m", "3", "http://" + address).line();
  }

  private void compare(String title, Wrk.Mode mode) {
    Series director = new Series(VIRTUAL, new ArrayList<>());
    Series haproxy = new Series(proxy.address(), new ArrayList<>());
    List<Series> both = List.of(director, haproxy);
    // Warm-up: neighbour caches and buffers.
    both.forEach(series -> Wrk.run(lab.client(), series.address(), mode, 1));
    for (int round = 0; round < ROUNDS; round++) {
      for (Series series : round % 2 == 0 ? both : both.reversed()) {
        IdleMachine.await();
        series.rounds().add(Wrk.run(lab.client(), series.address(), mode, ROUND_SECONDS));
      }
    }
    DirectorBench.printResult(title + ": heartbeat4j (masq)", director.summary());
    DirectorBench.printResult(title + ": HAProxy (mode tcp)", haproxy.summary());
    DirectorBench.printResult(
        title + ": ratio (target: at least 1)",
        String.format(Locale.ROOT, "%.2f", director.median() / haproxy.median()));
  }

  /** The rounds of one load balancer. */
  private record Series(String address, List<Wrk.Result> rounds) {
    List<Double> sortedRates() {
      return rounds.stream().map(Wrk.Result::requestsPerSecond).sorted().toList();
    }

    double median() {
      return sortedRates().get(rounds.size() / 2);
    }

    String summary() {
      return String.format(
          Locale.ROOT,
          "%.0f (%.0f to %.0f), %d errors in %d requests",
          median(),
          sortedRates().getFirst(),
          sortedRates().getLast(),
          rounds.stream().mapToLong(Wrk.Result::errors).sum(),
          rounds.stream().mapToLong(Wrk.Result::requests).sum());
    }
  }
}
