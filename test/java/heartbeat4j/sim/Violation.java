package heartbeat4j.sim;

/** Thrown when a safety or liveness check of the simulator fails. */
final class Violation extends RuntimeException {
  private static final long serialVersionUID = 1;

  Violation(String text) {
    super(text);
  }
}
