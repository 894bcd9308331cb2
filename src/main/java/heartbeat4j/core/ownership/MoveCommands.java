package heartbeat4j.core.ownership;

import heartbeat4j.core.CommandResult;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.placement.MoveReason;
import heartbeat4j.core.step.Event;

import java.util.Optional;

/** Moves groups on behalf of an operator, a script or ipfail. */
public interface MoveCommands extends OwnershipView {
    /** Hands groups over. The scope is from this node's viewpoint. */
    CommandResult begin(Holdings scope, MoveReason motive, String because);

    /** Why an automatic move of these groups is postponed. */
    Optional<String> holdsBack(Holdings scope);

    /** Requests groups from peers. */
    CommandResult askForTakeover(String scope);

    /** Moves one group to one node. */
    CommandResult move(Event.OperatorCommand.Move order);
}
