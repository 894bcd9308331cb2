package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.placement.MoveReason;
import java.util.Optional;

/** Moves groups on behalf of an operator, a script or ipfail. */
public interface MoveCommands extends OwnershipView {
  /** Hands groups over. The scope is from this node's viewpoint. */
  CommandResult beginHandover(Holdings scope, MoveReason moveReason, String reason);

  /** Why an automatic move of these groups is postponed. */
  Optional<String> moveDeferralReason(Holdings scope);

  /** Requests groups from peers. */
  CommandResult requestTakeover(String scope);

  /** Moves one group to one node. */
  CommandResult move(Event.OperatorCommand.Move command);
}
