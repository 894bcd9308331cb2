package heartbeat4j.config.haresources;

import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.model.AddressFault;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostAddress;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.syntax.IpParser;
import heartbeat4j.config.syntax.Netmasks;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Resource;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/** Warns about virtual IPs in haresources that cannot be added or would be unreachable. */
final class AddressWarnings {
  /** The kernel's limit for an address label. */
  private static final int LABEL_BYTES_MAX = 15;

  /** Text that was meant as an IPv4 address, such as 198.51.100/24. */
  private static final Pattern LIKE_ADDRESS =
      Pattern.compile("\\d\\w{0,3}([.,]\\w{0,6}){2,5}(/.*)?");

  private static final Pattern LIKE_ADDRESS_SCRIPT = Pattern.compile("(?i)ip(v6)?ad\\w*(:.*)?");

  private final HostFacts host;
  private final List<AddressFault> faults = new ArrayList<>();
  private final List<FloatingAddress> virtualIps = new ArrayList<>();
  private final List<FloatingAddress> ownableIps = new ArrayList<>();
  private final Map<InetAddress, FloatingAddress> firstOccurrences = new HashMap<>();

  /** Cached, because an interface lookup is slow on a host with many interfaces. */
  private final Map<String, Optional<String>> primaryNames = new HashMap<>();

  /** The first address of each interface; a short list. */
  private final List<HostAddress> networks;

  AddressWarnings(HostFacts host) {
    this.host = host;
    this.networks = host.addresses().stream().filter(HostAddress::first).toList();
  }

  /** The syntactically valid virtual IPs, in file order. */
  List<FloatingAddress> virtualIps() {
    return virtualIps;
  }

  List<AddressFault> faults() {
    return faults;
  }

  /** Checks the address, and this host's network too if its group may run here. */
  void check(Place place, Resource resource, AddressArgument argument, boolean mayRunHere) {
    String text = resource.text();
    if (text.contains(",")) {
      reportMalformed(place, text, "resources are separated by spaces, not by commas");
      return;
    }
    Optional<FloatingAddress> parsed =
        FloatingAddress.of(place, text, withPrimaryInterfaceName(argument));
    if (parsed.isEmpty()) {
      String cause =
          "%s is not an %s address"
              .formatted(ConfigText.quoted(argument.address()), argument.v6() ? "IPv6" : "IPv4");
      // An operator's own address script may resolve a host name.
      reportFault(place, text, cause, !IpParser.isHostName(argument.address()));
      return;
    }
    virtualIps.add(parsed.get());
    checkNetmask(parsed.get());
    checkIsHostAddress(parsed.get(), ConfigText.quoted(text));
    checkLabelAndBroadcast(place, argument, text);
    checkDuplicate(parsed.get());
    if (!mayRunHere) {
      return;
    }
    ownableIps.add(parsed.get());
    checkInterface(place, argument.interfaceName(), text);
    host.findAddressFilter(resource)
        .ifPresent(filter -> place.warn("%s: %s", ConfigText.quoted(text), filter));
  }

  /** Reports a missing script, which may be a mistyped address or address script. */
  void reportMissingScript(Place place, Resource resource, String finding, boolean mayRunHere) {
    String address = ConfigText.beforeAnyOf("/", resource.text());
    if (LIKE_ADDRESS.matcher(resource.script()).matches()) {
      reportMalformed(
          place, resource.text(), ConfigText.quoted(address) + " is not an IPv4 address");
      return;
    }
    if (!mayRunHere) {
      return;
    }
    if (IpParser.parseV6(address).isPresent()
        || LIKE_ADDRESS_SCRIPT.matcher(resource.script()).matches()) {
      warnAndRecordFault(place, resource, finding, false);
    } else {
      place.warn("%s", finding);
    }
  }

  /** Without a named interface, a route selects one. Another virtual IP may add that route. */
  void checkRoutes() {
    List<FloatingAddress> remote =
        ownableIps.stream()
            .filter(it -> it.argument().interfaceName().isEmpty())
            .filter(it -> networks.stream().noneMatch(own -> isInSubnet(own, it.address())))
            .toList();
    List<InetAddress> unrouted =
        host.unroutableAddresses(remote.stream().map(FloatingAddress::address).toList());
    for (FloatingAddress address : remote) {
      if (unrouted.contains(address.address())
          && virtualIps.stream().noneMatch(other -> providesRouteTo(other, address))) {
        reportUnusable(
            address.place(),
            address.text(),
            "no interface has a route to it now; correct it, or name the interface");
      }
    }
  }

  private static boolean providesRouteTo(FloatingAddress other, FloatingAddress to) {
    return !other.argument().interfaceName().isEmpty()
        && other.prefix().isPresent()
        && Netmasks.isSameNetwork(other.address(), to.address(), other.prefix().getAsInt());
  }

  private void reportMalformed(Place place, String resource, String cause) {
    reportFault(place, resource, cause, true);
  }

  private void reportUnusable(Place place, String resource, String cause) {
    reportFault(place, resource, cause, false);
  }

  private void reportFault(Place place, String resource, String cause, boolean malformed) {
    warnAndRecordFault(
        place, Resource.parse(resource), ConfigText.quoted(resource) + ": " + cause, malformed);
  }

