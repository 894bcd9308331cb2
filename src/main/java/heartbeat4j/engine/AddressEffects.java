package heartbeat4j.engine;

import heartbeat4j.core.address.AddressAction;
import heartbeat4j.core.address.HostView;

/** The kernel and the network as the address state machine sees them, real or simulated. */
public interface AddressEffects extends HostView {
    /** Results come back later, by {@link Engine#addressEvent} or {@link Engine#scriptFinished}. */
    void execute(AddressAction.Command command);
}
