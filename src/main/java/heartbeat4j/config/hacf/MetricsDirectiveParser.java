package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.HostAddress;
import heartbeat4j.config.model.ListenAddress;
import heartbeat4j.config.model.PublicNames;
import heartbeat4j.config.syntax.IpParser;
import heartbeat4j.protocol.model.resource.Group;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and validates the {@code metrics} directive. */
public final class MetricsDirectiveParser {
  private static final Pattern FORM = Pattern.compile("(?:\\[(.+)]|([^:]+)):([^:]+)");

  private MetricsDirectiveParser() {}

  static void parse(ConfigDraft draft, Place place, String value) {
    draft.metrics = value.equals("off") ? Optional.empty() : parseAddress(place, value);
  }

  private static Optional<ListenAddress> parseAddress(Place place, String value) {
    Matcher matcher = FORM.matcher(value);
    String quoted = ConfigText.quoted(value);
    if (!matcher.matches()) {
      place.error(
          "metrics %s is not ADDRESS:PORT; write 127.0.0.1:9694, [::1]:9694 or off", quoted);
      return Optional.empty();
    }
    Optional<? extends InetAddress> address =
        matcher.group(1) == null
            ? IpParser.parseDecimal(matcher.group(2))
            : IpParser.parseV6(matcher.group(1));
    int port = matcher.group(3).matches("\\d{1,5}") ? Integer.parseInt(matcher.group(3)) : 0;
    if (address.isEmpty() || address.get().isMulticastAddress()) {
      place.error(
          "metrics %s needs an IP address of this host, without a name or zone; write"
              + " 127.0.0.1 or [::1], or 0.0.0.0 or [::] for all addresses",
          quoted);
    } else if (address.get().isLinkLocalAddress() && matcher.group(1) != null) {
      place.error("metrics %s: a link-local address is not supported; use [::]", quoted);
    } else if (port < 1 || port > ListenAddress.PORT_MAX) {
      place.error("metrics %s has no valid port; write a number from 1 to 65535", quoted);
    } else {
      return Optional.of(new ListenAddress(value, address.get(), port));
    }
    return Optional.empty();
  }

  /** Reports who can reach the listener, and groups whose public name is not stable. */
  public static void validate(ConfigDraft draft, List<Group> groups) {
    if (draft.metrics.isPresent()) {
      Place place = draft.placeOf(Directive.METRICS);
      checkListenAddress(place, draft.metrics.get(), draft.hostFacts.addresses());
      noteDuplicatePublicNames(place, groups);
    }
  }

  private static void checkListenAddress(
      Place place, ListenAddress listen, List<HostAddress> hostAddresses) {
    InetAddress address = listen.address();
    if (address.isLoopbackAddress()) {
      return;
    }
    place.note(
        "metrics %s is not a loopback address and has no authentication or TLS; restrict"
            + " TCP port %d with a firewall",
        listen, listen.port());
    boolean absent = hostAddresses.stream().noneMatch(it -> it.address().equals(address));
    if (absent && !hostAddresses.isEmpty() && !address.isAnyLocalAddress()) {
      place.warn(
          "metrics %s: this host does not have that address, so it cannot listen; write"
              + " an address of this node, or 0.0.0.0 or [::] for all addresses",
          listen);
    }
  }

  private static void noteDuplicatePublicNames(Place place, List<Group> groups) {
    Map<String, String> names = PublicNames.ofGroups(groups);
    groups.stream()
        .filter(it -> !names.get(it.name().text()).equals(PublicNames.preferredName(it)))
        .findFirst()
        .ifPresent(group ->
            place.note(
                "metrics: several groups would be named %s, so they are"
                    + " numbered in haresources order; before you"
                    + " remove or reorder them, check what uses %s",
                PublicNames.preferredName(group), "/owner/" + names.get(group.name().text())));
  }
}
