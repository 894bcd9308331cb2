package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.process.ScriptRunnerTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The address scripts on a network of their own: a namespace with two interfaces. */
@Tag("lab")
class AddressScriptsIT extends ScriptNetwork {
  @ParameterizedTest
  @CsvSource({
    "IPaddr,198.51.100.10",
    "IPaddr,198.51.100.10/24/eth0",
    "IPaddr2,198.51.100.10/255.255.255.0/eth0:7/198.51.100.255",
    "IPaddr2,192.0.2.6",
    "IPaddr2,203.0.113.1/32/eth1",
    "SendArp,198.51.100.5/eth1"
  })
  void lsbContractIsKept(String script, String argument) throws Exception {
    ScriptCall.assertKeepsLsbContract(directory, environment, namespacePrefix(), script, argument);
  }

  @Test
  void lsbContractIsKeptForAnIpv6AddressSplitAtDoubleColons() throws Exception {
    for (List<String> arguments :
        List.of(List.of("2001:db8", "10/64/eth0"), List.of("2001:db8:0:0:0:0:0:11"))) {
      ScriptCall.assertKeepsLsbContract(
          directory, environment, namespacePrefix(), "IPv6addr", arguments.toArray(String[]::new));
    }
  }

  @Test
  void addressIsAnnouncedRepeatedlyByArpRequestAndReply() throws Exception {
    script("IPaddr2", "198.51.100.10", "start");

    ScriptRunnerTest.await(() -> lines(announced).size() >= 4);
    assertEquals(
        List.of(
            "-q -A -c 1 -I eth0 198.51.100.10",
            "-q -A -c 1 -I eth0 198.51.100.10",
            "-q -U -c 1 -I eth0 198.51.100.10",
            "-q -U -c 1 -I eth0 198.51.100.10"),
        lines(announced).stream().limit(4).sorted().toList());
  }

  @Test
  void scriptDoesNotAnnounceWhenTheDaemonDoes() throws Exception {
    environment = new TreeMap<>(environment);
    environment.put("HA_ADDRESS_ANNOUNCE", "no");
    for (String name : List.of("IPaddr", "IPaddr2")) {
      ScriptCall call = script(name, "198.51.100.10", "start");
      assertEquals(0, call.exitCode(), call.output());
      assertTrue(listAddresses("-4").contains("198.51.100.10/24"), name);
      // A background announcer would have started by now, and would run for seconds.
      assertEquals("", processes(), "nobody announces in the background");
      script(name, "198.51.100.10", "stop");
    }

    assertEquals(List.of(), lines(announced));
  }

  @ParameterizedTest
  @CsvSource({"IPaddr2,198.51.100.10/24/eth0", "SendArp,198.51.100.10/eth0"})
  void nothingIsAnnouncedAfterTheStop(String script, String argument) throws Exception {
    // The stand-in for sleep holds the announcer back until the address has been stopped.
    ScriptCall.installStub(
        directory,
        "sleep",
        ("touch %1$s/slept; while [ ! -e %1$s/go ]; do /bin/sleep 0.02; done; "
                + "echo $PPID >%1$s/announcer")
            .formatted(directory));
    script(script, argument, "start");
    ScriptRunnerTest.await(() -> Files.exists(directory.resolve("slept")));
    script(script, argument, "stop");

    Files.createFile(directory.resolve("go"));

    ScriptRunnerTest.await(() -> lines(directory.resolve("announcer")).size() == 1);
    long announcer = Long.parseLong(lines(directory.resolve("announcer")).getFirst());
    ScriptRunnerTest.await(
        () -> ProcessHandle.of(announcer).filter(ProcessHandle::isAlive).isEmpty());
    assertEquals(2, lines(announced).size(), lines(announced).toString());
  }

  @Test
  void cronJobOfTheManualRunsOnlyWithTheVirtualIp() throws Exception {
    String page = Files.readString(Path.of("src/site/markdown/services.md"));
    String line = page.lines().filter(it -> it.contains("* * * root ")).findFirst().orElseThrow();
    String job = line.split(" root ", 2)[1].replace("/usr/local/bin/report", "echo ran");
    List<String> command = new ArrayList<>(namespacePrefix());
    command.addAll(List.of("env", "PATH=/usr/bin:/bin", "sh", "-c", job));

    script("IPaddr2", "198.51.100.100", "start");
    assertEquals("ran", ScriptCall.run(directory, Map.of(), command).output().strip());

    script("IPaddr2", "198.51.100.100", "stop");
    assertEquals("", ScriptCall.run(directory, Map.of(), command).output());
  }

  @Test
  void stopRemovesTheAddressAndNoOther() throws Exception {
    script("IPaddr2", "198.51.100.10", "start");
    script("IPaddr2", "198.51.100.1", "start");
    script("IPaddr2", "198.51.100.10", "stop");

    String shown = listAddresses("-4");
    assertFalse(shown.contains("198.51.100.10/"), shown);
    assertTrue(shown.contains("198.51.100.1/24"), shown);
    assertTrue(shown.contains("198.51.100.5/24"), shown);
  }

  @Test
  void stopOfTheFirstAddressOfANetworkLeavesTheOthers() throws Exception {
    script("IPaddr2", "203.0.113.1/24/eth1", "start");
    script("IPaddr2", "203.0.113.2/24/eth1", "start");

    assertEquals(0, script("IPaddr2", "203.0.113.1/24/eth1", "stop").exitCode());

    assertTrue(listAddresses("-4").contains("203.0.113.2/24"), listAddresses("-4"));
    assertFalse(listAddresses("-4").contains("203.0.113.1/24"), listAddresses("-4"));
  }

