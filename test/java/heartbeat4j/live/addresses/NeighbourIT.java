package heartbeat4j.live.addresses;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.Ip;
import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.address.AddressProbe;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.ConflictSearch;
import heartbeat4j.linux.address.NeighbourCheck;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.MacAddress;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabNetwork;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.protocol.model.resource.Resource;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Address probes and neighbour checks on one network. Each test has addresses of its own. */
@LabTest
class NeighbourIT {
  /** A reply takes microseconds; this timeout also suffices on a busy machine. */
  private static final Duration WAIT = Duration.ofSeconds(5);

  /** The timeout where no reply is expected. */
  private static final Duration SHORT = Duration.ofMillis(100);

  private static final String UNUSED_MAC = "02:00:00:00:00:99";

  private static Lab lab;
  private static LabHost alice;
  private static LabHost bob;
  private static InterfaceState eth0;

  @BeforeAll
  static void makeHosts() {
    lab = Lab.up(Pair.underTest(), 1, "alice", "bob", "carol", "dave");
    alice = lab.host("alice");
    bob = lab.host("bob");
    for (LabHost host : lab.hosts()) {
      host.addIpv6();
    }
    eth0 = new LabNetwork(alice).eth0();
  }

  @AfterAll
  static void removeHosts() {
    if (lab != null) {
      lab.close();
    }
  }

  private static void addAddress(LabHost host, String address) {
    String prefix = address.contains(":") ? "/64" : "/24";
    host.run("ip", "addr", "add", address + prefix, "dev", "eth0", "nodad").mustSucceed();
  }

  private static AddressProbe.Answer probe(LabHost host, String address, Duration wait) {
    LabNetwork network = new LabNetwork(host);
    InterfaceState on = network.eth0();
    Set<MacAddress> macs = network.macs();
    return host.inNetwork(() -> AddressProbe.probe(on, Ip.of(address), macs, wait));
  }

  private static NeighbourCheck.Answer check(String taken, String neighbour, Duration wait) {
    String base = taken.contains(":") ? "2001:db8::5" : alice.address();
    return alice.inNetwork(() ->
        NeighbourCheck.verify(
            eth0, Ip.of(taken), Optional.of(Ip.of(base)), Ip.of(neighbour), wait));
  }

  // --- address conflicts ---

  @ParameterizedTest
  @ValueSource(strings = {"198.51.100.20", "2001:db8::20"})
  void aConflictingHostIsFoundByItsMac(String address) {
    assertEquals(new AddressProbe.Answer.Free(), probe(alice, address, SHORT));
    addAddress(bob, address);

    assertEquals(
        new AddressProbe.Answer.Taken(new LabNetwork(bob).mac()), probe(alice, address, WAIT));
  }

  @ParameterizedTest
  @ValueSource(strings = {"198.51.100.21", "2001:db8::21"})
  void aHostThatProbesAtTheSameTimeIsFoundByItsMac(String address) throws Exception {
    CompletableFuture<AddressProbe.Answer> answer =
        CompletableFuture.supplyAsync(() -> probe(alice, address, WAIT));
    while (!answer.isDone()) {
      probe(bob, address, SHORT);
    }

    assertEquals(new AddressProbe.Answer.Contested(new LabNetwork(bob).mac()), answer.get());
  }

  @Test
  void aHostThatProbesAtTheSameTimeIsFoundBehindASwitchThatPassesGroupsToMembersOnly()
      throws Exception {
    // The bridge begins to filter once hosts have had time to answer its first multicast query.
    configureBridge("mcast_query_response_interval 1");
    configureBridge("mcast_snooping 1 mcast_querier 1");
    try {
      aHostThatProbesAtTheSameTimeIsFoundByItsMac("2001:db8::31");
    } finally {
      configureBridge("mcast_snooping 0 mcast_querier 0");
    }
  }

  /** Probes both address families, and more addresses than one socket can buffer replies for. */
  @Test
  void hundredsOfAddressesAreProbedAtOnce() {
    List<AddressResource> all =
        IntStream.range(1, 501)
            .boxed()
            .flatMap(i ->
                Stream.of(
                    "10.1.%d.%d/16".formatted(i / 250, i % 250), "2001:db8::9:%x".formatted(i)))
            .map(text ->
                AddressResource.of(
                        Resource.parse(
                            text.contains(":") ? "IPv6addr::" + text + "/64/eth0" : text + "/eth0"))
                    .orElseThrow())
            .toList();
    Set<AddressResource> taken = new HashSet<>();
    for (int i = 0; i < all.size(); i += 99) {
      String address = all.get(i).toString();
      bob.run(
          "ip",
          "addr",
          "add",
          address + (address.contains(":") ? "/64" : "/16"),
          "dev",
          "eth0",
          "nodad");
      taken.add(all.get(i));
    }

    Map<AddressResource, ConflictSearch.Finding> found =
        alice.inNetwork(() -> ConflictSearch.find(all, WAIT, List.of()));

    MacAddress mac = new LabNetwork(bob).mac();
    all.forEach(one ->
        assertEquals(
            taken.contains(one)
                ? new AddressProbe.Answer.Taken(mac)
                : new AddressProbe.Answer.Free(),
            found.get(one).answer(),
            one.toString()));
  }

  private static void configureBridge(String settings) {
    lab.client().run(("ip link set br0 type bridge " + settings).split(" ")).mustSucceed();
  }

