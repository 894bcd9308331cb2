package heartbeat4j.sim.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.MemberObstacle.Kind;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.sim.faults.Cuts;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Operation;
import heartbeat4j.sim.world.SimulatedScripts.InjectedFailure;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays the manual's procedures for changing the members, and mistakes in them. */
@Tag("slow")
class MemberProcedureTest extends AbstractEditedClusterTest {
  @ParameterizedTest
  @CsvSource({
    "alice bob, alice bob witness:carol, carol alice bob",
    "alice bob fence, alice bob witness:carol fence, bob alice carol",
    "alice bob fence, alice bob carol fence, carol bob alice",
    "alice bob carol fence, alice bob carol dave fence, dave alice carol bob",
    "alice bob carol self_fence, alice bob carol witness:dave self_fence, dave bob alice carol",
    "alice bob carol fence, alice bob witness:carol fence, alice carol bob",
    "alice bob carol fence, alice bob carol fence quorum_off, carol alice bob",
    "alice bob carol fence, alice bob carol self_fence, alice bob carol"
  })
  void memberChangeStopsNoGroupAndFailoverStillWorks(String before, String after, String order) {
    start(before, DISK, MAIL);

    load(after, order.split(" "));

    assertEquals(Optional.empty(), cluster.unmetCondition(parse(after)));
    assertEquals(List.of(), operations);
    cluster.machine("alice").powerCut();
    cluster.run(60);
    assertEquals(List.of("bob"), hosts(DISK));
  }

  @ParameterizedTest
  @CsvSource({
    "alice bob carol, alice bob, carol, alice bob",
    "alice bob carol fence, alice bob fence, carol, bob alice",
    "alice bob witness:carol fence, alice bob fence, carol, alice bob",
    "alice bob carol dave fence, alice bob carol fence, dave, carol bob alice",
    "alice bob carol dave self_fence, alice bob carol self_fence, dave, carol bob alice",
    "alice bob carol dave self_fence, alice bob carol self_fence, dave, bob carol alice"
  })
  void deadNodeIsRemovedWithoutStoppingAGroup(
      String before, String after, String dead, String order) {
    start(before, DISK, MAIL);
    cluster.machine(dead).powerCut();
    cluster.run(60);

    load(after, order.split(" "));

    assertEquals(Optional.empty(), cluster.unmetCondition(parse(after)));
    assertEquals(List.of(), operations);
  }

  /**
   * The old node, bob, owns MAIL; the new one is dave. Without bob, haresources assigns MAIL to the
   * first node of the file, which in a pair must be the one that runs it.
   */
  @ParameterizedTest
  @CsvSource({
    "alice bob, alice bob dave, dave alice",
    "alice bob fence, alice bob dave fence, dave alice fence",
    "alice bob carol fence, alice bob carol dave fence, alice carol dave fence",
    "alice bob witness:carol self_fence, alice bob witness:carol dave self_fence,"
        + " alice witness:carol dave self_fence"
  })
  void liveNodeIsReplacedInTwoStepsThatMoveOnlyItsGroup(
      String before, String between, String after) {
    start(before, DISK, MAIL);

    load(between, "dave");
    load(between, members(before));
    assertEquals(Optional.empty(), cluster.unmetCondition(parse(between)));
    assertEquals(List.of(), operations);
    cluster.machine("bob").shutdown();
    cluster.run(20);
    assertEquals(1, hosts(MAIL).size());
    // One stop and one start.
    assertEquals(List.of(true, true), operations.stream().map(it -> isOn(MAIL, it)).toList());
    operations.clear();
    load(after, members(after));

    assertReplacedByDave(after);
  }

  /** These clusters would be invalid without bob, so dave is added first. */
  @ParameterizedTest
  @CsvSource({
    "alice bob witness:carol, alice bob witness:carol dave, alice witness:carol dave",
    "alice bob witness:carol fence, alice bob witness:carol dave fence,"
        + " alice witness:carol dave fence",
    "alice bob witness:carol self_fence, alice bob witness:carol dave self_fence,"
        + " alice witness:carol dave self_fence",
    "alice bob carol self_fence, alice bob carol dave self_fence, alice carol dave self_fence"
  })
  void deadNodeOfAWitnessClusterIsReplacedByAddingBeforeRemoving(
      String before, String between, String after) {
    start(before, DISK, MAIL);
    cluster.machine("bob").powerCut();
    cluster.run(60);
    operations.clear();

    load(between, "dave", "alice", "carol");
    load(after, members(after));

    assertReplacedByDave(after);
  }

