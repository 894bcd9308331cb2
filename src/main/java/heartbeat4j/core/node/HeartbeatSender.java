package heartbeat4j.core.node;

import static heartbeat4j.core.Notice.Level.INFO;

import heartbeat4j.core.Moment;
import heartbeat4j.core.assessment.ClusterAssessment;
import heartbeat4j.core.membership.Membership;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.RollbackDetector;
import heartbeat4j.core.membership.StallDetector;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.MemberReport;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.ownership.HeartbeatSource;
import heartbeat4j.core.ownership.LocalCondition;
import heartbeat4j.core.ownership.ReportCompactor;
import heartbeat4j.core.ownership.RuleContext;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.voting.Phase;

import java.util.List;
import java.util.Optional;

/** Sends this node's heartbeats: one per keepalive, and others early when their content changes. */
final class HeartbeatSender {
    private final HeartbeatBuilder builder;
    private final HeartbeatSource ownership;
    private final RuleContext context;
    private final Membership membership;
    private final RollbackDetector rollback;
    private final ReportCompactor compactor;
    private final StallDetector stalls;
    private final ClusterAssessment assessment;
    private Moment nextBeat;
    private Moment lastBeatAt = Moment.LONG_AGO;
    private Optional<Body.Status> lastBeat = Optional.empty();
    private MemberReport lastMembers;

    HeartbeatSender(
            Moment now,
            HeartbeatBuilder builder,
            HeartbeatSource ownership,
            RuleContext context,
            Membership membership,
            RollbackDetector rollback,
            ReportCompactor compactor,
            StallDetector stalls,
            ClusterAssessment assessment) {
        this.builder = builder;
        this.ownership = ownership;
        this.context = context;
        this.membership = membership;
        this.rollback = rollback;
        this.compactor = compactor;
        this.stalls = stalls;
        this.assessment = assessment;
        this.nextBeat = now;
        this.lastMembers = context.condition().members().report();
    }

    /** Makes the next heartbeat due at once. */
    void hurry(Moment now) {
        nextBeat = now;
    }

    /** Sends a heartbeat if one is due; returns true if it has. */
    boolean settle(Moment now, Policy policy) {
        // After a rejoin, peers would log this generation's heartbeat as a replay attack.
        boolean replaced = ownership.phase() instanceof Phase.Left left && left.rejoins();
        if (ownership.silent() || context.outbox().ending() || replaced) {
            return false;
        }
        if (lastBeat.isEmpty()) {
            send(now, policy, builder.heartbeat(now, policy, Peer.INIT));
            context.outbox().announce(INFO, "Local status now set to: 'up'");
        }
        Body.Status beat =
                builder.heartbeat(now, policy, ownership.active() ? Peer.ACTIVE : Peer.UP);
        if (hasNews(beat)) {
            nextBeat = Moment.earlier(nextBeat, lastBeatAt.plus(ownership.batchDelay()));
        }
        if (!now.reached(dueAt())) {
            return false;
        }
        send(now, policy, beat);
        nextBeat = now.plus(policy.timing().keepalive());
        return true;
    }

    /** An owner may depend on the member report of a node that has not joined yet. */
    private boolean hasNews(Body.Status beat) {
        LocalCondition condition = context.condition();
        boolean changed = lastBeat.filter(beat::sameState).isEmpty() || condition.admin().hasNews();
        return (ownership.active() && changed)
                || !condition.members().report().hasSameState(lastMembers);
    }

    Moment dueAt() {
        return ownership.usesLegacyProtocol() || context.outbox().ending()
                ? nextBeat
                : Moment.earlier(nextBeat, ownership.extraBeatAt(lastBeatAt));
    }

    private void send(Moment now, Policy policy, Body.Status beat) {
        lastBeat = Optional.of(beat);
        lastBeatAt = now;
        lastMembers = context.condition().members().report();
        Body.Status shortened = context.consistency().identical() ? compactor.encode(beat) : beat;
        List<OwnershipReport.Echo> used = ownership.fences().usedGenerations();
        context.transmitter()
                .beat(
                        now,
                        shortened
                                .with(
                                        rollback.reception(membership.peers(), used),
                                        Optional.of(context.condition().admin().report(now)))
                                .withMembers(lastMembers)
                                .withServices(assessment.report(now)));
        builder.sent(policy);
        context.consistency().sent(beat.files(), context.transmitter().lastSent());
        stalls.beatSent(now);
    }
}
