package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.ChangeReport;
import heartbeat4j.protocol.model.message.ChangeSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the heartbeat fields about applied changes. */
class ChangeFieldsTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reportIsReadAsItWasWritten(boolean emptyLists) {
    TreeSet<String> list = new TreeSet<>(emptyLists ? List.of() : List.of("a-_0", "b"));
    TreeMap<String, String> files =
        new TreeMap<>(emptyLists ? Map.of() : Map.of("f", "1", "g", "2"));
    ChangeReport report =
        new ChangeReport(
            "id",
            Optional.of(new ChangeSummary("id", list, "lines", "settings", list, files)),
            Optional.of(new ChangeReport.Outdated(NodeName.of("bob"), list)));
    List<Field> fields = new ArrayList<>();

    ChangeFields.write(report, fields);

    assertEquals(Optional.of(report), ChangeFields.read(new FieldMap(fields)));
  }

  @Test
  void unreadableFieldsDoNotRejectTheHeartbeat() {
    FieldMap map =
        new FieldMap(
            List.of(
                Field.text("h4j_applied", "id"),
                Field.text("h4j_summary", "id . lines settings . file"),
                Field.text("h4j_outdated", "")));

    assertEquals(
        Optional.of(new ChangeReport("id", Optional.empty(), Optional.empty())),
        ChangeFields.read(map));
    assertEquals(Optional.empty(), map.firstError());
  }
}
