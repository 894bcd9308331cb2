package heartbeat4j.balancer.nft;

import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a {@link Firewall.Report} current. Listing a large ruleset is slow, so a thread does it.
 */
final class FirewallMonitor {
  /**
   * The minimum time between two inspections, because some programs change their rules
   * continuously.
   */
  private static final Duration INTERVAL_MIN = Duration.ofSeconds(3);

  /** The polling interval for legacy iptables, which sends no change notifications. */
  private static final Duration LEGACY_INTERVAL = Duration.ofSeconds(30);

  private volatile Firewall.Report report = new Firewall.Report(List.of(), List.of());
  private Optional<Thread> reader = Optional.empty();
  private Optional<Moment> lastRead = Optional.empty();
  private boolean outdated = true;

  void invalidate() {
    outdated = true;
  }

  void startInspectionIfDue(Moment now, DirectorFile file) {
    boolean due =
        outdated
            ? hasElapsedSinceLastRead(now, INTERVAL_MIN)
            : hasElapsedSinceLastRead(now, LEGACY_INTERVAL) && FirewallRules.hasLegacyTables();
    if (due && reader.map(Threads::hasEnded).orElse(true)) {
      outdated = false;
      lastRead = Optional.of(now);
      Runnable read = () -> report = Firewall.inspect(file);
      reader = Optional.of(Threads.start("director-firewall", read));
    }
  }

  private boolean hasElapsedSinceLastRead(Moment now, Duration interval) {
    return lastRead.map(it -> now.hasReached(it.plus(interval))).orElse(true);
  }

  Firewall.Report latestReport() {
    return report;
  }
}
