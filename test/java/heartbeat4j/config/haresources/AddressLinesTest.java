package heartbeat4j.config.haresources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Tests that an address that cannot be added or reached is reported before a failover needs it. */
class AddressLinesTest {
  private static final Path LINES = Path.of("test/config/address-lines.txt");

  private static List<String> warnings(String haresources) {
    FakeHostFacts host = FakeHostFacts.withAddresses();
    host.scripts.add("IPv6addr");
    ConfigResult result = TestConfig.validate(TestConfig.HA_CF, host, haresources);
    // These problems are warnings: an error would keep the daemon from running the other
    // groups.
    assertEquals(List.of(), TestConfig.errors(result));
    return TestConfig.warnings(result);
  }

  @TestFactory
  Stream<DynamicTest> eachLineYieldsTheListedWarning() throws IOException {
    List<String[]> rows =
        Files.readAllLines(LINES).stream()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.split(" +", 2))
            .toList();
    assertTrue(rows.size() > 30, "lines are missing");
    return rows.stream()
        .map(row -> DynamicTest.dynamicTest(row[0], () -> assertWarning(row[0], row[1])));
  }

  private static void assertWarning(String resource, String expected) {
    List<String> warnings = warnings("primary " + resource + "\n");

    assertEquals(expected.equals("-") ? 0 : 1, warnings.size(), warnings.toString());
    warnings.forEach(warning -> assertTrue(warning.contains(expected), warning));
  }

  @Test
  void duplicateAddressIsReportedInAnyNotation() {
    String text =
        """
        primary 198.51.100.50/24/eth0
        secondary IPaddr2::198.51.100.50
        primary IPv6addr::fd00:cf:0:0:0:0:0:50/64
        secondary IPv6addr::FD00:00cf:0:0:0:0:0:0050
        primary httpd 198.51.100.51 198.51.100.51/24
        """;

    assertEquals(
        List.of(
            "haresources:2: warning: 198.51.100.50 also appears in line 1, as"
                + " \"198.51.100.50/24/eth0\": both groups must run on the same"
                + " node; list all services of a virtual IP in one line",
            "haresources:4: warning: FD00:00cf:0:0:0:0:0:0050 also appears in line"
                + " 3, as \"IPv6addr::fd00:cf:0:0:0:0:0:50/64\": both groups must"
                + " run on the same node; list all services of a virtual IP in one"
                + " line",
            "haresources:5: warning: 198.51.100.51 also appears in this line, as"
                + " \"198.51.100.51\""),
        warnings(text));
  }
}
