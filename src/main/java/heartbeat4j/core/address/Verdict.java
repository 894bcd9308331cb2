package heartbeat4j.core.address;

import heartbeat4j.core.Moment;
import heartbeat4j.core.Notice;

import java.util.Optional;

/** Whether one address may be added now. */
sealed interface Verdict {
    Verdict FREE = new Take(Optional.empty());

    /** Add it; the notice explains why despite the probe's result. */
    record Take(Optional<Notice> notice) implements Verdict {}

    /** Probe again, not before that moment. */
    record Wait(Moment until) implements Verdict {}

    /** The start fails. */
    record Refuse(String reason, Retry retry) implements Verdict {}

    /** When a refused start is repeated. */
    enum Retry {
        LIKE_ANY_FAILED_START,
        WHEN_UNUSED,
        WHEN_INTERFACE_EXISTS
    }
}
