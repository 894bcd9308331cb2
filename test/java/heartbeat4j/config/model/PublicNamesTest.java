package heartbeat4j.config.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PublicNamesTest {
  private static List<String> names(String... lines) {
    List<Group> groups =
        Stream.of(lines)
            .map(line -> Group.parse(new GroupName(line), "a " + line).orElseThrow())
            .toList();
    return List.copyOf(PublicNames.ofGroups(groups).values());
  }

  @Test
  void groupIsNamedAfterItsAddressOrAResourceWithoutArguments() {
    assertEquals(
        List.of("192.0.2.1", "192.0.2.2", "2001:db8::3", "postgresql", "Db"),
        names(
            "192.0.2.1/24/eth0 nginx",
            "Db::secret IPaddr2::192.0.2.2/24",
            "IPv6addr::2001:DB8::3/64/eth0",
            "Filesystem::/dev/sda::/data postgresql",
            "Db::secret Mail::secret"));
  }

  @Test
  void malformedAddressFallsBackToTheScriptName() {
    assertEquals(
        List.of("IPaddr", "IPaddr-2", "IPv6addr"),
        names("IPaddr::secret", "192.0.2.1::secret", "IPv6addr::2001:db8::1::secret"));
  }

  @Test
  void equalNamesAreNumberedSoThatAnAppendedLineRenamesNothing() {
    assertEquals(List.of("Db", "Db-2"), names("Db::z", "Db::y"));
    assertEquals(List.of("Db", "Db-2", "Db-2-2", "Db-3"), names("Db::z", "Db::y", "Db-2", "Db::a"));
  }
}
