package heartbeat4j.core.policy;

import java.util.Optional;

/**
 * The fencing policy: how the cluster ensures that a resource no longer runs.
 *
 * @param device resets dead nodes; without one their groups are taken unprotected
 * @param stopFailure what follows when a resource of this node does not stop
 */
public record FenceRules(Optional<FenceDevice> device, StopFailure stopFailure) {
    /** Nobody is reset. */
    public static final FenceRules NONE = new FenceRules(Optional.empty(), StopFailure.BLOCK);
}