  /** A single node that becomes a pair reloads before the new node starts. */
  @ParameterizedTest
  @CsvSource({
    "alice bob, alice, alice dave, alice dave",
    "alice bob fence, alice fence, alice dave fence, alice dave",
    "alice bob carol fence, carol alice fence, carol alice dave fence, dave carol alice",
    "alice bob carol erin self_fence, alice carol erin self_fence,"
        + " alice carol dave erin self_fence, dave erin alice carol"
  })
  void deadNodeIsReplacedInTwoStepsThatStopNoGroup(
      String before, String between, String after, String order) {
    start(before, DISK, MAIL);
    cluster.machine("bob").powerCut();
    cluster.run(60);
    operations.clear();

    load(between, members(between));
    assertEquals(Optional.empty(), cluster.unmetCondition(parse(between)));
    for (String node : order.split(" ")) {
      reload(after, node);
      // Less than deadtime, after which a new node that has not started is fenced.
      cluster.run(3);
    }
    cluster.run(40);

    assertReplacedByDave(after);
  }

  /** The steps of {@code ha node replace bob dave}, after which bob boots with its old files. */
  @ParameterizedTest
  @CsvSource({
    "alice bob witness:carol, true, dave carol alice, 1",
    "alice bob witness:carol, false, dave alice carol, 1",
    "alice bob witness:carol, true, dave carol alice, 40",
    "alice bob witness:carol fence, true, dave carol alice, 40",
    "alice bob witness:carol fence, false, dave alice carol, 40",
    "alice bob witness:carol self_fence, true, dave carol alice, 40",
    "alice bob witness:carol self_fence, true, dave alice carol, 1",
    "alice bob carol self_fence, false, dave alice carol, 40",
    "alice carol witness:bob, true, dave carol alice, 1",
    "alice carol witness:bob fence, true, dave carol alice, 40",
    "alice bob carol fence quorum_off, true, carol alice dave, 1",
    "alice bob, true, alice dave, 3",
    "alice bob fence, true, alice dave, 3",
    "alice bob fence, false, alice dave, 3"
  })
  void stoppedNodeIsReplacedInOneStepThatStopsNoGroup(
      String before, boolean dead, String order, int secondsBetweenNodes) {
    start(before, DISK, MAIL);
    Machine bob = cluster.machine("bob");
    if (dead) {
      bob.powerCut();
    } else {
      bob.shutdown();
    }
    cluster.run(60);
    operations.clear();
    String after = before.replace("bob", "dave");

    cluster.renameOwner(name("bob"), name("dave"));
    for (String node : order.split(" ")) {
      reload(after, node);
      cluster.run(secondsBetweenNodes);
    }
    cluster.run(40);
    assertEquals(Optional.empty(), cluster.unmetCondition(parse(after)));
    bob.start();
    cluster.run(40);
    bob.shutdown();
    cluster.run(20);

    assertReplacedByDave(after);
  }

  @ParameterizedTest
  @ValueSource(strings = {"fence", "self_fence"})
  void secondDeadNodeCatchesUpAfterAReplacement(String protection) {
    start("alice bob carol erin frank " + protection, DISK, MAIL);
    List.of("bob", "erin").forEach(it -> cluster.machine(it).powerCut());
    cluster.run(60);
    operations.clear();
    String after = "alice dave carol erin frank " + protection;

    cluster.renameOwner(name("bob"), name("dave"));
    load(after, "dave", "carol", "frank", "alice");
    assertEquals(List.of(), obstacles("alice"));
    // The reloads begin new generations, which fence a silent member once more.
    operations.removeIf(
        it -> it instanceof Operation.Fencing fencing && fencing.victim().equals(name("erin")));
    cluster.machine("erin").start();
    cluster.run(30);
    assertTrue(obstacles("alice").contains(Kind.MEMBERS_DIFFER));
    load(after, "erin");

    assertReplacedByDave(after);
  }

