package heartbeat4j.tools.status;

import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.Address;
import heartbeat4j.protocol.model.status.StatusDocument.Lease;
import heartbeat4j.protocol.model.status.StatusDocument.Overlap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Formats the virtual IPs of a status as table rows. */
final class AddressTable {
  private AddressTable() {}

  static List<List<Cell>> addressRows(List<Address> addresses, GroupLabels labels) {
    List<List<Cell>> rows = new ArrayList<>();
    rows.add(
        Cell.row(
            "ADDRESS", "GROUP", "LEASE", "REFRESHED", "RESTORED", "INTERFACE", "STATE", "REASON"));
    for (Address address : addresses) {
      Optional<Lease> lease = address.lease();
      rows.add(
          Cell.row(
              address.address(),
              labels.displayName(address.group()),
              lease.map(AddressTable::formatLeaseLifetime).orElse("none"),
              lease.flatMap(Lease::refreshedMillis).map(StatusView::formatAgo).orElse("-"),
              lease.map(l -> l.lost() + "x").orElse("-"),
              address.interfaceName(),
              address.state(),
              address.reason()));
    }
    return rows;
  }

  private static String formatLeaseLifetime(Lease lease) {
    return lease.seconds().isPresent() ? lease.seconds().getAsInt() + " s" : "none";
  }

  static List<List<Cell>> duplicateAddressRiskRows(StatusDocument document) {
    List<List<Cell>> rows = new ArrayList<>();
    rows.add(Cell.row("FAILURE", "DUPLICATE ADDRESS FOR", "REASON"));
    for (Overlap overlap : document.overlaps()) {
      rows.add(
          Cell.row(overlap.when(), formatUpperBound(overlap.atMostMillis()), overlap.reason()));
    }
    return rows;
  }

  private static String formatUpperBound(OptionalLong millis) {
    return millis.isEmpty()
        ? "as long as it lasts"
        : "%d.%d s at most".formatted(millis.getAsLong() / 1000, millis.getAsLong() % 1000 / 100);
  }
}
