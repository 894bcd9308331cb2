package heartbeat4j.protocol.resources.address;

import java.time.Duration;
import java.util.Optional;

/**
 * The directives of ha.cf that govern acquiring an address.
 *
 * @param probe the duration of a conflict probe; empty for {@code address_probe off}
 * @param takeOnConflict {@code address_conflict take}
 * @param anyFamily {@code dual_stack any}
 */
public record AddressPolicy(Optional<Duration> probe, boolean takeOnConflict, boolean anyFamily) {}
