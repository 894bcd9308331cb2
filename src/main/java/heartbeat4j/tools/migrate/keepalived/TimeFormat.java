package heartbeat4j.tools.migrate.keepalived;

/** Formats times for ha.cf. */
public final class TimeFormat {
  private TimeFormat() {}

  public static String withUnit(long millis) {
    return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
  }

  /** Formats seconds without a unit, for directives that Heartbeat 3 also reads. */
  public static String forHeartbeat3(long millis) {
    return millis % 1000 == 0 ? "" + millis / 1000 : millis + "ms";
  }
}
