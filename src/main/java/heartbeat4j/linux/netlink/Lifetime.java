package heartbeat4j.linux.netlink;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.policy.AddressLease;
import java.time.Duration;
import java.util.Optional;

/**
 * The kernel lifetime of an address ({@code valid_lft}). It counts whole seconds of kernel run
 * time, which stops while the host is suspended or a virtual machine is paused.
 *
 * <p>Addresses expire late. The kernel scans them when one is added, refreshed or due, but a scan
 * for expiry alone comes at least a second after the previous scan. An address that is due more
 * than 20 ms after another one therefore waits for the next scan. The scan time is rounded up by at
 * most 0.25 s, and timers fire late by up to an eighth of their interval. Delays measured with
 * lifetimes of 1 to 3 s on a busy host: up to 0.71 s (IPv4) and 0.40 s (IPv6) for a single address,
 * and up to 1.44 s and 1.00 s after another one. So all addresses should be refreshed within 20 ms;
 * a hundred take less.
 *
 * <p>The kernel does not guarantee {@link #expiredAfter}: since Linux 6.14 it does not wake an idle
 * CPU to expire IPv4 addresses. A node that takes over an address therefore also probes for it.
 *
 * @param validSeconds the time until the address is removed
 * @param preferredSeconds the time until it is deprecated as a source for new connections
 */
public record Lifetime(long validSeconds, long preferredSeconds) {
  private static final long INFINITE = 0xffff_ffffL;

  /** The lifetime of a permanent address. */
  public static final Lifetime FOREVER = new Lifetime(INFINITE, INFINITE);

  public Lifetime {
    check(
        0 <= preferredSeconds && preferredSeconds <= validSeconds && validSeconds <= INFINITE,
        "valid for %d s, preferred for %d s",
        validSeconds,
        preferredSeconds);
  }

  /** Returns a lifetime whose address stays preferred until it is removed. */
  public static Lifetime ofSeconds(int seconds) {
    check(seconds > 0, "a lifetime of %d s", seconds);
    return new Lifetime(seconds, seconds);
  }

  /** Rounds the duration down to whole seconds; empty if less than one is left. */
  public static Optional<Lifetime> ofRemaining(Duration left) {
    long seconds = Math.min(left.toSeconds(), AddressLease.SECONDS_MAX);
    return seconds < 1 ? Optional.empty() : Optional.of(ofSeconds((int) seconds));
  }

  Lifetime asDeprecated() {
    return new Lifetime(validSeconds, 0);
  }

  public boolean isForever() {
    return validSeconds == INFINITE;
  }

  /** Returns when the address counts as expired, from the heartbeat before its last refresh. */
  public Duration expiredAfter() {
    check(!isForever(), "a permanent address does not expire");
    return AddressLease.worstCaseExpiryDelay(validSeconds);
  }

  @Override
  public String toString() {
    return isForever() ? "forever" : validSeconds + " s";
  }
}
