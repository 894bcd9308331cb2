package heartbeat4j.core.heartbeat3;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.voting.Phase;

import java.time.Duration;
import java.util.Optional;

/** Reports this node's resources to a legacy peer, in each heartbeat and on each change. */
final class Reports {
    /**
     * The last report is repeated after this delay, because Heartbeat 3 treats the report that
     * arrives last as the newest.
     */
    static final Duration REPEAT_AFTER = Duration.ofSeconds(1);

    private final Transmitter transmitter;
    private final ResourceTable resources;
    private final LegacyPeerState other;
    private Optional<Body.ResourceReport> last = Optional.empty();
    private boolean wasIdle = true;
    private boolean wasAcknowledged;
    private Moment repeatAt = Moment.NEVER;
    private long reports;
    private long reportsSeen;

    Reports(Transmitter transmitter, ResourceTable resources, LegacyPeerState other) {
        this.transmitter = transmitter;
        this.resources = resources;
        this.other = other;
    }

    /** Forces another report, even if nothing has changed. */
    void again() {
        last = Optional.empty();
    }

    /** A report was retransmitted on request, and may arrive after newer ones. */
    void repeated(Moment now) {
        repeatAt = now.plus(REPEAT_AFTER);
    }

    /** Whether the last report said that this node is stable. */
    boolean reportedStable() {
        return last.flatMap(Body.ResourceReport::stable).orElse(false);
    }

    /**
     * Reports changes. Heartbeat 3 sends no reports during a handover, and reports stable after it.
     * Until such a peer has reported its resources, any report would be taken as a claim to them.
     */
    void settle(Moment now, Holdings mine, Phase phase, boolean idle) {
        if (idle && !wasIdle) {
            again();
        }
        wasIdle = idle;
        boolean early = phase instanceof Phase.Starting && (!other.informed() || other.outdated());
        if (!toHeartbeat3()) {
            report(mine, phase, idle, "");
            repeatAt = Moment.NEVER;
        } else if (idle && !early) {
            reportToHeartbeat3(now, mine, phase);
        } else if (now.reached(repeatAt)) {
            repeated(now);
        }
    }

    private void reportToHeartbeat3(Moment now, Holdings mine, Phase phase) {
        // The peer never requests messages from before the first heartbeat that it received.
        boolean heard = other.peer().acknowledged() > 0;
        if (heard && !wasAcknowledged) {
            repeated(now);
        }
        wasAcknowledged = heard;
        boolean again = now.reached(repeatAt);
        if (again) {
            again();
            repeatAt = Moment.NEVER;
        }
        report(mine, phase, /* idle= */ true, "");
        if (reports != reportsSeen && !again) {
            repeated(now);
        }
        reportsSeen = reports;
    }

    /** Reports the holdings, unless they are unchanged and {@code info} is empty. */
    void report(Holdings mine, Phase phase, boolean idle, String info) {
        Holdings said =
                info.isEmpty() && toHeartbeat3() ? holdingsForHeartbeat3(mine, phase) : mine;
        boolean stable = phase.stable() && idle;
        boolean told =
                last.filter(r -> r.holdings() == said && r.stable().equals(Optional.of(stable)))
                        .isPresent();
        Optional<Body.Claim> claim = claim(mine, phase, idle);
        if (claim.isEmpty() || (told && info.isEmpty())) {
            return;
        }
        Body.ResourceReport report =
                new Body.ResourceReport(said, /* full= */ true, Optional.of(stable), info, claim);
        last = Optional.of(report);
        reports++;
        transmitter.send(report);
    }

    private boolean toHeartbeat3() {
        return other.isHeartbeat3();
    }

    /**
     * Heartbeat 3 acts on the report immediately, so groups that are still stopping are reported as
     * held, unless the peer already holds them.
     */
    private Holdings holdingsForHeartbeat3(Holdings mine, Phase phase) {
        return phase instanceof Phase.Starting
                ? mine.plus(resources.held()).minus(other.holdings().swapped())
                : mine.plus(resources.held());
    }

    /**
     * What this node holds or may still be running. Empty until the resources have been probed;
     * never empty on an active node, which would be mistaken for Heartbeat 3.
     */
    Optional<Body.Claim> claim(Holdings mine, Phase phase, boolean idle) {
        if (!phase.joined() && !resources.probed()) {
            return Optional.empty();
        }
        return Optional.of(other.peer().claim(mine.plus(resources.held()), phase.stable() && idle));
    }

    /** Valid only while {@link #settle} is being called. */
    Moment wakeAt() {
        return repeatAt;
    }
}
