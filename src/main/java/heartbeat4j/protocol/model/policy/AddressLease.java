package heartbeat4j.protocol.model.policy;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Durations;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * The {@code address_lease} directive: how long a node's virtual IPs remain after its daemon stops
 * renewing them. They are renewed only directly after a heartbeat.
 */
public sealed interface AddressLease {
  /**
   * The default. If all peers probe for an address before they acquire it, the lease equals
   * deadtime: the address stays until another node may take it over.
   *
   * <p>Otherwise it is the longest lease that expires before deadtime does, even if the peers
   * missed the last two heartbeats. A shorter one would add no safety, and would cost a briefly
   * stalled daemon its addresses. A shorter deadtime tolerates fewer lost heartbeats, and if it is
   * too short for any lease, there is none.
   */
  record Auto() implements AddressLease {}

  /** Addresses stay until a script removes them. */
  record Off() implements AddressLease {}

  /** A fixed lease, independent of deadtime; a node that takes over waits for its expiry. */
  record Fixed(int seconds) implements AddressLease {
    public Fixed {
      check(1 <= seconds && seconds <= SECONDS_MAX, "a lease of %d s", seconds);
    }
  }

  /** One hour; a longer lease would protect nothing. */
  int SECONDS_MAX = 3600;

  /** The shortest automatic lease while ntpd waits for a pause; it is renewed every 4 s. */
  int SCAN_SECONDS = 12;

  /** The default time allowed for a planned restart. */
  int RESTART_SECONDS = 30;

  /** How late the event loop may be without losing an address. */
  Duration LOOP_SLACK = Duration.ofMillis(500);

  /** How many heartbeats the peers may have missed before this node stalls. */
  int LOST_HEARTBEATS = 2;

  /** A renewal is skipped if it would follow its heartbeat by more than this. */
  Duration RENEWAL_DELAY_MAX = Duration.ofMillis(100);

  /** The effective lease if peers acquire addresses without probing. */
  default OptionalInt effectiveSeconds(Timing timing) {
    return effectiveSeconds(timing, /* peersProbe= */ false);
  }

  /**
   * The effective lease; empty for none.
   *
   * @param peersProbe all peers probe for an address before they acquire it
   */
  default OptionalInt effectiveSeconds(Timing timing, boolean peersProbe) {
    return switch (this) {
      case Auto _ when peersProbe -> {
        long deadtime = Math.min(timing.deadtime().toSeconds(), SECONDS_MAX);
        yield OptionalInt.of(Math.max((int) deadtime, minSeconds(timing.keepalive())));
      }
      case Auto _ -> longestSafeSeconds(timing);
      case Off _ -> OptionalInt.empty();
      case Fixed(int seconds) -> OptionalInt.of(seconds);
    };
  }

  private static OptionalInt longestSafeSeconds(Timing timing) {
    for (int lost = LOST_HEARTBEATS; lost >= 0; lost--) {
      int longest =
          longestSafeSeconds(SECONDS_MAX, timing.deadtime().minus(timing.keepaliveIntervals(lost)));
      if (longest >= minSeconds(timing.keepalive())) {
        return OptionalInt.of(longest);
      }
    }
    return OptionalInt.empty();
  }

  /** The longest lease that has expired by the time a peer may take over without waiting. */
  private static int longestSafeSeconds(int wanted, Duration takeoverAfter) {
    int longest = (int) Math.min(takeoverAfter.toSeconds(), wanted);
    while (longest > 0 && worstCaseExpiryDelay(longest).compareTo(takeoverAfter) > 0) {
      longest--;
    }
    return longest;
  }

  /**
   * The longest time that addresses may outlive the daemon in a planned restart. Peers wait for the
   * advertised time, but a peer that has itself restarted has forgotten it and takes over after
   * initdead.
   */
  static int maxRestartSeconds(int wanted, Timing timing) {
    return longestSafeSeconds(wanted, timing.initdead());
  }

  /** Whether a peer's advertised deadtime is one that only a planned restart produces. */
  static boolean isPlannedRestartDeadtime(Duration deadtime, Timing own) {
    int seconds = longestSafeSeconds(SECONDS_MAX, deadtime.plusMillis(1));
    return deadtime.compareTo(own.deadtime()) > 0
        && worstCaseExpiryDelay(seconds).toMillis() == deadtime.toMillis();
  }

  /** The minimum lease: with less, one missed renewal would lose the address. */
  static int minSeconds(Duration keepalive) {
    return ceilSeconds(keepalive.plus(keepalive).plus(LOOP_SLACK));
  }

  private static int ceilSeconds(Duration duration) {
    long seconds = duration.plusNanos(999_999_999).toSeconds();
    return (int) Math.min(seconds, SECONDS_MAX + 1L);
  }

  /**
   * The time after a node's last heartbeat by which its addresses can be assumed gone: the lease,
   * the renewal's delay after the heartbeat, and the kernel's delay. The kernel checks lifetimes at
   * most once a second, rounds a check up by a quarter of a second, and fires timers late by up to
   * an eighth of their length. Half a second is added for a busy CPU.
   */
  static Duration worstCaseExpiryDelay(long seconds) {
    Duration valid = Duration.ofSeconds(seconds);
    Duration late = Duration.ofMillis(250 + valid.toMillis() / 8);
    Duration kernelDelay = Durations.longer(late, Duration.ofSeconds(1));
    return valid.plus(kernelDelay).plusMillis(500).plus(RENEWAL_DELAY_MAX);
  }
}
