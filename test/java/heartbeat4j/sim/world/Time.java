package heartbeat4j.sim.world;

/** Time units in nanoseconds, and their formatting as seconds. */
public final class Time {
  public static final long MILLISECOND = 1_000_000L;
  public static final long SECOND = 1_000 * MILLISECOND;

  private Time() {}

  public static String text(long nanos) {
    return String.format("%.3f", nanos / (double) SECOND);
  }
}
