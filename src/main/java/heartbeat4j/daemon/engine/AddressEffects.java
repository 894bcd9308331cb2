package heartbeat4j.daemon.engine;

import heartbeat4j.protocol.resources.address.AddressAction;
import heartbeat4j.protocol.resources.address.HostView;

/** The kernel and network operations that the virtual IP state machine needs, real or simulated. */
public interface AddressEffects extends HostView {
  /**
   * Results come back later, by {@link Engine#onAddressEvent} or {@link Engine#onScriptFinished}.
   */
  void execute(AddressAction.Command command);
}
