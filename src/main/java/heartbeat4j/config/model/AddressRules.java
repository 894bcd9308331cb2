package heartbeat4j.config.model;

import static heartbeat4j.core.Invariants.check;

import java.time.Duration;
import java.util.Optional;

/**
 * The ha.cf settings for virtual IPs, such as conflict probes and announcements.
 *
 * @param probe so long the neighbours are asked for an address before it is taken; absent: they are
 *     not asked
 * @param announceRefresh time between two announcements of an address that all know; absent: only
 *     the first ones are made
 */
public record AddressRules(
        Optional<Duration> probe,
        Conflict conflict,
        Families families,
        Optional<Duration> announceRefresh) {
    private static final Duration PROBE_DEFAULT = Duration.ofMillis(200);

    /** The start of a resource would take longer than people wait. */
    public static final Duration PROBE_MAX = Duration.ofSeconds(5);

    public static final Duration REFRESH_DEFAULT = Duration.ofSeconds(60);

    /** More often would be a load for every host of the network. */
    public static final Duration REFRESH_MIN = Duration.ofSeconds(1);

    public AddressRules {
        probe.ifPresent(time -> check(time.isPositive() && !longer(time), "probe %s", time));
        announceRefresh.ifPresent(
                time -> check(time.compareTo(REFRESH_MIN) >= 0, "refresh %s", time));
    }

    /** It has room in the second half of the silence that proves a node dead. */
    public static Duration usualProbe(Duration deadtime) {
        Duration part = deadtime.multipliedBy(2).dividedBy(5);
        return part.compareTo(PROBE_DEFAULT) < 0 ? part : PROBE_DEFAULT;
    }

    /** In words. */
    @Override
    public String toString() {
        String asked =
                probe.map(
                                time ->
                                        "the neighbours are asked for %s, a stranger's is %s"
                                                .formatted(
                                                        ConfigText.duration(time.toMillis()),
                                                        conflict == Conflict.TAKE
                                                                ? "taken all the same"
                                                                : "not taken"))
                        .orElse("taken without asking the neighbours");
        String told =
                announceRefresh
                        .map(time -> "announced every " + ConfigText.duration(time.toMillis()))
                        .orElse("announced at the beginning only");
        String missing =
                families == Families.ANY ? "; a group runs without those of one family too" : "";
        return asked + "; " + told + missing;
    }

    private static boolean longer(Duration time) {
        return time.compareTo(PROBE_MAX) > 0;
    }

    /** What a group needs that has addresses of IPv4 and of IPv6. */
    public enum Families {
        /** One address that cannot be had, and it does not start. */
        ALL,
        /** It runs without those of one family, while they cannot be had. */
        ANY
    }

    /** What happens to an address that a host outside of the cluster uses. */
    public enum Conflict {
        /** It is not taken, so its group does not start. */
        REFUSE,
        TAKE
    }
}