  @Test
  void successorThatFailsDuringTheReplacementStopsNoGroup() {
    start("alice bob witness:carol self_fence", DISK, MAIL);
    cluster.machine("bob").powerCut();
    cluster.run(60);
    operations.clear();
    String after = "alice dave witness:carol self_fence";
    load(after, "dave", "carol");

    cluster.machine("dave").powerCut();
    load(after, "alice", "dave");

    assertReplacedByDave(after);
  }

  private static boolean isOn(Group line, Operation operation) {
    return operation instanceof Operation.Script script
        && line.resources().contains(script.resource());
  }

  /** Nothing has happened to the groups, and they survive the loss of their owner. */
  private void assertReplacedByDave(String file) {
    assertEquals(Optional.empty(), cluster.unmetCondition(parse(file)));
    assertEquals(List.of(), operations);
    assertEquals(List.of("alice"), hosts(DISK));

    cluster.machine("alice").powerCut();
    cluster.run(60);

    assertEquals(1, hosts(DISK).size());
  }

  @Test
  void witnessThatHasJustDiedIsRemovedWithoutAConfirmation() {
    start("alice bob witness:carol fence", DISK);
    cluster.machine("carol").powerCut();

    load("alice bob fence", "bob", "alice");

    assertEquals(Optional.empty(), cluster.unmetCondition(parse("alice bob fence")));
    assertEquals(List.of(), operations);
  }

  @Test
  void monitorThatHangsDuringAMemberChangeOverlapsNoScriptAndStopsNothing() {
    start("alice bob carol fence", DISK);
    Duration interval = Duration.ofSeconds(1);
    Duration timeout = Duration.ofSeconds(60);
    Monitor monitor = new Monitor(DISK.name(), Optional.empty(), interval, timeout, 1, 1, 1);
    cluster.world().checks().monitor(List.of(monitor));
    reload("alice bob carol fence", "alice");
    load("alice bob carol dave fence", "dave");
    cluster
        .machine("alice")
        .scripts()
        .injectFailure("web", Verb.STATUS, new InjectedFailure(1, true));
    cluster.run(3);

    load("alice bob carol dave fence", "alice", "bob", "carol");

    assertEquals(Optional.empty(), cluster.unmetCondition(parse("alice bob carol dave fence")));
    assertEquals(List.of(), operations);
  }

  @Test
  void replacementInOneStepStartsNothingWhileTheListsDiffer() {
    start("alice bob carol fence", MAIL);
    cluster.edit(cluster.machine("bob"), parse("alice bob dave fence"));
    cluster.machine("bob").shutdown();
    cluster.run(10);

    load("alice bob dave fence", "bob", "dave");

    assertEquals(List.of("carol"), hosts(MAIL));
    assertEquals(List.of(Kind.MEMBERS_DIFFER), obstacles("alice"));
    load("alice bob dave fence", "alice");
    assertEquals(List.of(Kind.REMOVED_NODE_ALIVE), obstacles("alice"));
    assertEquals(List.of("carol"), hosts(MAIL));
    cluster.machine("carol").shutdown();
    cluster.run(20);
    assertEquals(Optional.empty(), cluster.unmetCondition(parse("alice bob dave fence")));
  }

  @Test
  void ownerThatOthersListAsAWitnessIsFenced() {
    Group onCarol = World.group("carol", "disk");
    start("alice bob carol fence", onCarol);
    load("alice bob witness:carol fence", "alice", "bob");

    cluster.machine("carol").crashDaemon();
    cluster.run(40);

    assertEquals(
        new Operation.Fencing(NodeName.of("alice"), NodeName.of("carol")), operations.getFirst());
    assertEquals(List.of("alice"), hosts(onCarol));
  }

  @Test
  void nodeThatDroppedItsFenceDeviceWaitsForAConfirmation() {
    start("alice bob fence", DISK);
    load("alice bob", "bob");
    cluster.machine("alice").crashDaemon();
    cluster.run(120);
    assertEquals(List.of("alice"), hosts(DISK));
    assertEquals(List.of(Kind.NODE_UNACCOUNTED), obstacles("bob"));

    cluster.machine("alice").powerCut();
    cluster.machine("bob").submitCommand(new OperatorCommand.ConfirmFence(NodeName.of("alice")));
    cluster.run(20);

    assertEquals(List.of("bob"), hosts(DISK));
  }

