package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Connectivity;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectivityFieldsTest {
  private static final NodeName ALICE = NodeName.of("alice");
  private static final NodeName BOB = NodeName.of("bob");

  @Test
  void connectivitySurvivesARoundTrip() {
    var disk =
        new OwnershipReport.Entry(
            new GroupName("disk"),
            OwnershipReport.Stance.RELEASING,
            Optional.empty(),
            Optional.empty());
    var written =
        new Connectivity(
            true,
            true,
            true,
            List.of(ALICE, BOB),
            List.of(new Connectivity.Holder(BOB, "*")),
            List.of(
                new Connectivity.Report(ALICE, new Generation(17), 300, "a-b_CD", List.of(disk)),
                new Connectivity.Report(BOB, new Generation(1), 2, "*", List.of())));
    List<Field> fields = new ArrayList<>();

    ConnectivityFields.write(written, fields);

    assertEquals(Optional.of(written), ConnectivityFields.read(new FieldMap(fields)));
  }

  @ParameterizedTest
  @CsvSource({
    "h4j_holders, alice",
    "h4j_relay, alice 1 2 sum",
    "h4j_relay, alice x 2 sum 0",
    "h4j_relay, alice 1 2 sum 2 disk owning",
    "h4j_relay, alice 1 2 sum fffffffffffff",
    "h4j_relay, alice 1 2 sum 1 disk mounted"
  })
  void malformedListsAreRejected(String name, String value) {
    FieldMap map = new FieldMap(List.of(Field.text("h4j_renew", "0"), Field.text(name, value)));

    assertEquals(Optional.empty(), ConnectivityFields.read(map));
  }
}
