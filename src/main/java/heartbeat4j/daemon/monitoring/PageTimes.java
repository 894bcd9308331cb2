package heartbeat4j.daemon.monitoring;

import java.time.Instant;

/** Formats the times on the status page. */
final class PageTimes {
  private PageTimes() {}

  static String formatDate(long unixMillis) {
    return Instant.ofEpochSecond(unixMillis / 1000)
        .toString()
        .replace("T", " ")
        .replace("Z", " UTC");
  }
}
