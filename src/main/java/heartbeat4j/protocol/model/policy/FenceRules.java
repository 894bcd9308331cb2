package heartbeat4j.protocol.model.policy;

import java.util.Optional;

/**
 * The fencing policy: how the cluster ensures that a resource no longer runs.
 *
 * @param device fences dead nodes; without one, their groups are taken over unprotected
 * @param stopFailure the reaction when a resource fails to stop on this node
 * @param waitForAll {@code wait_for_all}: a starting daemon waits for its peers beyond initdead
 */
public record FenceRules(
    Optional<FenceDevice> device, StopFailure stopFailure, boolean waitForAll) {
  /** No fencing. */
  public static final FenceRules NONE = new FenceRules(Optional.empty(), StopFailure.BLOCK);

  /** Without {@code wait_for_all}. */
  public FenceRules(Optional<FenceDevice> device, StopFailure stopFailure) {
    this(device, stopFailure, /* waitForAll= */ false);
  }
}
