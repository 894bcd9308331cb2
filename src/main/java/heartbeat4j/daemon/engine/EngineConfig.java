package heartbeat4j.daemon.engine;

import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.placement.PlacementFactory;
import heartbeat4j.protocol.resources.address.AddressPolicy;
import heartbeat4j.protocol.wire.EncodingOptions;
import heartbeat4j.protocol.wire.auth.Keyring;

/** The part of the configuration that the engine needs. */
public record EngineConfig(
    Policy policy,
    AddressPolicy addresses,
    Keyring keyring,
    EncodingOptions encodingOptions,
    NodeUuid uuid,
    PlacementFactory placement) {}
