package heartbeat4j.config.haresources;

import heartbeat4j.config.syntax.IpParser;
import heartbeat4j.config.syntax.Netmasks;
import heartbeat4j.core.resource.AddressArgument;
import heartbeat4j.diagnostics.Problems.Place;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A syntactically valid virtual IP of haresources.
 *
 * @param place its line
 * @param text as written there
 * @param prefix where a sound mask is written
 */
record FloatingAddress(
        Place place,
        String text,
        AddressArgument argument,
        InetAddress address,
        OptionalInt prefix) {

    private static final int COLONS_OF_FULL_V6 = 7;

    /** Empty when it is no address at all; a mask that is none is left out. */
    static Optional<FloatingAddress> of(Place place, String text, AddressArgument argument) {
        Optional<? extends InetAddress> address =
                argument.v6()
                        ? IpParser.v6(whole(argument.address()))
                        : IpParser.decimal(argument.address());
        int bits = argument.v6() ? 128 : 32;
        OptionalInt prefix = Netmasks.prefix(argument.mask());
        OptionalInt sound = prefix.stream().filter(p -> 1 <= p && p <= bits).findFirst();
        return address.map(a -> new FloatingAddress(place, text, argument, a, sound));
    }

    /** "2001:db8::" has lost its end when nothing follows it. */
    private static String whole(String text) {
        long colons = text.chars().filter(c -> c == ':').count();
        return text.contains("::") || colons >= COLONS_OF_FULL_V6 ? text : text + "::";
    }

    boolean v4() {
        return address instanceof Inet4Address;
    }

    /** Whether its line names another interface than this one. */
    boolean isElsewhere(String networkInterface) {
        return !argument.interfaceName().isEmpty()
                && !argument.interfaceName().equals(networkInterface);
    }

    /** Of IPv6 as written: the JDK would show all zeros. */
    @Override
    public String toString() {
        return v4() ? address.getHostAddress() : argument.address();
    }
}
