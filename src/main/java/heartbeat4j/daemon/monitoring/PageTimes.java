package heartbeat4j.monitoring;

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
