package heartbeat4j.protocol.plan;

/** The model cannot predict the effect of the change; the message says why. */
public final class NoPlanException extends Exception {
  private static final long serialVersionUID = 1;

  private final boolean modelFailed;

  /** The state of the cluster, or the change itself, allows no plan. */
  NoPlanException(String reason) {
    this(reason, /* modelFailed= */ false);
  }

  private NoPlanException(String reason, boolean modelFailed) {
    super(reason);
    this.modelFailed = modelFailed;
  }

  static NoPlanException ofModelFailure(String reason) {
    return new NoPlanException(reason, /* modelFailed= */ true);
  }

  /** Whether the cause is a limit of the model, although the cluster is in a steady state. */
  public boolean hasModelFailed() {
    return modelFailed;
  }
}
