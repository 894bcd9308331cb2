package heartbeat4j.protocol.model.status;

/** The state of a virtual IP on this host in the status document. */
public enum VipStatus {
  STARTING,
  ANNOUNCED,
  /** A neighbour sends its packets for the address to this host. */
  CONFIRMED,
  NOT_CONFIRMED,
  NOT_ANNOUNCED,
  /** Another host also answers for it. */
  CONFLICT,
  /** Its group runs without it. */
  MISSING,
  /** Its lease cannot be renewed. */
  NOT_KEPT,
  /** Its script announces it, so the daemon does not know the result. */
  HERE
}
