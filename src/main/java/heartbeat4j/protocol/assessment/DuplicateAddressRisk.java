package heartbeat4j.protocol.assessment;

import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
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
            .filter(address -> address.lease().isEmpty() && !address.interfaceName().isEmpty())
            .map(StatusDocument.Address::address)
            .collect(Collectors.joining(", "));
    return overlaps.stream().map(it -> toView(it, unleased)).toList();
  }

  private static StatusDocument.Overlap toView(Status.Overlap overlap, String unleased) {
    if (overlap.local() && overlap.atMost().isPresent() && !unleased.isEmpty()) {
      String reason = "the resource script of %s does not set a lease".formatted(unleased);
      return new StatusDocument.Overlap(overlap.failure(), OptionalLong.empty(), reason);
    }
    OptionalLong millis = overlap.atMost().stream().mapToLong(it -> it.toMillis()).findFirst();
    return new StatusDocument.Overlap(overlap.failure(), millis, overlap.reason());
  }
}
