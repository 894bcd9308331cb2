package heartbeat4j.config.haresources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.protocol.model.policy.Policy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** This host has the interfaces eth0 and eth1, but not eth7. */
class AddressReloadTest {
  private final FakeHostFacts host = FakeHostFacts.withAddresses();

  private boolean isRefused(String haCf, String before, String after) {
    Policy running =
        TestConfig.assertAccepted(TestConfig.validate(haCf, host, before + "\n")).policy();
    var files = (ConfigResult.Accepted) TestConfig.validate(haCf, host, after + "\n");
    return AddressReload.refusal(
            running, files.configuration().policy(), files.addressFaults(), host)
        .isPresent();
  }

  @ParameterizedTest
  @CsvSource({
    "true, 192.0.2.9/24/eth1, 192.0.2.9/24/eth7",
    "true, 192.0.2.9/24/eth1, 192.0.2.1000/24/eth1",
    "true, 192.0.2.9/24/eth1, 192.0.2.9/33/eth1",
    "true, 192.0.2.9, 192.0.2.9/255.0.255.0",
    "true, 192.0.2.9/24/eth1, 192.0.2/24/eth1",
    "true, 192.0.2.9/24/eth1, IPadr2::192.0.2.9/24/eth1",
    "true, 192.0.2.9/24/eth1, 192.0.2.8/24/eth1/192.0.2.2555",
    "true, httpd 192.0.2.9/24/eth1, httpd 192.0.2.9/24/eth7",
    "true, httpd, httpd 192.0.2.1000",
    "false, 192.0.2.9/24/eth1, 192.0.2.8/24/eth0",
    "false, 192.0.2.9/24/eth1, 192.0.2.9/24/eth1 192.0.2.8/24/eth7",
    "false, 192.0.2.9/24/eth1, Delay 192.0.2.9/24/eth7",
    "false, 192.0.2.9/24/eth7, 192.0.2.8/24/eth7",
    "false, 192.0.2.1000 192.0.2.9, 192.0.2.1000 httpd"
  })
  void reloadIsRefusedIfItBreaksAnAddress(boolean refused, String before, String after) {
    assertEquals(refused, isRefused(TestConfig.HA_CF, "secondary " + before, "secondary " + after));
  }

  @Test
  void missingScriptDoesNotMakeAnAddressMalformed() {
    host.scripts.remove("IPaddr");

    assertFalse(isRefused(TestConfig.HA_CF, "primary httpd", "primary httpd 192.0.2.9"));
  }

  @Test
  void witnessNeedsNoInterfaceForAnAddress() {
    String haCf = TestConfig.HA_CF.replace("node primary", "witness primary\nnode third");

    assertFalse(isRefused(haCf, "third 192.0.2.9/24/eth1", "third 192.0.2.9/24/eth7"));
  }
}
