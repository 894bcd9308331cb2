package heartbeat4j.protocol.wire.auth;

/** The result of verifying a packet's signature. */
public sealed interface Verdict {
  /** The sender has the key; with crc, only that the bytes are undamaged. */
  record Valid(int keyNumber, Method method) implements Verdict {}

  /**
   * The packet must be dropped.
   *
   * @param reason cause and fix; no secret in it
   */
  record Invalid(String reason) implements Verdict {}
}
