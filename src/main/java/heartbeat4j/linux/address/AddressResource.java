package heartbeat4j.linux.address;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.linux.netlink.AddressMessage;
import heartbeat4j.linux.netlink.AddressText;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Route;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Resource;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A haresources resource that is a virtual IP, parsed as the scripts IPaddr, IPaddr2 and IPv6addr
 * parse it.
 *
 * @param prefix the prefix length, if specified
 * @param interfaceName the interface without its label, if specified
 */
public record AddressResource(
    Resource resource, InetAddress address, OptionalInt prefix, Optional<String> interfaceName) {

  /** The prefix of the variables for address scripts; a script that contains it supports them. */
  public static final String VARIABLE_PREFIX = "HA_ADDRESS_";

  private static final Pattern NUMBER = Pattern.compile("\\d{1,3}");
  private static final Pattern HEX_AND_COLONS = Pattern.compile("[0-9a-fA-F:.]+");
  private static final int COLONS_OF_FULL_V6 = 7;

  public AddressResource {
    int bits = address.getAddress().length * Byte.SIZE;
    check(prefix.stream().allMatch(p -> 0 <= p && p <= bits), "%s/%s", address, prefix);
  }

  /** Returns empty for other resource types and for arguments that the scripts reject. */
  public static Optional<AddressResource> of(Resource resource) {
    return AddressArgument.of(resource).flatMap(argument -> parse(resource, argument));
  }

  /**
   * Returns whether the script supports the {@link #VARIABLE_PREFIX}, as the bundled scripts and
   * modified copies of them do. Another script of the same name may not.
   */
  public static boolean scriptSupportsAddressVariables(Path script) {
    return ScriptFingerprint.of(script).supportsVariables();
  }

  /** Returns the virtual IP only if its script supports the variables; reads the script. */
  public static Optional<AddressResource> of(Resource resource, Path script) {
    return of(resource).filter(_ -> scriptSupportsAddressVariables(script));
  }

  private static Optional<AddressResource> parse(Resource resource, AddressArgument argument) {
    Optional<InetAddress> address =
        argument.v6() ? parseIpv6(argument.address()) : parseIpv4(argument.address());
    String mask = argument.mask();
    OptionalInt prefix = mask.isEmpty() ? OptionalInt.empty() : parsePrefix(mask);
    int bits = argument.v6() ? 128 : 32;
    boolean validPrefix = mask.isEmpty() || (prefix.isPresent() && prefix.getAsInt() <= bits);
    String name = argument.interfaceName();
    Optional<String> configuredInterface = name.isEmpty() ? Optional.empty() : Optional.of(name);
    return address
        .filter(_ -> validPrefix)
        .map(a -> new AddressResource(resource, a, prefix, configuredInterface));
  }

  private static Optional<InetAddress> parseIpv4(String text) {
    String[] parts = text.split("\\.", -1);
    byte[] bytes = new byte[parts.length];
    for (int i = 0; i < parts.length; i++) {
      if (!NUMBER.matcher(parts[i]).matches() || Integer.parseInt(parts[i]) > 255) {
        return Optional.empty();
      }
      bytes[i] = (byte) Integer.parseInt(parts[i]);
    }
    return parts.length == 4 ? Optional.of(AddressMessage.toInetAddress(bytes)) : Optional.empty();
  }

  private static Optional<InetAddress> parseIpv6(String text) {
    long colons = text.chars().filter(c -> c == ':').count();
    // Splitting the arguments at "::" removes the end of "2001:db8::".
    boolean truncated = !text.contains("::") && colons < COLONS_OF_FULL_V6;
    String whole = truncated ? text + "::" : text;
    if (!HEX_AND_COLONS.matcher(whole).matches()) {
      return Optional.empty();
    }
    try {
      // Text with a colon never causes a DNS lookup.
      return Optional.of(InetAddress.getByName(whole)).filter(Inet6Address.class::isInstance);
    } catch (UnknownHostException _) {
      return Optional.empty();
    }
  }

  private static OptionalInt parsePrefix(String mask) {
    if (NUMBER.matcher(mask).matches()) {
      return OptionalInt.of(Integer.parseInt(mask));
    }
    Optional<InetAddress> dotted = parseIpv4(mask);
    if (dotted.isEmpty()) {
      return OptionalInt.empty();
    }
    int bits = 0;
    for (byte part : dotted.get().getAddress()) {
      bits = (bits << Byte.SIZE) | (part & 0xff);
    }
    int ones = Integer.numberOfLeadingZeros(~bits);
    boolean contiguous = ones == Integer.SIZE || bits << ones == 0;
    return contiguous ? OptionalInt.of(ones) : OptionalInt.empty();
  }

  /** Finds the address on this host as the scripts' status does; usually at most one entry. */
  public List<InterfaceAddress> findAssignedEntries(
      List<InterfaceState> interfaces, List<InterfaceAddress> addresses) {
    List<Integer> indexes =
        interfaces.stream()
            .filter(candidateInterfaceFilter(interfaces))
            .map(i -> i.index())
            .toList();
    return addresses.stream()
        .filter(
            candidate -> candidate.address().equals(address) && indexes.contains(candidate.index()))
        .toList();
  }

  /**
   * A renamed interface keeps its addresses, so any interface matches if the named one is missing.
   * Loopback matches only by name: clients cannot reach an address there, and a load balancer's
   * real server keeps the virtual IP on it permanently.
   */
  private Predicate<InterfaceState> candidateInterfaceFilter(List<InterfaceState> interfaces) {
    return interfaceName
        .flatMap(name -> InterfaceState.findByName(name, interfaces))
        .<Predicate<InterfaceState>>map(candidate -> candidate.selfAndMasters(interfaces)::contains)
        .orElse(i -> !i.loopback());
  }

  /** Selects the interface and prefix length that the script would use. */
  public InterfaceSelector selectInterface(List<InterfaceState> interfaces, List<Route> routes) {
    OptionalInt index = namedInterfaceIndex(interfaces);
    if (interfaceName.isPresent() && index.isEmpty()) {
      return new InterfaceSelector.Unknown();
    }
    List<Integer> loopback =
        interfaces.stream().filter(InterfaceState::loopback).map(i -> i.index()).toList();
    List<Route> usable =
        routes.stream().filter(r -> index.isPresent() || !loopback.contains(r.index())).toList();
    InterfaceSelector routed = InterfaceSelector.find(address, index, prefix, usable);
    // A new port keeps its routes until its addresses are removed.
    for (InterfaceState port : interfaces) {
      if (routed instanceof InterfaceSelector.Found(int at, int bits) && at == port.index()) {
        return new InterfaceSelector.Found(port.topmostMasterOrSelf(interfaces).index(), bits);
      }
    }
    return routed;
  }

  /** The interface that haresources names, or its bridge or bond; empty if there is none. */
  OptionalInt namedInterfaceIndex(List<InterfaceState> interfaces) {
    return interfaceName.flatMap(name -> InterfaceState.findByName(name, interfaces)).stream()
        .mapToInt(named -> named.topmostMasterOrSelf(interfaces).index())
        .findFirst();
  }

  /** Explains why {@link #selectInterface} found no interface. */
  String noInterfaceReason() {
    return interfaceName
        .map(name -> "there is no interface " + name)
        .orElse("no interface has a route to it");
  }

  @Override
  public String toString() {
    return AddressText.of(address);
  }
}
