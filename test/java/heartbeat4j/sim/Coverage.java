package heartbeat4j.sim;

import java.util.Locale;

/**
 * Measures how often {@link GuaranteeCheck} was able to fail. While an owner is silent, one sample
 * per keepalive interval, resource and peer is classified by what the check would have concluded
 * had that peer started the resource.
 *
 * @param checked it would have failed the run
 * @param exempt the row allows it
 * @param excluded an assumption of the table did not hold
 */
record Coverage(long checked, long exempt, long excluded) {
    static final Coverage NONE = new Coverage(0, 0, 0);
    static final Coverage CHECKED = new Coverage(1, 0, 0);
    static final Coverage EXEMPT = new Coverage(0, 1, 0);
    static final Coverage EXCLUDED = new Coverage(0, 0, 1);

    Coverage plus(Coverage other) {
        return new Coverage(
                checked + other.checked, exempt + other.exempt, excluded + other.excluded);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "check active for %.1f %% of %d owner-silent samples;"
                        + " %d more outside the assumptions",
                100.0 * checked / Math.max(1, checked + exempt),
                checked + exempt,
                excluded);
    }
}
