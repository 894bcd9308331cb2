package heartbeat4j.daemon;

import heartbeat4j.core.Moment;
import heartbeat4j.core.Resource;
import heartbeat4j.core.address.AddressAction;
import heartbeat4j.core.address.AddressEvent;
import heartbeat4j.core.address.Vip;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Dispatches the address state machine's commands; called on the event loop's thread only. */
final class RealAddressEffects implements AddressEffects {
    private final Site site;
    private final Parts parts;
    private final ResourceCalls calls;

    /** When each running rc.d/status hook for a dead node was started, oldest first. */
    private final List<Moment> statusHooks = new ArrayList<>();

    RealAddressEffects(Site site, Parts parts, ResourceCalls calls) {
        this.site = site;
        this.parts = parts;
        this.calls = calls;
    }

    @Override
    public void execute(AddressAction.Command command) {
        switch (command) {
            case AddressAction.Probe it -> parts.addresses().probe(it);
            case AddressAction.Query it -> calls.query(it);
            case AddressAction.Add it -> calls.add(it);
            case AddressAction.Remove it -> calls.remove(it);
            case AddressAction.Announce it -> parts.addresses().announce(it);
            case AddressAction.Renew it -> parts.leases().renew(it);
            case AddressAction.Extend it -> parts.leases().extend(it);
            case AddressAction.Drop it -> parts.leases().drop(it);
        }
    }

    @Override
    public Optional<Vip> vip(Resource resource) {
        return parts.addresses().of(resource).map(Addresses::vip);
    }

    @Override
    public boolean supportsLease(Vip vip) {
        return calls.supportsLease(vip.resource());
    }

    @Override
    public Optional<String> interfaceDown(Vip vip) {
        return parts.interfaces().setDown(parts.addresses().of(vip));
    }

    @Override
    public Optional<Moment> statusHookStarted() {
        return statusHooks.isEmpty() ? Optional.empty() : Optional.of(statusHooks.getLast());
    }

    void trackStatusHook(CompletionStage<?> ended) {
        Moment started = site.now();
        statusHooks.add(started);
        var _ = ended.whenComplete((_, _) -> site.loop().later(it -> hookEnded(it, started)));
    }

    private void hookEnded(Engine engine, Moment started) {
        statusHooks.remove(started);
        engine.addressEvent(site.now(), new AddressEvent.StatusHookEnded());
    }
}
