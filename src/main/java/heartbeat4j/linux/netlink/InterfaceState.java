package heartbeat4j.linux.netlink;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The current state of a network interface.
 *
 * @param name the primary name, which the kernel reports
 * @param otherNames the alternative names ("altname" in "ip link")
 * @param mac empty if the interface has no 48-bit address, as with a tunnel
 * @param up the administrative state
 * @param carrier whether the interface is up and has a carrier
 * @param kind "veth", "bond", "vlan" and so on; empty for a physical interface
 * @param master the index of the bridge, bond or team of which this is a port; 0 for none
 */
public record InterfaceState(
    int index,
    String name,
    List<String> otherNames,
    Optional<MacAddress> mac,
    boolean up,
    boolean carrier,
    boolean loopback,
    String kind,
    int master) {

  public InterfaceState {
    otherNames = List.copyOf(otherNames);
  }

  /** Creates the state of an interface without alternative names or a master. */
  public InterfaceState(
      int index,
      String name,
      Optional<MacAddress> mac,
      boolean up,
      boolean carrier,
      boolean loopback,
      String kind) {
    this(index, name, List.of(), mac, up, carrier, loopback, kind, 0);
  }

  /**
   * Finds an interface by its primary or an alternative name. Use this for all configured names.
   */
  public static Optional<InterfaceState> findByName(String name, Collection<InterfaceState> all) {
    return all.stream().filter(state -> state.hasName(name)).findFirst();
  }

  /** Returns this interface and its masters in ascending order, such as eth0, bond0, br0. */
  public List<InterfaceState> selfAndMasters(Collection<InterfaceState> all) {
    List<InterfaceState> chain = new ArrayList<>();
    Optional<InterfaceState> next = Optional.of(this);
    while (next.isPresent() && !chain.contains(next.get())) {
      InterfaceState port = next.get();
      chain.add(port);
      next = all.stream().filter(it -> it.index == port.master).findFirst();
    }
    return chain;
  }

  /**
   * Returns the interface on which this one's IP traffic arrives. A port receives none, so a route
   * through it makes the host unreachable.
   */
  public InterfaceState topmostMasterOrSelf(Collection<InterfaceState> all) {
    return selfAndMasters(all).getLast();
  }

  public boolean isBridgeOrBondPort() {
    return master != 0;
  }

  public boolean hasName(String wanted) {
    return name.equals(wanted) || otherNames.contains(wanted);
  }

  /** Returns all names, the primary one first. */
  public List<String> names() {
    return Stream.concat(Stream.of(name), otherNames.stream()).toList();
  }

  @Override
  public String toString() {
    return name;
  }
}
