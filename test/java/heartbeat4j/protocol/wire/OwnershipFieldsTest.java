package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnershipFieldsTest {
  private static FieldMap fields(String voteTimeout, String echoes, String groups) {
    List<Field> fields = new ArrayList<>();
    fields.add(Field.text("h4j_ready", "1"));
    fields.add(Field.text("h4j_quorate", "0"));
    fields.add(Field.text("h4j_patience", voteTimeout));
    fields.add(Field.text("h4j_echo", echoes));
    fields.add(Field.text("h4j_groups", groups));
    return new FieldMap(fields);
  }

  @Test
  void heartbeatWithoutTheFieldsHasNoOwnershipReport() {
    FieldMap map = new FieldMap(List.of(Field.text("st", "active")));

    assertEquals(Optional.empty(), OwnershipFields.read(map));
    assertEquals(Optional.empty(), map.firstError());
  }

  @Test
  void nodeNamesAreLowerCasedAndADashMeansNone() {
    FieldMap map = fields("bb8", "BOB 6b 1f", "web owning Alice - -");
    OwnershipReport report = OwnershipFields.read(map).orElseThrow();

    assertEquals(Optional.empty(), map.firstError());
    assertEquals(NodeName.of("bob"), report.echoes().getFirst().node());
    assertEquals(Optional.of(NodeName.of("alice")), report.entries().getFirst().vote());
    assertEquals(Optional.empty(), report.entries().getFirst().handover());
  }

  @ParameterizedTest
  @CsvSource({
    "0, bob 6b 1f, web owning bob - -",
    "bb8, bob 6b, web owning bob - -",
    "bb8, bob 6b xyz, web owning bob - -",
    "bb8, bob 6b 1f, web owning bob -",
    "bb8, bob 6b 1f, web reigning bob - -",
    "bb8, bob 6b 1f, web releasing bob carol m",
    "bb8, bob 6b 1f, web releasing b=b carol -",
    "bb8, bob 6b 11111111111111, web idle - - -"
  })
  void malformedFieldIsReported(String voteTimeout, String echoes, String groups) {
    FieldMap map = fields(voteTimeout, echoes, groups);

    assertEquals(Optional.empty(), OwnershipFields.read(map));
    assertTrue(map.firstError().orElseThrow().contains("h4j_"), map.firstError()::toString);
  }
}
