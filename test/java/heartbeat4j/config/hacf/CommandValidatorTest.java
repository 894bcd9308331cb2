package heartbeat4j.config.hacf;

import static heartbeat4j.config.FakeSurroundings.entry;
import static heartbeat4j.config.FakeSurroundings.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeSurroundings;
import heartbeat4j.config.Judged;
import heartbeat4j.config.model.HostFacts.FileKind;
import heartbeat4j.diagnostics.Problem;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

/** A command of ha.cf runs as root: whoever could change it would be root. */
class CommandValidatorTest {
    private static final int FILE = 0100000;
    private static final int FOLDER = 0040000;

    private final FakeSurroundings host = new FakeSurroundings();

    CommandValidatorTest() {
        host.entries.put("/opt/ha/check", entry(FILE | 0755, "root", "root"));
    }

    private List<String> said(String command) {
        return Judged.all(Judged.HA_CF + "notify " + command + "\n", host).problems().stream()
                .map(Problem::toString)
                .filter(text -> !text.contains("Heartbeat 3 does not support"))
                .map(text -> text.replace("ha.cf:7: ", "").replace("notify: ", ""))
                .toList();
    }

    @Test
    void aCommandThatOnlyRootCanChangeIsAccepted() {
        assertEquals(List.of(), said("/opt/ha/check"));
    }

    @Test
    void aFileOrFolderOpenToOthersIsNamedWithTheCommandThatClosesIt() {
        host.entries.put("/opt", entry(FOLDER | 0777, "root", "root"));
        host.entries.put("/opt/ha", entry(FOLDER | 0775, "root", "staff"));
        host.entries.put("/opt/ha/check", entry(FILE | 0757, "root", "root"));

        assertEquals(
                List.of(
                        "every user can write to /opt and thereby run commands as root; run"
                                + " \"chmod o-w /opt\"",
                        "every user can write to /opt/ha/check and thereby run commands as root;"
                                + " run \"chmod o-w /opt/ha/check\"",
                        "group staff can write to /opt/ha and thereby run commands as root; run"
                                + " \"chmod g-w /opt/ha\""),
                said("/opt/ha/check"));
    }

    @Test
    void aFolderOfAnotherUserIsNoPlaceForACommandOfRoot() {
        host.entries.put("/home/joe", entry(FOLDER | 0755, "joe", "joe"));
        host.entries.put("/home/joe/check", entry(FILE | 0755, "root", "root"));

        assertEquals(
                List.of(
                        "/home/joe is owned by user joe, who could use it to run commands as"
                                + " root; run \"chown root /home/joe\", or move the command to"
                                + " /usr/local/sbin"),
                said("/home/joe/check"));
        assertEquals(List.of(), said("user=joe /home/joe/check"));
    }

    @Test
    void aGroupOfTheUsersOwnNameIsTheUser() {
        host.entries.put("/home/joe", entry(FOLDER | 0775, "joe", "joe"));
        host.entries.put("/home/joe/check", entry(FILE | 0775, "joe", "joe"));

        assertEquals(List.of(), said("user=joe /home/joe/check"));
    }

    @Test
    void inAStickyFolderOnlyTheOwnerCanExchangeAFile() {
        host.entries.put("/tmp", entry(FOLDER | 01777, "root", "root"));
        host.entries.put("/tmp/check", entry(FILE | 0755, "root", "root"));
        host.entries.put("/tmp/his", link("joe", "/opt/ha/check"));

        assertEquals(
                List.of(
                        "warning: other users can create files in /tmp: if /tmp/check is ever"
                                + " deleted, they can replace it; move the command to"
                                + " /usr/local/sbin"),
                said("/tmp/check"));
        assertEquals(
                List.of(
                        "/tmp/his is owned by user joe, who could use it to run commands as"
                                + " root; run \"chown -h root /tmp/his\", or move the command to"
                                + " /usr/local/sbin"),
                said("/tmp/his"));
    }

    @Test
    void linksAreFollowedOneByOne() {
        host.entries.put("/etc/ha.d/check", link("root", "../alternatives/check"));
        host.entries.put("/etc/alternatives/check", link("joe", "/srv/x/check"));
        host.entries.put("/srv/x", entry(FOLDER | 0757, "root", "root"));
        host.entries.put("/srv/x/check", entry(FILE | 0755, "root", "root"));
        host.entries.put("/srv/circle", link("root", "circle"));
        host.entries.put("/srv/lost", link("root", "nothing"));

        assertEquals(
                List.of(
                        "every user can write to /srv/x and thereby run commands as root; run"
                                + " \"chmod o-w /srv/x\""),
                said("/etc/ha.d/check"));
        assertEquals(
                List.of("/srv/circle has too many levels of symbolic links"), said("/srv/circle"));
        assertEquals(
                List.of("/srv/lost does not exist: there is no /srv/nothing"), said("/srv/lost"));
    }

    @Test
    void theUserMustBeAbleToRunIt() {
        host.entries.put("/private", entry(FOLDER | 0700, "root", "root"));
        host.entries.put("/private/check", entry(FILE | 0755, "root", "root"));
        host.entries.put("/opt/ha/own", entry(FILE | 0700, "root", "root"));
        host.entries.put("/opt/ha/plain", entry(FILE | 0644, "root", "root"));

        assertEquals(List.of(), said("/private/check"));
        assertEquals(
                List.of(
                        "user nobody cannot access /private; move the command to a directory"
                                + " such as /usr/local/bin"),
                said("user=nobody /private/check"));
        assertEquals(
                List.of("user nobody cannot execute /opt/ha/own; run \"chmod a+rx /opt/ha/own\""),
                said("user=nobody /opt/ha/own"));
        assertEquals(
                List.of("/opt/ha/plain is not executable; run \"chmod a+x /opt/ha/plain\""),
                said("/opt/ha/plain"));
        assertEquals(List.of("/opt/ha is not a file"), said("/opt/ha"));
    }

    @Test
    void aScriptThatAnInterpreterReadsIsJudgedLikeTheProgram() {
        host.entries.put("/opt/ha/check.py", entry(FILE | 0646, "root", "root"));
        host.files.put("/opt/ha/check.py", FileKind.PLAIN);
        List<String> open =
                List.of(
                        "every user can write to /opt/ha/check.py and thereby run commands as"
                                + " root; run \"chmod o-w /opt/ha/check.py\"");

        assertEquals(open, said("python3 -u /opt/ha/check.py"));
        assertEquals(open, said("timeout 5 /opt/ha/check.py"));
        assertEquals(open, said("sh -c '/opt/ha/check.py | grep -q ok'"));
        assertEquals(List.of(), said("pidof /opt/ha/check.py"));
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
        ConfigResult checked = Judged.all(Judged.HA_CF + "notify " + written + "\n", host);

        assertEquals(run, Judged.accepted(checked).health().notifies().getFirst().command());
    }
}
