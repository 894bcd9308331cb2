package heartbeat4j.sim.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.status.GroupSummary;
import heartbeat4j.protocol.model.status.MemberObstacle.Kind;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.sim.faults.Cuts;
import heartbeat4j.sim.faults.UnguardedNodes;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Verdicts;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that boots waits for peers that may be alive: wait_for_all, and other keys. */
@Tag("slow")
class AwaitedPeerTest extends AbstractEditedClusterTest {
  /** Bob dies, is fenced, and is removed while he is off. */
  private void removeDeadBob(String before, String after) {
    start(before, DISK);
    cluster.machine("bob").powerCut();
    cluster.run(15);
    Stream.of(members(after)).forEach(it -> reload(after, it));
    cluster.run(15);
    operations.clear();
  }

  @ParameterizedTest
  @CsvSource({
    "alice bob fence, alice fence, true, false, MEMBERS_DIFFER",
    "alice bob fence, alice fence, true, true, PEER_KEY_DIFFERS",
    "alice bob fence, alice fence, false, true, PEER_KEY_DIFFERS",
    "alice bob, alice, true, true, PEER_KEY_DIFFERS",
    "alice bob carol quorum_off fence, alice carol fence, true, true, PEER_KEY_DIFFERS"
  })
  void removedNodeThatReturnsDoesNothingEvenWhileTheOwnerReboots(
      String before, String after, boolean unicast, boolean rotated, Kind reason) {
    removeDeadBob(before, after);
    if (unicast) {
      cluster.world().network().useUnicast();
    }
    if (rotated) {
      cluster.rotateKey(parse(after));
    }

    cluster.machine("bob").start();
    cluster.run(30);

    assertEquals(reason, obstacles("bob").getFirst());
    cluster.machines(parse(after)).forEach(Machine::powerCut);
    cluster.run(30);
    assertEquals(List.of(), operations);
  }

  @Test
  void keyRotationAfterTheReturnOfARemovedNodeCausesNoFencing() {
    startRemovedNodeOfAPair();

    cluster.rotateKey(parse("alice fence"));
    cluster.run(30);

    assertEquals(List.of(), operations);
  }

  @Test
  void removedNodeWithWaitForAllDoesNothingWhileItsPeerIsOff() {
    removeDeadBob("alice bob fence wait_for_all", "alice fence wait_for_all");
    cluster.machine("alice").powerCut();

    cluster.machine("bob").start();
    cluster.run(40);

    assertEquals(List.of(), operations);
    assertTrue(problems("bob").contains(Code.WAITING_FOR_ALL));
    Cuts.cutOneWay(cluster.world(), cluster.machine("bob"), cluster.machine("alice"));
    cluster.machine("alice").start();
    cluster.run(30);
    assertEquals(List.of("alice"), hosts(DISK));
  }

  /** After a power failure, all nodes but alice boot. */
  private void bootWithoutAlice(String file) {
    start(file, DISK);
    cluster.machines(parse(file)).forEach(Machine::powerCut);
    cluster.machines(parse(file)).stream().skip(1).forEach(Machine::start);
    cluster.run(30);
  }

