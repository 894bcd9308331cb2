package heartbeat4j.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.config.DirectorFileParser;
import heartbeat4j.balancer.config.FakeHostResolver;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.model.HostFacts.FileKind;
import heartbeat4j.tools.migrate.ImportResult;
import heartbeat4j.tools.migrate.LdirectordImport;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the warnings about invisible characters, separators and comment signs in each file. */
class AmbiguousLinesTest {
  private static final String SERVICE = "virtual = 192.0.2.1:80\n\treal = 192.0.2.7:80 masq\n";
  private static final String OCF_FILE = "/conf/OCF/mysql/db";
  private static final String FLOATIP_FILE = "/floatip.conf";

  @ParameterizedTest
  @CsvSource({
    "a0, a non-breaking space; replace",
    "3000, U+3000 (ideographic space); replace",
    "202f, U+202F (narrow no-break space); replace",
    "200b, invisible character U+200B (zero width space); remove",
    "200d, U+200D",
    "ad, U+00AD (soft hyphen)",
    "feff, U+FEFF",
    "2028, U+2028",
    "3164, U+3164",
    "fe0f, U+FE0F",
    "1b, U+001B",
    "0, U+0000"
  })
  void invisibleCharacterIsNamedInEveryFile(String hex, String message) {
    String word = bytes("ab" + Character.toString(Integer.parseInt(hex, 16)) + "cd");

    assertWarning(7, message, accepted(TestConfig.haCfWith("notify /bin/true " + word + "\n")));
    assertWarning(2, message, accepted(TestConfig.authkeys("auth 1\n1 sha1 " + word + "\n")));
    assertWarning(
        2, message, accepted(TestConfig.haresources("primary \\\n httpd::" + word + "\n")));
    assertWarning(3, message, balancer(SERVICE + "\treceive = \"" + word + "\"\n"));
    assertWarning(2, message, parameters(OCF_FILE, "a=1\nb='" + word + "'\n"));
    assertWarning(2, message, parameters(FLOATIP_FILE, "a=1\ntoken=" + word + "\n"));
  }

  @Test
  void nonBreakingSpaceOfAWindowsCharsetIsNamed() {
    assertWarning(7, "byte 0xA0", accepted(TestConfig.haCfWith("notify /bin/true a\u00a0b\n")));
    assertEquals(
        List.of(), TestConfig.warnings(TestConfig.haCfWith("notify /bin/true gr\u00fcn\n")));
  }

  @Test
  void wideSpaceBeforeACommentGetsOneWarning() {
    ConfigResult result = TestConfig.haCfWith(bytes("notify /bin/true a\u3000# page\n"));

    assertEquals(1, TestConfig.warnings(result).size(), result.problems()::toString);
  }

  @Test
  void pastedIndentationIsNamed() {
    String text = bytes("virtual = 192.0.2.1:80\n\u00a0\u00a0real = 192.0.2.7:80 masq\n");

    List<Problem> problems = DirectorFileParser.parse(text, new FakeHostResolver()).problems();

    assertWarning(2, "non-breaking space", problems);
  }

  @Test
  void importKeepsAndReportsANonBreakingSpaceInAPattern() {
    String pattern = bytes("\"service\u00a0up\"");

    var result =
        (ImportResult.Ready) LdirectordImport.run("a.cf", SERVICE + "\treceive = " + pattern);

    assertTrue(result.files().get("ldirectord.cf").contains(pattern));
    assertTrue(result.remainingSteps().getFirst().contains("a.cf:3: the line contains a non-br"));
  }

