package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.HostFacts.FileKind;
import heartbeat4j.config.model.HostFacts.NetworkInterface;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.config.syntax.IpParser;
import heartbeat4j.protocol.model.NodeName;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.util.Map;
import java.util.Optional;

/** Parses one value of a medium directive that takes a list: bcast, serial, ping, ping6. */
final class ListMedia {
  private final ConfigDraft draft;

  ListMedia(ConfigDraft draft) {
    this.draft = draft;
  }

  void parseValue(Place place, Directive directive, String value) {
    switch (directive) {
      case BCAST -> parseBcast(place, value);
      case SERIAL -> parseSerial(place, value);
      case PING -> parsePing(place, value);
      case PING6 -> parsePing6(place, value);
      default -> throw new IllegalStateException("medium " + directive + " has no rule");
    }
  }

  private void parseBcast(Place place, String name) {
    int port = draft.portOfType.computeIfAbsent(Directive.BCAST, _ -> draft.udpport());
    if (InterfaceValidator.validate(draft, place, Directive.BCAST, name)) {
      draft.hostFacts.networkInterface(name).ifPresent(i -> warnIfNoBroadcastAddress(place, i));
      draft.addMedium(place, new MediumConfig.Bcast(name, port));
    }
  }

  private static void warnIfNoBroadcastAddress(Place place, NetworkInterface networkInterface) {
    if (!networkInterface.loopback()
        && networkInterface.v4().stream().allMatch(v4 -> v4.broadcast().isEmpty())) {
      place.warn(
          "interface %s has no broadcast address; add one (ip addr add ... brd +) or use"
              + " ucast",
          networkInterface.name());
    }
  }

  private void parseSerial(Place place, String device) {
    String quotedDevice = ConfigText.quoted(device);
    if (!device.startsWith("/")) {
      place.error("serial %s is not a full path; write /dev/...", quotedDevice);
      return;
    }
    FileKind kind = draft.hostFacts.fileKind(device);
    if (kind == FileKind.MISSING) {
      draft.missingLinkDevices.add(
          Map.entry(place, "serial %s does not exist now".formatted(quotedDevice)));
    } else if (kind != FileKind.TERMINAL) {
      place.error("serial %s is not a serial port", quotedDevice);
      return;
    }
    // As in Heartbeat, the first serial line fixes the speed of all.
    int baud =
        SerialChecks.baudInUse(draft).orElse(draft.scalars.number(Directive.BAUD).orElse(19200));
    draft.addMedium(place, new MediumConfig.Serial(device, baud));
  }

  private void parsePing(Place place, String host) {
    Optional<Inet4Address> address = IpParser.resolveV4(host, draft.hostFacts);
    if (address.isEmpty() && !acceptUnresolvedHostName(place, Directive.PING, host)) {
      place.error(
          "ping %s: unknown host%s",
          ConfigText.quoted(host), host.contains(":") ? "; use ping6 for IPv6 addresses" : "");
    } else if (tryAddPingNode(draft, place, host)) {
      draft.addMedium(place, new MediumConfig.Ping(host, address));
    }
  }

  /** Warns of a name that may resolve later; returns false if the text is not a name. */
  static boolean acceptUnresolvedHostName(Place place, Directive directive, String host) {
    if (!IpParser.isHostName(host)) {
      return false;
    }
    place.warn(
        "%s: host %s does not resolve now, and gets no packets until it does; write its"
            + " address, or add it to /etc/hosts",
        directive, ConfigText.quoted(host));
    return true;
  }

  private void parsePing6(Place place, String text) {
    Optional<Inet6Address> address = text.contains("%") ? Optional.empty() : IpParser.parseV6(text);
    if (address.isEmpty()) {
      place.error(
          "ping6 %s is not an IPv6 address; host names and zones are not supported",
          ConfigText.quoted(text));
    } else if (tryAddPingNode(draft, place, text)) {
      draft.addMedium(place, new MediumConfig.Ping6(text, address.get()));
    }
  }

  static boolean tryAddPingNode(ConfigDraft draft, Place place, String name) {
    if (!NodeName.isValid(name)) {
      place.error("%s is not a valid ping node name", ConfigText.quoted(name));
      return false;
    }
    draft.pingNodes.putIfAbsent(ConfigText.lowerCase(name), draft.nodes.size());
    return draft.countNodeAgainstLimit(place);
  }
}
