package heartbeat4j.core.ownership;

import heartbeat4j.core.Outbox;
import heartbeat4j.core.groups.Accord;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Transmitter;

/** What the rules of ownership work with; it stays while one life of a node changes them. */
public record RuleContext(
        Transmitter transmitter,
        Outbox outbox,
        ResourceTable resources,
        Accord accord,
        OwnCondition condition,
        Stage stage) {}
