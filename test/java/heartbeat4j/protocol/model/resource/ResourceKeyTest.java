package heartbeat4j.protocol.model.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResourceKeyTest {
  private static ResourceKey key(String text) {
    return Resource.parse(text).key();
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.1/24/eth0, IPaddr2::192.0.2.1/24/eth0:0",
    "192.0.2.1/24/eth0, IPaddr::192.0.2.1/255.255.255.0/eth0/192.0.2.255",
    "192.0.2.1, IPaddr::192.0.2.1",
    "IPv6addr::2001:db8::10/64, IPv6addr::2001:0DB8:0:0:0:0:0:10/64",
    "Filesystem::/dev/sda1::/data, Filesystem::/dev/sda1::::/data"
  })
  void equivalentNotationsHaveEqualKeys(String one, String other) {
    assertEquals(key(one), key(other));
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.1/24/eth0, 192.0.2.1/24/eth1",
    "192.0.2.1/24/eth0, 192.0.2.1/25/eth0",
  })
  void otherInterfaceOrPrefixChangesTheKeyButNotTheIdentity(String one, String other) {
    assertNotEquals(key(one), key(other));
    assertEquals(key(one).what(), key(other).what());
  }

  @ParameterizedTest
  @CsvSource({"192.0.2.1, 192.0.2.11", "nginx, apache2", "Filesystem::a::b, Filesystem::a::c"})
  void differentResourcesHaveDifferentIdentities(String one, String other) {
    assertNotEquals(key(one).what(), key(other).what());
  }
}
