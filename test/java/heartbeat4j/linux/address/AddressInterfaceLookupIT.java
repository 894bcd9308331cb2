package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.BootClock;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Lifetime;
import heartbeat4j.linux.netlink.Route;
import heartbeat4j.protocol.model.resource.Resource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the address scripts put an address, and where they leave one alone. */
class AddressInterfaceLookupIT extends ScriptNetwork {
  @ParameterizedTest
  @CsvSource({
    "198.51.100.10,                        198.51.100.10/24 brd 198.51.100.255, eth0",
    "192.0.2.6,                            192.0.2.6/28 brd 192.0.2.15,         eth1",
    "192.0.2.6/eth1,                       192.0.2.6/28 brd 192.0.2.15,         eth1",
    "198.51.100.10/32/eth1,                198.51.100.10/32,                    eth1",
    "198.51.100.10/255.255.255.128,        198.51.100.10/25 brd 198.51.100.127, eth0",
    "203.0.113.9//eth1,                    203.0.113.9/32,                      eth1",
    "198.51.100.10/24/eth0:7,              198.51.100.10/24 brd 198.51.100.255, eth0:7",
    "198.51.100.10/24/eth0/198.51.100.200, 198.51.100.10/24 brd 198.51.100.200, eth0",
    "198.51.100.10/24/198.51.100.200,      198.51.100.10/24 brd 198.51.100.200, eth0",
    "198.51.100.10/24/198.51.100.200/ib0,  198.51.100.10/24 brd 198.51.100.200, eth0",
    "198.51.100.10/24/eth0::198.51.100.99, 198.51.100.10/24 brd 198.51.100.99,  eth0",
    "198.51.100.10//8/eth0:10,             198.51.100.10/8 brd 198.255.255.255, eth0:10",
    "198.51.100.10/24/eth0/+,              198.51.100.10/24 brd 198.51.100.255, eth0",
    "10.1.2.3,                             10.1.2.3/32,                         eth0",
    "10.1.2.3/eth0,                        10.1.2.3/32,                         eth0",
    "192.0.3.1,                            192.0.3.1/32,                        eth1"
  })
  void addressGetsItsPrefixBroadcastAndLabel(String argument, String address, String label)
      throws Exception {
    // These two networks are not on-link; they are reached through a gateway.
    ip("-n", namespace, "route", "add", "10.0.0.0/8", "via", "198.51.100.1");
    ip("-n", namespace, "route", "add", "192.0.3.0/24", "nexthop", "via", "192.0.2.1");

    ScriptCall call = script("IPaddr2", argument, "start");

    assertEquals(0, call.exitCode(), call.output());
    String shown = listAddresses("-4");
    assertTrue(shown.contains("inet " + address + " scope"), shown);
    assertTrue(
        shown
            .lines()
            .anyMatch(line -> line.contains(address) && line.matches(".* " + label + "\\\\? .*")),
        shown);
  }

