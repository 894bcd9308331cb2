package heartbeat4j.cli;

/** Starts {@code heartbeat} and the daemon. */
public final class Heartbeat {
  private Heartbeat() {}

  public static void main(String[] arguments) {
    heartbeat4j.tools.Heartbeat.main(arguments);
  }
}
