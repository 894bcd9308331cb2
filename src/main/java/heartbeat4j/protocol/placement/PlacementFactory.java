package heartbeat4j.protocol.placement;

import heartbeat4j.protocol.safety.voting.ClaimState;

/**
 * Creates the placement of each bundle. Heartbeat 3's protocol and the simulator have their own.
 */
@FunctionalInterface
public interface PlacementFactory {
  PlacementFactory STANDARD = BundlePlacement::new;

  BundlePlacement create(ClaimState claim, PlacementContext context);

  /** Whether a step may skip the groups and rules whose inputs have not changed. */
  default boolean allowsIncrementalEvaluation() {
    return true;
  }
}
