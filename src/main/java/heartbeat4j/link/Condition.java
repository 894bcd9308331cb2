package heartbeat4j.link;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Tracks whether a link works, and reports each change once. Failures come from the link's monitor
 * (sockets, interface, name resolution) and from its sender; the monitor takes precedence.
 *
 * <pre>
 *   unknown ---ok---> open ---monitor or sender failure---> failed(kind)
 *      |               ^--------------no failure------------|  new kind: reported again
 *      +--monitor failure-------------------------------->--+
 * </pre>
 */
final class Condition {
    /** Consecutive send failures before the link counts as failed; one full buffer is harmless. */
    static final int SENDS_FAILED_MIN = 3;

    private final Runnable opened;
    private final Consumer<LinkFailure> failed;
    private Optional<LinkFailure> keeping = Optional.empty();
    private Optional<LinkFailure> sending = Optional.empty();
    private int sendsFailed;
    private boolean told;
    private Optional<LinkFailure> lastTold = Optional.empty();

    /** Takes the callbacks for state changes. */
    Condition(Runnable opened, Consumer<LinkFailure> failed) {
        this.opened = opened;
        this.failed = failed;
    }

    /** Records the monitor's result. */
    synchronized void kept(Optional<LinkFailure> failure) {
        if (failure.isPresent() || keeping.isPresent()) {
            // Earlier send failures no longer apply.
            sending = Optional.empty();
            sendsFailed = 0;
        }
        keeping = failure;
        tell();
    }

    /** Records that a packet was sent to all targets, or failed for one of them. */
    synchronized void sent(Optional<LinkFailure> failure) {
        if (keeping.isPresent()) {
            return;
        }
        sendsFailed = failure.isPresent() ? sendsFailed + 1 : 0;
        sending = sendsFailed >= SENDS_FAILED_MIN ? failure : Optional.empty();
        // Report nothing before the monitor's first result.
        if (told) {
            tell();
        }
    }

    private void tell() {
        Optional<LinkFailure> now = keeping.isPresent() ? keeping : sending;
        if (told && now.map(LinkFailure::kind).equals(lastTold.map(LinkFailure::kind))) {
            return;
        }
        told = true;
        lastTold = now;
        now.ifPresentOrElse(failed, opened);
    }
}
