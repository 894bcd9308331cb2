package heartbeat4j.protocol.model;

/** Assertions that stay on in production: a violation stops the daemon, and a peer takes over. */
public final class Invariants {
  private Invariants() {}

  /**
   * Throws when a condition that our own code guarantees does not hold.
   *
   * @throws IllegalStateException with the formatted text, when {@code condition} is false
   */
  public static void check(boolean condition, String format, Object... values) {
    if (!condition) {
      throw new IllegalStateException(String.format(format, values));
    }
  }
}
