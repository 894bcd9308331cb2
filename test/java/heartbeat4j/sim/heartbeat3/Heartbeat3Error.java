package heartbeat4j.sim.heartbeat3;

/** The errors that the simulated Heartbeat 3 logs. */
public enum Heartbeat3Error {
  /** A packet belongs to an earlier generation of the peer. */
  OLD_GENERATION,
  /** The peer has acknowledged a sequence number that was not sent yet. */
  ACK_TOO_HIGH,
  BOTH_OWN_LOCAL,
  BOTH_OWN_FOREIGN,
  NO_OWNER,
  /** A resource message has arrived in a phase that does not expect it. */
  WRONG_PHASE,
  /** A standby message does not fit the state of the handover. */
  STANDBY_IGNORED,
  NOTHING_TO_ACQUIRE
}