  @Test
  void addressWithoutARouteNeedsAnInterfaceWithAMessage() throws Exception {
    ScriptCall call = script("IPaddr2", "203.0.113.1", "start");

    assertEquals(1, call.exitCode());
    assertTrue(call.output().contains("specify the interface: 203.0.113.1/24/eth0"), call.output());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "198.51.100",
        "198.51.100.256",
        "198.51.100.10/33",
        "198.51.100.10/255.0.255.0",
        "fe80:g"
      })
  void wrongAddressIsRefusedAndItsStopDoesNotBlockTheGroup(String argument) throws Exception {
    assertEquals(2, script("IPaddr", argument, "start").exitCode());
    assertEquals(2, script("IPaddr", argument, "status").exitCode());
    assertEquals(0, script("IPaddr", argument, "stop").exitCode());
  }

  @Test
  void ipv6AddressIsUsableAtOnce() throws Exception {
    assertEquals(0, script("IPv6addr", "2001:db8", "10/64/eth0", "start").exitCode());

    String shown = listAddresses("-6");
    String line = shown.lines().filter(l -> l.contains("2001:db8::10/64")).findFirst().orElse("");
    assertTrue(line.contains("eth0") && line.contains("nodad"), shown);
    assertFalse(line.contains("tentative"), shown);
  }

  /** Adds the address to both ends of the veth pair, so that duplicate detection fails on eth0. */
  private void makeDuplicate() throws Exception {
    ip("-n", namespace, "addr", "add", "2001:db8::10/64", "dev", "eth1", "nodad");
    ip("-n", namespace, "addr", "add", "2001:db8::10/64", "dev", "eth0");
    ScriptRunnerTest.await(() -> {
      try {
        return listAddresses("-6").contains("dadfailed");
      } catch (Exception e) {
        throw new AssertionError(e);
      }
    });
  }

  @Test
  void ipv6AddressThatAnotherHostUsesIsNotRunningAndNotTakenUnlessThatIsWanted() throws Exception {
    makeDuplicate();
    ScriptCall status = script("IPv6addr", "2001:db8", "10/64/eth0", "status");
    ScriptCall start = script("IPv6addr", "2001:db8", "10/64/eth0", "start");

    assertEquals(3, status.exitCode(), status.output());
    assertEquals(1, start.exitCode(), start.output());
    assertTrue(start.output().contains("another host uses 2001:db8::10"), start.output());

    environment = new TreeMap<>(environment);
    environment.put("HA_address_conflict", "take");
    assertEquals(0, script("IPv6addr", "2001:db8", "10/64/eth0", "start").exitCode());
    assertFalse(listAddresses("-6").contains("dadfailed"), listAddresses("-6"));
    assertEquals(0, script("IPv6addr", "2001:db8", "10/64/eth0", "status").exitCode());
  }

  @Test
  void ipv6StatusWaitsForDuplicateAddressDetection() throws Exception {
    // One process adds and lists the address, because detection may end after a second.
    Path batch = directory.resolve("batch");
    Files.writeString(batch, "addr add 2001:db8::10/64 dev eth0\naddr show\n");
    List<String> command = List.of("ip", "-n", namespace, "-6", "-batch", batch.toString());
    ScriptCall added = ScriptCall.run(directory, Map.of(), command);
    assertEquals(0, added.exitCode(), added.output());
    assertTrue(added.output().contains("tentative"), added.output());

    ScriptCall status = script("IPv6addr", "2001:db8", "10/64/eth0", "status");

    assertEquals(0, status.exitCode(), status.output());
    // Check only this address: a link-local one may still be tentative.
    String address =
        listAddresses("-6")
            .lines()
            .filter(l -> l.contains("2001:db8::10/"))
            .findFirst()
            .orElseThrow();
    assertFalse(address.contains("tentative"), address);
  }

  @Test
  void ipv6AddressFindsItsInterface() throws Exception {
    ScriptCall call = script("IPv6addr", "2001:db8", "12", "start");

    assertEquals(0, call.exitCode(), call.output());
    assertTrue(listAddresses("-6").contains("inet6 2001:db8::12/64"), listAddresses("-6"));
  }

  @Test
  void wrongIpv6AddressIsRefused() throws Exception {
    for (List<String> arguments :
        List.of(
            List.of("2001:db8", "1", "2", "start"),
            List.of("nonsense", "start"),
            List.of("2001:db8", "10/129", "start"),
            List.of("2001:db8", "12345", "start"))) {
      ScriptCall call = script("IPv6addr", arguments.toArray(String[]::new));
      assertEquals(2, call.exitCode(), arguments + call.output());
    }
  }

  private String processes() throws Exception {
    List<String> command = List.of("ip", "netns", "pids", namespace);
    return ScriptCall.run(directory, Map.of(), command).output();
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      return List.of();
    }
  }

  @ParameterizedTest
  @CsvSource({"198.51.100.10,/24/eth0:1,-4", "2001:db8::10,/64/eth0,-6"})
  void theAddressOfABridgePortMovesToTheBridge(String address, String rest, String family)
      throws Exception {
    script("IPaddr2", address + rest, "start");
    ip("-n", namespace, "link", "add", "br0", "type", "bridge");
    ip("-n", namespace, "link", "set", "eth0", "master", "br0");
    assertEquals(0, script("IPaddr2", address + rest, "status").exitCode());

    assertEquals(0, script("IPaddr2", address + rest, "start").exitCode());

    List<String> places = listAddresses(family).lines().filter(it -> it.contains(address)).toList();
    assertTrue(places.size() == 1 && places.getFirst().contains(" br0 "), places::toString);
    assertEquals(0, script("IPaddr2", address + rest, "status").exitCode());
    script("IPaddr2", address + rest, "stop");
    assertFalse(listAddresses(family).contains(address));
  }
}
