package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.config.syntax.IpParser;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.config.syntax.ValueParser.Int;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Parses the medium directives that take the whole line as their arguments. */
final class LineMedia {
  /** With more hops a packet would leave the site; Heartbeat has the same limit. */
  private static final int HOPS_MAX = 4;

  private final ConfigDraft draft;

  LineMedia(ConfigDraft draft) {
    this.draft = draft;
  }

  void parseDirective(Place place, Directive directive, List<String> arguments) {
    if (arguments.isEmpty()) {
      place.error("%s needs %s", directive, directive.grammar());
      return;
    }
    switch (directive) {
      case UCAST -> parseUcast(place, arguments);
      case UCAST6 -> parseUcast6(place, arguments);
      case MCAST -> parseMcast(place, arguments);
      case MCAST6 -> parseMcast6(place, arguments);
      case PING_GROUP -> parsePingGroup(place, arguments);
      default -> throw new IllegalStateException("medium " + directive + " has no rule");
    }
  }

  private int getOrAssignPort(Directive type) {
    return draft.portOfType.computeIfAbsent(type, _ -> draft.udpport());
  }

  private void parseUcast(Place place, List<String> arguments) {
    int port = getOrAssignPort(Directive.UCAST);
    String device = arguments.getFirst();
    if (arguments.size() < 2) {
      place.error(
          "ucast needs INTERFACE PEER%s",
          IpParser.parseDottedQuad(device).isPresent()
              ? "; write for example \"ucast eth0 " + device + "\""
              : "; add the address of the other node");
      return;
    }
    Optional<Inet4Address> peer = IpParser.resolveV4(arguments.get(1), draft.hostFacts);
    if (peer.isEmpty()
        && !ListMedia.acceptUnresolvedHostName(place, Directive.UCAST, arguments.get(1))) {
      place.error(
          "ucast %s: unknown host %s; write its address, or add it to /etc/hosts",
          ConfigText.quoted(device), ConfigText.quoted(arguments.get(1)));
      return;
    }
    peer.ifPresent(address -> warnOfShortAddress(place, arguments.get(1), address));
    if (arguments.size() > 2) {
      place.warn("ucast: only one peer per line; further arguments are ignored");
    }
    if (InterfaceValidator.validate(draft, place, Directive.UCAST, device)) {
      draft.addMedium(place, new MediumConfig.Ucast(device, arguments.get(1), peer, port));
    }
  }

  private static void warnOfShortAddress(Place place, String text, Inet4Address address) {
    if (Character.isDigit(text.charAt(0))
        && IpParser.parseInetAton(text).isPresent()
        && !text.equals(address.getHostAddress())) {
      place.warn("%s means %s", ConfigText.quoted(text), address.getHostAddress());
    }
  }

  private void parseUcast6(Place place, List<String> arguments) {
    int port = getOrAssignPort(Directive.UCAST6);
    String device = arguments.getFirst();
    if (arguments.size() < 2) {
      place.error("ucast6 needs INTERFACE ADDRESS; add the address of the other node");
      return;
    }
    Optional<Inet6Address> address = parseZonedAddress(place, device, arguments.get(1));
    if (address.isEmpty()) {
      place.error(
          "ucast6 %s is not the IPv6 address of a host", ConfigText.quoted(arguments.get(1)));
    } else if (address.get().isAnyLocalAddress()
        || address.get().isLoopbackAddress()
        || address.get().isMulticastAddress()) {
      place.error(
          "ucast6 %s is not the address of another host", ConfigText.quoted(arguments.get(1)));
    } else if (InterfaceValidator.validate(draft, place, Directive.UCAST6, device)) {
      draft.addMedium(place, new MediumConfig.Ucast6(device, address.get(), port));
    }
  }

  /** A zone, as in fe80::1%eth0, must be that of the line's own interface. */
  private static Optional<Inet6Address> parseZonedAddress(Place place, String device, String text) {
    int percent = text.indexOf('%');
    if (percent < 0) {
      return IpParser.parseV6(text);
    }
    if (!text.substring(percent + 1).equals(device)) {
      place.error(
          "ucast6: address %s has a zone other than %s",
          ConfigText.quoted(text), ConfigText.quoted(device));
    }
    return IpParser.parseV6(text.substring(0, percent));
  }

  private void parseMcast(Place place, List<String> arguments) {
    if (!validateArgumentCount(place, Directive.MCAST, arguments)) {
      return;
    }
    String device = arguments.getFirst();
    Optional<Inet4Address> group =
        IpParser.parseDottedQuad(arguments.get(1)).filter(Inet4Address::isMulticastAddress);
    Optional<Integer> port =
        parseNumberTruncatedToBits(place, "mcast port", arguments.get(2), 16, 1, 65535);
    Optional<Integer> ttl =
        parseNumberTruncatedToBits(place, "mcast ttl", arguments.get(3), 8, 0, HOPS_MAX);
    Optional<Integer> loop =
        parseNumberTruncatedToBits(place, "mcast loop", arguments.get(4), 8, 0, 1);
    if (group.isEmpty()) {
      place.error(
          "mcast group %s is not an address from 224.0.0.0 to 239.255.255.255",
          ConfigText.quoted(arguments.get(1)));
    }
    boolean valid = group.isPresent() && port.isPresent() && ttl.isPresent() && loop.isPresent();
    if (InterfaceValidator.validate(draft, place, Directive.MCAST, device) && valid) {
      draft.addMedium(
          place,
          new MediumConfig.Mcast(device, group.get(), port.get(), ttl.get(), loop.get() == 1));
    }
  }

