package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.HostFacts.NetworkInterface;
import java.util.Map;
import java.util.Optional;

/** Validates the interface that a medium directive names. */
final class InterfaceValidator {
  /** The limit of an alternative name; a primary name has at most 15 characters. */
  private static final int LENGTH_MAX = 127;

  private InterfaceValidator() {}

  /**
   * Reports an error and returns false if the medium can never work. A missing interface or address
   * is only a warning, because it may appear later in the boot or by hotplug.
   */
  static boolean validate(ConfigDraft draft, Place place, Directive medium, String name) {
    if (!validateName(place, medium, name)) {
      return false;
    }
    String quotedName = ConfigText.quoted(name);
    Optional<NetworkInterface> networkInterface = draft.hostFacts.networkInterface(name);
    if (networkInterface.isEmpty()) {
      draft.missingLinkDevices.add(
          Map.entry(place, "%s: there is no interface %s now".formatted(medium, quotedName)));
      return true;
    }
    warnOfMissingAddress(place, medium, networkInterface.get());
    return true;
  }

  /** Reports an error and returns false if the name is not a valid interface name. */
  static boolean validateName(Place place, Directive directive, String name) {
    String quotedName = ConfigText.quoted(name);
    if (name.endsWith(",")) {
      place.error("%s: write the interface %s without the comma", directive, quotedName);
    } else if (name.contains(":")) {
      place.error(
          "%s: %s is an address label, not an interface; write %s",
          directive, quotedName, ConfigText.quoted(ConfigText.beforeAnyOf(":", name)));
    } else if (name.isEmpty() || name.length() > LENGTH_MAX || name.contains("/")) {
      place.error("%s: %s is not a valid interface name", directive, quotedName);
    } else {
      return true;
    }
    return false;
  }

  /** Only a warning: the link works as soon as the interface has an address. */
  private static void warnOfMissingAddress(
      Place place, Directive medium, NetworkInterface networkInterface) {
    boolean v6 = medium == Directive.UCAST6 || medium == Directive.MCAST6;
    if (v6 ? networkInterface.v6().isEmpty() : networkInterface.v4().isEmpty()) {
      place.warn(
          "%s: interface %s has no %s address now; the link works as soon as it has one",
          medium, networkInterface.name(), v6 ? "IPv6" : "IPv4");
    }
  }
}
