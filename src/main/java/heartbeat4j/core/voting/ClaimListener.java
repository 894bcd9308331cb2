package heartbeat4j.core.voting;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.OwnershipReport.Handover;
import heartbeat4j.core.step.OwnershipReason;

import java.util.Optional;

/** Learns the decisions of a {@link Candidacy}, each before the stance changes, to log them. */
public interface ClaimListener {
    /** Called in each evaluation in which a peer may run the bundle. */
    void onOccupied(Moment now);

    void onAcquiring(Moment now, Transition transition);

    void onReleasing(Optional<Handover> to, OwnershipReason reason, String detail);

    /** The bundle is released because one of its groups has failed to start. */
    void onLeftToOthers();

    void onDualOwnership(NodeName otherOwner);

    void onKeptAfterFailedStop();
}
