package heartbeat4j.tools.common;

/**
 * Detects whether standard output is a terminal. The launcher does the test, because Java's console
 * also requires standard input to be one.
 */
public final class Terminal {
  private Terminal() {}

  public static boolean isPresent() {
    return Boolean.getBoolean("heartbeat.terminal");
  }

  /** NO_COLOR (no-color.org) switches colours off. */
  public static boolean isColourEnabled() {
    String noColour = System.getenv("NO_COLOR");
    return isPresent() && (noColour == null || noColour.isEmpty());
  }
}
