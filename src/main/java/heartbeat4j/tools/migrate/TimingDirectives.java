package heartbeat4j.tools.migrate;

import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.tools.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.tools.migrate.keepalived.VrrpInstance;
import heartbeat4j.tools.migrate.syntax.Remarks;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * The ha.cf times that detect a dead node as fast as keepalived did.
 *
 * @param advertMillis the advertisement interval of the instance that detects a failure first
 */
record TimingDirectives(long advertMillis, long keepaliveMillis, long deadMillis) {
  /** The VRRP skew time is (256 - priority) / 256 advertisement intervals. */
  private static final int PRIORITIES = 256;

  private static final long ROUNDED_MILLIS = 100;

  static TimingDirectives of(List<KeepalivedConfig> hosts, Remarks remarks) {
    List<VrrpInstance> all = hosts.stream().flatMap(host -> host.instances.stream()).toList();
    TimingDirectives fastest =
        all.stream()
            .map(TimingDirectives::of)
            .min(Comparator.comparingLong(TimingDirectives::deadMillis))
            .orElseThrow();
    for (VrrpInstance instance : all) {
      if (instance.advertPlace.isPresent()
          && of(instance).advertMillis() != fastest.advertMillis()) {
        remarks.reportDifferent(
            instance.advertPlace.get(),
            "advert_int %s: keepalive is global, so the fastest instance's interval"
                + " is used, %s",
            Formats.secondsWithoutUnit(instance.advertMillis),
            Formats.secondsWithoutUnit(fastest.advertMillis()));
      }
    }
    return fastest;
  }

  /**
   * Either host may be the backup, so the priority is capped at the default. Heartbeats are twice
   * as frequent as advertisements, which tolerates several losses and leaves time for an address
   * lease.
   */
  private static TimingDirectives of(VrrpInstance instance) {
    long advert = instance.advertMillis;
    int priority = Math.min(VrrpInstance.PRIORITY_DEFAULT, instance.basePriority());
    long dead = advert * instance.downAdverts + advert * (PRIORITIES - priority) / PRIORITIES;
    long rounded = (dead + ROUNDED_MILLIS - 1) / ROUNDED_MILLIS * ROUNDED_MILLIS;
    return new TimingDirectives(advert, Math.max(1, advert / 2), rounded);
  }

  /** Whether an address lease can expire in the kernel before a peer takes over. */
  boolean hasRoomForLease() {
    Duration dead = Duration.ofMillis(deadMillis);
    Duration keepalive = Duration.ofMillis(keepaliveMillis);
    Timing timing = new Timing(keepalive, dead, dead, dead, keepalive);
    return new AddressLease.Auto().effectiveSeconds(timing).isPresent();
  }
}
