package heartbeat4j.sim.checks;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterFile;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.SimulatedFences;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which scripted histories the verifier rejects and which it accepts. */
class VerifierTest {
  private static final Timing TIMING =
      new Timing(
          Duration.ofSeconds(1),
          Duration.ofSeconds(4),
          Duration.ofSeconds(8),
          Duration.ofSeconds(8),
          Duration.ofMillis(250));
  private static final Group WEB = World.group("alice", "web");

  private World world = world(0);
  private Machine alice;
  private Machine bob;
  private Machine carol;
  private long beats;

  private static World world(int witnesses) {
    ClusterSetup clusterSetup =
        new ClusterSetup(
            Collections.nCopies(3, NodeProgram.Kind.PASSIVE),
            Collections.nCopies(3, Failback.ON),
            witnesses,
            true,
            GroupMoves.TOGETHER);
    return new World(
        new Random(1),
        Faults.NONE,
        TIMING,
        clusterSetup,
        List.of(WEB),
        Sabotage.NONE,
        Method.CRC,
        World.NO_TRANSCRIPT);
  }

  @BeforeEach
  void allAreUpAndAliceRunsTheGroup() {
    begin(world);
    acquire(alice);
  }

  private void begin(World begun) {
    world = begun;
    alice = world.machines().get(0);
    bob = world.machines().get(1);
    carol = world.machines().get(2);
    world.machines().forEach(Machine::start);
    runFor(1, alice, bob, carol);
  }

  // ---- one owner ----

  @Test
  void startAfterTheOwnerHasLostPowerIsAllowed() {
    alice.powerCut();
    runFor(9, bob, carol);

    assertDoesNotThrow(() -> acquire(bob));
  }

  @Test
  void startWhileTheOwnerIsReachableIsAViolation() {
    runFor(2, alice, bob, carol);

    assertViolation("while it is active on alice", () -> acquire(bob));
  }

  /** The owner has lost its majority and does not give way. */
  @Test
  void startWhileAnUnreachableOwnerKeepsRunningIsAViolation() {
    runFor(9, bob, carol);

    assertViolation("while it is active on alice", () -> acquire(bob));
  }

  @Test
  void startWhileAnUnreachableOwnersStopIsOverdueIsAllowed() {
    launchScript(alice, Verb.STOP);
    runFor(9, bob, carol);
    world.verifier().onHeartbeatSent(alice, ++beats);

    assertDoesNotThrow(() -> acquire(bob));
  }

  @Test
  void startWhileTheOwnerIsStoppingIsAViolation() {
    runFor(7, bob, carol);
    launchScript(alice, Verb.STOP);
    runFor(2, bob, carol);
    world.verifier().onHeartbeatSent(alice, ++beats);

    assertViolation("while it is active on alice", () -> acquire(bob));
  }

  @Test
  void startWhileAStoppingOwnerSendsNoHeartbeatsIsAViolation() {
    launchScript(alice, Verb.STOP);
    runFor(9, bob, carol);

    assertViolation("while it is active on alice", () -> acquire(bob));
  }

  @Test
  void startWhileTheOwnerHangsIsAViolationWithAFenceDevice() {
    world.installFences(SimulatedFences.Quality.draw(new Random(1), Time.SECOND), new Random(1));
    alice.freeze();
    runFor(9, bob, carol);

    assertViolation("row FENCING", () -> acquire(bob));
  }

  @Test
  void startWhileTheOwnerHangsIsAViolationWithAWatchdog() {
    world.setSelfFence(true);
    alice.pause();
    runFor(9, bob, carol);

    assertViolation("row WATCHDOG", () -> acquire(bob));
  }

  @Test
  void startOfAnActiveResourceInARenamedGroupIsAViolation() {
    Group renamed = World.group("alice", "mail", "web");
    bob.reload(List.of(renamed));

    assertViolation(
        "bob starts web",
        () ->
            world
                .verifier()
                .onScriptLaunched(
                    bob, renamed.name(), new ResourceSlot(renamed, 1), Verb.START, true));
  }

  @Test
  void startOfAnActiveResourceThatAReloadHasRemovedIsAViolation() {
    bob.reload(List.of(World.group("alice", "mail")));

    assertViolation("bob starts web", () -> acquire(bob));
  }

  @Test
  void serviceInLinesOfDifferentNodesMayRunTwiceAfterAReloadHasRemovedIt() {
    bob.reload(List.of(WEB, World.group("bob", "mail", "web")));
    bob.reload(List.of(World.group("bob", "mail")));

    acquire(bob);

    assertTrue(alice.scripts().runsAll(WEB.name()) && bob.scripts().runsAll(WEB.name()));
  }

