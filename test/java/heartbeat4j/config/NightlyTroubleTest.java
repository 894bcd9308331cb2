package heartbeat4j.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.model.HostFacts;

import org.junit.jupiter.api.Test;

import java.util.List;

/** What stands beside the files and makes a cluster fail later: other starters, other writers. */
class NightlyTroubleTest {
    private static final String WANTS = "/etc/systemd/system/multi-user.target.wants";
    private static final String STARTS =
            "haresources:1: warning: \"httpd\" is also started at boot (%s); on every node, run"
                    + " \"systemctl disable httpd\"";

    private final FakeSurroundings host = new FakeSurroundings();

    private List<String> warnings(String moreOfHaCf) {
        return Judged.warnings(
                Judged.all(Judged.HA_CF + moreOfHaCf, host, "primary httpd\nsecondary Delay::1\n"));
    }

    @Test
    void serviceThatSystemdStartsIsNamed() {
        host.texts.put(WANTS + "/httpd.service", "");
        host.texts.put(WANTS + "/ssh.service", "");

        assertEquals(List.of(STARTS.formatted(WANTS)), warnings(""));
    }

    @Test
    void serviceOfTheRunlevelsIsNamedUnlessSystemdHasAUnitForIt() {
        host.texts.put("/etc/rc2.d/S01httpd", "");
        host.texts.put("/etc/rc2.d/K01Delay", "");
        assertEquals(List.of(STARTS.formatted("/etc/rc2.d")), warnings(""));

        host.files.put("/run/systemd/system", HostFacts.FileKind.DIRECTORY);
        assertEquals(List.of(STARTS.formatted("/etc/rc2.d")), warnings(""));

        host.files.put("/lib/systemd/system/httpd.service", HostFacts.FileKind.PLAIN);
        assertEquals(List.of(), warnings(""));
    }

    @Test
    void maskedServiceDoesNotStart() {
        host.texts.put(WANTS + "/httpd.service", "");
        host.entries.put(
                "/etc/systemd/system/httpd.service", FakeSurroundings.link("root", "/dev/null"));

        assertEquals(List.of(), warnings(""));
    }

    @Test
    void filesThatOthersMayWriteAreNamed() {
        host.entries.put("/etc/ha.d/ha.cf", FakeSurroundings.entry(0100666, "root", "root"));
        host.entries.put("/etc/ha.d/haresources", FakeSurroundings.entry(0100664, "root", "staff"));
        host.entries.put(
                "/etc/ha.d/resource.d/httpd", FakeSurroundings.entry(0100755, "joe", "root"));
        host.entries.put("/bin/sleep", FakeSurroundings.entry(0100757, "root", "root"));

        assertEquals(
                List.of(
                        "ha.cf: warning: every user can write to /etc/ha.d/ha.cf and thereby run"
                                + " commands as root; run \"chmod o-w /etc/ha.d/ha.cf\"",
                        "ha.cf:7: warning: every user can write to /bin/sleep and thereby run"
                                + " commands as root; run \"chmod o-w /bin/sleep\"",
                        "haresources: warning: group staff can write to /etc/ha.d/haresources"
                                + " and thereby run commands as root; run \"chmod g-w"
                                + " /etc/ha.d/haresources\"",
                        "haresources:1: warning: /etc/ha.d/resource.d/httpd is owned by user"
                                + " joe, who could use it to run commands as root; run \"chown"
                                + " root /etc/ha.d/resource.d/httpd\", or move the command to"
                                + " /usr/local/sbin"),
                warnings("respawn root /bin/sleep 9\n"));
    }
}
