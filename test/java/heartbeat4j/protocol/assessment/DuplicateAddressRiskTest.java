package heartbeat4j.protocol.assessment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.VipStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class DuplicateAddressRiskTest {
  private static final Status.Overlap LOCAL_HANG =
      new Status.Overlap(
              "this node stands still or its daemon dies",
              Optional.of(Duration.ZERO),
              "its addresses are gone in time")
          .asLocal();
  private static final Status.Overlap PEER_HANG =
      new Status.Overlap("bob stands still", Optional.of(Duration.ZERO), "the same");

  private static StatusDocument.Address address(String text, Optional<StatusDocument.Lease> lease) {
    return new StatusDocument.Address(
        text, text, "eth0", OpenEnum.of(VipStatus.ANNOUNCED), "", false, lease);
  }

  private static List<StatusDocument.Overlap> risks(StatusDocument.Address... addresses) {
    return DuplicateAddressRisk.of(List.of(LOCAL_HANG, PEER_HANG), List.of(addresses));
  }

  @Test
  void addressWithoutALeaseHasAnUnboundedOverlap() {
    StatusDocument.Address leased =
        address(
            "192.0.2.1",
            Optional.of(new StatusDocument.Lease(OptionalInt.of(6), Optional.of(1L), 0)));
    StatusDocument.Address unleased = address("192.0.2.2", Optional.empty());

    assertEquals(OptionalLong.of(0), risks(leased).getFirst().atMostMillis());
    assertEquals(
        new StatusDocument.Overlap(
            LOCAL_HANG.failure(),
            OptionalLong.empty(),
            "the resource script of 192.0.2.2 does not set a lease"),
        risks(leased, unleased).getFirst());
    assertEquals(OptionalLong.of(0), risks(unleased).getLast().atMostMillis());
  }
}
