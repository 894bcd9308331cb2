package heartbeat4j.tools.agent;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.syntax.Netmasks;
import heartbeat4j.daemon.config.LocalHostFacts;
import heartbeat4j.daemon.control.RuntimePaths;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A node's name and addresses, without loopback and link-local ones.
 *
 * @param addresses the permanent address of an interface precedes its virtual IPs
 */
public record NodeNetwork(String name, List<Address> addresses) {
  /** An IP address on an interface. */
  public record Address(String device, String ip, int prefix) {
    public InetAddress parsed() {
      return InetAddress.ofLiteral(ip);
    }

    public boolean isIpv6() {
      return ip.contains(":");
    }

    public boolean isInSubnetWith(InetAddress other) {
      return isIpv6() == (other instanceof Inet6Address)
          && Netmasks.isSameNetwork(parsed(), other, prefix);
    }
  }

  public static NodeNetwork ofThisHost(RuntimePaths paths) {
    LocalHostFacts host = new LocalHostFacts(paths.configuration(), Optional.empty());
    return new NodeNetwork(
        ConfigText.lowerCase(host.nodeName()),
        host.addresses().stream()
            .filter(it ->
                !it.loopback()
                    && !(it.address() instanceof Inet6Address && it.address().isLinkLocalAddress()))
            .sorted(Comparator.comparing(it -> !it.first()))
            .map(it ->
                new Address(it.networkInterface(), it.address().getHostAddress(), it.prefix()))
            .toList());
  }

  /** The addresses of an IP literal or a host name; empty if it does not resolve. */
  public static List<InetAddress> resolve(String host) {
    try {
      return Stream.of(InetAddress.getAllByName(host.replaceFirst("%.*", "")))
          .filter(it -> !it.isLoopbackAddress())
          .toList();
    } catch (UnknownHostException _) {
      return List.of();
    }
  }

  /** Whether the IP literal or host name means this node. */
  public boolean isNamedBy(String host) {
    return host.equalsIgnoreCase(name) || addressOf(host).isPresent();
  }

  public Optional<Address> addressOf(String host) {
    List<InetAddress> resolved = resolve(host);
    return find(it -> resolved.contains(it.parsed()));
  }

  public Optional<Address> onDevice(String device, boolean ipv6) {
    return find(it -> it.device().equals(device) && it.isIpv6() == ipv6);
  }

  public Optional<Address> inSubnetOf(InetAddress other) {
    return find(it -> it.isInSubnetWith(other));
  }

  /** The address by which hosts in other subnets probably reach this node. */
  public Optional<Address> routedAddress(boolean ipv6) {
    List<Address> family = addresses.stream().filter(it -> it.isIpv6() == ipv6).toList();
    return family.size() == 1
        ? Optional.of(family.getFirst())
        : new NodeNetwork(name, family).addressOf(name).or(() -> family.stream().findFirst());
  }

  public Optional<Address> find(Predicate<Address> condition) {
    return addresses.stream().filter(condition).findFirst();
  }
}
