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

    /** In the largest unit of which there are at least two. */
    static String age(long millis) {
        long seconds = millis / 1000;
        if (seconds < 7200) {
            return seconds < 120 ? seconds + " s" : seconds / 60 + " min";
        }
        long hours = seconds / 3600;
        return hours < 48 ? hours + " h" : hours / 24 + " d";
    }

    static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.3f s", millis / 1000.0);
    }
}
