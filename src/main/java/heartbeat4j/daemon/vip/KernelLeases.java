package heartbeat4j.daemon.vip;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.address.AddressActions;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.ScriptLocator;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Lifetime;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.resources.address.AddressAction;
import heartbeat4j.protocol.resources.address.AddressEvent;
import heartbeat4j.protocol.resources.address.AddressStatus;
import heartbeat4j.protocol.resources.address.Vip;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * Applies the address state machine's lifetimes to the kernel, and reports which addresses the
 * kernel has. Called on the event loop's thread.
 */
public final class KernelLeases {
  /** If the kernel takes longer, the addresses keep their current lifetime. */
  private static final Duration EXTEND_TIMEOUT = Duration.ofSeconds(2);

  private static final long HUNDREDTH_NANOS = 10_000_000;

  private final DaemonContext context;
  private final VipManager vipManager;
  private final LeaseRenewer renewer;
  private final NtpdBinding ntpd;
  private final Set<InetAddress> expectedAdditions = new HashSet<>();
  private Moment lastHeartbeat = Moment.LONG_AGO;
  private volatile Optional<AddressActions.Lease> currentLease = Optional.empty();

  public KernelLeases(DaemonContext context, VipManager vipManager) {
    this.context = context;
    this.vipManager = vipManager;
    this.ntpd = new NtpdBinding(context);
    this.renewer =
        new LeaseRenewer(this::onRenewed, Netlink::open, context::makeCurrentThreadRealtime);
    renewer.start();
  }

  /** Finds the addresses that the previous daemon left, before the first heartbeat. */
  public List<AddressEvent> adoptLeftoverAddresses(List<Group> leftoverGroups) {
    Configuration configuration = context.configuration();
    AddressAdoption adoption =
        AddressAdoption.adopt(
            leftoverGroups.stream()
                .flatMap(group -> vipManager.resolve(group).stream())
                .filter(this::scriptSupportsLease)
                .toList(),
            configuration.lease().effectiveSeconds(configuration.timing()));
    adoption.errors().forEach(error -> context.log(ERROR, error));
    adoption.found().forEach(it -> ntpd.onAddressAdded(it.address()));
    List<AddressEvent> events = new ArrayList<>();
    for (Group group : leftoverGroups) {
      List<Vip> found =
          toVips(vipManager.resolve(group).stream().filter(adoption.found()::contains).toList());
      events.add(new AddressEvent.Adopted(group.name(), found, adoption.leased()));
    }
    return events;
  }

  private boolean scriptSupportsLease(AddressResource address) {
    return context.scriptLocator().locate(address.resource().script())
            instanceof ScriptLocator.Located.Found(Path script)
        && AddressResource.scriptSupportsAddressVariables(script);
  }

