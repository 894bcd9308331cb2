package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The resource IProute, on a host that has routes and a rule of its own. */
@Tag("lab")
class RouteScriptIT extends ScriptNetwork {
  private static final String DEFAULT = "default via 192.0.2.1";

  @BeforeEach
  void addOwnRoutes() throws Exception {
    environment = Map.of("HA_CURHOST", "alice", "HA_RSCTMP", directory.toString());
    shell(
        "ip route add default via 198.51.100.1; ip -6 route add default via"
            + " 2001:db8::1; ip rule add from 192.0.2.5 table 7 priority 9");
  }

  @Test
  void withoutTheProgramIpTheRouteCountsNeitherAsGoneNorAsRemoved() throws Exception {
    assertExit(0, DEFAULT, "start");
    environment = new HashMap<>(environment);
    environment.putAll(ScriptCall.installStub(directory, "ip", "exit 127"));

    assertExit(4, DEFAULT, "status");
    assertExit(4, DEFAULT, "stop");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        DEFAULT,
        "nodes=bob,alice 0.0.0.0/0 via 198.51.100.1 dev eth0",
        "203.0.113.7 dev eth1 src 192.0.2.5 table 7 metric 5 mtu lock 1400",
        "blackhole 203.0.113.0/24",
        "to 203.0.113.0/24 via inet 192.0.2.1 prio 20 tab 7",
        "dev eth1 via 0.0.0.0 203.0.113.0/24",
        "203.0.113.0/24 via inet6 fe80:0:0:0:0:0:0:1 dev eth1",
        "local 203.0.113.0/24 dev lo",
        "default nexthop via 192.0.2.1 weight 2 nexthop via 198.51.100.2",
        "0:0:0:0:0:0:0:0/0 via 2001:db8:0:0:0:0:0:2",
        "2001:db8:1:0:0:0:0:0/64 via fe80:0:0:0:0:0:0:1 dev eth1 metric 5",
        "rule from 192.0.2.5 table 7 priority 9",
        "rule from 2001:db8:0:0:0:0:0:5 table 7 priority 9"
      })
  void entryIsAddedOnceAndOnlyItIsRemoved(String entry) throws Exception {
    String before = entries();
    assertExit(0, entry, "stop");
    assertExit(3, entry, "status");
    assertEquals(before, entries());

    assertExit(0, entry, "start");
    assertExit(0, entry, "start");
    assertExit(0, entry, "status");
    assertNotEquals(before, entries());

    assertExit(0, entry, "stop");
    assertExit(3, entry, "status");
    assertEquals(before, entries());
  }

  @ParameterizedTest
  @ValueSource(strings = {"nodes=bob " + DEFAULT, "default via 2001:db8:0:0:0:0:0:1"})
  void routeOfAnotherNodeOrIpv6RouteOfTheHostChangesNothing(String entry) throws Exception {
    String before = entries();

    for (String action : List.of("start", "status", "stop")) {
      assertExit(0, entry, action);
      assertEquals(before, entries());
    }
    assertExit(3, entry, "status");
  }

  @Test
  void routeTakesPrecedenceUnlessItIsAppended() throws Exception {
    assertExit(0, DEFAULT, "start");
    assertExit(0, "append default via 192.0.2.2", "start");

    assertEquals(
        "192.0.2.1\n198.51.100.1\n192.0.2.2\n", shell("ip route show default | cut -d' ' -f3"));
  }

  @Test
  void stopLeavesTheSameRouteWithAnotherMetric() throws Exception {
    assertExit(0, DEFAULT + " metric 5", "start");

    assertExit(0, DEFAULT, "stop");

    assertExit(0, DEFAULT + " metric 5", "status");
  }

  @Test
  void deletedRuleIsStoppedAlthoughAnotherHasItsPriority() throws Exception {
    String deleted = "rule from 192.0.2.10 table 7 priority 100";
    String kept = "rule to 192.0.2.10 table 7 pref 100";
    assertExit(0, deleted, "start");
    assertExit(0, kept, "start");

    shell("ip rule delete from 192.0.2.10 priority 100");

    assertExit(3, deleted, "status");
    assertExit(0, deleted, "stop");
    assertExit(0, kept, "status");
  }

  @Test
  void routeThatCannotBeFoundAgainIsRemovedAndFailsTheStart() throws Exception {
    String before = entries();

    String output = assertExit(1, "203.0.113.0/24 via 192.0.2.1 m 5", "start");

    assertTrue(output.contains("another form"), output);
    assertEquals(before, entries());
  }

  @Test
  void routeThatVanishedWithItsInterfaceIsStopped() throws Exception {
    String entry = DEFAULT + " dev eth1";
    assertExit(0, entry, "start");

    shell("ip link delete eth1");

    assertExit(3, entry, "status");
    assertExit(0, entry, "stop");
    assertTrue(assertExit(1, entry, "start").contains("cannot add the route " + entry));
  }

  private String assertExit(int expected, String entry, String action) throws Exception {
    ScriptCall call = script("IProute", (entry + " " + action).split(" "));
    assertEquals(expected, call.exitCode(), action + ": " + call.output());
    return call.output();
  }

  /** Omits what the kernel still changes while the new interfaces come up. */
  private String entries() throws Exception {
    return shell("ip route show table all | grep -v 'proto kernel'; ip rule; ip -6 rule")
        .replace(" linkdown", "");
  }

  private String shell(String commands) throws Exception {
    List<String> command = new ArrayList<>(namespacePrefix());
    command.addAll(List.of("sh", "-ec", commands));
    ScriptCall call = ScriptCall.run(directory, Map.of(), command);
    assertEquals(0, call.exitCode(), call.output());
    return call.output();
  }
}
