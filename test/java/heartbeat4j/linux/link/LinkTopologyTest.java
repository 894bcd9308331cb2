package heartbeat4j.linux.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which members the second link should reach, before any heartbeat has arrived on it. */
class LinkTopologyTest {
  private static final String LAN = "eth0,198.51.100.9/24";

  /** Each row has the second link of alice, bob and carol, and the peers that each expects. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ucast, shared file | eth1,10.0.0.1/24,10.0.0.2 | eth1,10.0.0.2/24,10.0.0.1 \
          | eth1 | bob | alice | ''
          ucast, own file | eth1,10.0.0.1/24,10.0.0.2 | eth1,10.0.0.2/24,10.0.0.1 \
          | '' | bob | alice | ''
          ucast, other network | eth1,10.0.0.1/24,10.0.0.2 | eth1,10.0.0.2/24,10.0.0.1 \
          | eth1,10.9.0.3/24,10.0.0.1,10.0.0.2 | bob | alice | ''
          ucast, routed | eth1,10.1.0.1/24,10.2.0.2,10.3.0.3 \
          | eth1,10.2.0.2/24,10.1.0.1,10.3.0.3 | eth1,10.3.0.3/24,10.1.0.1,10.2.0.2 \
          | bob carol | alice carol | alice bob
          ucast, witness lost its address | eth1,10.0.0.1/24,10.0.0.2,10.0.0.3 \
          | eth1,10.0.0.2/24,10.0.0.1,10.0.0.3 | eth1 | bob carol | alice carol | ''
          ucast, node lost its address | eth1,10.0.0.1/24,10.0.0.2 | eth1 | eth1 \
          | bob | alice | ''
          bcast cable | eth1,10.0.0.1/24 | enp2,10.0.0.2/24 | eth1 | bob | alice | ''
          bcast, other network | eth1,10.0.0.1/24 | eth1,10.0.0.2/24 | eth1,10.9.0.3/24 \
          | bob | alice | ''
          bcast switch | eth1,10.0.0.1/24 | eth1,10.0.0.2/24 | eth1,10.0.0.3/24 \
          | bob carol | alice carol | alice bob
          no addresses | eth1 | eth1 | eth1 | bob | alice | ''
          routed mcast | eth1,239.0.0.1/32,10.1.0.1/24 | eth1,239.0.0.1/32,10.2.0.2/24 \
          | eth1,239.0.0.1/32,10.3.0.3/24 | bob carol | alice carol | alice bob
          link-local | eth1,fe80::1/64 | eth1,fe80::2/64 | eth2,fe80::3/64 \
          | bob | alice | ''
          serial | /dev/ttyS0 | /dev/ttyS1 | /dev/ttyS0 | bob | alice | ''
          """)
  void linkIsExpectedToReachTheMembersThatItConnects(
      String name,
      String alice,
      String bob,
      String carol,
      String fromAlice,
      String fromBob,
      String fromCarol) {
    var first = member("alice", false, alice);
    var second = member("bob", false, bob);
    var witness = member("carol", true, carol);

    assertEquals(fromAlice, expected(first, second, witness), name);
    assertEquals(fromBob, expected(second, first, witness), name);
    if (!carol.isEmpty()) {
      assertEquals(fromCarol, expected(witness, first, second), name);
    }
  }

  @Test
  void thirdNodeIgnoresTheUnicastCableOfTheOthers() {
    var alice = member("alice", false, "eth1,10.0.0.1/24,10.0.0.2");
    var bob = member("bob", false, "eth1,10.0.0.2/24,10.0.0.1");
    var carol = member("carol", false, "eth1");

    assertEquals("bob", expected(alice, bob, carol));
    assertEquals("", expected(carol, alice, bob));
  }

  @Test
  void linkThatHasWorkedStaysExpectedWhenItsAddressIsGone() {
    var carol = new LinkTopology.Member("carol", true, ends("eth1"), Set.of("eth1"));

    assertEquals(
        "bob carol",
        expected(
            member("alice", false, "eth1,10.0.0.1/24"),
            member("bob", false, "eth1,10.0.0.2/24"),
            carol));
  }

  @Test
  void everyLinkShouldReachAPeerThatAdvertisesNone() {
    var old = new LinkTopology.Member("carol", true, List.of(), Set.of());

    assertEquals(
        "bob carol",
        expected(
            member("alice", false, "eth1,10.0.0.1/24"),
            member("bob", false, "eth1,10.0.0.2/24"),
            old));
  }

  @Test
  void endSurvivesItsTextForm() {
    LinkEndpoint end = LinkEndpoint.parse("eth1,10.0.0.1/24,fe80::1/64,10.0.0.2").orElseThrow();

    assertEquals(Optional.of(end), LinkEndpoint.parse(end.format()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"eth1,", "eth1,bob", "eth1,10.0.0.1/x", "eth1,/24"})
  void invalidEndIsIgnored(String text) {
    assertEquals(Optional.empty(), LinkEndpoint.parse(text));
  }

  private static LinkTopology.Member member(String name, boolean witness, String secondLink) {
    return new LinkTopology.Member(name, witness, ends(secondLink), Set.of("eth0"));
  }

  private static List<LinkEndpoint> ends(String secondLink) {
    return Stream.of(LAN, secondLink)
        .filter(it -> !it.isEmpty())
        .map(it -> LinkEndpoint.parse(it).orElseThrow())
        .toList();
  }

  private static String expected(LinkTopology.Member self, LinkTopology.Member... peers) {
    LinkTopology topology = new LinkTopology(self.links(), self.witness(), List.of(peers));
    return String.join(" ", new TreeSet<>(topology.expectedPeers(self.links().getLast().name())));
  }
}
