package heartbeat4j.live.bench;

import static heartbeat4j.live.bench.ManyBench.print;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import java.time.Duration;
import java.util.List;

/**
 * Runs an idle pair for a long time, and measures false failure detections and memory growth.
 * Started by test/bench/calm.sh.
 */
final class CalmBench {
  private static final int SAMPLES = 10;

  private CalmBench() {}

  /** Arguments: minutes, heartbeat interval in ms (0 for the default), busy processes. */
  public static void main(String[] arguments) throws InterruptedException {
    Duration time = Duration.ofMinutes(Integer.parseInt(arguments[0]));
    Product.Settings settings =
        Trial.of(Trial.Course.POWER_CUT, Integer.parseInt(arguments[1]), 1).settings();
    try (Lab heartbeat4jLab = Product.HEARTBEAT4J.build(settings);
        Lab keepalivedLab = Product.KEEPALIVED.build(settings)) {
      for (Lab lab : List.of(heartbeat4jLab, keepalivedLab)) {
        lab.hosts().forEach(LabHost::startDaemon);
        lab.await("the address is up", () -> lab.hosts().getFirst().holds(Cluster.FLOATING));
      }
      Thread.sleep(Duration.ofSeconds(10));
      for (int i = 0; i < Integer.parseInt(arguments[2]); i++) {
        heartbeat4jLab
            .client()
            .runInBackground(
                "busy", "timeout", "" + time.toSeconds(), "sh", "-c", "while :; do :; done");
      }
      print("| second | RSS MB | PSS MB | false deaths so far | of keepalived |");
      print("| ---: | ---: | ---: | ---: | ---: |");
      printSample(Duration.ZERO, heartbeat4jLab, keepalivedLab);
      for (int i = 1; i <= SAMPLES; i++) {
        Thread.sleep(time.dividedBy(SAMPLES));
        printSample(time.multipliedBy(i).dividedBy(SAMPLES), heartbeat4jLab, keepalivedLab);
      }
    }
  }

  private static void printSample(Duration after, Lab heartbeat4jLab, Lab keepalivedLab) {
    IdleBench.Cost cost = IdleBench.Cost.of(heartbeat4jLab.hosts().getFirst());
    // A node that stalls for deadtime declares itself dead.
    long deaths =
        heartbeat4jLab.hosts().stream()
            .flatMap(host -> host.log("ha-log").lines())
            .filter(line ->
                line.contains(ProductText.NODE_DEAD.text())
                    || line.contains(ProductText.NO_LOCAL_HEARTBEAT.text()))
            .count();
    long takeovers =
        keepalivedLab
            .hosts()
            .getLast()
            .log("console")
            .lines()
            .filter(line -> line.contains("Entering MASTER"))
            .count();
    print(
        "| %d | %.1f | %.1f | %d | %d |",
        after.toSeconds(), cost.rss() / 1024.0, cost.pss() / 1024.0, deaths, takeovers);
  }
}
