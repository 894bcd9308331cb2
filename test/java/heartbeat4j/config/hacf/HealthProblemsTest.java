package heartbeat4j.config.hacf;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeSurroundings;
import heartbeat4j.config.Judged;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.diagnostics.Problem;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What people type wrongly about health, and the whole sentence that they read. */
class HealthProblemsTest {
    private static final String OURS = "Heartbeat 3 does not support ";

    private static final Path CASES = Path.of("test/config/health.txt");

    @TestFactory
    Stream<DynamicTest> eachMistakeIsExplainedInOneSentence() throws IOException {
        List<DynamicTest> tests = new ArrayList<>();
        List<String> lines =
                Files.readAllLines(CASES).stream().filter(line -> !line.startsWith("#")).toList();
        for (int i = 0; i < lines.size(); i += 2) {
            String line = lines.get(i);
            String sentence = lines.get(i + 1).strip();
            tests.add(
                    DynamicTest.dynamicTest(
                            line, () -> assertEquals(List.of(sentence), said(line))));
        }
        return tests.stream();
    }

    private static List<String> said(String line) {
        byte[] bytes = line.replace("\\n", "\n").getBytes(StandardCharsets.UTF_8);
        return Judged.haCfWith(ConfigFiles.text(bytes) + "\n").problems().stream()
                .filter(problem -> !problem.text().startsWith(OURS))
                .map(Problem::toString)
                .map(text -> text.replaceFirst("ha.cf:\\d+: ", ""))
                .toList();
    }

    @Test
    void aScriptMustKnowStatusToBeMonitored() {
        String haresources = "primary Delay::1 httpd::gr\u00c3\u00bcn\n";

        ConfigResult checked =
                Judged.all(
                        Judged.HA_CF + "monitor Delay::1\n", new FakeSurroundings(), haresources);

        assertEquals(
                List.of(
                        "ha.cf:7: monitor Delay::1: \"httpd::gr\u00fcn\" cannot be monitored: it"
                                + " contains non-ASCII characters"),
                Judged.errors(checked));
        assertEquals(
                List.of(
                        "ha.cf:7: warning: monitor Delay::1: the script \"Delay\" has no"
                                + " \"status\" action; add one that exits with 0 only while the"
                                + " service runs"),
                Judged.warnings(checked));
    }

    @Test
    void charactersOfWebPagesAndTextProgramsAreNamed() {
        assertEquals(
                List.of(
                        "track_process: weight=\u22122: write a number from -253 to 253",
                        "warning: \"\u2212\" is a typographic character; replace it with its"
                                + " ASCII form"),
                said("track_process nginx weight=\u22122"));
        assertEquals(
                List.of(
                        "unknown directive \"monitor\u00a0httpd\"",
                        "warning: the line contains a non-breaking space; replace it with a"
                                + " plain space"),
                said("monitor\u00a0httpd"));
        assertEquals(List.of(), said("monitor httpd  # \u201cthe web\u201d"));
    }

    @TestFactory
    Stream<DynamicTest> whatIsMeantIsUnderstoodHoweverItIsTyped() {
        String usual = "track_script chk interval=5s groups=httpd /usr/bin/pidof nginx";
        return Stream.of(
                        "track_script\tchk\tinterval=5s\tgroups=httpd\tpidof nginx\r",
                        "track_script chk interval=5 groups=httpd pidof nginx",
                        "track_script chk group=httpd, interval=5000ms, pidof nginx",
                        "track_script chk interval=5sec groups=httpd, 198.51.100.50 pidof nginx",
                        "track_script chk groups=\"httpd 198.51.100.50\" interval=5s pidof nginx",
                        "track_script chk weight=0 interval=5s groups=httpd \"pidof nginx\"",
                        "track_script chk interval=5s groups=httpd 'pidof nginx'  # nginx")
                .map(
                        line ->
                                DynamicTest.dynamicTest(
                                        line, () -> assertEquals(orders(usual), orders(line))));
    }

    private static HealthConfig orders(String line) {
        return Judged.accepted(Judged.haCfWith(line + "\n")).health();
    }
}
