package heartbeat4j.tools.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the operator is told when ssh, sudo or the remote command fails. */
class SshLoginTest {
  /** Answers -G as ssh does, with a port of its own for "Bob", and otherwise runs a script. */
  private static final String MOCK_SSH =
      """
      case "$*" in
          *' -G -- Bob') printf 'hostname 127.0.0.1\\nport 1\\n' ;;
          *' -G -- '*) printf 'hostname 127.0.0.1\\nport %d\\n' ;;
          *) eval "$0" ;;
      esac
      """;

  private ServerSocket server;

  @BeforeEach
  void listen() throws IOException {
    server = new ServerSocket(0, 5, InetAddress.ofLiteral("127.0.0.1"));
  }

  @AfterEach
  void close() throws IOException {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Idle sessions are timed out", "No route to host"})
  void hostThatAnswersIsUpWhateverSshPrints(String text) {
    assertEquals(NodeException.Kind.REFUSED, fail("echo " + text + " >&2; exit 255").kind());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "255|Connection refused|cannot log in: Connection refused;"
            + " check that \"ssh admin@bob\"",
        "255|Host key verification failed.|verify its host key",
        "255|Permission denied|without sudo",
        "2|Unmatched argument|4.5.0 or later",
        "127|ha is not installed|4.5.0 or later",
        "1|sudo: a password is required|NOPASSWD",
        "1|sudo: sorry, you must have a tty to run sudo|!requiretty",
        "1|sudo: unable to resolve host bob|exit code 1"
      })
  void failureNamesNodeCauseAndRemedy(int exit, String error, String expected) {
    String message = fail("echo " + error + " >&2; exit " + exit).getMessage();

    assertTrue(message.startsWith("bob: ") && message.contains(expected), message);
    assertEquals(expected.equals("NOPASSWD"), message.contains("NOPASSWD"), message);
  }

  @Test
  void outputOfAForcedCommandIsShownLineByLine() {
    List<String> lines =
        fail("echo Welcome; echo Log in as admin.; exit 142").getMessage().lines().toList();

    assertEquals("bob: Welcome", lines.getFirst());
    assertTrue(lines.getLast().matches("bob: .*: Log in as admin; .*--ssh-user"), lines::toString);
  }

  @Test
  void changedHostKeyIsOneLineWithItsRemedy() {
    String script =
        """
        printf '%s\\r\\n' @@@@ 'Offending ED25519 key in /etc/ssh/ssh_known_hosts:3' \\
            'Host key for bob has changed and you have requested strict checking.' >&2
        exit 255
        """;

    String message = fail(script).getMessage();

    assertTrue(message.endsWith("ssh-keygen -f /etc/ssh/ssh_known_hosts -R 'bob'"), message);
    assertEquals(1, message.lines().count());
  }

  @Test
  void spellingIsBlamedOnlyIfSshHasOtherSettingsForIt() {
    assertTrue(fail("exit 255", "Bob").getMessage().contains("write \"Host Bob bob\""));
    assertFalse(fail("exit 255", "BOB").getMessage().contains("lower case"));
  }

  private NodeException fail(String script, String... spellings) {
    List<String> ssh = List.of("sh", "-c", MOCK_SSH.formatted(server.getLocalPort()), script);
    SshLogin login = new SshLogin("bob", List.of(spellings), ssh, Optional.of("admin"), true);
    return assertThrows(NodeException.class, login::open);
  }
}
