package heartbeat4j.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.model.Directive;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.tools.cluster.ConfigDistribution.Mode;
import heartbeat4j.tools.cluster.InProcessCluster.Host;
import heartbeat4j.tools.remote.NodeException;
import heartbeat4j.tools.remote.Reachability;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ha node replace} in the tutorial's cluster, and the refusals that lead to it. */
class NodeReplacementTest {
  @TempDir Path root;
  private InProcessCluster cluster;
  private Host alice;
  private Host bob;
  private Host carol;
  private Host dave;

  @BeforeEach
  void startPairWithWitness() {
    cluster = new InProcessCluster(root);
    alice = cluster.host("alice");
    bob = cluster.host("bob");
    carol = cluster.host("carol");
    dave = cluster.addHost("dave");
    cluster.startWith(List.of("alice", "bob"));
    run(it -> new NodeAddition(it, "carol", true, false).run());
    alice.inspection.hosts.put(carol.address, Reachability.ANSWERS);
    alice.inspection.hosts.put(dave.address, Reachability.ANSWERS);
  }

  @Test
  void everyCommandThatNeedsADeadNodeNamesTheReplacement() {
    bob.powerOff();
    String advice = "ha node replace bob NEW";

    assertRefused(advice, it -> new NodeAddition(it, "dave", false, false).run());
    assertRefused(advice, it -> new NodeRemoval(it, "bob", false).run());
    assertRefused(advice, it -> new NodeRemoval(it, "carol", false).run());
    assertRefused(advice, it -> new KeyRotation(it).run());
    assertRefused(advice, apply());
    alice.append("ha.cf", "groups_move together");
    String message = assertRefused(advice, apply(Mode.SKIP_OFFLINE));
    assertTrue(message.contains("could separate groups"), message);
    assertFalse(message.contains("ha node remove"), message);
  }

  @Test
  void deadNodeIsNotDoubtedBecauseAMemberWithoutALoginAnswers() {
    bob.powerOff();
    carol.refusesLogin = true;

    String message = assertRefused("carol still sends heartbeats", apply(Mode.SKIP_OFFLINE));

    assertFalse(message.contains("may be"), message);
    assertRefused("carol still sends heartbeats", replace("bob", "dave"));
  }

  @Test
  void successorGetsTheLinesAndChecksOfADeadNode() {
    alice.append("haresources", "bob,alice 198.51.100.101/24/lan7");
    alice.append("ha.cf", "notify nodes=bob /bin/true");
    run(apply());
    // The cluster keeps its name, alice-bob.
    String expected = alice.read("ha.cf").replaceAll("(?<!alice-)bob", "dave");
    bob.powerOff();

    run(replace("bob", "dave"));

    assertEquals(List.of("start dave", "reload carol", "reload alice"), cluster.events);
    assertMembers("alice", "dave", "carol");
    assertTrue(dave.read("haresources").contains("dave,alice 198.51.100.101"));
    assertEquals(
        expected.replace(bob.address, dave.address).lines().sorted().toList(),
        dave.read("ha.cf").lines().sorted().toList());
    assertRefused("ha node replace dave bob", apply(Mode.UNDO));
  }

  @Test
  void manualShowsTheReplacementOfADeadNode() throws IOException {
    ManualPage page = ManualPage.read(Path.of("src/site/markdown/nodes-and-keys.md"));
    ManualPage.Step shown = page.section("Replace a dead node").steps().getFirst();
    bob.powerOff();
    cluster.output.getBuffer().setLength(0);

    run(replace("bob", "dave"));

    assertEquals("ha node replace bob dave --yes", shown.command());
    assertTrue(shown.matchesOutput(cluster.output.toString()), cluster.output::toString);
  }

  @Test
  void successorOfAWitnessIsAWitness() {
    carol.powerOff();
    alice.inspection.hosts.remove(carol.address);

    run(replace("carol", "dave"));

    assertEquals(List.of("dave"), HaCfText.of(bob.loaded.get("ha.cf")).namesOf(Directive.WITNESS));
  }

  @Test
  void liveNodeStopsOnlyAfterAllChecksAndBeforeTheListChanges() {
    dave.firewalled = true;
    assertRefused("open UDP port", replace("bob", "dave"));
    dave.firewalled = false;
    bob.removalObstacle = Optional.of("alice would stop");
    assertRefused("alice would stop", replace("bob", "dave"));
    bob.removalObstacle = Optional.empty();

    run(replace("bob", "dave"));

    assertEquals(List.of("stop bob", "start dave", "reload carol", "reload alice"), cluster.events);
    assertFalse(bob.file("authkeys").exists());
  }

  @Test
  void nodeOfAPairReplacesItself() {
    run(it -> new NodeRemoval(it, "carol", false).run());

    run(replace("alice", "dave"));

    assertEquals(List.of("stop alice", "reload bob", "start dave"), cluster.events);
    assertMembers("dave", "bob");
    assertFalse(alice.file("ha.cf").exists());
    cluster.run("bob", it -> new KeyRotation(it).run());
  }

