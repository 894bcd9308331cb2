package heartbeat4j.protocol.resources;

/** The target state of a group on this node. */
public enum TargetState {
  /** Start nothing, stop nothing. */
  UNDECIDED,
  /** As {@link #UNDECIDED}, but remove the addresses: they are unreachable, and may be taken. */
  ISOLATED,
  /** Owned here and in maintenance: no script runs, but the addresses are kept up. */
  UNMANAGED,
  WANTED,
  UNWANTED
}
