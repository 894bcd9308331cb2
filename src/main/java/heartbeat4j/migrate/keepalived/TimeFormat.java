package heartbeat4j.migrate.keepalived;

/** Formats times for ha.cf. */
public final class TimeFormat {
    private TimeFormat() {}

    public static String shown(long millis) {
        return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
    }

    /** Formats seconds without a unit, for directives that Heartbeat 3 also reads. */
    public static String plain(long millis) {
        return millis % 1000 == 0 ? "" + millis / 1000 : millis + "ms";
    }
}