  @Test
  void nodeThatMayBeAliveIsNotReplaced() {
    bob.off = true;
    assertRefused("bob still sends heartbeats", replace("bob", "dave"));
    bob.powerOff();
    alice.inspection.hosts.put(bob.address, Reachability.ANSWERS);
    assertRefused("a host answers at " + bob.address, replace("bob", "dave"));
    alice.inspection.hosts.remove(bob.address);
    cluster.confirmation = bob::boot;

    assertThrows(NodeException.class, () -> run(replace("bob", "dave")));

    assertMembers("alice", "bob", "carol");
  }

  @Test
  void successorMayHaveTheAddressOfTheDeadNode() {
    bob.disableAndStop();
    bob.refusesLogin = true;
    dave.address = bob.address;

    run(replace("bob", "dave"));

    assertMembers("alice", "dave", "carol");
    assertTrue(alice.read("ha.cf").contains(dave.address));
  }

  @Test
  void successorMayHaveTheNameOfTheDeadNode() {
    cluster.hosts.put("carol", cluster.new Host(root.resolve("new"), "carol", carol.address));

    run(replace("carol", "carol"));

    assertMembers("alice", "bob", "carol");
  }

  @Test
  void repeatedCommandRetiresTheOldNodeThatHasReturned() {
    bob.powerOff();
    run(replace("bob", "dave"));
    bob.boot();

    run(replace("bob", "dave"));

    assertEquals(List.of(alice, carol, dave), cluster.running());
    assertFalse(bob.file("ha.cf").exists());
  }

  @Test
  void successorNeedsAFenceDeviceOfItsOwn() {
    alice.append("ha.cf", "fence_agent alice /bin/true plug=1\nfence_agent bob /bin/true plug=2");
    run(apply(Mode.FORCE));
    bob.powerOff();
    assertRefused("dave could not be fenced", replace("bob", "dave"));

    alice.append("ha.cf", "fence_agent dave /bin/true plug=4");
    run(replace("bob", "dave"));

    assertMembers("alice", "dave", "carol");
    assertFalse(carol.read("ha.cf").contains("plug=2"));
  }

  @Test
  void pairWhoseNodesListOnlyEachOthersDeviceDoesNotLoseItsFencing() {
    run(it -> new NodeRemoval(it, "carol", false).run());
    alice.append("ha.cf", "fence_agent bob /bin/true plug=2");
    alice.tryReload();
    bob.powerOff();

    assertRefused("line for bob, but none for dave", replace("bob", "dave"));
  }

  @Test
  void stonithLinesOfBothDirectionsMustNameTheSuccessor() {
    String ofAlice = "stonith_host alice external/ipmi bob 192.0.2.6\n";
    HaCfText before = HaCfText.of(ofAlice + "stonith_host bob external/ipmi alice 192.0.2.5");
    SuccessorFencing fencing = new SuccessorFencing("bob", "dave");

    assertEquals(2, fencing.findRisks(before, HaCfText.of(ofAlice)).size());
    assertEquals(
        List.of(), fencing.findRisks(before, HaCfText.of(before.text().replace("bob", "dave"))));
  }

  @Test
  void wrongNamesAnUnrelatedEditAndAMinorityAreRefused() {
    assertRefused("bbo is not a member", replace("bbo", "dave"));
    assertRefused("carol is already a member", replace("bob", "carol"));
    alice.append("ha.cf", "debug 1");
    assertRefused("does not concern bob or dave", replace("bob", "dave"));
    bob.powerOff();
    carol.powerOff();
    assertRefused("no majority", it -> new NodeReplacement(it, "bob", "dave", true).run());
  }

  @Test
  void majorityLeavesASecondDeadNodeBehindUntilTheNextApply() {
    for (String name : List.of("erin", "frank")) {
      cluster.addHost(name);
      run(it -> new NodeAddition(it, name, false, false).run());
    }
    bob.powerOff();
    cluster.host("erin").powerOff();

    run(replace("bob", "dave"));
    cluster.host("erin").boot();
    run(apply());

    assertMembers("alice", "dave", "carol", "erin", "frank");
    assertTrue(alice.read("ha.cf").contains(cluster.host("erin").address));
  }

  private static Consumer<Coordinator> replace(String oldName, String newName) {
    return it -> new NodeReplacement(it, oldName, newName, false).run();
  }

  private static Consumer<Coordinator> apply(Mode... modes) {
    return it -> new ConfigDistribution(it, modes).run();
  }

  private void run(Consumer<Coordinator> command) {
    cluster.events.clear();
    cluster.run("alice", command);
  }

  private void assertMembers(String... names) {
    for (String name : names) {
      assertEquals(List.of(names), cluster.host(name).members());
      assertEquals(cluster.host(names[0]).onDisk(), cluster.host(name).loaded);
    }
  }

  private String assertRefused(String text, Consumer<Coordinator> command) {
    Object files = cluster.hosts.values().stream().map(Host::onDisk).toList();

    String message = assertThrows(NodeException.class, () -> run(command)).getMessage();

    assertTrue(message.contains(text) && message.contains("nothing was changed"), message);
    assertEquals(files, cluster.hosts.values().stream().map(Host::onDisk).toList());
    assertEquals(List.of(), cluster.events);
    return message;
  }
}
