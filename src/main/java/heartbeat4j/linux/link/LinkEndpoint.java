package heartbeat4j.linux.link;

import static java.util.stream.Collectors.joining;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One node's end of a heartbeat link. Nodes advertise their ends, which shows the members that a
 * link connects even while it carries nothing.
 *
 * @param name the interface or the serial device
 * @param addresses those of the interface, and a multicast group that is routed; empty for a serial
 *     link, and while the interface is missing or has no address
 * @param targets the destinations of a unicast link, without this host; otherwise empty
 */
public record LinkEndpoint(String name, List<Device.Address> addresses, List<InetAddress> targets) {
  /** Further addresses are not advertised. A link with more targets advertises none of them. */
  private static final int ADVERTISED_MAX = 4;

  public LinkEndpoint {
    addresses = List.copyOf(addresses);
    targets = List.copyOf(targets);
  }

  /** An end of which only the name is known. */
  public static LinkEndpoint withoutAddress(String name) {
    return new LinkEndpoint(name, List.of(), List.of());
  }

  /** Whether both ends send to each other, as far as their addresses show. */
  public boolean connectsTo(LinkEndpoint other) {
    if (targets.isEmpty() && other.targets.isEmpty()) {
      return sharesNetworkWith(other);
    }
    return maySendTo(other) && other.maySendTo(this);
  }

  private boolean maySendTo(LinkEndpoint other) {
    return targets.isEmpty() || targets.stream().anyMatch(other::hasAddress);
  }

  public boolean hasAddress(InetAddress address) {
    return addresses.stream().anyMatch(it -> it.address().equals(address));
  }

  /** Every interface is in the link-local network, so there only equal names indicate a link. */
  private boolean sharesNetworkWith(LinkEndpoint other) {
    return addresses.stream()
        .filter(own -> !own.address().isLinkLocalAddress() || name.equals(other.name))
        .anyMatch(own -> other.addresses.stream().anyMatch(it -> own.subnetContains(it.address())));
  }

  /** The form in heartbeats, such as {@code eth1,192.0.2.5/24,192.0.2.6}. */
  public String format() {
    Stream<String> own =
        addresses.stream()
            .limit(ADVERTISED_MAX)
            .map(it -> withoutScope(it.address()) + "/" + it.prefix());
    Stream<String> destinations =
        targets.size() > ADVERTISED_MAX
            ? Stream.empty()
            : targets.stream().map(LinkEndpoint::withoutScope);
    return Stream.concat(Stream.of(name), Stream.concat(own, destinations)).collect(joining(","));
  }

  private static String withoutScope(InetAddress address) {
    return address.getHostAddress().split("%", 2)[0];
  }

  /** Reads the result of {@link #format}; empty if the text is invalid. */
  public static Optional<LinkEndpoint> parse(String text) {
    List<String> items = List.of(text.split(",", -1));
    List<Device.Address> addresses = new ArrayList<>();
    List<InetAddress> targets = new ArrayList<>();
    try {
      for (String item : items.subList(1, items.size())) {
        String[] parts = item.split("/", 2);
        InetAddress address = InetAddress.ofLiteral(parts[0]);
        if (parts.length == 1) {
          targets.add(address);
        } else {
          int bits = address.getAddress().length * Byte.SIZE;
          int prefix = Math.clamp(Integer.parseInt(parts[1]), 0, bits);
          addresses.add(new Device.Address(address, prefix, Optional.empty()));
        }
      }
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
    return Optional.of(new LinkEndpoint(items.getFirst(), addresses, targets));
  }
}
