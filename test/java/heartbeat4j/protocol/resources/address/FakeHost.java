package heartbeat4j.protocol.resources.address;

import heartbeat4j.daemon.engine.AddressEffects;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.Optional;

/** A host whose interfaces are up and whose scripts support leases; it executes nothing. */
public final class FakeHost implements AddressEffects {
  Optional<Moment> hookStarted = Optional.empty();

  @Override
  public void execute(AddressAction.Command command) {
    throw new AssertionError("unexpected " + command);
  }

  @Override
  public Optional<Vip> parseVip(Resource resource) {
    return AddressArgument.of(resource).map(it -> Vip.of(resource, it.address()));
  }

  @Override
  public boolean supportsLease(Vip vip) {
    return true;
  }

  @Override
  public Optional<String> interfaceDownReason(Vip vip) {
    return Optional.empty();
  }

  @Override
  public Optional<Moment> statusHookStartedAt() {
    return hookStarted;
  }
}
