package heartbeat4j.config.model;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Durations;
import java.time.Duration;
import java.util.Optional;

/**
 * The ha.cf settings for virtual IPs, such as conflict probes and announcements.
 *
 * @param probe how long an address is probed for conflicts before it is added; empty for no probe
 * @param announceRefresh the interval of repeated announcements; empty for the initial
 *     announcements only
 */
public record AddressRules(
    Optional<Duration> probe,
    Conflict conflict,
    Families families,
    Optional<Duration> announceRefresh) {
  private static final Duration PROBE_DEFAULT = Duration.ofMillis(200);

  /** A longer probe would delay the start of a resource too much. */
  public static final Duration PROBE_MAX = Duration.ofSeconds(5);

  public static final Duration REFRESH_DEFAULT = Duration.ofSeconds(60);

  /** More frequent announcements would load every host on the network. */
  public static final Duration REFRESH_MIN = Duration.ofSeconds(1);

  public AddressRules {
    probe.ifPresent(time -> check(time.isPositive() && !exceedsProbeMax(time), "probe %s", time));
    announceRefresh.ifPresent(time -> check(time.compareTo(REFRESH_MIN) >= 0, "refresh %s", time));
  }

  /** The default probe duration, which fits into the second half of deadtime. */
  public static Duration defaultProbeDuration(Duration deadtime) {
    Duration part = Durations.divide(Durations.multiply(deadtime, 2), 5);
    return part.compareTo(PROBE_DEFAULT) < 0 ? part : PROBE_DEFAULT;
  }

  /** The description for {@code ha check}. */
  @Override
  public String toString() {
    String probeText =
        probe
            .map(time ->
                "probed for conflicts for %s; one that a non-cluster host uses is %s"
                    .formatted(
                        ConfigText.formatDuration(time.toMillis()),
                        conflict == Conflict.TAKE ? "taken anyway" : "not taken"))
            .orElse("added without a conflict probe");
    String announceText =
        announceRefresh
            .map(time -> "announced every " + ConfigText.formatDuration(time.toMillis()))
            .orElse("announced only when added");
    String familiesText =
        families == Families.ANY ? "; a group also runs with only one address family" : "";
    return probeText + "; " + announceText + familiesText;
  }

  private static boolean exceedsProbeMax(Duration time) {
    return time.compareTo(PROBE_MAX) > 0;
  }

  /** Which address families a dual-stack group requires. */
  public enum Families {
    /** The group does not start if any address is unavailable. */
    ALL,
    /** The group runs without the addresses of one family while they are unavailable. */
    ANY
  }

  /** The response to a non-cluster host that uses a virtual IP. */
  public enum Conflict {
    /** The address is not added, so its group does not start. */
    REFUSE,
    TAKE
  }
}
