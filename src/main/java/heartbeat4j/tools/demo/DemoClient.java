package heartbeat4j.tools.demo;

import heartbeat4j.linux.threads.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs a ping and a TCP client of the virtual IP, and reports which host answers and the gaps. */
final class DemoClient {
  /** An output line of either client: a time, and a reply's TTL, a host's number or a reset. */
  private static final Pattern EVENT = Pattern.compile("(\\d+) (6[56]|[01]|-1)");

  /** hosts.sh sets each host's TTL to 65 plus its index, so a reply identifies its sender. */
  private static final int FIRST_HOST_TTL = 65;

  /** A shorter gap is only a late reply, as on any busy machine. */
  private static final long GAP_MICROS_MIN = 100_000;

  private final DemoTimeline timeline;
  private long lastMicros;
  private String lastHost = "nobody";
  private long longestGapMicros;
  private String tcpHost = "nobody";

  DemoClient(DemoTimeline timeline) {
    this.timeline = timeline;
  }

  void startPinging(DemoHosts hosts) throws IOException {
    // Not imported: it runs as a separate process in the hosts' network.
    Process client =
        hosts.startJava("switch", "heartbeat4j.linux.packet.EchoClient", DemoHosts.VIP);
    readLines(
        client, (micros, ttl) -> recordReply(micros, DemoHosts.NAMES.get(ttl - FIRST_HOST_TTL)));
  }

  void connect(DemoHosts hosts) throws IOException {
    readLines(hosts.startJava("switch", DemoApplication.class.getName()), this::recordTcpEvent);
  }

  private static void readLines(Process client, BiConsumer<Long, Integer> action) {
    Threads.start(
        "demo client",
        () -> {
          try (BufferedReader lines = client.inputReader(StandardCharsets.US_ASCII)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
              Matcher event = EVENT.matcher(line);
              if (event.matches()) {
                action.accept(Long.valueOf(event.group(1)), Integer.valueOf(event.group(2)));
              }
            }
          } catch (IOException e) {
            // The hosts are gone, and the client with them.
            return;
          }
        });
  }

  private synchronized void recordTcpEvent(long micros, int host) {
    if (host == DemoApplication.RESET) {
      timeline.add(micros, "TCP client: gets a reset, and connects again");
    } else {
      tcpHost = DemoHosts.NAMES.get(host);
      timeline.add(
          micros, "TCP client: answered by " + tcpHost + ", and waits for its next answer");
    }
  }

  /** The host that has answered the TCP client last in this step. */
  synchronized String tcpHost() {
    return tcpHost;
  }

  private synchronized void recordReply(long micros, String host) {
    boolean afterGap = lastMicros != 0 && micros - lastMicros > GAP_MICROS_MIN;
    if (afterGap) {
      longestGapMicros = Math.max(longestGapMicros, micros - lastMicros);
    }
    // On a busy machine, the gaps between the replies of one host would fill the timeline.
    if (!host.equals(lastHost)) {
      if (afterGap) {
        timeline.add(lastMicros, "ping: last answer, from " + lastHost);
      }
      timeline.add(micros, "ping: answered by " + host);
    }
    lastMicros = micros;
    lastHost = host;
  }

  synchronized void beginStep() {
    tcpHost = "nobody";
    longestGapMicros = 0;
  }

  synchronized long longestGapMillis() {
    return longestGapMicros / 1000;
  }

  /** The host that currently replies; "nobody" if the last reply is too old. */
  synchronized String respondingHost() {
    return DemoTimeline.nowMicros() - lastMicros > GAP_MICROS_MIN ? "nobody" : lastHost;
  }
}
