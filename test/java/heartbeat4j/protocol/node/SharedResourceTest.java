package heartbeat4j.protocol.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.step.Event;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Lines that name one resource. The hosts do not probe for addresses, and fail the test if a
 * resource starts while another host runs it.
 */
@ParameterizedClass
@CsvSource({"2, TOGETHER", "2, LINKED", "2, ALONE", "3, TOGETHER", "3, LINKED", "3, ALONE"})
@Tag("slow")
class SharedResourceTest {
  private static final String WEB = "alice 192.0.2.1 disk web";
  private static final String MAIL = "alice 192.0.2.2 disk mail spool filter";

  private final List<String> nodes;
  private final GroupMoves moves;
  private ReloadCluster hosts;

  SharedResourceTest(int size, GroupMoves moves) {
    this.nodes = List.of("alice", "bob", "carol").subList(0, size);
    this.moves = moves;
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.1, IPaddr2::192.0.2.1",
    "192.0.2.1/24/eth0, 192.0.2.9 IPaddr::192.0.2.1/255.255.255.0/eth0:1",
    "IPv6addr::2001:db8:0:0:0:0:0:a, IPaddr2::2001:0DB8::A",
  })
  void groupsThatShareAnAddressRunOnTheSameNode(String first, String second) {
    start("alice " + first + " web", "bob " + second + " mail");
    assertOn("alice", "web", "mail");

    standby();

    assertOn("bob", "web", "mail");
  }

  @Test
  void diskStopsAfterItsLastUserAndStartsOnce() {
    start(WEB, MAIL);
    hosts.drainScriptCalls();

    standby();

    List<String> calls = hosts.drainScriptCalls();
    assertEquals(
        List.of("alice stop disk", "bob start disk"),
        calls.stream().filter(call -> call.endsWith("disk")).toList());
    List<String> before = calls.subList(0, calls.indexOf("alice stop disk"));
    assertTrue(before.containsAll(List.of("alice stop web", "alice stop mail")), calls::toString);
  }

  @Test
  void removingAGroupKeepsAnAddressSharedWithAnotherGroup() {
    String kept = "bob IPaddr2::192.0.2.1 mail";
    start("alice 192.0.2.1 web", kept);
    standby();
    hosts.drainScriptCalls();

    reload(kept);

    assertEquals(List.of("bob stop web"), hosts.drainScriptCalls());
  }

  @Test
  void addingAGroupThatSharesADiskStopsNothing() {
    start(WEB);
    hosts.drainScriptCalls();

    reload(WEB, "alice 192.0.2.0 disk", "alice 192.0.2.3 disk");

    assertEquals(
        List.of("alice start 192.0.2.0", "alice start 192.0.2.3"),
        hosts.drainScriptCalls().stream().sorted().toList());
  }

  @Test
  void removingAGroupKeepsADiskSharedWithAnotherGroup() {
    start(WEB, MAIL);
    hosts.drainScriptCalls();

    reload(MAIL);

    assertEquals(List.of("alice stop web", "alice stop 192.0.2.1"), hosts.drainScriptCalls());
  }

  @Test
  void groupsThatStopSharingADiskStayOnTheirCurrentNode() {
    start(WEB, MAIL);
    standby();
    hosts.drainScriptCalls();

    reload(WEB, MAIL.replace(" disk", ""));

    assertEquals(List.of(), hosts.drainScriptCalls());
    assertOn("bob", "disk", "web", "mail");
  }

  @Test
  void groupsThatStartSharingADiskMoveToTheSameNode() {
    start(WEB, "bob 192.0.2.2 mail");

    reload(WEB, MAIL);

    assertOn(hosts.resourceLocations().getOrDefault("disk::", "nowhere"), "disk", "web", "mail");
  }

  @Test
  void mountWithChangedOptionsStartsOnlyAfterTheOldMountStops() {
    String mount = "Filesystem::/dev/sdb::/data::ext4";
    start("alice " + mount);
    hosts.drainScriptCalls();

    hosts.host("bob").reload("bob " + mount + "::noatime");
    hosts.run(40);
    assertEquals(List.of(), hosts.drainScriptCalls());

    reload("bob " + mount + "::noatime");
    assertEquals(
        List.of("stop", "start"),
        hosts.drainScriptCalls().stream().map(call -> call.split(" ")[1]).toList());
  }

  @Test
  void renamedGroupKeepsTheSharedDiskWhenTheOtherGroupIsRemoved() {
    start(WEB, MAIL);
    String renamed = WEB.replace("192", "IPaddr2::192");
    reload(renamed, MAIL);

    reload(renamed);

    assertOn("alice", "disk", "web");
  }

  private void start(String... lines) {
    hosts = new ReloadCluster(1, Failback.OFF, Optional.of(moves), nodes, lines);
    hosts.run(20);
  }

  private void standby() {
    hosts.host("alice").sendCommand(new Event.OperatorCommand.Standby(Holdings.ALL));
    hosts.run(20);
  }

  private void reload(String... lines) {
    for (ReloadCluster.Host host : hosts.hosts()) {
      host.reload(lines);
      hosts.run(20);
    }
  }

  private void assertOn(String node, String... services) {
    for (String service : services) {
      assertEquals(node, hosts.resourceLocations().get(service + "::"), hosts::transcript);
    }
  }
}
