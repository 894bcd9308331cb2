package heartbeat4j.monitoring;

import java.time.Instant;
import java.util.Locale;

/** Formats the times on the status page. */
final class PageTimes {
    private PageTimes() {}

    static String date(long unixMillis) {
        return Instant.ofEpochSecond(unixMillis / 1000)
                .toString()
                .replace("T", " ")
                .replace("Z", " UTC");
    }

    static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.3f s", millis / 1000.0);
    }
}
