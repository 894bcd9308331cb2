package heartbeat4j.core.ownership;

import heartbeat4j.core.groups.ConfigConsistency;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.step.Outbox;

/** What the rules of ownership work with; it stays while one life of a node changes them. */
public record RuleContext(
        Transmitter transmitter,
        Outbox outbox,
        ResourceTable resources,
        ConfigConsistency accord,
        OwnCondition condition,
        Stage stage) {}
