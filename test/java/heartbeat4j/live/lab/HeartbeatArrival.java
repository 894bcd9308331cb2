package heartbeat4j.live.lab;

import java.util.regex.Pattern;

/** Observes the arrival of heartbeats in the status of the receiving node. */
public final class HeartbeatArrival {
  private static final Pattern SILENCE = Pattern.compile("\"silentMillis\": ?(\\d+)");

  private HeartbeatArrival() {}

  /** Waits until each host has received a heartbeat after this call began. */
  public static void await(Lab lab, LabHost... hosts) {
    long start = System.nanoTime();
    for (LabHost host : hosts) {
      lab.await(
          host.name() + " receives a heartbeat",
          () -> {
            long waitedMillis = (System.nanoTime() - start) / 1_000_000;
            return SILENCE
                    .matcher(host.command("ha", "status", "--json").text())
                    .results()
                    .mapToLong(it -> Long.parseLong(it.group(1)))
                    .max()
                    .orElse(Long.MAX_VALUE)
                < waitedMillis;
          });
    }
  }
}