  @Test
  void reflectedProbesAreNoConflict() {
    // As some bonds and switches do, the switch sends alice what alice has sent.
    lab.client()
        .run("ip", "link", "set", "p1e0", "type", "bridge_slave", "hairpin", "on")
        .mustSucceed();

    for (String address : List.of("198.51.100.22", "2001:db8::22")) {
      assertEquals(new AddressProbe.Answer.Free(), probe(alice, address, SHORT));
      assertEquals(
          new AddressProbe.Answer.Contested(eth0.mac().orElseThrow()),
          alice.inNetwork(() -> AddressProbe.probe(eth0, Ip.of(address), Set.of(), WAIT)),
          "what came back was heard");
    }
  }

  @Test
  void withoutCarrierNoProbeIsPossible() {
    LabHost dave = lab.host("dave");
    dave.cut("eth0", "both");

    AddressProbe.Answer.Failed failed =
        assertInstanceOf(AddressProbe.Answer.Failed.class, probe(dave, "198.51.100.23", SHORT));
    assertTrue(failed.reason().contains("no carrier"), failed.reason());
  }

  // --- announcements and their proof ----------------------------------------------------------

  @ParameterizedTest
  @CsvSource({"198.51.100.24, 198.51.100.6", "2001:db8::24, 2001:db8::6"})
  void aWrongCacheIsFoundAndStaysWrongUntilTheAddressIsAnnouncedAgain(
      String address, String neighbour) {
    addAddress(alice, address);
    poison(address, "reachable");
    pinNeighbourEntry(neighbour);

    assertEquals(new NeighbourCheck.Answer.Misdirected(), check(address, neighbour, SHORT));
    // The check has mended nothing by itself.
    assertEquals(UNUSED_MAC, cachedMac(address));
    assertEquals(new NeighbourCheck.Answer.Misdirected(), check(address, neighbour, SHORT));

    assertEquals(new Outcome.Done(), new LabNetwork(alice).announce(address));
    lab.await(
        "bob's cache holds alice's MAC",
        () -> cachedMac(address).equals(eth0.mac().orElseThrow().toString()));
    assertInstanceOf(NeighbourCheck.Answer.Confirmed.class, check(address, neighbour, WAIT));
  }

  /**
   * Maps the address to an unused MAC address in bob's cache, and keeps that entry from expiring.
   */
  private static void poison(String address, String state) {
    String family = address.contains(":") ? "ipv6" : "ipv4";
    bob.run("sysctl", "-w", "net." + family + ".neigh.eth0.base_reachable_time_ms=3600000")
        .mustSucceed();
    setNeighbourEntry(bob, address, UNUSED_MAC, state);
  }

  /**
   * Otherwise alice's kernel would resolve bob from the tested address, which corrects bob's cache.
   */
  private static void pinNeighbourEntry(String neighbour) {
    setNeighbourEntry(alice, neighbour, new LabNetwork(bob).mac().toString(), "permanent");
  }

  private static void setNeighbourEntry(LabHost on, String address, String mac, String state) {
    on.run("ip", "neigh", "replace", address, "lladdr", mac, "dev", "eth0", "nud", state)
        .mustSucceed();
  }

  private static String cachedMac(String address) {
    String[] words = bob.run("ip", "neigh", "show", address).line().split(" ", -1);
    for (int i = 0; i + 1 < words.length; i++) {
      if (words[i].equals("lladdr")) {
        return words[i + 1];
      }
    }
    return "";
  }

  @ParameterizedTest
  @CsvSource({"198.51.100.25, 198.51.100.6", "2001:db8::25, 2001:db8::6"})
  void aCacheThatNoAnnouncementChangesStaysMisdirected(String address, String neighbour) {
    addAddress(alice, address);
    poison(address, "permanent");
    pinNeighbourEntry(neighbour);

    new LabNetwork(alice).announce(address);

    assertEquals(new NeighbourCheck.Answer.Misdirected(), check(address, neighbour, SHORT));
  }

  @ParameterizedTest
  @CsvSource({"198.51.100.26, 198.51.100.7", "2001:db8::26, 2001:db8::7"})
  void aNeighbourThatAnswersNoEchoIsThereButProvesNothing(String address, String neighbour) {
    addAddress(alice, address);
    LabHost carol = lab.host("carol");
    String family = address.contains(":") ? "ipv6.icmp." : "ipv4.icmp_";
    String setting = "net." + family + "echo_ignore_all=";
    carol.run("sysctl", "-w", setting + 1).mustSucceed();
    try {
      assertEquals(
          new NeighbourCheck.Answer.Unproven(), check(address, neighbour, Duration.ofSeconds(1)));
    } finally {
      carol.run("sysctl", "-w", setting + 0).mustSucceed();
    }
  }

  @ParameterizedTest
  @CsvSource({"198.51.100.27, 198.51.100.99", "2001:db8::27, 2001:db8::99"})
  void aNeighbourThatIsNotThereIsSilent(String address, String neighbour) {
    addAddress(alice, address);

    assertEquals(new NeighbourCheck.Answer.Silent(), check(address, neighbour, SHORT));
  }

  @ParameterizedTest
  @CsvSource({"198.51.100.28, 198.51.100.6", "2001:db8::28, 2001:db8::6"})
  void anAddressThatIsNotHereCannotBeChecked(String address, String neighbour) {
    NeighbourCheck.Answer.Failed failed =
        assertInstanceOf(NeighbourCheck.Answer.Failed.class, check(address, neighbour, SHORT));

    assertTrue(failed.reason().endsWith("Cannot assign requested address"), failed.reason());
  }
}
