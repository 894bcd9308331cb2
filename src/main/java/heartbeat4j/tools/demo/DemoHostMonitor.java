package heartbeat4j.tools.demo;

import heartbeat4j.daemon.history.ClockReading;
import heartbeat4j.daemon.history.HistoryCollector;
import heartbeat4j.daemon.history.TimedEvent;
import heartbeat4j.linux.threads.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Monitors one demo host: its daemon's history, and its virtual IP. */
final class DemoHostMonitor {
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
      String change = added ? "adds the virtual IP " : "removes the virtual IP ";
      timeline.add(DemoTimeline.nowMicros(), host + ": " + change + DemoHosts.VIP);
    }
  }

  /** Adds the daemon's events; the timeline drops those of earlier steps. Heartbeat 3 has none. */
  void readHistory(DemoHosts hosts) throws IOException {
    HistoryCollector collector = new HistoryCollector(ClockReading.system(), List.of(), 1);
    collector.readFiles(hosts.hostDirectory(host).resolve("lib"));
    for (TimedEvent event : collector.buildReport().events()) {
      DemoNarration.describe(event).ifPresent(it -> timeline.add(event.millis() * 1000, it));
    }
  }
}
