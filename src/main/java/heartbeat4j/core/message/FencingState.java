package heartbeat4j.core.message;

import heartbeat4j.core.Generation;
import heartbeat4j.core.NodeName;

import java.util.List;

/**
 * What a heartbeat reports about fencing; Heartbeat 3 ignores it.
 *
 * @param able it has a device by which it could reset others
 * @param me it wants to be reset itself: something of it does not stop
 * @param silent what it knows of members that it does not hear, among more than two
 * @param selfFence whether its own watchdog resets it
 */
public record FencingState(
        boolean able, boolean me, List<Silent> silent, SelfFenceState selfFence) {
    public static final FencingState NONE = new FencingState(false, false, List.of());

    public FencingState {
        silent = List.copyOf(silent);
    }

    /** Of a node without self-fencing. */
    public FencingState(boolean able, boolean me, List<Silent> silent) {
        this(able, me, silent, SelfFenceState.OFF);
    }

    /** There is nothing to say. */
    public boolean empty() {
        return !able && !me && silent.isEmpty() && selfFence == SelfFenceState.OFF;
    }

    /**
     * A member that is not heard.
     *
     * @param generation of its last life that the sender has heard
     * @param off it runs nothing for sure; otherwise its reset is waited for
     */
    public record Silent(NodeName node, Generation generation, boolean off) {}
}
