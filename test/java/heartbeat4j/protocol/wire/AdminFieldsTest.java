package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.SettingHistory;
import heartbeat4j.protocol.model.message.AdminReport;
import heartbeat4j.protocol.model.status.Status.GroupState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AdminFieldsTest {
  private static final String ROW = "maintenance * on 1800000001 alice root 1800000000 7200000";
  private static final AdminReport REPORT =
      new AdminReport(
          "Zk3x0P",
          Optional.of("Yk3x0P"),
          List.of(
              AdminSetting.parse(ROW).orElseThrow(),
              AdminSetting.parse("disabled web:: off 7 bob carol 5 -")
                  .orElseThrow()
                  .withResources(List.of("eeeeee", "ff-ff_"))),
          SettingHistory.parse("5 alice 1800000001 bob 7").orElseThrow(),
          List.of("aaaaaa"),
          List.of("bbbbbb", "cc-cc_"),
          List.of(NodeName.of("bob"), NodeName.of("carol")),
          new TreeMap<>(Map.of("dddddd", GroupState.STARTING)));

  private static List<Field> written() {
    List<Field> fields = new ArrayList<>();
    AdminFields.write(REPORT, fields);
    return fields;
  }

  @Test
  void reportSurvivesARoundTrip() {
    assertEquals(Optional.of(REPORT), AdminFields.read(new FieldMap(written())));
  }

  @Test
  void settingOfAnUnknownKindIsSkipped() {
    FieldMap map =
        new FieldMap(
            List.of(
                Field.text("h4j_admin", "Zk3x0P"),
                Field.text("h4j_settings", "drained bob on 1 bob root 1 - " + ROW)));

    assertEquals(REPORT.settings().subList(0, 1), AdminFields.read(map).orElseThrow().settings());
  }

  @Test
  void reportOfAnOlderReleaseIsReadWithoutDetailsOrHistory() {
    List<Field> fields =
        List.of(Field.text("h4j_admin", "Zk3x0P"), Field.text("h4j_settings", ROW));

    AdminReport read = AdminFields.read(new FieldMap(fields)).orElseThrow();

    assertEquals(REPORT.settings().subList(0, 1), read.settings());
    assertEquals(Optional.empty(), read.detailsDigest());
    assertEquals(SettingHistory.NONE, read.history());
  }

  @Test
  void corruptedFieldsNeverYieldExtraSettings() {
    Random random = new Random(1);
    for (int i = 0; i < 2000; i++) {
      List<Field> fields = written();
      int at = random.nextInt(fields.size());
      StringBuilder text = new StringBuilder(((Field.Text) fields.get(at).value()).text());
      text.setCharAt(random.nextInt(text.length()), " -9\n*x\u00e9".charAt(random.nextInt(7)));
      fields.set(at, Field.text(fields.get(at).name(), text.toString()));

      AdminReport read = AdminFields.read(new FieldMap(fields)).orElseThrow();

      assertFalse(read.settings().size() > REPORT.settings().size(), text::toString);
    }
  }
}
