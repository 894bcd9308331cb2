package heartbeat4j.cli;

/** Starts {@code cl_status}. */
public final class ClStatus {
  private ClStatus() {}

  public static void main(String[] arguments) {
    heartbeat4j.tools.ClStatus.main(arguments);
  }
}
