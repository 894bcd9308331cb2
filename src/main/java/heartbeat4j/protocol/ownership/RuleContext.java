package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.placement.PlacementFactory;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.safety.resourcechange.ConfigConsistency;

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