  @Test
  void twoOwnersPersistingAfterAStallHasEndedIsAViolation() {
    alice.pause();
    runFor(9, bob, carol);
    acquire(bob);
    alice.resume();

    assertViolation("neither stops it", () -> runFor(20, alice, bob, carol));
  }

  @Test
  void startWhileTheOwnerIsStalledIsAllowedWithoutFencing() {
    alice.pause();
    runFor(9, bob, carol);

    assertDoesNotThrow(() -> acquire(bob));
  }

  @Test
  void startByAPausedVmIsAViolationOnceItsVotesHaveExpired() {
    bob.freeze();
    runFor(9, alice, carol);
    bob.thaw();
    runFor(5, bob, carol);

    assertViolation("while it is active on alice", () -> acquire(bob));
  }

  /** The daemon resumed within deadtime, and mistook its queued packets for fresh ones. */
  @Test
  void startAfterAStalledOwnerHasResumedIsAViolation() {
    alice.pause();
    runFor(4, bob, carol);
    alice.resume();
    runFor(5, bob, carol);

    assertViolation("while it is active on alice", () -> acquire(bob));
  }

  @Test
  void startWhileACrashedDaemonsResourceRunsIsAllowed() {
    alice.crashDaemon();
    runFor(6, bob, carol);
    alice.start();
    runFor(3, bob, carol);

    assertDoesNotThrow(() -> acquire(bob));
  }

  @Test
  void startWhileAnIsolatedNewDaemonKeepsItsResourceBeyondAVoteTimeoutIsAViolation() {
    alice.crashDaemon();
    alice.start();
    runFor(10, bob, carol);

    assertViolation("while it is active on alice", () -> acquire(bob));
  }

  @Test
  void startWhileARestartedOwnerIsReachableIsAViolation() {
    alice.crashDaemon();
    runFor(3, bob, carol);
    alice.start();
    runFor(2, alice, bob, carol);

    assertViolation("while it is active on alice", () -> acquire(bob));
  }

  @Test
  void startByANewDaemonWhileARemovedOwnerIsCutOffIsAllowed() {
    runFor(9, bob, carol);
    restartAliceAndBobWithoutHer();

    assertDoesNotThrow(() -> acquire(bob));
  }

  @Test
  void startByANewDaemonWhileARemovedOwnerIsReachableIsAViolation() {
    runFor(9, alice, bob, carol);
    restartAliceAndBobWithoutHer();

    assertViolation("while it is active on alice", () -> acquire(bob));
  }

  private void restartAliceAndBobWithoutHer() {
    var pair = new ClusterFile(List.of(bob.name(), carol.name()), List.of(), true, false, false);
    bob.edit(pair, List.of(WEB));
    for (Machine machine : List.of(alice, bob)) {
      machine.crashDaemon();
      machine.start();
    }
    world.verifier().onHeartbeatSent(alice, ++beats);
  }

  // ---- majorities ----

  @Test
  void startWithoutAMajorityIsAViolation() {
    alice.powerCut();
    runFor(11, bob);

    assertViolation("has heard only 0 of 2", () -> acquire(bob));
  }

  @Test
  void startByARestartedNodeBeforeItReceivesHeartbeatsIsAViolation() {
    alice.powerCut();
    runFor(3, bob, carol);
    bob.crashDaemon();
    bob.start();

    assertViolation("has heard only 0 of 2", () -> acquire(bob));
  }

  @Test
  void keepingAGroupWithoutAMajorityIsAViolation() {
    runFor(11, bob, carol);

    assertViolation("alice keeps web", () -> world.verifier().audit());
  }

  @Test
  void stoppingAGroupAfterLosingTheMajorityPassesTheAudit() {
    runFor(5, bob, carol);
    launchScript(alice, Verb.STOP);
    runFor(6, bob, carol);

    assertDoesNotThrow(() -> world.verifier().audit());
  }

  @Test
  void startOnAWitnessIsAViolation() {
    begin(world(1));

    assertViolation("carol is a witness", () -> acquire(carol));
  }

  @Test
  void startOfAnotherGroupOnANodeThatIsBecomingAWitnessIsAViolation() {
    begin(world(1));
    carol.storeMembers(withoutWitness());

    assertViolation("carol is a witness", () -> acquire(carol));
  }