  @Test
  void manualMoveSurvivesAChangeOfTheNodes() {
    start("alice bob carol fence", DISK);
    cluster
        .machine("alice")
        .submitCommand(
            new OperatorCommand.Move(
                DISK.name(), NodeName.of("bob"), Duration.ofSeconds(300), "test"));
    cluster.run(20);
    operations.clear();

    load("alice bob carol dave fence", "dave", "alice", "bob", "carol");

    assertEquals(List.of(), operations);
    cluster.run(200);
    assertEquals(List.of("alice"), hosts(DISK), "the move has expired");
  }

  @Test
  void slowStatusScriptDoesNotStarveTheWatchdogAtAReload() {
    start("alice bob carol self_fence", DISK, MAIL);
    cluster.machine("alice").scripts().delay("mail", Verb.STATUS, 15 * Time.SECOND);

    load("alice bob carol dave self_fence", "dave", "alice", "bob", "carol");

    assertEquals(List.of(), operations);
  }

  @Test
  void restartIsRefusedWhileAnOwnerNeedsThisVoteUnderTheOldMemberList() {
    start("alice bob carol fence", MAIL);
    cluster.machine("carol").powerCut();
    for (Machine machine : cluster.machines(parse("alice bob"))) {
      cluster.edit(machine, parse("alice bob fence"));
      machine.reloadFiles();
      cluster.run(1);
    }
    cluster.run(30);
    assertTrue(obstacles("alice").contains(Kind.NODE_UNACCOUNTED));

    cluster.machine("alice").restart(10);
    cluster.run(30);

    assertTrue(cluster.machine("alice").daemonRuns());
    assertEquals(List.of(), operations);
  }

  @Test
  void nodesKnownOnlyByRelayAreFencedWithQuorumOff() {
    start("alice bob carol fence", World.group("bob", "disk"));
    Machine alice = cluster.machine("alice");
    Machine carol = cluster.machine("carol");
    Cuts.partition(cluster.world(), List.of(alice), List.of(cluster.machine("bob"), carol));
    cluster.run(30);
    cluster.world().network().heal();
    Cuts.partition(cluster.world(), List.of(alice), List.of(carol));
    for (Machine machine : List.of(alice, carol)) {
      machine.crashDaemon();
      machine.start();
      cluster.run(40);
    }
    load("alice bob carol fence quorum_off", "alice", "bob", "carol");
    operations.clear();

    cluster.machine("bob").powerCut();
    cluster.run(60);

    assertTrue(
        operations.contains(new Operation.Fencing(alice.name(), carol.name()))
            || operations.contains(new Operation.Fencing(carol.name(), alice.name())),
        operations::toString);
  }

  @Test
  void peerThatDropsTheOwnerFromItsMemberListStopsNoGroup() {
    start("alice bob carol fence", DISK);
    cluster.machine("carol").shutdown();
    cluster.run(10);
    cluster.machine("carol").start();
    cluster.run(20);

    load("bob carol fence", "bob");

    assertEquals(List.of(), operations);
  }

  @Test
  void ownerThatAnOperatorAcceptsAsAWitnessStopsItsGroups() {
    start("alice bob carol fence quorum_off", World.group("carol", "disk"));
    cluster.machine("bob").powerCut();
    load("alice bob witness:carol fence quorum_off", "alice", "carol");

    cluster.machine("carol").submitCommand(new OperatorCommand.AcceptMembers());
    cluster.machine("alice").submitCommand(new OperatorCommand.AcceptMembers());
    cluster.run(30);

    assertEquals(List.of("alice"), hosts(World.group("carol", "disk")));
  }

  /** A witness is never fenced, so it must also give up a group that it owns but does not run. */
  @Test
  void ownerOfAStoppedGroupDoesNotStartItAfterBecomingAWitness() {
    start("alice bob carol fence", DISK);
    Machine alice = cluster.machine("alice");
    alice.submitCommand(
        new OperatorCommand.Move(DISK.name(), name("carol"), Duration.ofHours(1), ""));
    cluster.run(10);
    assertEquals(List.of("carol"), hosts(DISK));
    setDisabled(DISK, true);

    load("alice bob witness:carol fence", "alice", "bob", "carol");
    setDisabled(DISK, false);

    assertEquals(List.of("alice"), hosts(DISK));
  }

