package heartbeat4j.sim.checks;

/** Thrown when a safety or liveness check of the simulator fails. */
public final class Violation extends RuntimeException {
  private static final long serialVersionUID = 1;

  public Violation(String text) {
    super(text);
  }
}
