package heartbeat4j.config.hacf;

import static heartbeat4j.config.FakeHostFacts.entry;
import static heartbeat4j.config.FakeHostFacts.link;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.model.HostFacts.FileKind;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands in ha.cf run as root by default, so no other user may be able to modify them. */
class CommandValidatorTest {
  private static final int FILE = 0100000;
  private static final int DIRECTORY = 0040000;

  private final FakeHostFacts host = new FakeHostFacts();

  CommandValidatorTest() {
    host.entries.put("/opt/ha/check", entry(FILE | 0755, "root", "root"));
  }

  private List<String> problemsOf(String command) {
    return TestConfig.validate(TestConfig.HA_CF + "notify " + command + "\n", host)
        .problems()
        .stream()
        .map(Problem::toString)
        .filter(text -> !text.contains("Heartbeat 3 does not support"))
        .map(text -> text.replace("ha.cf:7: ", "").replace("notify: ", ""))
        .toList();
  }

  @Test
  void aCommandThatOnlyRootCanChangeIsAccepted() {
    assertEquals(List.of(), problemsOf("/opt/ha/check"));
  }

  @Test
  void writableFileOrDirectoryIsReportedWithAChmodCommand() {
    host.entries.put("/opt", entry(DIRECTORY | 0777, "root", "root"));
    host.entries.put("/opt/ha", entry(DIRECTORY | 0775, "root", "staff"));
    host.entries.put("/opt/ha/check", entry(FILE | 0757, "root", "root"));

    assertEquals(
        List.of(
            "every user can write to /opt and thereby run commands as root; run"
                + " \"chmod o-w /opt\"",
            "every user can write to /opt/ha/check and thereby run commands as root;"
                + " run \"chmod o-w /opt/ha/check\"",
            "group staff can write to /opt/ha and thereby run commands as root; run"
                + " \"chmod g-w /opt/ha\""),
        problemsOf("/opt/ha/check"));
  }

  @Test
  void rootCommandInAnotherUsersDirectoryIsRejected() {
    host.entries.put("/home/joe", entry(DIRECTORY | 0755, "joe", "joe"));
    host.entries.put("/home/joe/check", entry(FILE | 0755, "root", "root"));

    assertEquals(
        List.of(
            "/home/joe is owned by user joe, who could use it to run commands as"
                + " root; run \"chown root /home/joe\", or move the command to"
                + " /usr/local/sbin"),
        problemsOf("/home/joe/check"));
    assertEquals(List.of(), problemsOf("user=joe /home/joe/check"));
  }

  @Test
  void usersPrivateGroupMayHaveWriteAccess() {
    host.entries.put("/home/joe", entry(DIRECTORY | 0775, "joe", "joe"));
    host.entries.put("/home/joe/check", entry(FILE | 0775, "joe", "joe"));

    assertEquals(List.of(), problemsOf("user=joe /home/joe/check"));
  }

  @Test
  void stickyDirectoryIsAWarningAndAnotherUsersLinkInItIsAnError() {
    host.entries.put("/tmp", entry(DIRECTORY | 01777, "root", "root"));
    host.entries.put("/tmp/check", entry(FILE | 0755, "root", "root"));
    host.entries.put("/tmp/his", link("joe", "/opt/ha/check"));

    assertEquals(
        List.of(
            "warning: other users can create files in /tmp: if /tmp/check is ever"
                + " deleted, they can replace it; move the command to"
                + " /usr/local/sbin"),
        problemsOf("/tmp/check"));
    assertEquals(
        List.of(
            "/tmp/his is owned by user joe, who could use it to run commands as"
                + " root; run \"chown -h root /tmp/his\", or move the command to"
                + " /usr/local/sbin"),
        problemsOf("/tmp/his"));
  }

  @Test
  void symlinkChainIsValidatedAtEveryStep() {
    host.entries.put("/etc/ha.d/check", link("root", "../alternatives/check"));
    host.entries.put("/etc/alternatives/check", link("joe", "/srv/x/check"));
    host.entries.put("/srv/x", entry(DIRECTORY | 0757, "root", "root"));
    host.entries.put("/srv/x/check", entry(FILE | 0755, "root", "root"));
    host.entries.put("/srv/circle", link("root", "circle"));
    host.entries.put("/srv/lost", link("root", "nothing"));

    assertEquals(
        List.of(
            "every user can write to /srv/x and thereby run commands as root; run"
                + " \"chmod o-w /srv/x\""),
        problemsOf("/etc/ha.d/check"));
    assertEquals(
        List.of("/srv/circle has too many levels of symbolic links"), problemsOf("/srv/circle"));
    assertEquals(
        List.of("/srv/lost does not exist: there is no /srv/nothing"), problemsOf("/srv/lost"));
  }

  @Test
  void commandMustBeExecutableByItsUser() {
    host.entries.put("/private", entry(DIRECTORY | 0700, "root", "root"));
    host.entries.put("/private/check", entry(FILE | 0755, "root", "root"));
    host.entries.put("/opt/ha/own", entry(FILE | 0700, "root", "root"));
    host.entries.put("/opt/ha/plain", entry(FILE | 0644, "root", "root"));

    assertEquals(List.of(), problemsOf("/private/check"));
    assertEquals(
        List.of(
            "user nobody cannot access /private; move the command to a directory"
                + " such as /usr/local/bin"),
        problemsOf("user=nobody /private/check"));
    assertEquals(
        List.of("user nobody cannot execute /opt/ha/own; run \"chmod a+rx /opt/ha/own\""),
        problemsOf("user=nobody /opt/ha/own"));
    assertEquals(
        List.of("/opt/ha/plain is not executable; run \"chmod a+x /opt/ha/plain\""),
        problemsOf("/opt/ha/plain"));
    assertEquals(List.of("/opt/ha is not a file"), problemsOf("/opt/ha"));
  }

  @Test
  void interpretedScriptIsValidatedLikeTheProgram() {
    host.entries.put("/opt/ha/check.py", entry(FILE | 0646, "root", "root"));
    host.files.put("/opt/ha/check.py", FileKind.PLAIN);
    List<String> open =
        List.of(
            "every user can write to /opt/ha/check.py and thereby run commands as"
                + " root; run \"chmod o-w /opt/ha/check.py\"");

    assertEquals(open, problemsOf("python3 -u /opt/ha/check.py"));
    assertEquals(open, problemsOf("timeout 5 /opt/ha/check.py"));
    assertEquals(open, problemsOf("sh -c '/opt/ha/check.py | grep -q ok'"));
    assertEquals(List.of(), problemsOf("pidof /opt/ha/check.py"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      value = {
        "pidof nginx ~ /usr/bin/pidof nginx",
        "\"pidof nginx\" ~ /usr/bin/pidof nginx",
        "\"pidof\" \"nginx worker\" ~ /usr/bin/pidof \"nginx worker\"",
        "\"sh -c \\\"pidof a | grep 1\\\"\" ~ /usr/bin/sh -c \"pidof a | grep 1\"",
        "pidof nginx >/dev/null 2>&1 ~ /usr/bin/pidof nginx >/dev/null 2>&1",
        "pidof $(cat /run/names) ~ /usr/bin/pidof $(cat /run/names)"
      })
  void theShellGetsTheCommandWithTheFullPathOfItsProgram(String written, String run) {
    ConfigResult result = TestConfig.validate(TestConfig.HA_CF + "notify " + written + "\n", host);

    assertEquals(run, TestConfig.assertAccepted(result).health().notifies().getFirst().command());
  }
}
