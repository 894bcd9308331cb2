package heartbeat4j.core;

import java.time.Duration;

/** Duration comparisons, and arithmetic that avoids the BigDecimal use of {@link Duration}. */
public final class Durations {
    private Durations() {}

    public static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    public static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    public static Duration times(Duration one, long factor) {
        return Duration.ofNanos(one.toNanos() * factor);
    }

    public static Duration part(Duration whole, long divisor) {
        return Duration.ofNanos(whole.toNanos() / divisor);
    }
}
