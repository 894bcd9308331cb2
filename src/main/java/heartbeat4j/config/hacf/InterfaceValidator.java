package heartbeat4j.config.hacf;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostFacts.NetworkInterface;
import heartbeat4j.diagnostics.Problems.Place;

import java.util.Optional;

/** Validates the interface that a medium directive names. */
final class InterfaceValidator {
    /** Of a second name; the main one has 15 at most. */
    private static final int LENGTH_MAX = 127;

    private InterfaceValidator() {}

    /**
     * False, with an error, when the medium could never work. An interface that is not there is
     * only warned of, and so is one without an address: at boot, or on a machine with pluggable
     * cards, it may come later.
     */
    static boolean fits(ConfigDraft draft, Place place, String medium, String name) {
        if (!canBe(place, medium, name)) {
            return false;
        }
        String shown = ConfigText.quoted(name);
        Optional<NetworkInterface> there = draft.surroundings.networkInterface(name);
        if (there.isEmpty()) {
            place.warn(
                    "%s: there is no interface %s now; the link works as soon as it appears",
                    medium, shown);
            return true;
        }
        warnOfMissingAddress(place, medium, there.get());
        return true;
    }

    /** False, with an error, when no interface can have that name. */
    static boolean canBe(Place place, String directive, String name) {
        String shown = ConfigText.quoted(name);
        if (name.endsWith(",")) {
            place.error("%s: write the interface %s without the comma", directive, shown);
        } else if (name.contains(":")) {
            place.error(
                    "%s: %s is an address label, not an interface; write %s",
                    directive, shown, ConfigText.quoted(ConfigText.untilFirst(":", name)));
        } else if (name.isEmpty() || name.length() > LENGTH_MAX || name.contains("/")) {
            place.error("%s: %s cannot be the name of an interface", directive, shown);
        } else {
            return true;
        }
        return false;
    }

    /** These work as soon as the interface has got its address. */
    private static void warnOfMissingAddress(Place place, String medium, NetworkInterface there) {
        boolean v6 = medium.endsWith("6");
        if (v6 ? there.v6().isEmpty() : there.v4().isEmpty()) {
            place.warn(
                    "%s: interface %s has no %s address now; the link works as soon as it has one",
                    medium, there.name(), v6 ? "IPv6" : "IPv4");
        }
    }
}
