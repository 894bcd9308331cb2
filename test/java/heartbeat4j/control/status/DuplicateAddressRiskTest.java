package heartbeat4j.control.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.core.status.Status;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

class DuplicateAddressRiskTest {
    private static final Status.Overlap OURS =
            new Status.Overlap(
                    "this node stands still or its daemon dies",
                    Optional.of(Duration.ZERO),
                    "its addresses are gone in time");
    private static final Status.Overlap THEIRS =
            new Status.Overlap("bob stands still", Optional.of(Duration.ZERO), "the same");

    private static StatusDocument.Address address(
            String text, Optional<StatusDocument.Lease> lease) {
        return new StatusDocument.Address(
                text, text, "eth0", OpenEnum.of(VipStatus.ANNOUNCED), "", false, lease);
    }

    private static List<StatusDocument.Overlap> told(StatusDocument.Address... addresses) {
        return DuplicateAddressRisk.of(List.of(OURS, THEIRS), List.of(addresses));
    }

    @Test
    void anAddressWithoutALeaseStaysForAsLongAsTheDaemonIsAway() {
        StatusDocument.Address leased =
                address(
                        "192.0.2.1",
                        Optional.of(
                                new StatusDocument.Lease(OptionalInt.of(6), Optional.of(1L), 0)));
        StatusDocument.Address unleased = address("192.0.2.2", Optional.empty());

        assertEquals(OptionalLong.of(0), told(leased).getFirst().atMostMillis());
        assertEquals(
                new StatusDocument.Overlap(
                        OURS.when(),
                        OptionalLong.empty(),
                        "the resource script of 192.0.2.2 does not set a lease"),
                told(leased, unleased).getFirst());
        assertEquals(OptionalLong.of(0), told(unleased).getLast().atMostMillis());
    }
}