  private void setDisabled(Group group, boolean disabled) {
    cluster
        .machine("alice")
        .submitCommand(
            new OperatorCommand.Administer(
                AdminSetting.Kind.DISABLED,
                group.name().text(),
                disabled,
                Optional.empty(),
                "root",
                cluster.world().wallSeconds()));
    cluster.run(10);
  }

  @Test
  void removedNodeOfAPairTakesNothingWhileTheOtherReboots() {
    startRemovedNodeOfAPair();

    cluster.machine("alice").shutdown();
    cluster.run(20);
    cluster.machine("bob").powerCut();
    cluster.machine("bob").start();
    cluster.run(40);

    assertEquals(List.of(), hosts(DISK));
    assertEquals(List.of(Kind.OMITTED_BY_PEER), obstacles("bob"));
    load("alice bob fence", "alice");
    assertEquals(Optional.empty(), cluster.unmetCondition(parse("alice bob fence")));
  }

  @Test
  void removedNodeOfAPairTakesOverOnceAnOperatorAcceptsItsList() {
    startRemovedNodeOfAPair();
    cluster.machine("alice").powerCut();
    cluster.run(40);
    assertEquals(List.of(), hosts(DISK));

    cluster.machine("bob").submitCommand(new OperatorCommand.AcceptMembers());
    cluster.run(20);

    assertEquals(List.of("bob"), hosts(DISK));
  }

  @Test
  void nothingStartsWhileARemovedNodeReportsALeftOverGroup() {
    start("alice bob carol dave", DISK);
    cluster.machine("alice").crashDaemon();
    load("bob carol dave", "bob", "carol", "dave");
    cluster.machine("bob").powerCut();
    cluster.run(3);

    cluster.machine("alice").start();
    cluster.run(3);

    assertEquals(List.of(Kind.REMOVED_NODE_ALIVE), obstacles("carol"));
    cluster.run(40);
    assertEquals(List.of("carol"), hosts(DISK));
    assertEquals(List.of(), obstacles("carol"));
  }

  /** Alice is removed while she runs DISK, and her daemon crashes before it has stopped it. */
  private void crashRemovedOwner() {
    start("alice bob carol dave", DISK);
    load("bob carol dave", "bob", "carol", "dave");
    cluster.machine("alice").crashDaemon();
    cluster.run(60);
    assertEquals(List.of("alice", "bob"), hosts(DISK));
  }

  @Test
  void removedOwnerThatFallsSilentIsReportedUntilItIsConfirmedOff() {
    crashRemovedOwner();
    cluster.machine("carol").powerCut();
    cluster.machine("carol").start();
    cluster.run(30);
    assertTrue(problems("carol").contains(Code.REMOVED_NODE_SILENT));

    cluster.machine("alice").powerCut();
    OperatorCommand confirm = new OperatorCommand.ConfirmFence(name("alice"));
    cluster.machine("carol").submitCommand(confirm);
    cluster.run(3);
    assertEquals(List.of(Code.PEER_PROBLEM), problems("carol"));
    cluster.machine("bob").submitCommand(confirm);
    cluster.machine("dave").submitCommand(confirm);
    cluster.run(3);
    assertEquals(List.of(), problems("carol"));
  }

  @Test
  void removedOwnerIsNoProblemOnceItHasReportedAStop() {
    crashRemovedOwner();
    cluster.machine("alice").start();
    cluster.run(40);
    assertEquals(List.of("bob"), hosts(DISK));
    assertEquals(List.of(), problems("bob"));
  }

  @Test
  void nodeThatWasRemovedWhileSilentIsAProblemOnlyAfterItHasReportedAGroup() {
    start("alice bob carol dave", DISK);
    Machine alice = cluster.machine("alice");
    alice.crashDaemon();
    cluster.run(20);
    List.of("bob", "carol", "dave").forEach(it -> reload("bob carol dave", it));
    cluster.run(15);
    assertEquals(List.of(), problems("bob"));

    alice.start();
    cluster.run(3);
    alice.crashDaemon();
    cluster.run(60);
    assertTrue(problems("bob").contains(Code.REMOVED_NODE_SILENT));
  }