  /** The daemon must probe and announce on the interface to which the script adds the address. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "198.51.100.10",
        "192.0.2.6",
        "10.1.2.3",
        "10.9.2.3",
        "10.1.2.3/eth1",
        "203.0.113.9",
        "198.51.100.10/28",
        "192.0.2.6/24/192.0.2.200",
        "IPaddr2::2001:db8::10",
        "IPv6addr::2001:db8:ff::10",
        "IPv6addr::2001:db8:9::10",
        "IPv6addr::2001:db8::10/eth1"
      })
  void scriptAndDaemonChooseTheSameInterfaceAndPrefix(String text) throws Exception {
    ip("-n", namespace, "route", "add", "default", "via", "192.0.2.1");
    ip("-n", namespace, "route", "add", "10.0.0.0/8", "via", "198.51.100.1");
    ip("-n", namespace, "route", "add", "10.9.0.0/16", "dev", "eth1");
    ip("-n", namespace, "route", "add", "unreachable", "10.1.2.0/24");
    ip("-n", namespace, "route", "add", "198.51.100.10", "dev", "lo");
    ip("-n", namespace, "-6", "route", "add", "2001:db8:ff::/48", "via", "2001:db8::1");
    ip("-n", namespace, "-6", "route", "add", "2001:db8:9::/64", "dev", "eth1");
    Resource resource = Resource.parse(text);
    AddressResource address = AddressResource.of(resource).orElseThrow();
    InterfaceSelector expected = inNetwork(address, network -> placeOf(address, network));

    List<String> arguments = new ArrayList<>(resource.arguments());
    arguments.add("start");
    ScriptCall call = script(resource.script(), arguments.toArray(String[]::new));

    assertEquals(0, call.exitCode(), call.output());
    List<InterfaceAddress> assigned =
        inNetwork(address, network -> network.findAssignedEntries(address));
    assertEquals(1, assigned.size(), assigned.toString());
    assertEquals(
        expected,
        new InterfaceSelector.Found(assigned.getFirst().index(), assigned.getFirst().prefix()));
  }

  /** A list of all routes would also return the one through the gateway. */
  @ParameterizedTest
  @CsvSource({"198.51.100.10, 24", "IPv6addr::2001:db8::10, 64", "IPv6addr::2001:db8::10/eth0, 64"})
  void aDirectlyConnectedSubnetIsFoundWithoutListingTheRoutes(String text, int prefix)
      throws Exception {
    ip("-n", namespace, "route", "add", "default", "via", "192.0.2.1");
    AddressResource address = AddressResource.of(Resource.parse(text)).orElseThrow();

    List<Route> routes = inNetwork(address, NetworkSnapshot::routes);

    assertEquals(List.of(prefix), routes.stream().map(Route::prefix).toList());
  }

  @Test
  void aRoutingRuleDoesNotChangeTheInterface() throws Exception {
    ip("-n", namespace, "route", "add", "198.51.100.0/25", "dev", "eth1", "table", "7");
    ip("-n", namespace, "rule", "add", "lookup", "7");
    AddressResource address = AddressResource.of(Resource.parse("198.51.100.10")).orElseThrow();
    int eth0 = inNetwork(address, network -> indexOf("eth0", network));

    assertEquals(
        new InterfaceSelector.Found(eth0, 24),
        inNetwork(address, network -> placeOf(address, network)));
  }

  @Test
  void theScriptFindsASubnetThatTheListOfRoutesOmits() throws Exception {
    String omitting =
        """
        case "$*" in
            *"route show"*) echo "default via fe80::1 dev eth1" ;;
            *) PATH=${PATH#*:} exec ip "$@" ;;
        esac
        """;
    environment = new TreeMap<>(ScriptCall.installStub(directory, "ip", omitting));
    environment.put("HA_ADDRESS_ANNOUNCE", "no");

    ScriptCall call = script("IPv6addr", "2001:db8::10", "start");

    assertEquals(0, call.exitCode(), call.output());
    assertTrue(listAddresses("-6").matches("(?s).*eth0 +inet6 2001:db8::10/64.*"));
  }

  private static int indexOf(String name, NetworkSnapshot network) {
    return InterfaceState.findByName(name, network.interfaces()).orElseThrow().index();
  }

  private static InterfaceSelector placeOf(AddressResource address, NetworkSnapshot network) {
    return address.selectInterface(network.interfaces(), network.routes());
  }

  /** Simulates lxcfs, where /proc/uptime counts from the start of the container. */
  @ParameterizedTest
  @CsvSource({"IPaddr2, 198.51.100.10", "IPv6addr, 2001:db8:0:0:0:0:0:10"})
  void theEndOfALeaseIsTheSameInAContainer(String script, String argument) throws Exception {
    Path uptime = Files.writeString(directory.resolve("uptime"), "5.00 5.00\n");
    long now = BootClock.now().nanos() / 10_000_000;
    environment = new TreeMap<>(environment);
    environment.put("HA_ADDRESS_ANNOUNCE", "no");
    environment.put("HA_ADDRESS_LEASE", "3000");
    environment.put("HA_ADDRESS_UNTIL", "" + (now + 100_000));
    String command = "mount --bind %s /proc/uptime && exec %s %s start";
    List<String> contained = new ArrayList<>(namespacePrefix());
    contained.addAll(List.of("unshare", "--mount", "sh", "-c"));
    contained.add(command.formatted(uptime, ScriptCall.RESOURCES.resolve(script), argument));

    ScriptCall call = ScriptCall.run(directory, environment, contained);

    assertEquals(0, call.exitCode(), call.output());
    AddressResource address =
        AddressResource.of(Resource.parse(script + "::" + argument)).orElseThrow();
    List<InterfaceAddress> assigned = inNetwork(address, view -> view.findAssignedEntries(address));
    Lifetime lifetime = assigned.getFirst().lifetime();
    assertTrue(800 < lifetime.validSeconds(), lifetime.toString());
    assertTrue(lifetime.validSeconds() <= 1000, lifetime.toString());
  }

