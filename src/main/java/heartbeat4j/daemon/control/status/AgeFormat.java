package heartbeat4j.daemon.control.status;

/** Formats the ages in a status, for {@code ha status} and the status page alike. */
public final class AgeFormat {
  private AgeFormat() {}

  /** In the largest unit of which there are at least two. */
  public static String of(long millis) {
    long seconds = millis / 1000;
    if (seconds < 7200) {
      return seconds < 120 ? seconds + " s" : seconds / 60 + " min";
    }
    long hours = seconds / 3600;
    return hours < 48 ? hours + " h" : hours / 24 + " d";
  }
}
