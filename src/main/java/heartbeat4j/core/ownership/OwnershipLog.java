package heartbeat4j.core.ownership;

import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.OwnershipReport.Handover;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.step.OwnershipReason;
import heartbeat4j.core.step.StateChange;

import java.util.Optional;

/** Reports this node's acquisitions and releases of one bundle to the log and the history. */
final class OwnershipLog {
    private final Candidacy candidacy;
    private final Electorate electorate;
    private final Outbox outbox;

    /** The peer that held the bundle last; no decision depends on it. */
    private Optional<PeerOwnershipState> previous = Optional.empty();

    OwnershipLog(Candidacy candidacy, Electorate electorate, Outbox outbox) {
        this.candidacy = candidacy;
        this.electorate = electorate;
        this.outbox = outbox;
    }

    /** Remembers the peer that holds the bundle, since its report is discarded when it fails. */
    void observeOwner(Moment now, boolean occupied) {
        if (!occupied || (previous.isPresent() && holds(now, previous.get()))) {
            return;
        }
        for (PeerOwnershipState member : electorate.members()) {
            if (holds(now, member)) {
                previous = Optional.of(member);
            }
        }
    }

    private boolean holds(Moment now, PeerOwnershipState member) {
        return member.stance(now, candidacy.name()).occupies();
    }

    /** Why placement has chosen this node. */
    String whyHere(Moment now) {
        return candidacy
                .explanation()
                .wanted(now)
                .filter(it -> it.node().equals(electorate.self()))
                .map(Status.Wanted::because)
                .orElse("no higher-priority node has taken over");
    }

    String voters() {
        return electorate.majority().decides() ? "; a majority voted for this node" : "";
    }

    /** Call before the stance changes. */
    void acquired(Moment now, Optional<Handover> given, String because) {
        String detail = given.isPresent() ? "handed over to this node" + voters() : because;
        candidacy.logDecision("Taking " + candidacy.bundle(), detail);
        record(true, previous.map(PeerOwnershipState::name), whyAcquired(now, given), detail);
        previous = Optional.empty();
    }

    private OwnershipReason whyAcquired(Moment now, Optional<Handover> given) {
        if (candidacy.stance() == Stance.FOUND) {
            return OwnershipReason.ALREADY_RUNNING;
        }
        if (given.isPresent()) {
            return given.get().manual() ? OwnershipReason.OPERATOR : OwnershipReason.HANDOVER;
        }
        if (previous.isEmpty()) {
            return OwnershipReason.UNOWNED;
        }
        PeerOwnershipState owner = previous.get();
        if (owner.left() || owner.peer().departed()) {
            return OwnershipReason.SHUTDOWN;
        }
        return owner.present() && !owner.gone(now)
                ? OwnershipReason.UNOWNED
                : OwnershipReason.NODE_FAILURE;
    }

    void released(Optional<Handover> to, OwnershipReason reason, String because) {
        String target = to.map(it -> " to " + it.to()).orElse("");
        candidacy.logDecision("Giving up " + candidacy.bundle() + target, because);
        record(false, to.map(Handover::to), reason, because);
    }

    /** The bundle is released because these of its groups have failed to start. */
    void leftToOthers(String failed) {
        Bundle bundle = candidacy.bundle();
        String because = (bundle.groups().size() == 1 ? "it" : failed) + " failed to start here";
        outbox.decide(WARN, bundle.asSubject() + " left to another node", because);
        record(false, Optional.empty(), OwnershipReason.FAILED_START, because);
    }

    private void record(
            boolean acquired, Optional<NodeName> peer, OwnershipReason reason, String detail) {
        outbox.record(
                new StateChange.OwnerChanged(
                        candidacy.bundle().names(), acquired, peer, reason, detail));
    }
}
