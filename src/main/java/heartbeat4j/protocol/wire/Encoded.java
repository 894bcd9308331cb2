package heartbeat4j.protocol.wire;

/** The result of encoding fields for sending. */
public sealed interface Encoded {
  /** Ready for {@link Envelope#seal}. */
  @SuppressWarnings("ArrayRecordComponent") // handed on to the socket, never compared
  record Body(byte[] bytes) implements Encoded {}

  /**
   * The message would crash a Heartbeat 3 node or could not be delivered.
   *
   * @param reason what is wrong, naming the field
   */
  record Refused(String reason) implements Encoded {}
}
