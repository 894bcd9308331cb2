package heartbeat4j.core.ownership;

import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.placement.PlacementFactory;
import heartbeat4j.core.resourcechange.ConfigConsistency;
import heartbeat4j.core.step.Outbox;

/** The collaborators of an {@link OwnershipProtocol}; they survive a change of protocol. */
public record RuleContext(
        Transmitter transmitter,
        Outbox outbox,
        ResourceTable resources,
        ConfigConsistency consistency,
        ConfigMismatches mismatches,
        LocalCondition condition,
        PhaseTracker phaseTracker,
        PlacementFactory placementFactory) {}
