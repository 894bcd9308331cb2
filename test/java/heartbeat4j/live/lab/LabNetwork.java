package heartbeat4j.live.lab;

import heartbeat4j.linux.Ip;
import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.address.Announcer;
import heartbeat4j.linux.netlink.AddressChange;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.MacAddress;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.netlink.NetlinkAnswer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reads and changes the network configuration of one lab host through netlink. */
public final class LabNetwork {
  private final LabHost host;

  public LabNetwork(LabHost host) {
    this.host = host;
  }

  public <T> T withNetlink(Function<Netlink, T> operation) {
    return host.inNetwork(() -> {
      try (Netlink netlink = Netlink.open()) {
        return operation.apply(netlink);
      }
    });
  }

  public static <T> T requireSuccess(NetlinkAnswer<T> answer) {
    return switch (answer) {
      case NetlinkAnswer.Success<T>(T value) -> value;
      case NetlinkAnswer.Refused<T>(int _, String reason) -> throw new AssertionError(reason);
    };
  }

  public InterfaceState eth0() {
    return withNetlink(netlink -> requireSuccess(netlink.listInterfaces())).stream()
        .filter(state -> state.name().equals("eth0"))
        .findFirst()
        .orElseThrow();
  }

  public MacAddress mac() {
    return eth0().mac().orElseThrow();
  }

  public Set<MacAddress> macs() {
    return withNetlink(netlink -> requireSuccess(netlink.listInterfaces())).stream()
        .flatMap(state -> state.mac().stream())
        .collect(Collectors.toSet());
  }

  public Optional<InterfaceAddress> find(String address) {
    List<InterfaceAddress> all = withNetlink(netlink -> requireSuccess(netlink.listAddresses()));
    return all.stream().filter(a -> a.address().equals(Ip.of(address))).findFirst();
  }

  public boolean has(String address) {
    return find(address).isPresent();
  }

  /** Announces the address on eth0, like a node that has just acquired it. */
  public Outcome announce(String address) {
    InterfaceState eth0 = eth0();
    return host.inNetwork(() -> {
      try (Announcer announcer = new Announcer()) {
        return announcer.announce(eth0, Ip.of(address));
      }
    });
  }

  public AddressChange add(InterfaceAddress address) {
    return withNetlink(netlink -> netlink.addAddress(address));
  }

  public AddressChange refresh(InterfaceAddress address) {
    return withNetlink(netlink -> netlink.refreshAddressLifetime(address));
  }

  public AddressChange delete(InterfaceAddress address) {
    return withNetlink(netlink -> netlink.deleteAddress(address));
  }
}
