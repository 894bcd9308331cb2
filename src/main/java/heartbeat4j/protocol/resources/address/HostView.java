package heartbeat4j.protocol.resources.address;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.Optional;

/** Read-only facts about the local host; no method changes anything or waits for the network. */
public interface HostView {
  /** Empty for a resource that is not a valid address. */
  Optional<Vip> parseVip(Resource resource);

  /** Whether the script of this address can give it a lifetime. */
  boolean supportsLease(Vip vip);

  /** The explanation, if an operator has set the interface of this address down. */
  Optional<String> interfaceDownReason(Vip vip);

  /** When the newest rc.d/status hook that still runs for a dead node was started. */
  Optional<Moment> statusHookStartedAt();
}
