package heartbeat4j.protocol.model.policy;

import java.util.Objects;
import java.util.Optional;

/**
 * The fencing policy: how the cluster ensures that a resource no longer runs.
 *
 * @param device fences dead nodes; without one, their groups are taken over unprotected
 * @param stopFailure the reaction when a resource fails to stop on this node
 * @param waitForAll {@code wait_for_all}: a starting daemon waits for its peers beyond initdead
 * @param exclusivity the resources that silence alone never releases
 */
public record FenceRules(
    Optional<FenceDevice> device,
    StopFailure stopFailure,
    boolean waitForAll,
    Exclusivity exclusivity) {
  /** No fencing. */
  public static final FenceRules NONE = new FenceRules(Optional.empty(), StopFailure.BLOCK);

  public FenceRules {
    // The snapshot of a daemon omits the default, because that of 4.5.0 lacks the key.
    exclusivity = Objects.requireNonNullElse(exclusivity, Exclusivity.RECOGNISED);
  }

  /** Without the directives {@code wait_for_all} and {@code exclusive}. */
  public FenceRules(Optional<FenceDevice> device, StopFailure stopFailure) {
    this(device, stopFailure, /* waitForAll= */ false, Exclusivity.RECOGNISED);
  }
}