  @Test
  void restartOnAWitnessIsAllowedOnlyUntilTheOthersHaveAgreed() {
    begin(world(1));
    carol.scripts().startGroupByHand(WEB.name());
    assertViolation("carol is a witness", () -> launchScript(carol, Verb.START));

    carol.storeMembers(withoutWitness());

    assertDoesNotThrow(() -> launchScript(carol, Verb.START));
  }

  @Test
  void restartOnAWitnessMayStopTheWholeGroupFirst() {
    stopGroupOnFutureWitness();

    assertDoesNotThrow(() -> launchScript(carol, Verb.START));
  }

  @Test
  void newAcquisitionOfItsFormerGroupByAWitnessIsAViolation() {
    stopGroupOnFutureWitness();
    carol.crashDaemon();
    carol.start();
    carol.storeMembers(withoutWitness());

    assertViolation("carol is a witness", () -> acquire(carol));
  }

  @Test
  void restartNeedsNoMajorityOfAListThatIsNotStoredYet() {
    loadFiveNodesOnAlice();
    runFor(9, alice, bob);

    assertDoesNotThrow(() -> launchScript(alice, Verb.START));
  }

  @Test
  void restartWithoutAMajorityOfTheFormerListIsAViolation() {
    loadFiveNodesOnAlice();
    runFor(9, bob, carol);

    assertViolation("has heard only 0 of 2", () -> launchScript(alice, Verb.START));
  }

  @Test
  void restartWithoutAMajorityOfAStoredNewListIsAViolation() {
    MemberList five = loadFiveNodesOnAlice();
    alice.storeMembers(stateWith(List.of(withoutWitness().lists().getFirst(), five)));
    runFor(9, alice, bob);

    assertViolation("has heard only 1 of 2", () -> launchScript(alice, Verb.START));
  }

  @Test
  void startOfAStoppedGroupWithAMajorityOfTheFormerListAloneIsAViolation() {
    begin(world(0));
    loadFiveNodesOnAlice();
    runFor(9, alice, bob);

    assertViolation("has heard only 1 of 2", () -> acquire(alice));
  }

  // ---- helpers ----

  private void stopGroupOnFutureWitness() {
    begin(world(1));
    carol.storeMembers(withoutWitness());
    carol.scripts().startGroupByHand(WEB.name());
    launchScript(carol, Verb.STOP);
    carol.scripts().stopGroupByHand(WEB.name());
    endScript(carol);
  }

  /** Restarts alice with two more nodes in ha.cf. It has stored only the list of three nodes. */
  private MemberList loadFiveNodesOnAlice() {
    List<NodeName> nodes =
        Stream.of("alice", "bob", "carol", "dave", "erin").map(NodeName::of).toList();
    ClusterFile file = new ClusterFile(nodes, List.of(), true, false, false);
    alice.crashDaemon();
    alice.edit(file, List.of(WEB));
    alice.start();
    alice.storeMembers(withoutWitness());
    return file.members();
  }

  private MemberState withoutWitness() {
    MemberList former =
        new MemberList(new TreeSet<>(world.clusterSetup().names()), new TreeSet<>(), true);
    return stateWith(List.of(former));
  }

  private static MemberState stateWith(List<MemberList> lists) {
    return new MemberState(lists, new TreeSet<>(), new TreeMap<>(), new TreeSet<>());
  }

  /** Advances time; the given machines exchange a heartbeat every second. */
  private void runFor(int seconds, Machine... together) {
    for (int i = 0; i < seconds; i++) {
      world.scheduler().runUntil(world.now() + Time.SECOND);
      for (Machine from : together) {
        beats++;
        for (Machine to : together) {
          if (to != from) {
            world.verifier().onHeartbeatReachedHost(to, from.index(), beats);
            world.verifier().onHeartbeatReceived(to, from.index(), beats);
          }
        }
      }
    }
  }

  private void acquire(Machine machine) {
    launchScript(machine, Verb.STATUS);
    endScript(machine);
    launchScript(machine, Verb.START);
    machine.scripts().startGroupByHand(WEB.name());
    endScript(machine);
  }

  private void launchScript(Machine machine, Verb verb) {
    world.verifier().onScriptLaunched(machine, WEB.name(), new ResourceSlot(WEB, 0), verb, true);
  }

  private void endScript(Machine machine) {
    world.verifier().history().onScriptEnded(machine, new GroupName("web"));
  }

  private static void assertViolation(String expected, Runnable task) {
    Violation violation = assertThrows(Violation.class, task::run);
    assertTrue(violation.getMessage().contains(expected), violation.getMessage());
  }
}