  @Test
  void loneNodeStartsAfterAPowerFailure() {
    bootWithoutAlice("alice bob fence");

    assertEquals(List.of("bob"), hosts(DISK));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alice bob",
        "alice bob fence",
        "alice bob carol fence",
        "alice bob witness:carol self_fence"
      })
  void waitForAllEndsWithAConfirmationOnOneNode(String file) {
    bootWithoutAlice(file + " wait_for_all");
    assertEquals(List.of(), operations);
    assertEquals(List.of(Kind.WAITING_FOR_ALL), obstacles("bob"));

    confirmAliceOff("bob");

    assertEquals(List.of("bob"), hosts(DISK));
  }

  @Test
  void operatorOfTheRandomRunsEndsNoWaitThatAnotherKeyHasNotCaused() {
    bootWithoutAlice("alice bob fence wait_for_all");

    UnguardedNodes.confirmWhile(cluster.world(), List.of(cluster.machine("bob")), () -> true);
    cluster.run(30);

    assertEquals(List.of(Kind.WAITING_FOR_ALL), obstacles("bob"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nodeThatCannotSendDeclaresNoPeerDead(boolean namesReturn) {
    start("alice bob", DISK);
    cluster.machines(parse("alice bob")).forEach(Machine::powerCut);
    Machine bob = cluster.machine("bob");
    bob.start();
    cluster.run(1);
    bob.input(it -> it.setLinksUnresolved(bob.moment(), true));
    cluster.run(120);
    assertEquals(List.of(), hosts(DISK));
    assertTrue(problems("bob").contains(Code.LINKS_UNRESOLVED));

    if (namesReturn) {
      bob.input(it -> it.setLinksUnresolved(bob.moment(), false));
      cluster.run(15);
    } else {
      confirmAliceOff("bob");
    }

    assertEquals(List.of("bob"), hosts(DISK));
  }

  @Test
  void peerThatTheDeviceReportsAsOffIsFencedBeforeAnythingStarts() {
    bootWithoutAlice("alice bob fence wait_for_all");
    Machine bob = cluster.machine("bob");

    bob.input(it -> it.onPeerReportedOff(bob.moment(), cluster.machine("alice").name()));
    assertEquals(List.of(), hosts(DISK));
    cluster.run(30);

    assertEquals(List.of("bob"), hosts(DISK));
    assertEquals(List.of(), obstacles("bob"));
  }

  @Test
  void waitForAllEndsWhenAReloadTurnsItOff() {
    bootWithoutAlice("alice bob fence wait_for_all");

    reload("alice bob fence", "bob");
    cluster.run(10);

    assertEquals(List.of("bob"), hosts(DISK));
  }

  @ParameterizedTest
  @CsvSource({
    "alice bob fence, alice bob witness:carol fence, bob",
    "alice bob, alice bob witness:carol, bob",
    "alice bob fence, bob fence, bob",
    "alice bob carol fence, alice bob carol fence quorum_off, bob carol"
  })
  void waitForAllOutlastsAChangeThatIsTakenBack(String file, String edited, String nodes) {
    bootWithoutAlice(file + " wait_for_all");

    for (String text : List.of(edited, file)) {
      Stream.of(nodes.split(" ")).forEach(it -> reload(text + " wait_for_all", it));
      cluster.run(1);
    }
    cluster.run(25);

    assertEquals(List.of(), operations);
    assertTrue(obstacles("bob").contains(Kind.WAITING_FOR_ALL));
  }

  @Test
  void waitForAllDoesNotDelayAPlannedRestart() {
    start("alice bob fence wait_for_all", MAIL);
    Machine alice = cluster.machine("alice");
    alice.whenExitedForRestart(_ -> cluster.machine("bob").powerCut());

    restartDaemon(alice);

    assertEquals(List.of("alice"), hosts(MAIL));
  }

  /** Only a node that has joined can restart, as bob has with a list that omits alice. */
  @Test
  void waitForAllOutlastsAPlannedRestart() {
    bootWithoutAlice("alice bob fence wait_for_all");
    Machine bob = cluster.machine("bob");
    reload("bob fence wait_for_all", "bob");
    cluster.run(1);
    cluster.edit(bob, parse("alice bob fence wait_for_all"));

    restartDaemon(bob);

    assertEquals(List.of(), operations);
    assertEquals(List.of(Kind.WAITING_FOR_ALL), obstacles("bob"));
  }

  private void restartDaemon(Machine machine) {
    machine.restart(10);
    assertTrue(cluster.await(10, () -> !machine.daemonRuns()));
    machine.start();
    cluster.run(30);
  }

  @Test
  void waitForAPeerWithAnotherKeyOutlastsAChangeThatIsTakenBack() {
    removeDeadBob("alice bob fence", "alice fence");
    cluster.rotateKey(parse("alice"));
    cluster.machine("bob").start();
    cluster.run(10);
    cluster.machine("alice").powerCut();

    reload("alice bob witness:carol fence", "bob");
    cluster.run(1);
    reload("alice bob fence", "bob");
    cluster.run(25);

    assertEquals(List.of(), operations);
    assertEquals(List.of(Kind.PEER_KEY_DIFFERS), obstacles("bob"));
  }

  @Test
  void waitForAllDelaysNeitherAFailoverNorANodeThatJoinsARunningCluster() {
    start("alice bob carol fence wait_for_all", DISK);
    cluster.machine("alice").powerCut();
    cluster.run(15);
    assertEquals(List.of("bob"), hosts(DISK));

    cluster.machine("bob").powerCut();
    cluster.machine("bob").start();
    cluster.run(30);

    assertEquals(List.of(), obstacles("bob"));
    assertEquals(1, hosts(DISK).size());
  }

  @Test
  void packetsWithAnotherKeyDoNotDelayTheFailoverFromAKnownPeer() {
    start("alice bob fence", DISK);
    cluster.machine("alice").powerCut();
    cluster.rotateKey(parse("alice"));

    cluster.machine("alice").start();
    cluster.run(15);

    assertEquals(List.of("bob"), hosts(DISK));
  }

  @Test
  void waitForAPeerWithAnotherKeyEndsWithAConfirmation() {
    removeDeadBob("alice bob fence", "alice fence");
    cluster.rotateKey(parse("alice"));
    cluster.machine("bob").start();
    cluster.run(20);
    assertTrue(problems("bob").contains(Code.PEER_KEY_DIFFERS));

    confirmAliceOff("bob");

    assertEquals(List.of("bob"), hosts(DISK));
  }

  @ParameterizedTest
  @ValueSource(strings = {"alice bob fence", "alice bob witness:carol"})
  void groupThatWasLeftRunningIsShownWhileTheDaemonWaitsForAll(String file) {
    start(file + " wait_for_all", DISK);
    cluster.machines(parse(file)).forEach(Machine::crashDaemon);
    List<Machine> returning =
        cluster.machines(parse(file)).stream()
            .filter(it -> !it.equals(cluster.machine("bob")))
            .toList();

    returning.forEach(Machine::start);
    cluster.run(2);

    assertEquals(List.of("alice"), hosts(DISK));
    for (Machine machine : returning) {
      GroupSummary shown = Verdicts.document(machine).orElseThrow().groups().getFirst().cluster();
      assertEquals("running [alice]", shown.state() + " " + shown.nodes());
      assertEquals(List.of("disk"), Verdicts.subjectsOf(machine, "group_unowned"));
      assertEquals(List.of(), Verdicts.subjectsOf(machine, "group_not_running"));
    }
  }
}
