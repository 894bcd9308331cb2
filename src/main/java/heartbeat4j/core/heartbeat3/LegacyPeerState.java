package heartbeat4j.core.heartbeat3;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.ownership.PeerAcknowledgements;
import heartbeat4j.core.voting.OnlyPeer;

import java.time.Duration;
import java.util.Optional;

/**
 * The resource sets that a legacy peer has reported to this generation of this node. All holdings
 * here are from the peer's viewpoint: its local groups are this node's foreign groups.
 */
final class LegacyPeerState implements OnlyPeer {
    private final Peer peer;
    private Holdings holdings = Holdings.NONE;
    private boolean informed;
    private boolean stable;
    private boolean gone;
    private boolean claims;
    private boolean plain;
    private boolean negotiates;
    private boolean doubted;
    private boolean releasing;
    private boolean givesBack;
    private boolean miscounts;
    private boolean leaving;
    private boolean starts;
    private long askedAfter;
    private long reportSequence;
    private long firstReportSequence = Long.MAX_VALUE;
    private long lastStep;

    private Holdings deafClaim = Holdings.NONE;
    private Moment heardUsSince = Moment.NEVER;
    private Moment inTouchAt = Moment.LONG_AGO;
    private long acknowledged;

    LegacyPeerState(Peer peer) {
        this.peer = peer;
    }

    @Override
    public Peer peer() {
        return peer;
    }

    Holdings holdings() {
        return holdings;
    }

    /**
     * The time of the last two-way contact, by the peer's acknowledgements: a report to an earlier
     * generation may be an old copy. Heartbeat 3 sends none, so its last heartbeat counts.
     */
    @Override
    public Moment lastContactAt() {
        return isHeartbeat3() ? peer.lastStatus() : inTouchAt;
    }

    /** Whether the peer has reported to this generation; nothing may be concluded before that. */
    boolean informed() {
        return informed && !doubted;
    }

    /** Whether the peer is in no handover, as far as is known. */
    boolean stable() {
        return stable;
    }

    /** Whether the peer has released everything and takes nothing more in its generation. */
    boolean gone() {
        return gone;
    }

    /** Whether the peer is dead or has shut down. */
    boolean absent() {
        return gone || peer.dead();
    }

    @Override
    public boolean left() {
        return gone;
    }

    @Override
    public boolean hasReported() {
        return informed();
    }

    @Override
    public boolean isHeartbeat4j() {
        return claims;
    }

    /** Whether the peer runs heartbeat4j, which repeats its holdings in each heartbeat. */
    boolean claims() {
        return claims;
    }

    /** Whether the peer runs Heartbeat 3 and needs that protocol's reports. */
    @Override
    public boolean isHeartbeat3() {
        return plain && !claims;
    }

    /** Whether a Heartbeat 3 peer has sent a report or a query; in legacy mode it never does. */
    boolean negotiates() {
        return negotiates;
    }

    /**
     * Whether the peer's report matches what it runs. An unstable Heartbeat 3 that was active
     * before this generation may be stopping: it reports no resources before it stops any.
     */
    boolean reportReliable() {
        return claims || stable || starts;
    }

    /**
     * Heartbeat 3 reports a change only once, and that report may be among the missing messages.
     */
    boolean outdated() {
        return isHeartbeat3() && peer.window().missesAfter(reportSequence);
    }

    /**
     * If its mach_down ends during a failback, Heartbeat 3 counts the returned groups as its own.
     */
    boolean miscounts() {
        return miscounts && holdings.foreign();
    }

    /** Whether a Heartbeat 3 peer is shutting down but has not finished. */
    boolean leaving() {
        return leaving;
    }

    /** Whether a Heartbeat 3 peer has released the groups of a handover, or is about to. */
    boolean releasing() {
        return releasing;
    }

    /** Whether the peer may be about to release everything and restart. */
    boolean doubted() {
        return doubted;
    }

    /** While the peer is in doubt, its reports do not count. */
    void doubt(boolean inDoubt) {
        doubted = inDoubt;
    }

    @Override
    public boolean mayHold() {
        return !gone && !(informed && stable && holdings == Holdings.NONE);
    }

    /** The peer has died during a handover, so its holdings are unknown. */
    void unsettle() {
        stable = false;
    }

    /** Whether the peer can take part in a handover. */
    boolean ready() {
        return !absent() && informed() && stable;
    }

    /**
     * Whether the peer was ready when it sent this message. A later report, unstable because of
     * that very message, may have arrived first.
     */
    boolean wasReadyAt(long sequence) {
        return !absent() && informed() && (sequence > reportSequence) == stable;
    }

    /**
     * Whether the peer has acknowledged a heartbeat younger than deadtime, and so has not declared
     * this node dead. Heartbeat 3 does not report this and is trusted.
     */
    boolean acknowledgesUs(Moment now, Duration deadtime) {
        Duration margin = Duration.ofNanos(deadtime.toNanos() / 16);
        return !claims
                || (!heardUsSince.equals(Moment.NEVER)
                        && !now.reached(heardUsSince.plus(deadtime.minus(margin))));
    }

    PeerAcknowledgements acknowledgements() {
        Optional<NodeName> hasty = isHeartbeat3() ? Optional.of(name()) : Optional.empty();
        return new PeerAcknowledgements(informed ? acknowledged : 0, hasty);
    }

