package heartbeat4j.host;

import heartbeat4j.core.Moment;

/** Reads CLOCK_BOOTTIME, the clock on which all protocol decisions are based. */
public final class BootClock {
    private BootClock() {}

    public static Moment now() {
        return new Moment(Libc.bootTimeNanos());
    }
}
