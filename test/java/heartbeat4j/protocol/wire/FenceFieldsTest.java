package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.FencingState;
import heartbeat4j.protocol.model.message.FencingState.Silent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FenceFieldsTest {
  private static FieldMap field(String text) {
    return new FieldMap(List.of(Field.text("h4j_fence", text)));
  }

  @Test
  void fencingStateSurvivesARoundTrip() {
    FencingState state =
        new FencingState(
            true,
            true,
            List.of(
                new Silent(NodeName.of("bob"), new Generation(0x5f), true),
                new Silent(NodeName.of("carol"), Generation.UNKNOWN, false)));
    List<Field> fields = new ArrayList<>();

    FenceFields.write(state, fields);

    assertEquals(List.of(Field.text("h4j_fence", "1 1 bob 5f off carol 0 wanted")), fields);
    assertEquals(state, FenceFields.read(new FieldMap(fields)));
  }

  @Test
  void emptyFencingStateWritesNoField() {
    List<Field> fields = new ArrayList<>();

    FenceFields.write(FencingState.NONE, fields);

    assertEquals(List.of(), fields);
    assertEquals(FencingState.NONE, FenceFields.read(new FieldMap(fields)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1",
        "1 2",
        "1 0 bob",
        "1 0 bob 5f",
        "1 0 bob 5f gone",
        "1 0 bob xyz off",
        "1 0 b=b 5f off",
        "1 0 bob 1111111111111111 off"
      })
  void malformedFieldIsReported(String text) {
    FieldMap map = field(text);

    assertEquals(FencingState.NONE, FenceFields.read(map));
    assertTrue(map.firstError().orElse("").contains("h4j_fence"), map.firstError().toString());
  }

  @Test
  void requestToBeFencedIsReadWithoutPeerEntries() {
    FieldMap map = field("0 1");

    assertEquals(new FencingState(false, true, List.of()), FenceFields.read(map));
    assertEquals(Optional.empty(), map.firstError());
  }
}
