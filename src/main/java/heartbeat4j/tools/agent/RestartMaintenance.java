package heartbeat4j.tools.agent;

import heartbeat4j.tools.remote.HaCommands;
import heartbeat4j.tools.remote.NodeException;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Keeps a group in maintenance while its server restarts, because the daemon would otherwise treat
 * a slow restart as a failure. The maintenance expires unless it is renewed, so that the cluster
 * soon takes over again if the command or its host dies.
 */
final class RestartMaintenance {
  private static final Duration LIFETIME = Duration.ofSeconds(20);
  private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(5);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

  private final HaCommands commands;
  private final String group;
  private final LongSupplier nanoTime;

  /** When the last successful request was sent; the daemon counts from a later moment. */
  private long renewedAt;

  private String lastFailure = "the daemon has answered too late";

  /** A restart that is under way. */
  interface Restart {
    /** Returns false after this time, and throws if the restart has failed. */
    boolean awaitEnd(Duration timeout);
  }

  RestartMaintenance(HaCommands commands, String group, LongSupplier nanoTime) {
    this.commands = commands;
    this.group = group;
    this.nanoTime = nanoTime;
  }

  void begin() {
    if (!renew()) {
      throw new NodeException("cannot begin the maintenance: " + lastFailure);
    }
  }

  /**
   * Returns when the restart has ended, and throws if the maintenance has lapsed before. It is then
   * not begun again, because that would halt a failover that the cluster may have started.
   */
  void keepUntilEndOf(Restart restart) {
    Duration pause = RENEWAL_INTERVAL;
    boolean lapsed = false;
    while (!restart.awaitEnd(pause)) {
      long previous = renewedAt;
      boolean renewed = !lapsed && !hasExpired(previous) && renew();
      lapsed |= hasExpired(previous);
      pause = renewed || lapsed ? RENEWAL_INTERVAL : RETRY_INTERVAL;
    }
    if (lapsed || hasExpired(renewedAt)) {
      throw new NodeException(
          "the maintenance has lapsed during the restart (%s), so the cluster may have acted on the"
                  .formatted(lastFailure)
              + " server; see ha status");
    }
  }

  /** Repeats a request that fails, at most until the maintenance has expired by itself. */
  void end(Runnable pause) {
    while (commands.run(List.of("maintenance", "--off", group)).exit() != 0
        && !hasExpired(renewedAt)) {
      pause.run();
    }
  }

  private boolean renew() {
    long sentAt = nanoTime.getAsLong();
    HaCommands.Output output =
        commands.run(List.of("maintenance", "--for=" + LIFETIME.toSeconds() + "s", group));
    if (output.exit() == 0) {
      renewedAt = sentAt;
    } else {
      lastFailure = output.text().strip();
    }
    return output.exit() == 0;
  }

  private boolean hasExpired(long start) {
    return nanoTime.getAsLong() - start >= LIFETIME.toNanos();
  }
}
