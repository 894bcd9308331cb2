package heartbeat4j.balancer.model;

import static heartbeat4j.protocol.model.Invariants.check;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A server behind a virtual service.
 *
 * @param weight its share of new connections; 0 means none
 * @param lowerThreshold the lower connection threshold, below which a full server gets new
 *     connections again
 * @param upperThreshold the upper connection threshold, at which the server is full
 * @param healthCheck its health check
 * @param interval the time between health checks
 * @param agent the agent that reports the server's desired weight
 * @param fall the number of consecutive failed checks that remove it
 * @param rise the number of consecutive successful checks that restore it
 * @param quiescent whether a failed server stays with weight 0, keeping its persistent clients'
 *     connections
 * @param initiallyDown whether the notify commands assume that it was down before its first check
 */
public record RealServer(
    Endpoint endpoint,
    ForwardingMethod forward,
    int weight,
    OptionalInt lowerThreshold,
    OptionalInt upperThreshold,
    ServerCheck healthCheck,
    Optional<ServerCheck.Agent> agent,
    Duration interval,
    int fall,
    int rise,
    boolean quiescent,
    boolean initiallyDown) {
  public static final int WEIGHT_MAX = 65_535;

  public RealServer {
    check(weight >= 0 && weight <= WEIGHT_MAX, "weight %d", weight);
    check(fall > 0 && rise > 0, "fall %d, rise %d", fall, rise);
  }

  /** The highest weight that the file or the health check can give this server. */
  public int weightMax() {
    return healthCheck instanceof ServerCheck.Program program && program.dynamicWeight()
        ? Math.max(weight, ServerCheck.Program.DYNAMIC_WEIGHT_MAX)
        : weight;
  }
}
