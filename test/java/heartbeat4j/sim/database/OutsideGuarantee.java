package heartbeat4j.sim.database;

/** Ends a run without a failure, because the specification promises nothing for the rest of it. */
public final class OutsideGuarantee extends RuntimeException {
  private static final long serialVersionUID = 1;

  OutsideGuarantee(String text) {
    super(text);
  }
}
