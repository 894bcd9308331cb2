package heartbeat4j.core.node;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Formats;
import heartbeat4j.core.policy.AddressLease;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.voting.OnlyPeer;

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
        node.ifPresent(
                other -> {
                    all.add(localStall(policy, other));
                    all.add(peerStall(policy, other));
                    all.add(cut(policy));
                });
        return all;
    }

    private static Status.Overlap localStall(Policy policy, OnlyPeer other) {
        String when = "this node stalls or its daemon dies";
        boolean probed = other.peer().probesAddresses();
        OptionalInt lease = policy.lease().seconds(policy.timing(), probed);
        Duration deadtime = policy.timing().deadtime();
        if (lease.isEmpty()) {
            String why =
                    policy.lease() instanceof AddressLease.Off
                            ? "address_lease is off"
                            : "deadtime %s is too short for an address lease"
                                    .formatted(Formats.seconds(deadtime));
            return new Status.Overlap(when, Optional.empty(), why);
        }
        Duration gone = AddressLease.expiredAfter(lease.getAsInt());
        if (probed) {
            return probed(when, gone);
        }
        Duration beyond = gone.minus(deadtime);
        if (other.isHeartbeat3() && beyond.isPositive()) {
            String why =
                    "its addresses expire after %s, but Heartbeat 3 waits only for deadtime"
                            .formatted(Formats.seconds(gone));
            return new Status.Overlap(when, Optional.of(beyond), why);
        }
        return leased(when, policy, gone, deadtime);
    }

    private static Status.Overlap peerStall(Policy policy, OnlyPeer other) {
        Optional<Duration> gone = other.peer().addressesGone();
        String when = "%s stalls or its daemon dies".formatted(other.name());
        if (gone.isEmpty()) {
            String why = "it advertises no address lease";
            return new Status.Overlap(when, Optional.empty(), why);
        }
        return policy.probesAddresses()
                ? probed(when, gone.get())
                : leased(when, policy, gone.get(), other.peer().deadtime());
    }

    private static Status.Overlap probed(String when, Duration gone) {
        return new Status.Overlap(
                when,
                Optional.of(Duration.ZERO),
                "its addresses expire at most %s after its last heartbeat, and are"
                                .formatted(Formats.seconds(gone))
                        + " not acquired while it answers for them");
    }

    /** Lost heartbeats before the silence matter: the taker does not know of their renewals. */
    private static Status.Overlap leased(
            String when, Policy policy, Duration gone, Duration deadtime) {
        Duration wait = Durations.longer(deadtime, gone);
        long lost = wait.minus(gone).toNanos() / policy.timing().keepalive().toNanos();
        return new Status.Overlap(
                when,
                Optional.of(Duration.ZERO),
                "its addresses expire %s after its last heartbeat and are acquired after %s; %s"
                        .formatted(
                                Formats.seconds(gone),
                                Formats.seconds(wait),
                                lost == 0
                                        ? "a lost last heartbeat adds one keepalive interval"
                                        : "up to %d lost heartbeats before that are tolerated"
                                                .formatted(lost)));
    }

    private static Status.Overlap cut(Policy policy) {
        String when = "all links are cut";
        return policy.fence().isPresent()
                ? new Status.Overlap(
                        when,
                        Optional.of(Duration.ZERO),
                        "each node fences its peer before it takes over")
                : new Status.Overlap(
                        when,
                        Optional.empty(),
                        "neither node can tell whether its peer is still running");
    }
}
