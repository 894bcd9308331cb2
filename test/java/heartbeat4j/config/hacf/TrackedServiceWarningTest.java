package heartbeat4j.config.hacf;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.model.HostFacts.FileKind;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which checks are taken for tests of a service in the group "198.51.100.50 SERVICE". */
class TrackedServiceWarningTest {
  private static final String ADVICE = "use monitor instead of this line: ";

  private static List<String> warnings(String service, String line) {
    FakeHostFacts host = new FakeHostFacts();
    for (String program :
        ("curl wget nc pgrep systemctl pg_isready mysqladmin nginx test bash"
                + " check.sh check_nginx.sh check_nginx_config.sh check_service")
            .split(" ", -1)) {
      host.files.put("/usr/bin/" + program, FileKind.EXECUTABLE);
    }
    host.scripts.add(service);
    ConfigResult result =
        TestConfig.validate(
            TestConfig.HA_CF + line + "\n",
            host,
            "primary 198.51.100.50 " + service + "\nsecondary 198.51.100.51\n");
    TestConfig.assertAccepted(result);
    return TestConfig.warnings(result).stream().filter(it -> it.startsWith("ha.cf")).toList();
  }

  @Test
  void warningNamesTheCauseAndTheLineToWrite() {
    assertEquals(
        List.of(
            "ha.cf:7: warning: track_script web: tests nginx, which is stopped on the"
                + " standby, so the check fails there and prevents a failover; use"
                + " monitor instead of this line: monitor nginx"
                + " url=http://localhost/"),
        warnings("nginx", "track_script web user=nobody \"curl -fs localhost\""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          nginx; track_process nginx; monitor nginx
          apache2; track_process httpd weight=-5; monitor apache2
          nginx; track_script c "killall -0 nginx"; monitor nginx
          nginx; track_script c sh -c 'pidof nginx >/dev/null || exit 1'; monitor nginx
          app; track_script c systemctl is-active --quiet app.service; monitor app
          postgresql; track_script c pgrep -x postgres; monitor postgresql
          nginx; track_script c wget -q https://127.0.0.1/health; \
              monitor nginx url=https://localhost/health
          nginx; track_script c curl http://bob:secret@localhost/secret; \
              monitor nginx url=http://localhost/<path>
          tomcat10; track_script c curl -f localhost:8080; \
              monitor tomcat10 url=http://localhost:8080/
          app; track_script c curl http://198.51.100.50:81/; \
              monitor app url=http://localhost:81/
          postgresql; track_script c pg_isready -q; \
              monitor postgresql command="/usr/bin/pg_isready -q"
          postgresql; track_script c nc -z localhost 5432; \
              monitor postgresql command="/usr/bin/nc -z localhost ..."
          mariadb; track_script c mysqladmin -psecret ping; \
              monitor mariadb command="/usr/bin/mysqladmin ..."
          nginx; track_script c check_nginx.sh; \
              monitor nginx command="/usr/bin/check_nginx.sh"
          nginx; track_script chk_nginx check.sh; \
              monitor nginx command="/usr/bin/check.sh"
          nginx; track_script c check_service nginx; \
              monitor nginx command="/usr/bin/check_service ..."
          """)
  void checkOfAServiceInTheGroupIsReported(String service, String line, String advice) {
    assertEquals(
        List.of(advice),
        warnings(service, line).stream()
            .map(it -> it.substring(it.indexOf(ADVICE) + ADVICE.length()))
            .toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          MailTo::root; track_script chk_nginx "killall -0 nginx"
          MailTo::root; track_script c curl -fs http://198.51.100.50/
          postfix; track_process nginx
          postgresql; track_script c curl -fs localhost
          postgresql; track_script c pg_isready -h db.example.org
          nginx; track_script c curl -fs http://gateway.example.org/nginx/status
          nginx; track_script c curl -fs http://localhost:9100/metrics
          nginx; track_script c curl -fs http://198.51.100.5/
          nginx; track_script chk_nginx nginx -t
          nginx; track_script chk_nginx test -f /etc/nginx/nginx.conf
          nginx; track_script c check_nginx_config.sh
          nginx; track_script c systemctl is-enabled nginx
          nginx; track_script c sh -c '! pidof nginx'
          nginx; track_script c groups=198.51.100.51 pidof nginx
          nginx; track_file /run/nginx
          """)
  void checkThatCanPassOnTheStandbyIsNotReported(String service, String line) {
    assertEquals(List.of(), warnings(service, line));
  }
}
