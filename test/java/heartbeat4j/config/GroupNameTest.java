package heartbeat4j.config;

import static heartbeat4j.config.TestConfig.assertAccepted;
import static heartbeat4j.config.TestConfig.errors;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.model.Configuration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GroupNameTest {
  private static final String WEB = "192.0.2.10/24/eth0";
  private static final String GROUPS =
      "primary " + WEB + " httpd MailTo::a\nprimary 192.0.2.11 mysql MailTo::b\n";

  /** The lines are separated by semicolons, and begin the file. */
  private static ConfigResult validate(String lines) {
    return TestConfig.validate(
        lines.replace(';', '\n') + "\n" + TestConfig.HA_CF, TestConfig.AUTHKEYS, GROUPS);
  }

  @ParameterizedTest
  @ValueSource(strings = {WEB, "192.0.2.10", "httpd", "MailTo::a"})
  void anyUniqueResourceSelectsTheGroup(String resource) {
    assertEquals(
        Map.of(WEB, "web"),
        assertAccepted(validate("group_name web " + resource)).labels().byGroup());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "monitor %s",
        "resource_timeout %s stop=9",
        "track_file /run/down groups=%s,mysql"
      })
  void directiveWithALabelGivesTheCoreAndTheScriptsTheSameSettings(String line) {
    Configuration plain = assertAccepted(validate(line.formatted(WEB)));
    Configuration labelled =
        assertAccepted(validate(line.formatted("web") + ";group_name web httpd"));

    assertEquals(plain.policy(), labelled.policy());
    assertEquals(plain.parameters(), labelled.parameters());
  }

  @Test
  void labelThatIsAlsoAServiceDoesNotWidenItsMonitor() {
    assertEquals(
        assertAccepted(validate("monitor httpd")).policy(),
        assertAccepted(validate("group_name httpd httpd;monitor httpd")).policy());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          group_name web                            | 1 | write for example "group_name web nginx"
          group_name web httpd mysql                | 1 | expected a label and one resource
          group_name web htppd                      | 1 | did you mean "httpd"?
          group_name web ::                         | 1 | is not a resource in haresources
          group_name httpd web                      | 1 | write the label first
          group_name web MailTo                     | 1 | occurs in 2 groups; name a resource
          group_name mysql httpd                    | 1 | resource of another group, 192.0.2.11
          group_name all httpd                      | 1 | is a keyword; choose another
          group_name Secondary httpd                | 1 | is the name of a node
          group_name 192.0.2.11 httpd               | 1 | begin with a letter
          group_name a,b httpd                      | 1 | is invalid
          group_name web httpd;group_name web mysql | 2 | line 1 already uses the label "web"
          group_name web httpd;group_name www httpd | 2 | line 1 already gives this group the label
          group_name shop httpd;monitor shpo        | 2 | did you mean "shop"?
          """)
  void errorHasItsLineAndCause(String lines, int line, String message) {
    List<String> errors = errors(validate(lines));

    assertEquals(1, errors.size(), errors::toString);
    assertTrue(errors.getFirst().startsWith("ha.cf:" + line + ":"), errors::toString);
    assertTrue(errors.getFirst().contains(message), errors::toString);
  }

  @Test
  void errorHidesTheArgumentsOfAResource() {
    String error = errors(validate("group_name db mysql::password=hunter2x")).getFirst();

    assertFalse(error.contains("hunter2x"), error);
  }
}
