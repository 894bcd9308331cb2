package heartbeat4j.config.model;

import heartbeat4j.protocol.model.policy.Exclusivity;
import heartbeat4j.protocol.model.policy.FenceDevice;
import heartbeat4j.protocol.model.policy.FenceRules;
import heartbeat4j.protocol.model.policy.StopFailure;
import java.time.Duration;
import java.util.Optional;

/**
 * The fencing settings of ha.cf.
 *
 * @param delay as in {@link FenceDevice}
 * @param waitForAll as in {@link FenceRules}
 * @param waitsOnlyWhilePeerIsOn the wait is the default of a pair, which ends when the device
 *     reports the peer as off
 */
public record FenceConfig(
    Optional<FenceMethod> method,
    Duration delay,
    StopFailure stopFailure,
    boolean waitForAll,
    boolean waitsOnlyWhilePeerIsOn,
    Exclusivity exclusivity) {
  /** A longer delay would prolong the outage too much. */
  public static final Duration DELAY_MAX = Duration.ofMinutes(10);

  /** The default for fence_command and fence_agent; stonith has no delay, as in Heartbeat. */
  private static final Duration DELAY_OF_COMMAND = Duration.ofSeconds(5);

  public static Duration defaultDelay(Optional<FenceMethod> method) {
    return method.filter(it -> !(it instanceof FenceMethod.Stonith)).isPresent()
        ? DELAY_OF_COMMAND
        : Duration.ZERO;
  }

  public FenceRules rules() {
    return new FenceRules(
        method.map(
            fenceMethod -> new FenceDevice(fenceMethod.device(), fenceMethod.limit(), delay)),
        stopFailure,
        waitForAll,
        exclusivity);
  }
}
