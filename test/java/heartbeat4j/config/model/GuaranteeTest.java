package heartbeat4j.config.model;

import static heartbeat4j.config.TestConfig.assertAccepted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.explain.Explanation;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The guarantee that {@code ha check} prints, and its warnings about storage and sharing. */
class GuaranteeTest {
  private static final String FENCED = "stonith_host * null x";
  private static final String SHARED = "primary 192.0.2.1 httpd;primary 192.0.2.2 httpd";

  @ParameterizedTest
  @CsvSource({
    "'', if they lose contact., 1",
    "node third;quorum off, if they lose contact., 1",
    "stonith_host primary null x, if they lose contact., 1",
    "stonith_host secondary null x, if they lose contact., 1",
    "tiebreaker ping 192.0.2.254, despite the tie-breaker., 1",
    "witness third, fails to stop it in time., 1",
    "witness third;watchdog /dev/watchdog, fails to stop it in time., 1",
    "witness w;watchdog /dev/watchdog;self_fence watchdog, With a working watchdog, 0",
    "stonith_host * null x, With fencing, 0",
    "stonith_host primary null x;stonith_host Secondary null x, With fencing, 0",
    "node third;quorum off;stonith_host * null x, With fencing, 0",
  })
  void storageIsAWarningWithoutFencingOrSelfFencing(String haCf, String words, int warnings) {
    ConfigResult result = check(haCf, "primary Filesystem::/dev/sdb1::/srv");

    String text = String.join("\n", Explanation.of(assertAccepted(result)));
    assertTrue(
        text.lines().anyMatch(it -> it.startsWith("guarantee: ") && it.contains(words)), text);
    assertEquals(warnings, warnings(result, "storage resource").size());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "drbddisk",
        "LVM::vg",
        "Raid1::conf::md0",
        "OCF::Filesystem::data",
        "OCF::heartbeat::LVM::vg"
      })
  void everyKindOfStorageIsRecognized(String resource) {
    assertEquals(1, warnings(check("", "primary httpd " + resource), "storage").size());
  }

  @Test
  void warningNamesTheNodeWithoutAFenceDevice() {
    ConfigResult result = check("stonith_host primary null x", "primary drbddisk");

    assertEquals(1, warnings(result, "(stonith_host) for secondary").size());
  }

  @Test
  void linesOfTwoNodesMayShareAServiceButNotADevice() {
    String lines =
        "primary Filesystem::/dev/sdb1::/a httpd;secondary Filesystem::/dev/sdb1::/b httpd";

    List<String> warnings = warnings(check(FENCED, lines), "line 1");

    assertEquals(1, warnings.size());
    assertTrue(warnings.getFirst().contains("active on both nodes"), warnings::toString);
  }

  @Test
  void sharedResourceIsReportedWhereGroupsShouldMoveAlone() {
    assertEquals(1, warnings(check("groups_move alone", SHARED), "shared with line 1").size());
    assertEquals(List.of(), warnings(check("", SHARED), ProductText.RESOURCE_SHARED.text()));
  }

  @Test
  void sharedResourceIsReportedWhereLinesListDifferentNodes() {
    ConfigResult result = check("node third", SHARED.replaceFirst(" ", ",third "));

    assertEquals(1, warnings(result, "lists other nodes").size());
  }

  private static ConfigResult check(String haCf, String lines) {
    return TestConfig.validate(
        TestConfig.HA_CF + haCf.replace(';', '\n') + "\n",
        TestConfig.AUTHKEYS,
        lines.replace(';', '\n') + "\n");
  }

  private static List<String> warnings(ConfigResult result, String part) {
    return TestConfig.warnings(result).stream().filter(it -> it.contains(part)).toList();
  }
}
