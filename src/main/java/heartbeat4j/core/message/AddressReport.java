package heartbeat4j.core.message;

import java.util.OptionalInt;

/**
 * What a heartbeat reports about the sender's handling of virtual IPs.
 *
 * @param lease so many seconds its own live without a refresh; empty where they stay
 * @param asks it takes an address only when nobody answers for it any more, or when the lease of
 *     its last owner is over for certain
 */
public record AddressReport(OptionalInt lease, boolean asks) {
    /** Of a node that says nothing. */
    public static final AddressReport NONE = new AddressReport(OptionalInt.empty(), false);
}
