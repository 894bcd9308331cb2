package heartbeat4j.daemon.engine;

import heartbeat4j.linux.log.Counter;

/** Why a received packet is dropped before it reaches the core. */
public enum DropReason {
  /** Not a Heartbeat packet, or not signed. */
  MALFORMED,
  /** Not signed with a key of authkeys. */
  BAD_SIGNATURE,
  /** Correctly signed but invalid: an error of the sender. */
  UNUSABLE,
  /** The sender exceeds its share of the receive queue. */
  FLOODED;

  public Counter counter() {
    return switch (this) {
      case MALFORMED -> Counter.PACKETS_MALFORMED;
      case BAD_SIGNATURE -> Counter.PACKETS_BAD_SIGNATURE;
      case UNUSABLE -> Counter.PACKETS_UNUSABLE;
      case FLOODED -> Counter.PACKETS_FLOODED;
    };
  }
}