  public void onHeartbeatSent(Moment now, OptionalInt lease) {
    lastHeartbeat = now;
    currentLease =
        lease.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new AddressActions.Lease(
                    lease.getAsInt(), now.plus(Duration.ofSeconds(lease.getAsInt()))));
  }

  /** The lease that the last heartbeat covers; read on any thread when an address is added. */
  public Optional<AddressActions.Lease> currentLease() {
    return currentLease;
  }

  /** Adds {@link #currentLease} to the environment of a script. */
  public Map<String, String> withLeaseVariables(Map<String, String> environment) {
    Map<String, String> all = new TreeMap<>(environment);
    currentLease.ifPresent(lease -> {
      all.put("HA_ADDRESS_LEASE", "" + lease.seconds());
      all.put("HA_ADDRESS_UNTIL", "" + lease.until().nanos() / HUNDREDTH_NANOS);
    });
    return all;
  }

  public void renew(AddressAction.Renew command) {
    OptionalInt seconds = command.seconds();
    Lifetime lifetime =
        seconds.isEmpty() ? Lifetime.FOREVER : Lifetime.ofSeconds(seconds.getAsInt());
    List<AddressResource> all = new ArrayList<>(vipManager.resolve(command.held()));
    Set<AddressResource> held = new HashSet<>(all);
    all.addAll(vipManager.resolve(command.adding()));
    renewer.submit(new LeaseRenewer.Request.Refresh(lastHeartbeat, lifetime, all, held));
  }

  /** Called on the renewer's thread, which must not block on the event loop. */
  private void onRenewed(LeaseRenewer.Result result) {
    Map<String, String> refused = new TreeMap<>();
    result
        .refused()
        .forEach((address, reason) -> refused.put(VipManager.toVip(address).id(), reason));
    AddressEvent event =
        new AddressEvent.Renewed(
            result.at(), toVips(result.renewed()), toVips(result.missing()), refused);
    context
        .eventLoop()
        .postWithoutBlocking(engine -> {
          result.errors().forEach(error -> context.log(ERROR, error));
          engine.onAddressEvent(context.now(), event);
        });
  }

  private static List<Vip> toVips(Collection<AddressResource> resources) {
    return resources.stream().map(VipManager::toVip).toList();
  }

  /** Extends the leases for a planned restart; blocks until the kernel has done so. */
  public void extendForRestart(AddressAction.Extend command) {
    CompletableFuture<LeaseRenewer.Result> done = new CompletableFuture<>();
    renewer.submit(
        new LeaseRenewer.Request.Extend(command.until(), vipManager.resolve(command.vips()), done));
    try {
      LeaseRenewer.Result result = done.get(EXTEND_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      result.errors().forEach(error -> context.log(WARN, error));
    } catch (ExecutionException | TimeoutException e) {
      context.log(
          WARN, "cannot extend the leases; virtual IPs may expire during the restart: " + e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  public void removeAddresses(AddressAction.Drop command) {
    renewer.submit(new LeaseRenewer.Request.Drop(vipManager.resolve(command.vips())));
  }

  /** The kernel has removed an address from that interface. */
  public void onAddressRemoved(
      Engine engine, InterfaceAddress gone, String interfaceName, List<InterfaceState> interfaces) {
    reportRemovedVips(engine, interfaceName, it -> isEntryOfResource(it, gone, interfaces));
  }

  /** The kernel has exactly these addresses; notifications may have been lost. */
  public void reportMissingAddresses(
      Engine engine, List<InterfaceAddress> all, List<InterfaceState> interfaces) {
    reportRemovedVips(
        engine, "its interface", it -> it.findAssignedEntries(interfaces, all).isEmpty());
  }

  private void reportRemovedVips(
      Engine engine, String interfaceName, Predicate<AddressResource> gone) {
    List<Vip> vips =
        engine.managedAddresses().stream().filter(it -> gone.test(vipManager.resolve(it))).toList();
    engine.onAddressEvent(context.now(), new AddressEvent.Removed(vips, interfaceName));
  }

  /**
   * Records that this daemon adds the address, so that it is not attributed to another program. The
   * kernel's notification may arrive after the address has been stopped again.
   */
  public void expectOwnAddition(AddressResource address) {
    expectedAdditions.add(address.address());
  }

  /** Warns if another program has added one of the cluster's addresses. */
  public void onAddressAdded(
      Engine engine,
      InterfaceAddress address,
      String interfaceName,
      List<InterfaceState> interfaces) {
    ntpd.onAddressAdded(address.address());
    if (expectedAdditions.remove(address.address())) {
      return;
    }
    boolean foreign = false;
    for (AddressResource it : vipManager.resourcesWithAddress(address.address())) {
      if (engine.addressStatus(VipManager.toVip(it)).filter(AddressStatus::managed).isPresent()) {
        return;
      }
      foreign |= isEntryOfResource(it, address, interfaces) && scriptSupportsLease(it);
    }
    if (foreign) {
      context.log(
          WARN,
          ("Address %s was added to %s, but not by this cluster; if unintended, run:"
                  + " ip addr del %s dev %s")
              .formatted(address, interfaceName, address, interfaceName));
    }
  }

  private static boolean isEntryOfResource(
      AddressResource resource, InterfaceAddress address, List<InterfaceState> interfaces) {
    return resource.address().equals(address.address())
        && !resource.findAssignedEntries(interfaces, List.of(address)).isEmpty();
  }

  public void close() {
    renewer.close();
  }
}
