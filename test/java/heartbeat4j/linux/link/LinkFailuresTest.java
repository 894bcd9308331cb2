package heartbeat4j.linux.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A link failure suggests a command that works for its target. */
class LinkFailuresTest {
  @ParameterizedTest
  @CsvSource({
    "INET, 192.0.2.2, ip route get 192.0.2.2",
    "INET6, 2001:db8::2, ip route get 2001:db8::2",
    "INET6, fe80::2%3, ip route get fe80::2 oif eth0"
  })
  void unreachableNetworkSuggestsIpRouteGetForTheTarget(
      StandardProtocolFamily family, String target, String command) {
    Medium medium = new Medium.Ucast("eth0", "bob", 694, family);

    LinkFailure failure =
        LinkFailures.fromSendError(new IOException("Network is unreachable"), medium, target);

    assertEquals("check address, route and cable (" + command + ")", failure.fix());
  }
}
