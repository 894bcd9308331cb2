package heartbeat4j.config;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.config.DirectorFileParser;
import heartbeat4j.balancer.config.FakeHostResolver;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.config.explain.Explanation;
import heartbeat4j.config.model.Configuration;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the three files are parsed the same in every encoding and with every line ending. */
class FileEncodingTest {
  private static final String HA_CF = "# Büro\n" + TestConfig.HA_CF;
  private static final String HARESOURCES =
      "primary 198.51.100.50 \\\n httpd\nsecondary 198.51.100.51 Delay::1\n";

  private static final String BOM = "\ufeff";

  /** Combinations of byte order mark, line ending and character set that editors produce. */
  enum TextFileFormat {
    PLAIN("", "\n", StandardCharsets.UTF_8),
    WITH_MARK(BOM, "\n", StandardCharsets.UTF_8),
    UTF_16("", "\n", StandardCharsets.UTF_16LE),
    UTF_16_WITH_MARK(BOM, "\n", StandardCharsets.UTF_16LE),
    UTF_16_BIG_ENDIAN("", "\n", StandardCharsets.UTF_16BE),
    UTF_16_BIG_ENDIAN_WITH_MARK(BOM, "\n", StandardCharsets.UTF_16BE),
    DOS("", "\r\n", StandardCharsets.UTF_8),
    NOTEPAD(BOM, "\r\n", StandardCharsets.UTF_16LE),
    MACINTOSH("", "\r", StandardCharsets.UTF_8);

    private final String bom;
    private final String lineEnd;
    private final Charset charset;

    TextFileFormat(String bom, String lineEnd, Charset charset) {
      this.bom = bom;
      this.lineEnd = lineEnd;
      this.charset = charset;
    }

    private Optional<String> file(String text) {
      String saved = bom + text.replace("\n", lineEnd);
      return Optional.of(ConfigFiles.decode(saved.getBytes(charset)));
    }

    private ConfigResult validate() {
      return new ConfigFiles(file(HA_CF), file(TestConfig.AUTHKEYS), file(HARESOURCES))
          .check(new FakeHostFacts());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"UTF_16", "UTF_16_BIG_ENDIAN"})
  void utf16WithoutAByteOrderMarkIsRefusedWithTheRemedy(TextFileFormat saved) {
    String refusal =
        ":1: the file has a zero byte at its beginning, so it is not plain text; save it as"
            + " UTF-8";

    ConfigResult result = saved.validate();
    DirectorFile.Read balancer =
        DirectorFileParser.parse(
            saved.file("checktimeout = 3\n").orElseThrow(), new FakeHostResolver());

    assertInstanceOf(ConfigResult.Rejected.class, result);
    assertEquals(
        List.of(
            "authkeys" + refusal,
            "ha.cf" + refusal,
            "haresources" + refusal,
            "ldirectord.cf" + refusal),
        Stream.concat(result.problems().stream(), balancer.problems().stream())
            .map(Object::toString)
            .sorted()
            .toList());
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"UTF_16", "UTF_16_BIG_ENDIAN"})
  void configurationIsIndependentOfEncodingAndLineEndings(TextFileFormat saved) {
    Configuration plain = TestConfig.assertAccepted(TextFileFormat.PLAIN.validate());

    ConfigResult result = saved.validate();

    Configuration read = TestConfig.assertAccepted(result);
    assertEquals(Explanation.of(plain), Explanation.of(read));
    assertEquals(plain.groups(), read.groups());
    assertArrayEquals(plain.keys().signingKey().bytes(), read.keys().signingKey().bytes());
    assertEquals(List.of(), TestConfig.warnings(result));
  }

  @Test
  void nonBreakingSpaceIsReported() {
    String nonBreakingSpace = "\u00c2\u00a0";

    List<String> resources =
        TestConfig.warnings(TestConfig.haresources("primary" + nonBreakingSpace + "httpd\n"));
    List<String> keys =
        TestConfig.warnings(TestConfig.authkeys("auth 1\n1" + nonBreakingSpace + "sha1 secret\n"));

    String expected = ": warning: the line contains a non-breaking space";
    assertTrue(resources.getFirst().startsWith("haresources:1" + expected), "" + resources);
    assertTrue(keys.getFirst().startsWith("authkeys:2" + expected), "" + keys);
  }
}
