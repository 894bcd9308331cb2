package heartbeat4j.tools.demo;

import heartbeat4j.linux.threads.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Pings the virtual IP fifty times a second, and reports which host answers and the gaps. */
final class DemoClient {
  /** An output line of the echo client: the time of a reply and its TTL. */
  private static final Pattern REPLY = Pattern.compile("(\\d+) (6[56])");

  /** hosts.sh sets each host's TTL to 65 plus its index, so a reply identifies its sender. */
  private static final int FIRST_HOST_TTL = 65;

  /** A shorter gap is only a late reply, as on any busy machine. */
  private static final long GAP_MICROS_MIN = 100_000;

  private final DemoTimeline timeline;
  private long lastMicros;
  private String lastHost = "nobody";
  private long longestGapMicros;

  DemoClient(DemoTimeline timeline) {
    this.timeline = timeline;
  }

  void start(DemoHosts hosts) throws IOException {
    Process client =
        hosts.startInBackground(
            "run",
            "switch",
            Path.of(System.getProperty("java.home"), "bin/java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            // Not imported: it runs as a separate process in the hosts' network.
            "heartbeat4j.linux.packet.EchoClient",
            DemoHosts.VIP);
    Threads.start("demo client", () -> readReplies(client));
  }

  private void readReplies(Process client) {
    try (BufferedReader lines = client.inputReader(StandardCharsets.US_ASCII)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        Matcher reply = REPLY.matcher(line);
        if (reply.matches()) {
          int host = Integer.parseInt(reply.group(2)) - FIRST_HOST_TTL;
          recordReply(Long.parseLong(reply.group(1)), DemoHosts.NAMES.get(host));
        }
      }
    } catch (IOException e) {
      // The hosts are gone, and the client with them.
      return;
    }
  }

  private synchronized void recordReply(long micros, String host) {
    boolean afterGap = lastMicros != 0 && micros - lastMicros > GAP_MICROS_MIN;
    if (afterGap) {
      longestGapMicros = Math.max(longestGapMicros, micros - lastMicros);
    }
    // On a busy machine, the gaps between the replies of one host would fill the timeline.
    if (!host.equals(lastHost)) {
      if (afterGap) {
        timeline.add(lastMicros, "client: last answer, from " + lastHost);
      }
      timeline.add(micros, "client: answered by " + host);
    }
    lastMicros = micros;
    lastHost = host;
  }

  synchronized void resetLongestGap() {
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
