package heartbeat4j.config.model;

/** The rows of the manual's guarantee table: when a resource may be active on two nodes. */
public enum Guarantee {
    FENCING("fencing device", "a resource is never active on two nodes"),
    SELF_FENCING(
            "quorum with self_fence watchdog",
            "a resource is never active on two nodes while the watchdog runs"),
    QUORUM(
            "quorum or tie-breaker only",
            "a resource may be active on two nodes while an unreachable owner's daemon is hung,"
                    + " dead or still stopping; with a ping tie-breaker, also while both nodes"
                    + " reach it but not each other"),
    PLAIN_PAIR(
            "plain pair",
            "a resource may be active on two nodes while one node gets no heartbeats from the"
                    + " other, and afterwards until one of them has stopped it");

    private final String row;
    private final String promise;

    Guarantee(String row, String promise) {
        this.row = row;
        this.promise = promise;
    }

    public boolean protectsStorage() {
        return this == FENCING || this == SELF_FENCING;
    }

    public String labelledDescription() {
        return "guarantee: " + description();
    }

    public String description() {
        return row + ": " + promise;
    }
}
