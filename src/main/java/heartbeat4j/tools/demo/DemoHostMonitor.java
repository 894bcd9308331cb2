package heartbeat4j.tools.demo;

import heartbeat4j.linux.threads.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Monitors one demo host: the relevant lines of its log, and its virtual IP. */
final class DemoHostMonitor {
  private static final long POLL_MILLIS = 5;

  /** Log lines of Heartbeat. The daemon keeps their wording, because monitoring matches them. */
  private static final Pattern HEARTBEAT_LINE =
      Pattern.compile(
          ".*?(?:info|WARN|notice|ERROR|CRIT): (node \\S+: is dead"
              + "|Resources being acquired from .*"
              + "|(?:local|remote) resource transition completed\\."
              + "|Local status now set to: 'active'"
              + "|Heartbeat shutdown complete.*"
              + "|Status update for node \\S+: status active"
              + "|mach_down takeover complete for .*).*",
          Pattern.CASE_INSENSITIVE);

  private final DemoTimeline timeline;
  private final String host;
  private boolean hasAddress;
  private boolean poweredOn;

  DemoHostMonitor(DemoTimeline timeline, String host) {
    this.timeline = timeline;
    this.host = host;
  }

  /** Must be called after each power-on, because a power cut kills the address monitor. */
  void startAddressMonitor(DemoHosts hosts) throws IOException {
    setPoweredOn(true);
    Process monitor = hosts.startInBackground("run", host, "ip", "monitor", "address");
    Threads.start("demo monitor", () -> readAddressChanges(monitor));
  }

  private void readAddressChanges(Process monitor) {
    try (BufferedReader lines = monitor.inputReader(StandardCharsets.US_ASCII)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.contains(" " + DemoHosts.VIP + "/")) {
          recordEvent(!line.startsWith("Deleted"));
        }
      }
    } catch (IOException e) {
      // The host is off.
      return;
    }
  }

  /** Mutes events while the host is off: tearing down its namespace deletes each address. */
  synchronized void setPoweredOn(boolean powered) {
    poweredOn = powered;
    hasAddress = false;
  }

  private synchronized void recordEvent(boolean added) {
    // A lease renewal is reported like a new address; show only changes.
    if (poweredOn && added != hasAddress) {
      hasAddress = added;
      String change = added ? "has the address " : "gave up the address ";
      timeline.add(DemoTimeline.nowMicros(), host + ": " + change + DemoHosts.VIP);
    }
  }

  /** Follows the log until the hosts are removed; a power cut does not disturb it. */
  void followLog(DemoHosts hosts) {
    Path log = hosts.hostDirectory(host).resolve("log/ha-log");
    Threads.start("demo monitor", () -> pollLog(log));
  }

  private void pollLog(Path log) {
    long position = 0;
    try {
      while (Files.isDirectory(log.getParent())) {
        if (Files.exists(log)) {
          position = readNewLogLines(log, position);
        }
        Thread.sleep(POLL_MILLIS);
      }
    } catch (IOException | InterruptedException e) {
      // The demo is over.
      return;
    }
  }

  private long readNewLogLines(Path log, long position) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
      long end = file.length();
      if (end <= position) {
        return position;
      }
      byte[] appended = new byte[(int) Math.min(end - position, 1 << 20)];
      file.seek(position);
      file.readFully(appended);
      String text = new String(appended, StandardCharsets.ISO_8859_1);
      int completeLength = text.lastIndexOf('\n') + 1;
      text.substring(0, completeLength).lines().forEach(this::recordEvent);
      return position + completeLength;
    }
  }

  private void recordEvent(String line) {
    Matcher matcher = HEARTBEAT_LINE.matcher(line);
    if (matcher.matches()) {
      timeline.add(DemoTimeline.nowMicros(), host + ": " + matcher.group(1));
    }
  }
}
