package heartbeat4j.core.message;

/** What a node advertises about {@code self_fence watchdog} in its heartbeats. */
public enum SelfFenceState {
    /** It lacks the directive, or runs a release that does not know it. */
    OFF,
    /** Its watchdog resets it before its votes are freed. */
    ARMED,
    /** It has the directive but no usable device, so it acquires nothing. */
    UNARMED
}
