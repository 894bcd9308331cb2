package heartbeat4j.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.model.HostFacts;

import org.junit.jupiter.api.Test;

import java.util.List;

/** What stands beside the files and makes a cluster fail later: other starters, other writers. */
class NightlyTroubleTest {
    private static final String WANTS = "/etc/systemd/system/multi-user.target.wants";
    private static final String STARTS =
            "haresources:1: warning: \"httpd\" starts at boot too (%s), on every node; say"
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
                        "ha.cf: warning: everybody may write /etc/ha.d/ha.cf and so run anything as"
                                + " root; say \"chmod o-w /etc/ha.d/ha.cf\"",
                        "ha.cf:7: warning: everybody may write /bin/sleep and so run anything as"
                                + " root; say \"chmod o-w /bin/sleep\"",
                        "haresources: warning: group staff may write /etc/ha.d/haresources and so"
                                + " run anything as root; say \"chmod g-w /etc/ha.d/haresources\"",
                        "haresources:1: warning: /etc/ha.d/resource.d/httpd belongs to user joe,"
                                + " who could run anything as root by it; say \"chown root"
                                + " /etc/ha.d/resource.d/httpd\", or move the command to"
                                + " /usr/local/sbin"),
                warnings("respawn root /bin/sleep 9\n"));
    }
}
