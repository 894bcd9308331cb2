package heartbeat4j.protocol.model.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupLabelsTest {
  private static final GroupLabels LABELS =
      new GroupLabels(new TreeMap<>(Map.of("10.0.0.1", "web", "disk::$1", "db")));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Group 10.0.0.1 is disabled            | Group web is disabled
          group 10.0.0.1: 10.0.0.1 was lost     | group web: 10.0.0.1 was lost
          (in group disk::$1).                  | (in group db).
          the groups a, 10.0.0.1 and disk::$1   | the groups a, web and db
          haresources has [10.0.0.1, disk::$2]  | haresources has [web, disk::$2]
          group 10.0.0.10 and group 10.0.0.1/24 | group 10.0.0.10 and group 10.0.0.1/24
          """)
  void onlyWholeNamesThatMeanAGroupAreReplaced(String text, String shown) {
    assertEquals(shown, LABELS.applyTo(text));
  }
}