  @Test
  void leaseDoesNotShortenARouteFromARouterAdvertisement() throws Exception {
    ip("-n", namespace, "addr", "del", "2001:db8::5/64", "dev", "eth0");
    String add = "-n %s addr add 2001:db8::5/64 dev eth0 valid_lft 3000 preferred_lft 3000";
    ip(add.formatted(namespace).split(" "));
    environment = new TreeMap<>(environment);
    environment.put("HA_ADDRESS_LEASE", "100");

    ScriptCall call = script("IPv6addr", "2001:db8", "10/64/eth0", "start");
    ScriptCall alone = script("IPv6addr", "2001:db8:1", "10/64/eth0", "start");
    ScriptCall second = script("IPv6addr", "2001:db8:1", "11/64/eth0", "start");

    assertEquals(0, call.exitCode() + alone.exitCode() + second.exitCode(), call.output());
    String shared = route("2001:db8::/64");
    assertTrue(shared.matches("(?s).* expires (29\\d\\d|3000)sec .*"), shared);
    // The other two addresses have their own prefix route, which expires with their lease.
    String own = route("2001:db8:1::/64");
    assertTrue(own.matches("(?s).* expires (\\d\\d|100)sec .*"), own);
    assertEquals(1, listAddresses("-6").lines().filter(l -> l.contains("noprefixroute")).count());
  }

  @ParameterizedTest
  @CsvSource({"'', false", "100, true"})
  void hostKeepsItsOwnIpv6SourceAddress(String lease, boolean expires) throws Exception {
    environment = new TreeMap<>(environment);
    environment.put("HA_ADDRESS_LEASE", lease);

    assertEquals(0, script("IPv6addr", "2001:db8", "10/64/eth0", "start").exitCode());

    AddressResource address =
        AddressResource.of(Resource.parse("IPv6addr::2001:db8::10/64/eth0")).orElseThrow();
    InterfaceAddress assigned =
        inNetwork(address, view -> view.findAssignedEntries(address)).getFirst();
    assertEquals(expires, !assigned.isPermanent());
    assertEquals(0, assigned.withLifetime(Lifetime.ofSeconds(5)).lifetime().preferredSeconds());
    List<String> source = List.of("ip", "-n", namespace, "-6", "route", "get", "2001:db8::99");
    String route = ScriptCall.run(directory, Map.of(), source).output();
    assertTrue(route.contains(" src 2001:db8::5 "), route);
  }

  private String route(String to) throws Exception {
    List<String> command = List.of("ip", "-n", namespace, "-6", "route", "show", to);
    return ScriptCall.run(directory, Map.of(), command).output();
  }

  @ParameterizedTest
  @CsvSource({
    "IPaddr2,  198.51.100.10/24/eth0, 198.51.100.10/32",
    "IPaddr,   198.51.100.10,         198.51.100.10/32",
    "IPv6addr, 2001:db8:0:0:0:0:0:10, 2001:db8::10/128"
  })
  void sameAddressOnLoopbackIsLeftAlone(String script, String argument, String onLo)
      throws Exception {
    ip("-n", namespace, "addr", "add", onLo, "dev", "lo");
    assertEquals(3, script(script, argument, "status").exitCode());

    ScriptCall.assertKeepsLsbContract(directory, environment, namespacePrefix(), script, argument);

    script(script, argument, "start");
    String address = onLo.replaceFirst("/.*", "/");
    String family = script.equals("IPv6addr") ? "-6" : "-4";
    assertEquals(List.of("eth0", "lo"), interfacesOf(address, family));
    script(script, argument, "stop");
    assertEquals(List.of("lo"), interfacesOf(address, family));
  }

  private List<String> interfacesOf(String address, String family) throws Exception {
    return listAddresses(family)
        .lines()
        .filter(line -> line.contains(" " + address))
        .map(line -> line.split("\\s+")[1])
        .sorted()
        .toList();
  }
}
