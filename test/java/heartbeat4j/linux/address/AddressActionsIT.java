package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.BootClock;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the built-in address handling with the bundled script, for the same arguments. */
class AddressActionsIT extends ScriptNetwork {
  private static final int LEASE = 600;

  /** Prints the network state that must be equal after both implementations. */
  private static final String DUMP_NETWORK =
      """
      for what in "-4 addr" "-6 addr" "-4 route" "-6 route" "link"; do
          ip -n "$0" -o $what show
      done
      ip -n "$0" -o -4 route show table local
      ip netns exec "$0" sysctl net.ipv4.conf.eth0.promote_secondaries
      """;

  @BeforeEach
  void disableAnnouncements() {
    environment = new TreeMap<>(environment);
    environment.put("HA_ADDRESS_ANNOUNCE", "no");
  }

  @BeforeEach
  void addRoutesAndInterfaces() throws Exception {
    ip("-n", namespace, "route", "add", "default", "via", "192.0.2.1");
    ip("-n", namespace, "route", "add", "10.0.0.0/8", "via", "198.51.100.1");
    ip("-n", namespace, "route", "add", "10.9.0.0/16", "dev", "eth1");
    ip("-n", namespace, "-6", "route", "add", "2001:db8:ff::/48", "via", "2001:db8::1");
    ip("-n", namespace, "-6", "route", "add", "2001:db8:9::/64", "dev", "eth1");
    ip("-n", namespace, "link", "property", "add", "dev", "eth1", "altname", "service");
    ip("-n", namespace, "link", "add", "spare", "type", "veth", "peer", "name", "far");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "198.51.100.10",
        "192.0.2.6",
        "192.0.2.6/eth1",
        "198.51.100.10/32/eth1",
        "198.51.100.10/255.255.255.128",
        "203.0.113.9//eth1",
        "198.51.100.10/24/eth0:7",
        "198.51.100.10/24/eth0/198.51.100.200",
        "198.51.100.10/24/198.51.100.200",
        "198.51.100.10/24/198.51.100.200/ib0",
        "IPaddr2::198.51.100.10/24/eth0::198.51.100.99",
        "198.51.100.10//8/eth0:10",
        "198.51.100.10/24/eth0/+",
        "198.51.100.10/24/eth0/-",
        "198.51.100.10/31/eth0",
        "198.51.100.10/0/eth0",
        "10.1.2.3",
        "10.9.2.3",
        "10.1.2.3/eth0",
        "203.0.113.9",
        "127.0.0.9/8/lo",
        "192.0.2.7/28/service:1",
        "192.0.2.7/28/spare",
        "192.0.2.7/28/eth9",
        "198.51.100.10/24/eth0/nonsense",
        "198.51.100.10/24/eth0:averylonglabel",
        "198.51.100.5",
        "IPaddr2::198.51.100.10::198.51.100.7",
        "IPaddr2::2001:db8:0:0:0:0:0:10/64/eth0",
        "IPv6addr::2001:db8::10",
        "IPv6addr::2001:db8::10/48/eth1",
        "IPv6addr::2001:db8:ff::10",
        "IPv6addr::2001:db8:9::10",
        "IPv6addr::2001:db8:77::10/64/eth0",
        "IPv6addr::2001:db8::10/64/spare",
        "IPv6addr::2001:db8::5"
      })
  void scriptAndBuiltInImplementationProduceTheSameState(String text) throws Exception {
    boolean simple = text.equals("198.51.100.10") || text.startsWith("IPv6addr");
    for (boolean leased : simple ? List.of(false, true) : List.of(true)) {
      environment.put("HA_ADDRESS_LEASE", leased ? "" + LEASE : "");
      List<String> byScript = runSteps(text, leased, verb -> runScript(text, verb));
      List<String> byDaemon = runSteps(text, leased, verb -> runBuiltIn(text, verb, leased));

      assertEquals(String.join("\n", byScript), String.join("\n", byDaemon));
    }
  }

  private interface Call {
    ScriptResult run(Verb verb) throws Exception;
  }

  /** Runs start and stop twice each, and status; returns the results and the network states. */
  private List<String> runSteps(String text, boolean leased, Call call) throws Exception {
    List<String> seen = new ArrayList<>();
    for (Verb verb :
        List.of(Verb.START, Verb.START, Verb.STATUS, Verb.STOP, Verb.STOP, Verb.STATUS)) {
      ScriptResult result = call.run(verb);
      seen.add("%s %s: %d %s".formatted(text, verb, result.exitCode(), result.output()));
      if (verb != Verb.STATUS) {
        seen.add(dumpNetwork(leased));
      }
    }
    restoreNetwork(text);
    return seen;
  }

  /** Restores the initial state, including the host's own address if the test has removed it. */
  private void restoreNetwork(String text) throws Exception {
    if (text.endsWith("198.51.100.5")) {
      ip("-n", namespace, "addr", "add", "198.51.100.5/24", "brd", "+", "dev", "eth0");
      ip("-n", namespace, "route", "replace", "10.0.0.0/8", "via", "198.51.100.1");
    }
    if (text.endsWith("::5")) {
      ip("-n", namespace, "addr", "add", "2001:db8::5/64", "dev", "eth0", "nodad");
    }
    ip("-n", namespace, "link", "set", "spare", "down");
    String forget = "net.ipv4.conf.eth0.promote_secondaries=0";
    ip("netns", "exec", namespace, "sysctl", "-w", forget);
  }

  /** Returns the network state without link-local addresses and remaining lifetimes, which vary. */
  private String dumpNetwork(boolean leased) throws Exception {
    String shown =
        ScriptCall.run(directory, environment, List.of("sh", "-c", DUMP_NETWORK, namespace))
            .output()
            .lines()
            .filter(line -> !line.contains("fe80::"))
            .collect(Collectors.joining("\n"));
    return leased
        ? shown.replaceAll("(valid_lft|preferred_lft|expires) (59\\d|600)sec", "$1 LEASE")
        : shown;
  }

  private ScriptResult runScript(String text, Verb verb) throws Exception {
    Resource resource = Resource.parse(text);
    List<String> arguments = new ArrayList<>(resource.arguments());
    arguments.add(verb.word());
    ScriptCall call = script(resource.script(), arguments.toArray(String[]::new));
    String output = verb == Verb.STATUS ? call.output() : "";
    return new ScriptResult(call.exitCode(), false, output, "");
  }

  /** Runs the built-in implementation, and falls back to the script where the daemon would. */
  private ScriptResult runBuiltIn(String text, Verb verb, boolean leased) throws Exception {
    Optional<AddressResource> address = AddressResource.of(Resource.parse(text));
    if (address.isEmpty()) {
      return runScript(text, verb);
    }
    return switch (execute(address.get(), verb, leased ? LEASE : 0)) {
      case AddressActions.Answer.Done(ScriptResult result) -> result;
      case AddressActions.Answer.ForScript _ -> runScript(text, verb);
    };
  }

  private AddressActions.Answer execute(AddressResource address, Verb verb, int lease)
      throws Exception {
    Duration left = Duration.ofSeconds(lease);
    Optional<AddressActions.Lease> addressLease =
        lease == 0
            ? Optional.empty()
            : Optional.of(new AddressActions.Lease(lease, BootClock.now().plus(left)));
    AddressActions.Task task = new AddressActions.Task(verb, address, () -> addressLease);
    return inNetwork(netlink -> AddressActions.execute(netlink, List.of(task))).getFirst();
  }

  private static AddressResource address(String text) {
    return AddressResource.of(Resource.parse(text)).orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({"198.51.100.10, 0", "IPv6addr::2001:db8::10, 0", "192.0.2.6, 600"})
  void usualAddressesNeedNoScript(String text, int lease) throws Exception {
    for (Verb verb : List.of(Verb.STATUS, Verb.START, Verb.STATUS, Verb.STOP)) {
      assertInstanceOf(AddressActions.Answer.Done.class, execute(address(text), verb, lease), text);
    }
  }

  @Test
  void addressIsNotAddedAfterItsLeaseHasExpired() throws Exception {
    AddressActions.Lease expired = new AddressActions.Lease(5, BootClock.now());
    AddressActions.Task task =
        new AddressActions.Task(Verb.START, address("198.51.100.10"), () -> Optional.of(expired));

    List<AddressActions.Answer> answers =
        inNetwork(netlink -> AddressActions.execute(netlink, List.of(task)));

    assertEquals(
        new AddressActions.Answer.Done(
            new ScriptResult(
                75,
                false,
                "",
                "not adding 198.51.100.10/24: no recent heartbeat has renewed its lease")),
        answers.getFirst());
    assertTrue(!listAddresses("-4").contains("198.51.100.10/"), listAddresses("-4"));
  }

  /** The daemon delegates an address that is tentative or a duplicate to the script. */
  @Test
  void tentativeAddressIsDelegatedToTheScript() throws Exception {
    // By default, the address is tentative for only one to two seconds.
    ip("netns", "exec", namespace, "sysctl", "-w", "net.ipv6.conf.eth0.dad_transmits=60");
    ip("-n", namespace, "addr", "add", "2001:db8::10/64", "dev", "eth0");

    assertEquals(
        new AddressActions.Answer.ForScript(""),
        execute(address("IPv6addr::2001:db8::10"), Verb.STATUS, 0));
  }
}