  @Test
  void newDaemonListensForARemovedOwnerBeforeItStartsAGroup() {
    crashRemovedOwner();
    Machine alice = cluster.machine("alice");
    Cuts.partition(cluster.world(), List.of(alice), cluster.world().others(alice));
    alice.start();
    cluster.machine("carol").crashDaemon();
    cluster.machine("carol").start();
    cluster.run(2);
    cluster.machine("bob").shutdown();
    cluster.run(2);
    assertEquals(List.of("alice"), hosts(DISK));
    cluster.run(40);
    assertEquals(List.of("carol"), hosts(DISK));
  }

  /** The restarts make both nodes forget that bob took over. */
  @ParameterizedTest
  @ValueSource(strings = {"alice bob", "bob dave"})
  void oneOfTwoOwnersWithDifferentMemberListsStopsTheGroup(String listOfBob) {
    start("alice bob", DISK);
    Machine bob = cluster.machine("bob");
    Cuts.partition(cluster.world(), List.of(bob), cluster.world().others(bob));
    load("alice bob carol", "alice", "carol");
    load(listOfBob, "bob");
    assertEquals(List.of("alice", "bob"), hosts(DISK));
    List<Machine> owners = cluster.hosts(DISK);
    owners.forEach(Machine::crashDaemon);

    cluster.world().network().heal();
    owners.forEach(Machine::start);
    cluster.run(60);

    assertEquals(1, hosts(DISK).size());
  }

  @Test
  void silentNodeWithAnotherListIsUnaccountedForOnceSelfFencingIsAdded() {
    start("alice bob carol", DISK);
    load("witness:alice bob carol", "bob", "carol");
    cluster.machine("alice").powerCut();
    cluster.run(30);
    assertEquals(List.of(), obstacles("bob"));

    load("witness:alice bob carol self_fence", "bob", "carol");

    assertTrue(obstacles("bob").contains(Kind.NODE_UNACCOUNTED));
    assertEquals(List.of("bob"), hosts(DISK));
    cluster.machine("bob").submitCommand(new OperatorCommand.ConfirmFence(name("alice")));
    cluster.run(20);
    assertEquals(List.of(), obstacles("bob"));
    assertEquals(List.of(), obstacles("carol"));
  }

  @Test
  void ownerThatTimedOutBeforeSelfFencingWasAddedMustBeConfirmedOff() {
    start("alice bob carol", DISK);
    cluster.machine("alice").powerCut();
    cluster.run(30);
    load("witness:alice bob carol self_fence", "bob", "carol");
    assertEquals(List.of("bob"), hosts(DISK));

    assertFalse(obstacles("carol").isEmpty());

    cluster.machine("bob").submitCommand(new OperatorCommand.ConfirmFence(name("alice")));
    cluster.run(20);
    assertEquals(List.of(), obstacles("carol"));
    cluster.machine("bob").submitCommand(new OperatorCommand.Standby(Holdings.ALL));
    cluster.run(10);

    assertEquals(List.of("carol"), hosts(DISK));
  }

  /** The guarantee table allows this start without fencing, until alice's daemon stops it. */
  @Test
  void newDaemonStartsAGroupWhileARemovedOwnerIsCutOff() {
    start("alice bob carol dave", DISK);
    Machine alice = cluster.machine("alice");
    alice.crashDaemon();
    Cuts.partition(cluster.world(), List.of(alice), cluster.world().others(alice));
    load("bob carol dave", "bob", "carol", "dave");
    alice.start();
    cluster.machine("carol").crashDaemon();
    cluster.machine("carol").start();
    cluster.run(2);

    cluster.machine("bob").shutdown();

    cluster.run(2);
    assertEquals(List.of("alice", "carol"), hosts(DISK));
    cluster.run(6);
    assertEquals(List.of("carol"), hosts(DISK));
  }

  /** alice's watchdog has expired before the settings change. */
  @Test
  void groupFailsOverAfterALostSelfFencingOwnerHasBecomeAWitness() {
    start("alice bob carol dave self_fence", DISK);
    cluster.machine("alice").powerCut();
    cluster.run(60);
    load("witness:alice bob carol dave self_fence", "bob", "carol", "dave");
    cluster.machine("bob").shutdown();
    cluster.run(10);
    cluster.machine("bob").start();

    cluster.run(60);
    assertEquals(1, hosts(DISK).size());
  }

