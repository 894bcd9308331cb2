package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.resource.GroupName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthFieldsTest {
  private static final HealthPenalty POINTS =
      new HealthPenalty(
          30,
          new TreeMap<>(
              Map.of(
                  new GroupName("web"), HealthPenalty.UNHEALTHY, new GroupName("192.0.2.10"), 50)));

  @Test
  void healthyReportWritesNoFields() {
    List<Field> fields = new ArrayList<>();
    HealthFields.write(HealthReport.HEALTHY, fields);

    assertEquals(List.of(), fields);
    assertEquals(HealthReport.HEALTHY, HealthFields.read(new FieldMap(fields)));
  }

  @Test
  void reportSurvivesARoundTrip() {
    List<Field> fields = new ArrayList<>();
    HealthReport report =
        new HealthReport(3, Holdings.FOREIGN, Optional.of(Duration.ofMillis(8000)), POINTS, true);
    HealthFields.write(report, fields);
    FieldMap map = new FieldMap(fields);

    assertEquals("30 192.0.2.10 50 web unfit", map.requiredText("h4j_points"));
    assertEquals(report, HealthFields.read(map));
    assertEquals(Optional.empty(), map.firstError());
  }

  @Test
  void barredGroupIsUnfitForEarlierReleases() {
    HealthPenalty penalty =
        new HealthPenalty(
            30,
            new TreeMap<>(
                Map.of(
                    new GroupName("db"),
                    HealthPenalty.BARRED,
                    new GroupName("web"),
                    HealthPenalty.UNHEALTHY)));
    HealthReport report = new HealthReport(0, Holdings.NONE, Optional.empty(), penalty, false);
    List<Field> fields = new ArrayList<>();
    HealthFields.write(report, fields);
    FieldMap map = new FieldMap(fields);

    assertEquals("30 db unfit web unfit", map.requiredText("h4j_points"));
    assertEquals("010", map.requiredText("h4j_barred"));
    assertEquals(report, HealthFields.read(map));
  }

  @ParameterizedTest
  @CsvSource({"1", "011", "0x", "11"})
  void barredFlagsMustMatchThePenalties(String flags) {
    FieldMap map =
        new FieldMap(
            List.of(Field.text("h4j_points", "0 web unfit"), Field.text("h4j_barred", flags)));

    HealthFields.read(map);

    assertTrue(map.firstError().isPresent());
  }

  @ParameterizedTest
  @CsvSource({
    "h4j_health, 5",
    "h4j_health, x",
    "h4j_stops, 0",
    "h4j_stops, 7fffffffffffffff",
    "h4j_points, x",
    "h4j_points, -1",
    "h4j_points, 1000000",
    "h4j_points, 99999999999",
    "h4j_points, 0 web",
    "h4j_points, 0 web 3 web 4",
    "h4j_points, 0  3"
  })
  void malformedFieldIsReported(String name, String value) {
    FieldMap map = new FieldMap(List.of(Field.text(name, value)));

    HealthFields.read(map);

    assertTrue(map.firstError().orElseThrow().contains("h4j_"), map.firstError()::toString);
  }
}
