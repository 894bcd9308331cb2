package heartbeat4j.protocol.model.status;

/** The state of a {@link StatusDocument.Helper}. */
public enum HelperStatus {
  // A respawned program.
  STARTING,
  RUNS,
  ENDED,
  GIVEN_UP,

  // The watchdog.
  ARMED,
  NOT_ARMED,
  NOT_FED,
  NOT_USED,

  // A fence device.
  READY,
  NOT_OPERATIONAL,
  /** It would confirm without fencing the node. */
  UNSAFE,

  // The metrics listener.
  LISTENING,
  NOT_LISTENING,

  /** The host has refused to run a script. */
  RETRYING,
  /** A health check says nothing about what it should test. */
  INCONCLUSIVE,
  /** A takeover by this node may fail. */
  AT_RISK,
  /** The configuration on disk is invalid. */
  UNUSABLE,
  /** The state directory cannot be written. */
  NOT_WRITABLE,
  /** The member settings or keys on disk differ from the loaded ones. */
  NOT_LOADED,
  /** A key rotation has begun. */
  UNFINISHED,
  /** The kernel has not released a block device. */
  IN_USE,
  /** The list of TCP connections lacks some. */
  INCOMPLETE
}