  /** alice has timed out before fencing is added, and bob starts nothing. */
  @Test
  void groupIsKeptWhenFencingIsAddedAfterTheOwnerHasTimedOut() {
    start("alice bob witness:carol", DISK);
    cluster.machine("alice").powerCut();
    cluster.run(20);
    assertEquals(List.of("bob"), hosts(DISK));

    reload("alice bob witness:carol dave fence", "bob");

    cluster.run(5);
    assertEquals(List.of("bob"), hosts(DISK));
  }

  /** The paused generation must notice its stall before the next one inherits from it. */
  @Test
  void reloadRightAfterAStallViolatesNoVotingRule() {
    start("alice bob witness:carol self_fence", DISK);
    Machine carol = cluster.machine("carol");
    load("alice bob witness:carol dave self_fence", "alice", "bob");
    Cuts.partition(cluster.world(), List.of(carol), cluster.world().others(carol));
    reload("alice bob witness:carol dave self_fence", "carol");
    cluster.run(17);
    carol.pause();
    load("alice bob witness:carol dave erin self_fence", "carol", "alice", "bob", "erin");
    cluster.world().network().heal();

    carol.resume();
    cluster.run(1);
    // The stall has made carol rejoin, during which the first reload was refused.
    carol.reloadFiles();
    cluster.run(1);
    cluster.machine("alice").shutdown();

    cluster.run(40);
    assertEquals(List.of("erin"), hosts(DISK));
  }

  /** Without bob, both groups belong to the bundle that alice has already adopted. */
  @Test
  void leavingQuorumOffWhileTheReloadedPeerIsStalledKeepsTheGroup() {
    start("alice bob carol quorum_off fence", DISK, MAIL);
    cluster.machine("bob").powerCut();
    cluster.run(20);
    assertEquals(List.of("carol"), hosts(MAIL));
    load("alice carol fence", "alice");
    cluster.machine("alice").pause();
    cluster.run(7);

    reload("alice carol fence", "carol");
    cluster.run(2);

    assertEquals(List.of("carol"), hosts(MAIL));
    cluster.machine("alice").resume();
    cluster.run(40);
    assertEquals(Optional.empty(), cluster.unmetCondition(parse("alice carol fence")));
  }

  @Test
  void revertingAMistypedMemberListStopsNoGroup() {
    start("alice bob carol fence", DISK);
    load("alice dave erin fence", "alice");

    load("alice bob carol fence", "alice");

    assertEquals(Optional.empty(), cluster.unmetCondition(parse("alice bob carol fence")));
    assertEquals(List.of(), operations);
  }

  @Test
  void lastNodeOfThreeRunsNothingUntilAnOperatorAcceptsItsList() {
    start("alice bob carol fence", DISK);
    cluster.machine("bob").powerCut();
    cluster.machine("carol").powerCut();
    cluster.run(30);
    load("alice fence", "alice");
    assertTrue(hosts(DISK).isEmpty() && !obstacles("alice").isEmpty());

    cluster.machine("alice").submitCommand(new OperatorCommand.AcceptMembers());
    cluster.run(20);

    assertEquals(Optional.empty(), cluster.unmetCondition(parse("alice fence")));
  }

  /** The section "Run without a majority", for a node that has booted alone. */
  @ParameterizedTest
  @CsvSource({
    "alice bob witness:carol, alice bob witness:carol quorum_off",
    "alice bob witness:carol self_fence, alice bob witness:carol quorum_off",
    "alice bob carol fence, alice bob carol fence quorum_off"
  })
  void lastNodeRunsTheGroupsWithQuorumOffUntilTheOthersReturn(String normal, String alone) {
    start(normal, DISK, MAIL);
    cluster.machines(parse(normal)).forEach(Machine::powerCut);
    Machine alice = cluster.machine("alice");
    alice.start();
    cluster.run(40);
    assertEquals(List.of(), hosts(DISK));

    load(alone, "alice");
    alice.submitCommand(new OperatorCommand.AcceptMembers());
    cluster.run(20);
    alice.submitCommand(new OperatorCommand.ConfirmFence(name("bob")));
    cluster.run(20);

    assertEquals(List.of("alice"), hosts(DISK));
    assertEquals(List.of("alice"), hosts(MAIL));

    operations.clear();
    reload(alone, "bob");
    load(alone, "carol");
    load(normal, "bob", "carol", "alice");

    assertEquals(Optional.empty(), cluster.unmetCondition(parse(normal)));
    assertEquals(List.of(), operations);
  }
}
