package heartbeat4j.config.model;

import static heartbeat4j.config.TestConfig.assertAccepted;
import static heartbeat4j.config.TestConfig.authkeys;
import static heartbeat4j.config.TestConfig.errors;
import static heartbeat4j.config.TestConfig.notes;
import static heartbeat4j.config.TestConfig.warnings;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.explain.Explanation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AuthKeysTest {
  private static final String KEY = TestConfig.SECRET;

  @ParameterizedTest
  @CsvSource({
    "auth 1|auth 2|1 sha1 K|2 md5 L, 2",
    "auth 1|1 sha1 K|auth 2|2 md5 L, 2",
    "auth 1|1 sha1 K|auth 9, 1",
    "auth2|1sha1 K|2 md5 L, 2",
    "auth 4294967297|+1 sha1 K, 1"
  })
  void lastKeyDefinedAfterItsAuthLineSigns(String lines, int signing) {
    String text = lines.replace("|", "\n").replace("K", KEY).replace("L", KEY);

    assertEquals(signing, assertAccepted(authkeys(text)).keys().signingKeyNumber());
  }

  @Test
  void keyDefinedBeforeItsAuthLineIsAnError() {
    assertEquals(
        "[authkeys:2: key 1 must be defined below the line that selects it]",
        errors(authkeys("1 sha1 " + KEY + "\nauth 1\n")).toString());
  }

  @Test
  void authLineWithoutASpaceIsAcceptedWithANote() {
    ConfigResult result = authkeys("auth1\n1 sha1 " + KEY + "\n");

    assertEquals(1, assertAccepted(result).keys().signingKeyNumber());
    assertEquals(
        "[authkeys:1: note: \"auth1\" is read as \"auth 1\"; add the space]",
        notes(result).toString());
  }

  @Test
  void repeatedKeyIsReplacedByTheLaterLine() {
    ConfigResult result = authkeys("auth 1\n1 sha1 " + KEY + "\n1 md5 other-key-of-some-length\n");

    assertEquals("other-key-of-some-length", assertAccepted(result).keys().signingKey().text());
    assertTrue(warnings(result).getFirst().startsWith("authkeys:3: warning: key 1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sha256", "sha512"})
  void sha2MethodsAreAcceptedAndNotedAsAnExtension(String method) {
    ConfigResult result = authkeys("auth 1\n1 " + method + " " + KEY + "\n");

    assertEquals(method, assertAccepted(result).keys().signingKey().method().keyword());
    assertTrue(notes(result).getFirst().contains("Heartbeat 3 does not support " + method));
  }

  @Test
  void secretIsCutAtTheFirstSpaceWithAWarning() {
    ConfigResult result = authkeys("auth 1\n1 sha1 gr\u00c3\u00bc\u00c3\u009fe-und-mehr more\n");

    assertArrayEquals(
        "gr\u00fc\u00dfe-und-mehr".getBytes(StandardCharsets.UTF_8),
        assertAccepted(result).keys().signingKey().bytes());
    assertTrue(warnings(result).getFirst().contains("several words"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "auth 1\n1 SECRETWORD\n",
        "auth SECRETWORD\n",
        "aSECRETWORD\n",
        "SECRETWORD\n",
        "auth 1\n1 sha2 SECRETWORD\n",
        "auth 1\n99 sha1 SECRETWORD\n",
        "auth 1\n1 crc SECRETWORD\n",
        "auth 1\n1 sha1 SECRETWORD SECRETWORD\n"
      })
  void problemMessagesNeverRevealAPossibleSecret(String text) {
    ConfigResult result = authkeys(text);

    assertFalse(result.problems().isEmpty());
    assertFalse(result.toString().contains("SECRETWORD"), result.toString());
  }

  @Test
  void keysAndConfigurationShowNoSecret() {
    Configuration configuration = assertAccepted(authkeys(TestConfig.AUTHKEYS));

    assertEquals("[Key[1 sha1]]", configuration.keys().keys().toString());
    assertFalse(configuration.toString().contains(KEY));
    assertFalse(Explanation.of(configuration).toString().contains(KEY));
    assertFalse(Explanation.jsonValues(configuration).toString().contains(KEY));
  }

  @ParameterizedTest
  @CsvSource({
    "0600, root,   ''",
    "0400, root,   ''",
    "0700, root,   ''",
    "0640, root,   'other users can read the file (mode 640); run \"chmod 600 authkeys\"'",
    "0604, root,   'other users can read the file (mode 604); run \"chmod 600 authkeys\"'",
    "0622, root,   'other users can write the file (mode 622); run \"chmod 600 authkeys\"'",
    "0620, root,   'other users can write the file (mode 620); run \"chmod 600 authkeys\"'",
    "0600, nobody, 'the file is owned by user nobody, who can read and change the keys; run"
        + " \"chown root authkeys\"'"
  })
  void authkeysMustBeAccessibleOnlyToRoot(String octal, String owner, String error) {
    FakeHostFacts host = new FakeHostFacts();
    int mode = Integer.parseInt(octal, 8);
    host.authkeys = Optional.of(FakeHostFacts.entry(0100000 | mode, owner, "root"));

    List<String> expected = error.isEmpty() ? List.of() : List.of("authkeys: " + error);
    assertEquals(expected, TestConfig.errors(TestConfig.validate(TestConfig.HA_CF, host)));
  }
}
