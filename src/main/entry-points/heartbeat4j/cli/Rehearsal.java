package heartbeat4j.cli;

/** Starts the training run of {@code make-archives}. */
public final class Rehearsal {
  private Rehearsal() {}

  public static void main(String[] arguments) {
    heartbeat4j.tools.Rehearsal.main(arguments);
  }
}
