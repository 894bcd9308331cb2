package heartbeat4j.live.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.WebPair;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Stops the web server on the owner of the virtual IP, and measures the outage that a client sees.
 * Started by test/bench/service.sh.
 */
final class ServiceBench {
  private static final String ADDRESS = "198.51.100.101";
  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final Duration ANSWER_LIMIT = Duration.ofMillis(200);
  private static final Duration OUTAGE_MAX = Duration.ofSeconds(60);

  /** The compared products. Both check the server every second and act on the second failure. */
  private enum Watcher {
    HEARTBEAT4J("heartbeat4j") {
      @Override
      void start(WebPair pair) {
        pair.install(
            """
            node alice bob
            bcast eth1
            keepalive 500ms
            deadtime 3600ms
            auto_failback on
            flap_damping off
            track_script chk interval=1s fall=2 pgrep -x nginx
            """,
            "alice " + ADDRESS + "/24/eth0\n");
        pair.start();
      }
    },
    KEEPALIVED("keepalived") {
      @Override
      void start(WebPair pair) {
        for (LabHost host : pair.lab.hosts()) {
          boolean first = host == pair.alice;
          host.write(
              "ha.d/keepalived.conf",
              "rw-r--r--",
              """
              vrrp_script chk {
                  script "/usr/bin/pgrep -x nginx"
                  interval 1
                  fall 2
              }
              vrrp_instance address {
                  state %s
                  interface eth1
                  virtual_router_id 51
                  priority %d
                  advert_int 1
                  virtual_ipaddress {
                      %s/24 dev eth0
                  }
                  track_script {
                      chk
                  }
              }
              """
                  .formatted(first ? "MASTER" : "BACKUP", first ? 150 : 100, ADDRESS));
          host.setDaemon(
              List.of("/usr/sbin/keepalived", "-n", "-l", "-f", "/etc/ha.d/keepalived.conf"));
          host.startDaemon();
        }
      }
    };

    private final String title;

    Watcher(String title) {
      this.title = title;
    }

    abstract void start(WebPair pair);
  }

  private ServiceBench() {}

  /** Argument: how many rounds; the programs take turns. */
  public static void main(String[] arguments) {
    int rounds = Integer.parseInt(arguments[0]);
    Map<Watcher, WebPair> pairs = new EnumMap<>(Watcher.class);
    Map<Watcher, List<Double>> seconds = new EnumMap<>(Watcher.class);
    try {
      for (Watcher watcher : Watcher.values()) {
        WebPair pair = WebPair.build();
        pairs.put(watcher, pair);
        seconds.put(watcher, new ArrayList<>());
        watcher.start(pair);
        pair.awaitPageOf(ADDRESS, pair.alice);
      }
      for (int i = 0; i < rounds; i++) {
        pairs.forEach((watcher, pair) -> seconds.get(watcher).add(round(pair)));
      }
    } finally {
      pairs.values().forEach(WebPair::close);
    }
    System.out.println("| seconds without a page | least | median | most |");
    System.out.println("| --- | --- | --- | --- |");
    seconds.forEach((watcher, all) -> System.out.println(row(watcher.title, all)));
  }

  private static double round(WebPair pair) {
    IdleMachine.await();
    double missed =
        pair.lab
            .client()
            .inNetwork(() -> {
              pair.stopServing(pair.alice);
              return secondsUntilAnswered();
            });
    pair.serve(pair.alice);
    pair.awaitPageOf(ADDRESS, pair.alice);
    return missed;
  }

  private static double secondsUntilAnswered() throws InterruptedException {
    long begin = System.nanoTime();
    while (!answers()) {
      if (System.nanoTime() - begin > OUTAGE_MAX.toNanos()) {
        throw new AssertionError("no page within " + OUTAGE_MAX);
      }
      Thread.sleep(PAUSE);
    }
    return (System.nanoTime() - begin) / 1e9;
  }

  private static boolean answers() {
    int limit = (int) ANSWER_LIMIT.toMillis();
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(ADDRESS, 80), limit);
      socket.setSoTimeout(limit);
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
      return socket.getInputStream().read() >= 0;
    } catch (IOException e) {
      return false;
    }
  }

  private static String row(String title, List<Double> seconds) {
    List<Double> sorted = seconds.stream().sorted().toList();
    return String.format(
        Locale.ROOT,
        "| %s | %.2f | %.2f | %.2f |",
        title,
        sorted.getFirst(),
        sorted.get(sorted.size() / 2),
        sorted.getLast());
  }
}
