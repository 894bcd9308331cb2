package heartbeat4j.config;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.diagnostics.Problem;
import heartbeat4j.diagnostics.Severity;

import java.util.List;
import java.util.Optional;

/** Judges short texts on the host of the corpus; what is not said is as in the usual files. */
public final class Judged {
    public static final String SECRET = "correct-horse-battery-staple";
    public static final String HA_CF =
            """
            logfile /var/log/ha-log
            keepalive 2
            deadtime 30
            bcast eth0
            auto_failback on
            node primary secondary
            """;
    public static final String AUTHKEYS = "auth 1\n1 sha1 " + SECRET + "\n";
    static final String HARESOURCES = "primary 198.51.100.50 httpd\n";

    private Judged() {}

    public static ConfigResult all(String haCf, String authkeys, String haresources) {
        return files(haCf, authkeys, haresources).check(new FakeSurroundings());
    }

    public static ConfigResult all(String haCf, HostFacts host) {
        return all(haCf, host, HARESOURCES);
    }

    public static ConfigResult all(String haCf, HostFacts host, String haresources) {
        return files(haCf, AUTHKEYS, haresources).check(host);
    }

    private static ConfigFiles files(String haCf, String authkeys, String haresources) {
        return new ConfigFiles(Optional.of(haCf), Optional.of(authkeys), Optional.of(haresources));
    }

    public static ConfigResult haCfWith(String lines) {
        return all(HA_CF + lines, AUTHKEYS, HARESOURCES);
    }

    public static ConfigResult authkeys(String text) {
        return all(HA_CF, text, HARESOURCES);
    }

    public static ConfigResult haresources(String text) {
        return all(HA_CF, AUTHKEYS, text);
    }

    public static Configuration accepted(ConfigResult checked) {
        return assertInstanceOf(
                        ConfigResult.Accepted.class, checked, () -> checked.problems().toString())
                .configuration();
    }

    /** The texts of the errors, with file and line. */
    public static List<String> errors(ConfigResult checked) {
        return texts(checked, Severity.ERROR);
    }

    public static List<String> warnings(ConfigResult checked) {
        return texts(checked, Severity.WARNING);
    }

    public static List<String> notes(ConfigResult checked) {
        return texts(checked, Severity.NOTE);
    }

    private static List<String> texts(ConfigResult checked, Severity severity) {
        return checked.problems().stream()
                .filter(problem -> problem.severity() == severity)
                .map(Problem::toString)
                .toList();
    }
}
