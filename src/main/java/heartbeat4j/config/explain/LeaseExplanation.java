package heartbeat4j.config.explain;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Timing;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/** Describes the lease of virtual IPs, and how long two nodes can hold the same one without it. */
final class LeaseExplanation {
  private static final String UNBOUNDED =
      "; if this daemon hangs or is killed, its virtual IPs stay here indefinitely while"
          + " the peer takes them over";

  private LeaseExplanation() {}

  static List<String> of(Configuration configuration) {
    Timing timing = configuration.timing();
    AddressLease lease = configuration.lease();
    OptionalInt unprobed = lease.effectiveSeconds(timing);
    OptionalInt probed = lease.effectiveSeconds(timing, /* peersProbe= */ true);
    if (configuration.addressRules().probe().isEmpty() || probed.isEmpty()) {
      return List.of(
          "address_lease: "
              + (unprobed.isPresent()
                  ? describeLease(unprobed.getAsInt(), timing)
                  : describeNoLease(lease, timing)));
    }
    String usual =
        "address_lease: %d s; if this daemon hangs or is killed, its virtual IPs then expire"
            .formatted(probed.getAsInt());
    // Heartbeat 3 probes for no address, and can be the peer only in a pair.
    return configuration.nodes().size() == 2
        ? List.of(
            usual,
            "address_lease with a Heartbeat 3 peer: " + describeWithHeartbeat3(unprobed, timing))
        : List.of(usual);
  }

  private static String describeWithHeartbeat3(OptionalInt seconds, Timing timing) {
    if (seconds.isEmpty()) {
      return "none, because deadtime is too short";
    }
    Duration overlap =
        AddressLease.worstCaseExpiryDelay(seconds.getAsInt()).minus(timing.deadtime());
    return seconds.getAsInt()
        + " s"
        + (overlap.isPositive()
            ? "; both nodes can have a virtual IP for up to "
                + ConfigText.formatDuration(overlap.toMillis())
            : "");
  }

  /** Describes how long a planned restart may take without a failover. */
  static String describeRestart(Configuration configuration) {
    int seconds =
        AddressLease.maxRestartSeconds(AddressLease.RESTART_SECONDS, configuration.timing());
    return seconds == 0
        ? "planned restart: moves the groups, because initdead is too short to keep them here"
        : "planned restart (ha restart): nothing moves if it takes less than %d s%s"
            .formatted(
                seconds,
                seconds < AddressLease.RESTART_SECONDS ? "; a longer initdead allows more" : "");
  }

  private static String describeLease(int seconds, Timing timing) {
    Duration expiry = AddressLease.worstCaseExpiryDelay(seconds);
    String text =
        "%d s; if this daemon hangs or is killed, its virtual IPs expire %s after its"
            + " last heartbeat";
    String start = text.formatted(seconds, ConfigText.formatDuration(expiry.toMillis()));
    Duration overlap = expiry.minus(timing.deadtime());
    return overlap.isPositive()
        ? start
            + "; a heartbeat4j peer waits for that, but Heartbeat 3 takes over after"
            + " deadtime, so both nodes have them for up to "
            + ConfigText.formatDuration(overlap.toMillis())
        : start + ", before the peer may take them over";
  }

  private static String describeNoLease(AddressLease lease, Timing timing) {
    if (lease instanceof AddressLease.Off) {
      return "off" + UNBOUNDED;
    }
    int minSeconds = AddressLease.minSeconds(timing.keepalive());
    String needed =
        ConfigText.formatDuration(AddressLease.worstCaseExpiryDelay(minSeconds).toMillis());
    return "none, because the shortest lease, %d s, takes %s to expire and deadtime is %s"
            .formatted(minSeconds, needed, ConfigText.formatDuration(timing.deadtime().toMillis()))
        + UNBOUNDED
        + "; a deadtime of "
        + needed
        + " or a shorter keepalive enables the lease";
  }
}