  private void warnAndRecordFault(Place place, Resource resource, String text, boolean malformed) {
    place.warn("%s", text);
    var warning = new Problem(place.file(), place.line(), Severity.WARNING, text);
    faults.add(new AddressFault(resource, warning, malformed));
  }

  /** Replaces an alternative interface name by the primary one, which the kernel reports. */
  private AddressArgument withPrimaryInterfaceName(AddressArgument argument) {
    return primaryInterfaceName(argument.interfaceName())
        .map(argument::withInterface)
        .orElse(argument);
  }

  private Optional<String> primaryInterfaceName(String name) {
    return name.isEmpty()
        ? Optional.empty()
        : primaryNames.computeIfAbsent(
            name, n -> host.networkInterface(n).map(networkInterface -> networkInterface.name()));
  }

  private void checkNetmask(FloatingAddress address) {
    AddressArgument argument = address.argument();
    if (argument.mask().isEmpty() || address.prefix().isPresent()) {
      return;
    }
    boolean bits = Netmasks.parsePrefix(argument.mask()).isPresent();
    boolean dotted = IpParser.parseDecimal(argument.mask()).isPresent();
    String range = "1 to %d bits".formatted(argument.v6() ? 128 : 32);
    String cause =
        bits
            ? "a netmask has " + range
            : dotted
                ? "the netmask is not contiguous; write " + range + " instead"
                : "invalid netmask; write " + range;
    // The kernel accepts a netmask of zero bits.
    reportFault(address.place(), address.text(), cause, !argument.mask().matches("[0.]+"));
  }

  /** Warns about addresses at which no host can be reached. */
  private void checkIsHostAddress(FloatingAddress floating, String quotedResource) {
    InetAddress address = floating.address();
    Place place = floating.place();
    boolean leadingZeros =
        floating.isIpv4() && floating.argument().address().matches("(.*\\.)?0\\d.*");
    if (address.isLoopbackAddress()) {
      place.warn("%s: a loopback address is unreachable from other hosts", quotedResource);
    } else if (address.isMulticastAddress() || address.isAnyLocalAddress()) {
      reportUnusable(place, floating.text(), "no host can have the address " + floating);
    } else if (leadingZeros) {
      place.warn("%s: write %s, without leading zeros", quotedResource, floating);
    } else if (floating.isIpv4()) {
      checkNetworkOrBroadcast(floating, quotedResource);
    }
  }

  private void checkNetworkOrBroadcast(FloatingAddress floating, String quotedResource) {
    OptionalInt prefix = floating.prefix();
    if (prefix.isEmpty()) {
      prefix =
          networks.stream()
              .filter(own -> own.address() instanceof Inet4Address)
              .filter(own -> !floating.isOnOtherInterface(own.networkInterface()))
              .filter(own -> isInSubnet(own, floating.address()))
              .mapToInt(HostAddress::prefix)
              .max();
    }
    if (prefix.isEmpty() || prefix.getAsInt() > 30) {
      return;
    }
    for (boolean ones : new boolean[] {false, true}) {
      if (Netmasks.areHostBitsAll(floating.address(), prefix.getAsInt(), ones)) {
        floating
            .place()
            .warn(
                "%s: with a netmask of %d bits %s is the %s; no host can use it",
                quotedResource,
                prefix.getAsInt(),
                floating,
                ones ? "broadcast address" : "network address");
      }
    }
  }

  private static boolean isInSubnet(HostAddress own, InetAddress address) {
    return Netmasks.isSameNetwork(own.address(), address, own.prefix());
  }

  private void checkLabelAndBroadcast(Place place, AddressArgument argument, String text) {
    String name = argument.interfaceName();
    String label = name + ":" + argument.label();
    if (!argument.label().isEmpty() && label.length() > LABEL_BYTES_MAX) {
      reportUnusable(
          place,
          text,
          "the label %s has %d characters, but the kernel allows %d; shorten it"
              .formatted(ConfigText.quoted(label), label.length(), LABEL_BYTES_MAX));
    }
    String broadcast = argument.broadcast();
    if (!broadcast.matches("[+-]?") && IpParser.parseInetAton(broadcast).isEmpty()) {
      reportUnusable(place, text, ConfigText.quoted(broadcast) + " is not a broadcast address");
    }
  }

  private void checkInterface(Place place, String name, String text) {
    if (name.isEmpty() || primaryInterfaceName(name).isPresent()) {
      return;
    }
    List<String> known = networks.stream().map(HostAddress::networkInterface).distinct().toList();
    reportUnusable(
        place,
        text,
        "there is no interface %s now%s"
            .formatted(ConfigText.quoted(name), ConfigText.didYouMean(name, known)));
  }

  private void checkDuplicate(FloatingAddress address) {
    FloatingAddress earlier = firstOccurrences.putIfAbsent(address.address(), address);
    if (earlier == null) {
      return;
    }
    boolean sameLine = earlier.place().line() == address.place().line();
    address
        .place()
        .warn(
            "%s also appears in %s, as %s%s",
            address,
            sameLine ? "this line" : "line " + earlier.place().line(),
            ConfigText.quoted(earlier.text()),
            sameLine
                ? ""
                : ": both groups must run on the same node; list all services of a"
                    + " virtual IP in one line");
  }
}
