package heartbeat4j.core.message;

import heartbeat4j.core.NodeName;

/** A cluster event for local client API programs, as Heartbeat delivers it. */
public sealed interface ClientEvent {
    /**
     * A numbered message of any node, this one included, that was not heard before, or that a ping
     * node answers again.
     *
     * @param changed false for a heartbeat that says the same as the one before
     */
    record Heard(Message message, boolean changed) implements ClientEvent {}

    /**
     * A node fell silent.
     *
     * @param kind of a ping node; empty for a member
     */
    record NodeDied(NodeName node, String kind) implements ClientEvent {}
}
