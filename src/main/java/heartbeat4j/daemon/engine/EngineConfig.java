package heartbeat4j.engine;

import heartbeat4j.auth.Keyring;
import heartbeat4j.core.NodeUuid;
import heartbeat4j.core.address.AddressPolicy;
import heartbeat4j.core.placement.PlacementFactory;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.wire.EncodingOptions;

/** The part of the configuration that the engine needs. */
public record EngineConfig(
        Policy policy,
        AddressPolicy addresses,
        Keyring keyring,
        EncodingOptions encodingOptions,
        NodeUuid uuid,
        PlacementFactory placement) {}
