package heartbeat4j.config.explain;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.core.policy.AddressLease;
import heartbeat4j.core.policy.Timing;

import java.time.Duration;

/** Describes the lease of virtual IPs, and how long two nodes can hold the same one without it. */
final class LeaseExplanation {
    private static final String UNBOUNDED =
            "; when this daemon hangs or is killed, the other node takes its addresses while they"
                    + " are still here, for as long as that lasts";

    private LeaseExplanation() {}

    static String of(Configuration configuration) {
        Timing timing = configuration.timing();
        AddressLease lease = configuration.lease();
        String unasked =
                lease.seconds(timing).stream()
                        .mapToObj(seconds -> held(seconds, timing))
                        .findFirst()
                        .orElseGet(() -> none(lease, timing));
        boolean asks = configuration.addressRules().probe().isPresent();
        return "address_lease: "
                + lease.seconds(timing, asks).stream()
                        .filter(_ -> asks)
                        .mapToObj(seconds -> asked(seconds) + unasked)
                        .findFirst()
                        .orElse(unasked);
    }

    private static String asked(int seconds) {
        String text =
                "%d s; when this daemon hangs or is killed, its addresses go after that time, and"
                        + " another heartbeat4j takes them when nobody answers for them any more."
                        + " Beside a node that does not ask, as Heartbeat 3: ";
        return text.formatted(seconds);
    }

    /** For how long a daemon may be away on purpose. */
    static String restart(Configuration configuration) {
        int seconds =
                AddressLease.restartSeconds(AddressLease.RESTART_SECONDS, configuration.timing());
        return seconds == 0
                ? "planned restart: moves the groups, since initdead leaves no time for more"
                : "planned restart (ha restart): nothing moves if it takes less than %d s%s"
                        .formatted(
                                seconds,
                                seconds < AddressLease.RESTART_SECONDS
                                        ? "; a longer initdead allows more"
                                        : "");
    }

    private static String held(int seconds, Timing timing) {
        Duration gone = AddressLease.gone(seconds);
        String text =
                "%d s; when this daemon hangs or is killed, its addresses are gone %s after its"
                        + " last heartbeat";
        String start = text.formatted(seconds, ConfigText.duration(gone.toMillis()));
        Duration beyond = gone.minus(timing.deadtime());
        return beyond.isPositive()
                ? start
                        + "; another heartbeat4j waits for that, a Heartbeat 3 takes them after"
                        + " deadtime, so that both have them for up to "
                        + ConfigText.duration(beyond.toMillis())
                : start + ", before the other node may take them";
    }

    private static String none(AddressLease lease, Timing timing) {
        if (lease instanceof AddressLease.Off) {
            return "off" + UNBOUNDED;
        }
        int least = AddressLease.least(timing.keepalive());
        String needed = ConfigText.duration(AddressLease.gone(least).toMillis());
        return "none, since the shortest one, %d s, is over after %s only and deadtime is %s"
                        .formatted(least, needed, ConfigText.duration(timing.deadtime().toMillis()))
                + UNBOUNDED
                + "; a deadtime of "
                + needed
                + " or a shorter keepalive ends that";
    }
}
