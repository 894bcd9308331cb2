package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Handover;
import heartbeat4j.protocol.model.step.OwnershipReason;
import java.util.Optional;

/**
 * Is notified of each decision of a {@link Candidacy} before the stance changes, in order to log
 * it.
 */
public interface ClaimListener {
  void onAcquiring(Moment now, Transition transition);

  void onReleasing(Optional<Handover> to, OwnershipReason reason, String detail);

  /** The bundle is released because one of its groups has failed to start. */
  void onReleasedAfterFailedStart();

  void onDualOwnership(NodeName otherOwner);

  void onKeptAfterFailedStop();
}
