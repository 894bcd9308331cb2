package heartbeat4j.config.hacf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.explain.ConfigSummary;
import heartbeat4j.config.explain.Explanation;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.ListenAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetricsDirectiveTest {
  private static Optional<ListenAddress> listener(String lines) {
    return TestConfig.assertAccepted(TestConfig.haCfWith(lines)).daemon().metrics();
  }

  @Test
  void listenerIsOffByDefaultAndTheLastLineWins() {
    assertEquals(Optional.empty(), listener(""));
    assertEquals(Optional.empty(), listener("metrics 127.0.0.1:9694\nmetrics off\n"));
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1:9694, 127.0.0.1, 9694, false",
    "[::1]:1, ::1, 1, false",
    "0.0.0.0:65535, 0.0.0.0, 65535, true",
    "[::]:9694, ::, 9694, true"
  })
  void nonLoopbackListenAddressCausesANote(String value, String address, int port, boolean noted) {
    ConfigResult result = TestConfig.haCfWith("metrics " + value + "\n");

    assertEquals(
        Optional.of(new ListenAddress(value, InetAddress.ofLiteral(address), port)),
        TestConfig.assertAccepted(result).daemon().metrics());
    assertEquals(List.of(), TestConfig.warnings(result));
    assertEquals(noted, TestConfig.notes(result).toString().contains("not a loopback address"));
  }

  @ParameterizedTest
  @CsvSource({
    "9694, is not ADDRESS:PORT",
    ":9694, is not ADDRESS:PORT",
    "127.0.0.1, is not ADDRESS:PORT",
    "::1:9694, is not ADDRESS:PORT",
    "localhost:9694, needs an IP address",
    "127.0.0.256:9694, needs an IP address",
    "224.0.0.1:9694, needs an IP address",
    "[fe80::1%eth0]:9694, needs an IP address",
    "[fe80::1]:9694, link-local",
    "127.0.0.1:0, no valid port",
    "127.0.0.1:65536, no valid port",
    "127.0.0.1:http, no valid port"
  })
  void errorNamesTheLineAndTheCause(String value, String cause) {
    List<String> errors = TestConfig.errors(TestConfig.haCfWith("metrics " + value + "\n"));

    assertEquals(1, errors.size(), errors::toString);
    assertTrue(errors.getFirst().startsWith("ha.cf:7: metrics "), errors::toString);
    assertTrue(errors.getFirst().contains(cause), errors::toString);
  }

  @Test
  void checkShowsTheListenerAndThePublicNames() {
    ConfigResult result =
        TestConfig.validate(
            TestConfig.HA_CF + "metrics [::1]:9694\n",
            TestConfig.AUTHKEYS,
            "primary httpd::a\nprimary httpd::b\n");
    Configuration configuration = TestConfig.assertAccepted(result);

    assertEquals(
        "Metrics        http://[::1]:9694/metrics", ConfigSummary.of(configuration).getLast());
    assertEquals(
        "metrics: /owner/httpd-2 is group httpd::b", Explanation.of(configuration).getLast());
    assertTrue(TestConfig.notes(result).toString().contains("numbered in haresources order"));
  }
}
