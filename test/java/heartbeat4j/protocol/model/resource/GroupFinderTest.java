package heartbeat4j.protocol.model.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupFinderTest {
  private static final List<Group> GROUPS =
      Stream.of(
              "alice 192.0.2.1/24/eth0 web MailTo::ops",
              "alice drbddisk::r0 Filesystem::d IPaddr2::192.0.2.10 MailTo::x",
              "bob IPv6addr::2001:db8::7/64/eth0 mail",
              "bob web",
              "bob 192.0.2.4 primary::postgresql::15/main",
              "bob 192.0.2.5 primary::postgresql::16/main")
          .map(it -> Group.parse(new GroupName(it.split(" ")[1]), it).orElseThrow())
          .toList();

  @ParameterizedTest
  @CsvSource({
    "192.0.2.1/24/eth0, 0",
    "192.0.2.1, 0",
    "MailTo::ops, 0",
    "192.0.2.10, 1",
    "Filesystem, 1",
    "2001:db8::7, 2",
    "mail, 2",
    "web, 3",
    "15/main, 4",
    "postgresql::15/main, 4",
    "primary::postgresql::16/main, 5"
  })
  void groupIsFoundByNameFirstAndThenByAUniqueResource(String name, int line) {
    assertEquals(List.of(GROUPS.get(line)), GroupFinder.findMatches(GROUPS, name));
  }

  @ParameterizedTest
  @CsvSource({"192.0.2", "192.0.2.100", "::", "we", "main", "5/main", "postgresql::15", "ops"})
  void aPartOfANameMatchesNothing(String name) {
    assertEquals(List.of(), GroupFinder.findMatches(GROUPS, name));
  }

  @Test
  void driverNamesEveryGroupWithADatabase() {
    assertEquals(GROUPS.subList(4, 6), GroupFinder.findMatches(GROUPS, "postgresql"));
  }

  @Test
  void errorForAnAmbiguousNameListsTheMatchingGroups() {
    assertEquals(
        "MailTo occurs in 2 groups; name one of [192.0.2.1/24/eth0, drbddisk::r0]",
        GroupFinder.noUniqueMatchMessage(GROUPS, "MailTo"));
  }
}
