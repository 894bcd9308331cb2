package heartbeat4j.cli;

/** Starts {@code ha}. */
public final class Ha {
  private Ha() {}

  public static void main(String[] arguments) {
    heartbeat4j.tools.Ha.main(arguments);
  }
}
