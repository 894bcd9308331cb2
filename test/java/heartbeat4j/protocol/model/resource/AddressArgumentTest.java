package heartbeat4j.protocol.model.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the address forms of the haresources manual, and others that occur in real files. */
class AddressArgumentTest {
  @ParameterizedTest
  @CsvSource({
    "192.0.2.1, 192.0.2.1, '', '', '', ''",
    "192.0.2.1/24, 192.0.2.1, 24, '', '', ''",
    "IPaddr::192.0.2.1/255.255.255.0, 192.0.2.1, 255.255.255.0, '', '', ''",
    "192.0.2.1/24/eth0, 192.0.2.1, 24, eth0, '', ''",
    "192.0.2.1/eth0:1, 192.0.2.1, '', eth0, 1, ''",
    "192.0.2.1/24/eth0:0/192.0.2.9, 192.0.2.1, 24, eth0, 0, 192.0.2.9",
    "IPaddr2::192.0.2.1/24/eth0/+, 192.0.2.1, 24, eth0, '', +",
    "IPaddr::192.0.2.1/24/192.0.2.9, 192.0.2.1, 24, '', '', 192.0.2.9",
    "192.0.2.1/24/192.0.2.9/eth0, 192.0.2.1, 24, '', '', 192.0.2.9",
    "192.0.2.1/24/eth0::192.0.2.9, 192.0.2.1, 24, eth0, '', 192.0.2.9",
    "IPaddr::192.0.2.1/24/eth0::192.0.2.9, 192.0.2.1, 24, eth0, '', 192.0.2.9",
    "192.0.2.1//8/eth0:10, 192.0.2.1, 8, eth0, 10, ''",
    "192.0.2.1//eth0, 192.0.2.1, '', eth0, '', ''",
    "IPv6addr::2001:db8::10/64/eth0, 2001:db8::10, 64, eth0, '', ''",
    "IPv6addr::2001:db8:0:0:0:0:0:1/eth0, 2001:db8:0:0:0:0:0:1, '', eth0, '', ''",
    "IPaddr2::2001:db8:0:0:0:0:0:1/64, 2001:db8:0:0:0:0:0:1, 64, '', '', ''",
    "IPaddr2::2001:db8::1/64/eth0:0, 2001:db8::1, 64, eth0, 0, ''"
  })
  void addressMaskInterfaceLabelAndBroadcastAreParsed(
      String resource,
      String address,
      String mask,
      String interfaceName,
      String label,
      String broadcast) {
    AddressArgument parsed = AddressArgument.of(Resource.parse(resource)).orElseThrow();

    boolean v6 = address.contains(":");
    assertEquals(new AddressArgument(v6, address, mask, interfaceName, label, broadcast), parsed);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "web",
        "IPaddr",
        "IPsrcaddr::192.0.2.1",
        "IPaddr::192.0.2.1::eth0",
        "IPaddr::192.0.2.1/24::eth0::192.0.2.9"
      })
  void argumentThatTheScriptsRejectIsNotAnAddress(String resource) {
    assertEquals(Optional.empty(), AddressArgument.of(Resource.parse(resource)));
  }

  @Test
  void argumentOfOnlyASlashYieldsAnEmptyAddress() {
    assertEquals("", AddressArgument.of(Resource.parse("IPaddr::/")).orElseThrow().address());
  }
}
