package heartbeat4j.daemon.health;

import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.Probe;
import heartbeat4j.daemon.vip.KnownInterfaces;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tracks the interfaces of the virtual IPs, so that they are monitored without a directive in
 * ha.cf. Used on the event loop's thread.
 */
final class AddressInterfaces {
  private final KnownInterfaces knownInterfaces;
  private final Predicate<String> emptyBridge;

  /** The interface index found for each address that names none; bounded by haresources. */
  private final Map<AddressResource, Integer> interfaceIndexes = new LinkedHashMap<>();

  /**
   * Starts with no interface known.
   *
   * @param emptyBridge whether the bridge of that name has no ports
   */
  AddressInterfaces(KnownInterfaces knownInterfaces, Predicate<String> emptyBridge) {
    this.knownInterfaces = knownInterfaces;
    this.emptyBridge = emptyBridge;
  }

  /** The addresses that name no interface, which must be looked up by route. */
  static List<AddressResource> addressesWithoutInterface(List<Group> groups) {
    return groups.stream()
        .flatMap(group -> virtualIpsOf(group).stream())
        .filter(address -> address.interfaceName().isEmpty())
        .toList();
  }

  private static List<AddressResource> virtualIpsOf(Group group) {
    List<AddressResource> addresses = new ArrayList<>();
    for (Resource resource : group.resources()) {
      AddressResource.of(resource).ifPresent(addresses::add);
    }
    return addresses;
  }

  /**
   * Records the lookup results. An address stays assigned to an interface without carrier, although
   * the remaining routes may now point to another one.
   */
  void recordLookup(Collection<AddressResource> requested, Map<AddressResource, Integer> found) {
    interfaceIndexes.keySet().retainAll(requested);
    for (AddressResource address : requested) {
      boolean kept =
          interfaceWithIndex(interfaceIndexes.get(address))
              .filter(state -> !state.carrier())
              .isPresent();
      Integer index = found.get(address);
      if (!kept && index != null) {
        interfaceIndexes.put(address, index);
      }
    }
  }

  private Optional<InterfaceState> interfaceWithIndex(Integer index) {
    return knownInterfaces.all().stream()
        .filter(it -> index != null && index == it.index())
        .findFirst();
  }

  /** One health check per existing interface, for the groups that have an address on it. */
  List<HealthConfig.Watch> implicitInterfaceChecks(List<Group> groups, HealthConfig config) {
    Map<String, Set<GroupName>> needed = new LinkedHashMap<>();
    for (Group group : config.trackAddressInterfaces() ? groups : List.<Group>of()) {
      for (AddressResource address : virtualIpsOf(group)) {
        interfaceOf(address)
            .map(this::interfaceToMonitor)
            .filter(state -> !state.loopback())
            .map(state -> configuredName(state, config))
            .filter(CheckName::isValid)
            .ifPresent(
                name -> needed.computeIfAbsent(name, _ -> new LinkedHashSet<>()).add(group.name()));
      }
    }
    List<HealthConfig.Watch> watches = new ArrayList<>();
    needed.forEach((name, groupNames) -> {
      List<GroupName> affectedGroups =
          groupNames.size() == groups.size() ? List.of() : List.copyOf(groupNames);
      watches.add(
          new HealthConfig.Watch(
              new Probe.Interface(name),
              new Check(new CheckName(name), 1, 1, OptionalInt.empty(), affectedGroups)));
    });
    return watches;
  }

  private Optional<InterfaceState> interfaceOf(AddressResource address) {
    return address.interfaceName().isPresent()
        ? InterfaceState.findByName(address.interfaceName().get(), knownInterfaces.all())
        : interfaceWithIndex(interfaceIndexes.get(address));
  }

  /**
   * Returns the interface to monitor. For a port of a bond that is the bond, which survives the
   * loss of a port. For a port of a bridge it is the port itself, because guests keep the carrier
   * of the bridge up.
   */
  private InterfaceState interfaceToMonitor(InterfaceState state) {
    return interfaceWithIndex(state.master())
        .filter(master -> !master.kind().equals("bridge"))
        .orElse(state);
  }

  /** The name that ha.cf uses for the interface, or else its primary name. */
  private static String configuredName(InterfaceState state, HealthConfig config) {
    return config.watches().stream()
        .flatMap(watch -> probedInterfaceName(watch.probe()).stream())
        .filter(state::hasName)
        .findFirst()
        .orElse(state.name());
  }

  private static Optional<String> probedInterfaceName(Probe probe) {
    return probe instanceof Probe.Interface(String name) ? Optional.of(name) : Optional.empty();
  }

  /**
   * Relaxes an implicit check so that it does not block a group which activates the interface
   * itself, by bringing it up, opening the tunnel or starting the guests on the bridge.
   */
  HealthProbe.Result healthyIfActivatedByGroup(String name, HealthProbe.Result result) {
    boolean activatedByGroup =
        InterfaceState.findByName(name, knownInterfaces.all())
            .filter(this::isActivatedByGroup)
            .isPresent();
    return result.healthy() || !activatedByGroup
        ? result
        : new HealthProbe.Result(true, result.detail());
  }

  private boolean isActivatedByGroup(InterfaceState state) {
    return switch (state.kind()) {
      case "tun" -> true;
      case "bridge" -> emptyBridge.test(state.name()) || wasNeverUp(state);
      default -> wasNeverUp(state);
    };
  }

  private boolean wasNeverUp(InterfaceState state) {
    return !state.up() && !knownInterfaces.wasUpSinceStartup(state);
  }
}
