package heartbeat4j.config.explain;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.Guarantee;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.VoteLease;
import heartbeat4j.protocol.model.policy.WatchdogTiming;
import java.time.Duration;
import java.util.Optional;

/** Derives the time of a takeover, and the time that services have to stop before it. */
final class TakeoverTimes {
  private final Configuration configuration;
  private final Policy policy;

  TakeoverTimes(Configuration configuration) {
    this.configuration = configuration;
    this.policy = configuration.policy();
  }

  /** From the owner's last heartbeat until another node starts its groups, or fences it. */
  Duration takeover() {
    if (isFenced()) {
      return policy.timing().deadtime();
    }
    Duration wait =
        policy.quorum().selfFence()
            ? WatchdogTiming.of(policy.timing()).takeoverWait()
            : VoteLease.timeoutOf(policy);
    return Durations.longer(wait, leaseExpiry());
  }

  /** A node that does not probe for addresses waits for their lease instead. */
  private Duration leaseExpiry() {
    return policy.lease().effectiveSeconds(policy.timing()).stream()
        .filter(_ -> !policy.probesAddresses())
        .mapToObj(AddressLease::worstCaseExpiryDelay)
        .findFirst()
        .orElse(Duration.ZERO);
  }

  /** The time for the stops of an owner that is cut off; empty if it is fenced or does not stop. */
  Optional<Duration> stop() {
    if (policy.quorum().selfFence()) {
      return Optional.of(Duration.ofSeconds(WatchdogTiming.of(policy.timing()).timeoutSeconds()));
    }
    return !isFenced() && configuration.guarantee() != Guarantee.PLAIN_PAIR
        ? Optional.of(Durations.divide(policy.enforcedVoteTimeout(), 2))
        : Optional.empty();
  }

  String describeTakeover() {
    String text = ConfigText.formatDuration(takeover()) + " after the owner's last heartbeat";
    if (isFenced()) {
      return text + ", plus the time to fence it";
    }
    if (takeover().equals(policy.timing().deadtime())) {
      return text;
    }
    if (takeover().equals(leaseExpiry())) {
      return text + ", when its address lease has expired";
    }
    return policy.quorum().selfFence()
        ? text + ", when its watchdog has reset it"
        : text
            + "; with keepalive %dms, it would be deadtime"
                .formatted(VoteLease.longestKeepaliveFor(policy.timing().deadtime()).toMillis());
  }

  String describeStop() {
    if (stop().isEmpty()) {
      return "not limited by a takeover: an owner that is cut off "
          + (isFenced() ? "is fenced" : "keeps its services running");
    }
    String text =
        ConfigText.formatDuration(stop().orElseThrow())
            + " for the services of an owner that is cut off";
    return policy.quorum().selfFence() ? "about " + text + "; then its watchdog resets it" : text;
  }

  private boolean isFenced() {
    return configuration.guarantee() == Guarantee.FENCING;
  }
}