  @Test
  void textInOtherLanguagesAndCommentsGetNoWarning() {
    String text = "\u4e3b\u673a\uff0c\u5207\u6362 gr\u00fcn \u26a0\ufe0f \u0645\u06cc\u200c\u0631";

    assertEquals(
        List.of(),
        TestConfig.warnings(TestConfig.haCfWith(bytes("notify /bin/true " + text + " #\u00a0\n"))));
    assertEquals(List.of(), balancer(bytes(SERVICE + "\treceive = \"It\u2019s up\" #\u3000\n")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          notify /bin/true -pab#cd                            | even inside a word
          stonith_host other baytech 192.0.2.3 admin ab#cd    | even inside a word
          stonith_host other baytech 192.0.2.3 admin #abcd    | is a comment, not a parameter
          respawn root /bin/true "a #b"                       | even inside quotation marks
          notify /bin/true a\uff1db                           | is a full-width character
          """)
  void ambiguousDirectiveLoadsWithAWarning(String line, String message) {
    assertWarning(7, message, accepted(TestConfig.haCfWith(bytes(line) + "\n")));
  }

  @Test
  void commentSignInAValueIsReportedInTheOtherFiles() {
    assertWarning(1, "inside a word", accepted(TestConfig.haresources("primary httpd::ab#cd\n")));
    assertWarning(3, "inside a word", balancer(SERVICE + "\tcheckcommand = /bin/check#2\n"));
    assertWarning(1, "part of the value", balancer("emailalert = root # ops\n" + SERVICE));
    assertWarning(1, "read as part of it", parameters(FLOATIP_FILE, "token = abc # shop\n"));
    assertEquals(
        List.of(
            "authkeys:2: note: key 1 includes a #; a comment must follow the key after a space"),
        TestConfig.notes(TestConfig.authkeys("auth 1\n1 sha1 " + TestConfig.SECRET + "#old\n")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          password=ab;cd      | runs the rest as a command
          password=ab&cd      | runs the rest as a command
          options=-o ro       | runs the rest as a command
          password= abcd      | runs the rest as a command
          password = abcd     | write NAME=value without spaces
          password=ab$cd      | which this file does not set
          password="ab$1"     | which this file does not set
          password=ab'cd      | a quotation mark is not closed
          """)
  void valueThatTheShellWouldChangeIsReported(String line, String message) {
    assertWarning(4, message, parameters(OCF_FILE, "# it's a comment\nsql='a\nb'\n" + line + "\n"));
  }

  @Test
  void lineThatACommentSwallowsAfterACarriageReturnIsReported() {
    assertWarning(7, "carriage return", accepted(TestConfig.haCfWith("# slow\rinitdead 90\n")));
    assertTrue(
        parameters(OCF_FILE, "# login\ruser=mysql\r")
            .getFirst()
            .text()
            .contains("carriage return"));
  }

  @Test
  void parameterFileWithDosLineEndsIsReported() {
    assertWarning(1, "DOS line end", parameters(OCF_FILE, "user=mysql\r\n"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "password='a b;c$d#e' # the account's",
        "password=ab#cd\\$e",
        "base=/srv; export data=\"$base/$instance\" log=$HOME",
        "node=$(uname -n | cut -d. -f1)",
        "if [ -f /etc/a ]; then\n  port=1;\nfi"
      })
  void ordinaryShellCodeGetsNoWarning(String text) {
    assertEquals(List.of(), parameters(OCF_FILE, text + "\n"));
  }

  private static void assertWarning(int line, String message, List<Problem> problems) {
    assertTrue(
        problems.stream()
            .map(Problem::toString)
            .anyMatch(it -> it.contains(":" + line + ": warning: ") && it.contains(message)),
        problems::toString);
  }

  private static List<Problem> accepted(ConfigResult result) {
    TestConfig.assertAccepted(result);
    return result.problems();
  }

  private static List<Problem> balancer(String text) {
    DirectorFile.Read read = DirectorFileParser.parse(text, new FakeHostResolver());
    assertTrue(read instanceof DirectorFile.Read.Accepted, read::toString);
    return read.problems();
  }

  private static List<Problem> parameters(String name, String text) {
    FakeHostFacts host = new FakeHostFacts();
    String file = host.configDirectory() + name;
    host.files.put(file, FileKind.PLAIN);
    host.fileContents.put(file, text);
    return accepted(TestConfig.validate(TestConfig.HA_CF, host, "primary OCF::mysql::db floatip\n"))
        .stream()
        .filter(it -> it.file().equals(file))
        .toList();
  }

  private static String bytes(String text) {
    return ConfigFiles.decode(text.getBytes(UTF_8));
  }
}
