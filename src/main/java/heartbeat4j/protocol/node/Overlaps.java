package heartbeat4j.protocol.node;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.safety.voting.OnlyPeer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Computes how long two nodes can hold the same address, for each kind of failure. */
final class Overlaps {
  private Overlaps() {}

  /** Empty unless the cluster has exactly one peer. */
  static List<Status.Overlap> of(Policy policy, Optional<OnlyPeer> node) {
    List<Status.Overlap> all = new ArrayList<>();
    node.ifPresent(peer -> {
      all.add(overlapOnLocalStall(policy, peer).asLocal());
      all.add(overlapOnPeerStall(policy, peer));
      all.add(overlapOnPartition(policy));
    });
    return all;
  }

  private static Status.Overlap overlapOnLocalStall(Policy policy, OnlyPeer peer) {
    String failure = "this node stalls or its daemon dies";
    boolean probed = peer.peer().probesAddresses();
    OptionalInt lease = policy.lease().effectiveSeconds(policy.timing(), probed);
    Duration deadtime = policy.timing().deadtime();
    if (lease.isEmpty()) {
      String reason =
          policy.lease() instanceof AddressLease.Off
              ? "address_lease is off"
              : "deadtime %s is too short for an address lease"
                  .formatted(Formats.seconds(deadtime));
      return new Status.Overlap(failure, Optional.empty(), reason);
    }
    Duration expiry = AddressLease.worstCaseExpiryDelay(lease.getAsInt());
    if (probed) {
      return overlapWithProbe(failure, expiry);
    }
    Duration beyond = expiry.minus(deadtime);
    if (peer.isHeartbeat3() && beyond.isPositive()) {
      String reason =
          "its addresses expire after %s, but Heartbeat 3 waits only for deadtime"
              .formatted(Formats.seconds(expiry));
      return new Status.Overlap(failure, Optional.of(beyond), reason);
    }
    return overlapWithLease(failure, policy, expiry, deadtime);
  }

  private static Status.Overlap overlapOnPeerStall(Policy policy, OnlyPeer peer) {
    Optional<Duration> expiry = peer.peer().addressExpiryDelay();
    String failure = "%s stalls or its daemon dies".formatted(peer.name());
    if (expiry.isEmpty()) {
      String reason = "it advertises no address lease";
      return new Status.Overlap(failure, Optional.empty(), reason);
    }
    return policy.probesAddresses()
        ? overlapWithProbe(failure, expiry.get())
        : overlapWithLease(failure, policy, expiry.get(), peer.peer().deadtime());
  }

  private static Status.Overlap overlapWithProbe(String failure, Duration expiry) {
    return new Status.Overlap(
        failure,
        Optional.of(Duration.ZERO),
        "its addresses expire at most %s after its last heartbeat, and are"
                .formatted(Formats.seconds(expiry))
            + " not acquired while it answers for them");
  }

  /** Lost heartbeats before the silence matter: the taker does not know of their renewals. */
  private static Status.Overlap overlapWithLease(
      String failure, Policy policy, Duration expiry, Duration deadtime) {
    Duration wait = Durations.longer(deadtime, expiry);
    long lost = wait.minus(expiry).toNanos() / policy.timing().keepalive().toNanos();
    return new Status.Overlap(
        failure,
        Optional.of(Duration.ZERO),
        "its addresses expire %s after its last heartbeat and are acquired after %s; %s"
            .formatted(
                Formats.seconds(expiry),
                Formats.seconds(wait),
                lost == 0
                    ? "a lost last heartbeat adds one keepalive interval"
                    : "up to %d lost heartbeats before that are tolerated".formatted(lost)));
  }

  private static Status.Overlap overlapOnPartition(Policy policy) {
    String failure = "all links are cut";
    return policy.fenceDevice().isPresent()
        ? new Status.Overlap(
            failure, Optional.of(Duration.ZERO), "each node fences its peer before it takes over")
        : new Status.Overlap(
            failure, Optional.empty(), "neither node can tell whether its peer is still running");
  }
}
