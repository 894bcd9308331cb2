package heartbeat4j.control.status;

import heartbeat4j.core.status.Status;

import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Describes how long two nodes can hold the same virtual IP, given this host's address scripts: a
 * custom script may not support leases.
 */
final class DuplicateAddressRisk {
    private DuplicateAddressRisk() {}

    static List<StatusDocument.Overlap> of(
            List<Status.Overlap> overlaps, List<StatusDocument.Address> addresses) {
        String unleased =
                addresses.stream()
                        .filter(
                                address ->
                                        address.lease().isEmpty()
                                                && !address.interfaceName().isEmpty())
                        .map(StatusDocument.Address::address)
                        .collect(Collectors.joining(", "));
        return overlaps.stream()
                .map(StatusDocument::of)
                .map(
                        overlap ->
                                unleased.isEmpty()
                                        ? overlap
                                        : adjustForMissingLease(overlap, unleased))
                .toList();
    }

    private static StatusDocument.Overlap adjustForMissingLease(
            StatusDocument.Overlap overlap, String unleased) {
        boolean localFailure = overlap.when().startsWith("this node ");
        return localFailure && overlap.atMostMillis().isPresent()
                ? new StatusDocument.Overlap(
                        overlap.when(),
                        OptionalLong.empty(),
                        "the resource script of %s does not set a lease".formatted(unleased))
                : overlap;
    }
}