  private static boolean validateArgumentCount(
      Place place, Directive directive, List<String> arguments) {
    String grammar = directive.grammar();
    int expected = ConfigText.splitWords(grammar).size();
    if (arguments.size() < expected) {
      place.error(
          "%s needs %s; %s is missing",
          directive, grammar, ConfigText.splitWords(grammar).get(arguments.size()));
    } else if (arguments.size() > expected) {
      place.warn("%s: arguments after the first %d are ignored", directive, expected);
    }
    return arguments.size() >= expected;
  }

  /** Truncates a number to {@code bits} as C does; an error if the result is out of range. */
  private static Optional<Integer> parseNumberTruncatedToBits(
      Place place, String label, String text, int bits, int min, int max) {
    Int number = ValueParser.parseInt(text);
    int value = number.value() & ((1 << bits) - 1);
    if (value < min || value > max) {
      place.error("%s %s is not from %d to %d", label, ConfigText.quoted(text), min, max);
      return Optional.empty();
    }
    if (!number.isPlainNumber() || value != number.value()) {
      place.warn("%s %s is read as %d", label, ConfigText.quoted(text), value);
    }
    return Optional.of(value);
  }

  private void parseMcast6(Place place, List<String> arguments) {
    if (!validateArgumentCount(place, Directive.MCAST6, arguments)) {
      return;
    }
    String device = arguments.getFirst();
    Optional<Inet6Address> group =
        IpParser.parseV6(arguments.get(1)).filter(LineMedia::isValidMulticastGroup);
    Optional<Integer> port = parsePort(place, arguments.get(2));
    Optional<Integer> hops =
        parseNumberTruncatedToBits(place, "mcast6 hops", arguments.get(3), 8, 0, HOPS_MAX);
    Optional<Integer> loop =
        parseNumberTruncatedToBits(place, "mcast6 loop", arguments.get(4), 8, 0, 1);
    if (group.isEmpty()) {
      place.error(
          "mcast6 group %s is not a multicast address of link, site or organization, such"
              + " as ff12::1:2:3:4",
          ConfigText.quoted(arguments.get(1)));
    }
    boolean valid = group.isPresent() && port.isPresent() && hops.isPresent() && loop.isPresent();
    if (InterfaceValidator.validate(draft, place, Directive.MCAST6, device) && valid) {
      draft.addMedium(
          place,
          new MediumConfig.Mcast6(device, group.get(), port.get(), hops.get(), loop.get() == 1));
    }
  }

  /** Requires scope 2, 4, 5 or 8, no flag other than "transient", and a non-zero group ID. */
  private static boolean isValidMulticastGroup(Inet6Address address) {
    byte[] bytes = address.getAddress();
    int flags = (bytes[1] & 0xf0) >> 4;
    int scope = bytes[1] & 0x0f;
    boolean hasGroupId = false;
    for (int i = 2; i < bytes.length; i++) {
      hasGroupId |= bytes[i] != 0;
    }
    return address.isMulticastAddress()
        && flags <= 1
        && List.of(2, 4, 5, 8).contains(scope)
        && hasGroupId;
  }

  private Optional<Integer> parsePort(Place place, String text) {
    if (text.matches("[0-9]+")) {
      return parseNumberTruncatedToBits(place, "mcast6 port", text, 16, 1, 65535);
    }
    OptionalInt port = draft.hostFacts.servicePort(text);
    if (port.isEmpty()) {
      place.error("mcast6 port %s is neither a number nor a service", ConfigText.quoted(text));
      return Optional.empty();
    }
    return Optional.of(port.getAsInt());
  }

  private void parsePingGroup(Place place, List<String> arguments) {
    if (arguments.size() < 2) {
      place.error("ping_group needs NAME HOST ...; add the hosts of the group");
      return;
    }
    List<String> hosts = arguments.subList(1, arguments.size());
    for (String host : hosts) {
      if (IpParser.resolveV4(host, draft.hostFacts).isEmpty()) {
        place.warn(
            "ping_group %s: unknown host %s %s",
            ConfigText.quoted(arguments.getFirst()),
            ConfigText.quoted(host),
            host.contains(",")
                ? "will never reply; separate the hosts with spaces"
                : "is looked up again while heartbeat runs");
      }
    }
    if (ListMedia.tryAddPingNode(draft, place, arguments.getFirst())) {
      draft.addMedium(place, new MediumConfig.PingGroup(arguments.getFirst(), hosts));
    }
  }
}
