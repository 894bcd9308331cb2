package heartbeat4j.linux;

/** The result of an operating system request that may fail. */
public sealed interface Outcome {
  /** The request succeeded. */
  record Done() implements Outcome {}

  /**
   * The request failed.
   *
   * @param reason cause and remedy, for the log
   */
  record Failed(String reason) implements Outcome {}
}
