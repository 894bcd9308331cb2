package heartbeat4j.config.hacf;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.model.HealthConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Tests the full error messages for invalid health directives. */
class HealthProblemsTest {
  private static final String EXTENSION_NOTE = "Heartbeat 3 does not support ";

  private static final Path CASES = Path.of("test/config/health.txt");

  @TestFactory
  Stream<DynamicTest> eachErrorIsExplainedInOneSentence() throws IOException {
    List<DynamicTest> tests = new ArrayList<>();
    List<String> lines =
        Files.readAllLines(CASES).stream().filter(line -> !line.startsWith("#")).toList();
    for (int i = 0; i < lines.size(); i += 2) {
      String line = lines.get(i);
      String sentence = lines.get(i + 1).strip();
      tests.add(
          DynamicTest.dynamicTest(line, () -> assertEquals(List.of(sentence), problemsOf(line))));
    }
    return tests.stream();
  }

  private static List<String> problemsOf(String line) {
    byte[] bytes = line.replace("\\n", "\n").getBytes(StandardCharsets.UTF_8);
    return TestConfig.haCfWith(ConfigFiles.decode(bytes) + "\n").problems().stream()
        .filter(problem -> !problem.text().startsWith(EXTENSION_NOTE))
        .map(Problem::toString)
        .map(text -> text.replaceFirst("ha.cf:\\d+: ", ""))
        .toList();
  }

  @Test
  void monitoredScriptNeedsAStatusAction() {
    String haresources = "primary Delay::1 httpd::gr\u00c3\u00bcn\n";

    ConfigResult result =
        TestConfig.validate(
            TestConfig.HA_CF + "monitor Delay::1\n", new FakeHostFacts(), haresources);

    assertEquals(
        List.of(
            "ha.cf:7: monitor Delay::1: \"httpd::gr\u00fcn\" cannot be monitored: it"
                + " contains non-ASCII characters"),
        TestConfig.errors(result));
    assertEquals(
        List.of(
            "ha.cf:7: warning: monitor Delay::1: the script \"Delay\" has no"
                + " \"status\" action; add one that exits with 0 only while the"
                + " service runs"),
        TestConfig.warnings(result));
  }

  @Test
  void typographicCharactersAreReported() {
    assertEquals(
        List.of(
            "track_process: weight=\u22122: write a number from -253 to 253",
            "warning: \"\u2212\" is a typographic character; replace it with its ASCII form"),
        problemsOf("track_process nginx weight=\u22122"));
    assertEquals(
        List.of(
            "unknown directive \"monitor\\xa0httpd\"",
            "warning: the line contains a non-breaking space; replace it with a plain space"),
        problemsOf("monitor\u00a0httpd"));
    assertEquals(List.of(), problemsOf("monitor httpd  # \u201cthe web\u201d"));
  }

  @TestFactory
  Stream<DynamicTest> equivalentSpellingsYieldTheSameConfiguration() {
    String canonical = "track_script chk interval=5s groups=httpd /usr/bin/pidof nginx";
    return Stream.of(
            "track_script\tchk\tinterval=5s\tgroups=httpd\tpidof nginx\r",
            "track_script chk interval=5 groups=httpd pidof nginx",
            "track_script chk group=httpd, interval=5000ms, pidof nginx",
            "track_script chk interval=5sec groups=httpd, 198.51.100.50 pidof nginx",
            "track_script chk groups=\"httpd 198.51.100.50\" interval=5s pidof nginx",
            "track_script chk weight=0 interval=5s groups=httpd \"pidof nginx\"",
            "track_script chk interval=5s groups=httpd 'pidof nginx'  # nginx")
        .map(line ->
            DynamicTest.dynamicTest(
                line, () -> assertEquals(healthConfig(canonical), healthConfig(line))));
  }

  private static HealthConfig healthConfig(String line) {
    return TestConfig.assertAccepted(TestConfig.haCfWith(line + "\n")).health();
  }
}
