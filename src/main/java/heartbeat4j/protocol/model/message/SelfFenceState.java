package heartbeat4j.protocol.model.message;

/** What a node advertises about {@code self_fence watchdog} in its heartbeats. */
public enum SelfFenceState {
  /** The node lacks the directive, or runs a release that does not know it. */
  OFF,
  /** The node's watchdog resets it before its votes are freed. */
  ARMED,
  /** The node has the directive but no usable device, so it acquires nothing. */
  UNARMED
}
