package heartbeat4j.config.haresources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeSurroundings;
import heartbeat4j.config.Judged;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** An address that cannot be added, or reaches nobody, is named before the night it is needed. */
class AddressLinesTest {
    private static final Path LINES = Path.of("test/config/address-lines.txt");

    private static List<String> warnings(String haresources) {
        FakeSurroundings host = FakeSurroundings.withAddresses();
        host.scripts.add("IPv6addr");
        ConfigResult checked = Judged.all(Judged.HA_CF, host, haresources);
        // Only what cannot work at all stops the daemon: the other groups are needed.
        assertEquals(List.of(), Judged.errors(checked));
        return Judged.warnings(checked);
    }

    @TestFactory
    Stream<DynamicTest> eachLineIsJudgedAsListed() throws IOException {
        List<String[]> rows =
                Files.readAllLines(LINES).stream()
                        .filter(line -> !line.startsWith("#"))
                        .map(line -> line.split(" +", 2))
                        .toList();
        assertTrue(rows.size() > 30, "lines are missing");
        return rows.stream()
                .map(row -> DynamicTest.dynamicTest(row[0], () -> judge(row[0], row[1])));
    }

    private static void judge(String resource, String expected) {
        List<String> warnings = warnings("primary " + resource + "\n");

        assertEquals(expected.equals("-") ? 0 : 1, warnings.size(), warnings.toString());
        warnings.forEach(warning -> assertTrue(warning.contains(expected), warning));
    }

    @Test
    void oneAddressInTwoLinesIsNamedHoweverItIsWritten() {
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
