package heartbeat4j.config;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.HostFacts;
import java.util.List;
import java.util.Optional;

/** Validates configuration texts on a fake host, with defaults for the files that a test omits. */
public final class TestConfig {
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

  private TestConfig() {}

  public static ConfigResult validate(String haCf, String authkeys, String haresources) {
    return files(haCf, authkeys, haresources).check(new FakeHostFacts());
  }

  public static ConfigResult validate(String haCf, HostFacts host) {
    return validate(haCf, host, HARESOURCES);
  }

  public static ConfigResult validate(String haCf, HostFacts host, String haresources) {
    return files(haCf, AUTHKEYS, haresources).check(host);
  }

  private static ConfigFiles files(String haCf, String authkeys, String haresources) {
    return new ConfigFiles(Optional.of(haCf), Optional.of(authkeys), Optional.of(haresources));
  }

  public static ConfigResult haCfWith(String lines) {
    return validate(HA_CF + lines, AUTHKEYS, HARESOURCES);
  }

  public static ConfigResult authkeys(String text) {
    return validate(HA_CF, text, HARESOURCES);
  }

  public static ConfigResult haresources(String text) {
    return validate(HA_CF, AUTHKEYS, text);
  }

  public static Configuration assertAccepted(ConfigResult result) {
    return assertInstanceOf(ConfigResult.Accepted.class, result, () -> result.problems().toString())
        .configuration();
  }

  /** The texts of the errors, with file and line. */
  public static List<String> errors(ConfigResult result) {
    return texts(result, Severity.ERROR);
  }

  public static List<String> warnings(ConfigResult result) {
    return texts(result, Severity.WARNING);
  }

  public static List<String> notes(ConfigResult result) {
    return texts(result, Severity.NOTE);
  }

  private static List<String> texts(ConfigResult result, Severity severity) {
    return result.problems().stream()
        .filter(problem -> problem.severity() == severity)
        .map(Problem::toString)
        .toList();
  }
}
