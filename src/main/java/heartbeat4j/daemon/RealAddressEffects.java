package heartbeat4j.daemon;

import heartbeat4j.daemon.engine.AddressEffects;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.resource.ResourceExecutor;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.daemon.vip.VipManager;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.resources.address.AddressAction;
import heartbeat4j.protocol.resources.address.AddressEvent;
import heartbeat4j.protocol.resources.address.Vip;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Dispatches the address state machine's commands; called on the event loop's thread only. */
final class RealAddressEffects implements AddressEffects {
  private final DaemonContext context;
  private final DaemonComponents components;
  private final ResourceExecutor resources;

  /** When each running rc.d/status hook for a dead node was started, oldest first. */
  private final List<Moment> statusHooks = new ArrayList<>();

  RealAddressEffects(
      DaemonContext context, DaemonComponents components, ResourceExecutor resources) {
    this.context = context;
    this.components = components;
    this.resources = resources;
  }

  @Override
  public void execute(AddressAction.Command command) {
    switch (command) {
      case AddressAction.Probe it -> components.vipManager().startConflictProbe(it);
      case AddressAction.Query it -> resources.queryAddresses(it);
      case AddressAction.Add it -> resources.addAddresses(it);
      case AddressAction.Remove it -> resources.removeAddresses(it);
      case AddressAction.Announce it -> components.vipManager().updateAnnouncedAddresses(it);
      case AddressAction.Renew it -> components.leases().renew(it);
      case AddressAction.Extend it -> components.leases().extendForRestart(it);
      case AddressAction.Drop it -> components.leases().removeAddresses(it);
    }
  }

  @Override
  public Optional<Vip> parseVip(Resource resource) {
    return components.vipManager().resolve(resource).map(VipManager::toVip);
  }

  @Override
  public boolean supportsLease(Vip vip) {
    return resources.supportsLease(vip.resource());
  }

  @Override
  public Optional<String> interfaceDownReason(Vip vip) {
    return components.interfaces().adminDownReason(components.vipManager().resolve(vip));
  }

  @Override
  public Optional<Moment> statusHookStartedAt() {
    return statusHooks.isEmpty() ? Optional.empty() : Optional.of(statusHooks.getLast());
  }

  void trackStatusHook(CompletionStage<?> ended) {
    Moment started = context.now();
    statusHooks.add(started);
    var _ =
        ended.whenComplete(
            (_, _) -> context.eventLoop().postWithoutBlocking(it -> onHookEnded(it, started)));
  }

  private void onHookEnded(Engine engine, Moment started) {
    statusHooks.remove(started);
    engine.onAddressEvent(context.now(), new AddressEvent.StatusHookEnded());
  }
}