    /** Heartbeat 3 does not report this and is trusted. */
    @Override
    public boolean acknowledgedSince(Moment moment) {
        return !claims || (!heardUsSince.equals(Moment.NEVER) && heardUsSince.reached(moment));
    }

    /** Whether the peer has reported since that message that it is stable and holds these sets. */
    boolean reportedHoldingAfter(long sequence, Holdings scope) {
        return claims
                && informed
                && stable
                && reportSequence > sequence
                && holdings.plus(scope) == holdings;
    }

    /** The sequence number of the peer's last report. */
    long reportSequence() {
        return reportSequence;
    }

    /** Records a query; earlier reports of a Heartbeat 3 peer may be obsolete. */
    void asked() {
        askedAfter = peer.window().highest();
    }

    /** Discards all reports after the peer has restarted or returned. */
    void forget() {
        holdings = Holdings.NONE;
        informed = false;
        stable = false;
        gone = false;
        negotiates = false;
        doubted = false;
        releasing = false;
        givesBack = false;
        miscounts = false;
        leaving = false;
        starts = false;
        askedAfter = 0;
        reportSequence = 0;
        firstReportSequence = Long.MAX_VALUE;
        lastStep = 0;
        heardUsSince = Moment.NEVER;
        acknowledged = 0;
        deafClaim = Holdings.NONE;
    }

    /** A claim counts only for the generation that it acknowledges; older claims are ignored. */
    void claimed(Moment now, long sequence, Body.Claim claim, Transmitter we) {
        claims = true;
        plain = false;
        boolean toUs = claim.heard().equals(we.generation());
        if (toUs) {
            firstReportSequence = Math.min(firstReportSequence, sequence);
        }
        if (sequence <= reportSequence || gone) {
            return;
        }
        reportSequence = sequence;
        peer.setReceivesUs(now, toUs);
        if (!toUs) {

            deafClaim = claim.holdings();
            informed = false;
            stable = false;
            return;
        }
        deafClaim = Holdings.NONE;
        acknowledged = claim.acknowledged();
        heardUsSince = we.beatAt(acknowledged);
        if (!heardUsSince.equals(Moment.NEVER)) {
            inTouchAt = Moment.later(inTouchAt, heardUsSince);
        }
        informed = true;
        stable = claim.stable();
        holdings = claim.holdings();
    }

    /**
     * Applies a Heartbeat 3 report. The peer reports reduced holdings before it stops anything, so
     * in a handover or shutdown they count only once it reports completion.
     */
    void reported(long sequence, Body.ResourceReport report) {
        if (sequence <= reportSequence || gone) {
            return;
        }
        negotiates = true;
        plain = true;
        // A partial report from a takeover script says nothing about the other resources.
        if (!informed && (sequence <= askedAfter || !report.full())) {
            return;
        }
        reportSequence = sequence;
        firstReportSequence = Math.min(firstReportSequence, sequence);
        informed = true;
        stable = report.stable().orElse(stable);
        if (report.full()) {
            releasing = report.info().equals("standby");
            leaving = report.info().equals("shutdown");
            if (releasing) {
                givesBack = !report.holdings().foreign();
                miscounts &= !givesBack;
            }
            boolean still = releasing || leaving;
            holdings = still ? holdings.plus(report.holdings()) : report.holdings();
        } else if (report.holdings() == Holdings.NONE) {
            holdings = Holdings.NONE;
        } else {
            miscounts |= givesBack;
            holdings = holdings.plus(report.holdings());
        }
    }

    /** The peer is active and sends no claim, so it runs Heartbeat 3, whatever it ran before. */
    void markHeartbeat3() {
        claims = false;
        plain = true;
    }

    /** Whether the message was addressed to this generation, and not to an earlier one. */
    boolean addressedToUs(long sequence) {
        return informed && sequence >= firstReportSequence;
    }

    /**
     * Whether to accept a handover step: it is for this generation, and no later step was accepted.
     * Delayed copies from an earlier exchange would otherwise match a later one.
     */
    boolean acceptsStep(long sequence) {
        return addressedToUs(sequence) && sequence > lastStep;
    }

    /** Records that the step was accepted. */
    void followed(long sequence) {
        lastStep = Math.max(lastStep, sequence);
    }

    /** The peer has queried this node's holdings, so it is starting. */
    void starting(long sequence) {
        boolean overtaken = plain && sequence <= reportSequence;
        stable = stable && overtaken;
        negotiates |= plain;
        starts = true;
    }

    void released(long sequence, Holdings scope) {
        reportSequence = Math.max(reportSequence, sequence);
        holdings = holdings.minus(scope);
        releasing = false;
        givesBack = false;
    }

    void took(long sequence, Holdings scope) {
        reportSequence = Math.max(reportSequence, sequence);
        holdings = holdings.plus(scope);
    }

    void leave() {
        gone = true;
        stable = false;
        informed = true;
        holdings = Holdings.NONE;
    }

    /**
     * The sets that the peer holds while it has received no heartbeats for the given time. It has
     * then declared this node dead, and only this node can end the dual ownership.
     */
    Holdings takenWithoutContact(Moment now, Duration timeout) {
        return peer.oneWayFor(now, timeout) ? deafClaim : Holdings.NONE;
    }
}
