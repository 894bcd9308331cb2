package heartbeat4j.protocol.resources.address;

import heartbeat4j.protocol.model.Moment;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * One address as {@code ha status} shows it.
 *
 * @param managed it is held or being added, by a script that supports leases
 * @param losses how often it disappeared without a stop
 * @param renewalError why the kernel does not renew it
 * @param skipped why its group runs without it
 */
public record AddressStatus(
    boolean managed,
    OptionalInt leaseSeconds,
    Optional<Moment> renewedAt,
    long losses,
    Optional<String> renewalError,
    Optional<String> skipped) {}
