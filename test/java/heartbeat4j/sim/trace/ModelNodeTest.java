package heartbeat4j.sim.trace;

import static heartbeat4j.protocol.model.message.OwnershipReport.Stance.ASKING;
import static heartbeat4j.protocol.model.message.OwnershipReport.Stance.FOUND;
import static heartbeat4j.protocol.model.message.OwnershipReport.Stance.IDLE;
import static heartbeat4j.protocol.model.message.OwnershipReport.Stance.OWNING;
import static heartbeat4j.protocol.model.message.OwnershipReport.Stance.RELEASING;
import static heartbeat4j.protocol.model.message.OwnershipReport.Stance.UNFIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.SettingHistory;
import heartbeat4j.protocol.model.message.AdminReport;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.FencingState;
import heartbeat4j.protocol.model.message.MemberReport;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Echo;
import heartbeat4j.protocol.model.message.OwnershipReport.Entry;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.message.ReceptionReport;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.Protection;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.model.step.OwnershipReason;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.sim.checks.Violation;
import heartbeat4j.sim.members.EditedCluster;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterFile;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests that each precondition rejects a crafted trace of alice's daemon. */
class ModelNodeTest {
  private static final NodeName ALICE = NodeName.of("alice");
  private static final NodeName BOB = NodeName.of("bob");
  private static final NodeName CAROL = NodeName.of("carol");
  private static final List<NodeName> TRIO = List.of(ALICE, BOB, CAROL);
  private static final ClusterFile FENCED = new ClusterFile(TRIO, List.of(), true, true, false);
  private static final ClusterFile UNFENCED = new ClusterFile(TRIO, List.of(), true, false, false);
  private static final ClusterFile PAIR = FENCED.withNodes(List.of(ALICE, BOB));
  private static final Group WEB = World.group("alice", "web");
  private static final Duration WAIT = Duration.ofSeconds(8);
  private static final Generation FIRST = new Generation(1);
  private static final FenceId ATTEMPT = new FenceId(FIRST, 1);

  private final List<ModelStep> checked = new ArrayList<>();
  private final List<ResourceSlot> active = new ArrayList<>();
  private final Map<NodeName, Generation> generations = new TreeMap<>();
  private Moment now = new Moment(0);
  private boolean startedByHand;
  private boolean foundRunning;
  private long sent;
  private long received;
  private GroupName name = WEB.name();
  private ModelNode alice = begin(FENCED);

  // ---- rule 1 ----

  @Test
  void voteMovesOnlyAfterItsHolderReportsIdle() {
    votesForOwnerBob();
    receives(CAROL, ASKING);

    assertRejected("rule 1: alice moves", () -> votesFor(CAROL));

    receives(BOB, IDLE);
    votesFor(CAROL);
    assertEquals(List.of(ModelStep.VOTE_FREED_BY_REPORT, ModelStep.VOTE_FOR_CANDIDATE), checked);
  }

  @Test
  void voteForAnOwnerIsNotDropped() {
    votesForOwnerBob();

    assertRejected("rule 1: alice drops", () -> sends(IDLE));
  }

  @Test
  void retransmittedReportFreesAVoteOnlyIfNoNewerReportHasArrived() {
    long outdated = ++received;
    votesForOwnerBob();
    long overtaken = ++received;
    receives(
        BOB, new Body.Status("up", OptionalLong.empty(), true, Optional.empty(), Optional.empty()));
    Body.Status idle = heartbeat(IDLE, Optional.empty(), sent);

    step(new Event.MessageArrived(message(BOB, outdated, idle), new LinkName("eth0")));
    assertRejected("rule 1: alice drops", () -> sends(IDLE));

    step(new Event.MessageArrived(message(BOB, overtaken, idle), new LinkName("eth0")));
    sends(IDLE);
    assertEquals(List.of(ModelStep.VOTE_FREED_BY_REPORT), checked);
  }

  @Test
  void withheldVoteStaysWithItsCandidate() {
    votesForOwnerBob();
    receives(BOB, ASKING);
    receives(CAROL, ASKING);
    sends(IDLE);

    assertRejected("rule 1: alice moves", () -> votesFor(CAROL));
  }

  @Test
  void silenceFreesAVoteOnlyAfterTheFullWait() {
    alice = begin(UNFENCED);
    votesForOwnerBob();
    now = now.plus(WAIT.minusMillis(1));

    assertRejected("rule 1", () -> sends(IDLE));

    now = now.plus(Duration.ofMillis(1));
    sends(IDLE);
    assertEquals(List.of(ModelStep.VOTE_FREED_BY_SILENCE), checked);
  }

  @Test
  void overtakenHeartbeatMayCountAsLostOnlyAfterTheFullWait() {
    receivesDelayedHeartbeat(WAIT, /* overtaken= */ false);
    assertRejected("rule 1", () -> sends(IDLE));

    receivesDelayedHeartbeat(WAIT.minusMillis(1), /* overtaken= */ true);
    assertRejected("rule 1", () -> sends(IDLE));

    receivesDelayedHeartbeat(WAIT, /* overtaken= */ true);
    sends(IDLE);
    assertEquals(List.of(ModelStep.VOTE_FREED_BY_SILENCE), checked);
  }

  /** The heartbeat is from the owner bob; a second later, alice still votes for him. */
  private void receivesDelayedHeartbeat(Duration delay, boolean overtaken) {
    alice = begin(UNFENCED);
    votesForOwnerBob();
    Message delayed = message(BOB, ++received, heartbeat(OWNING, Optional.of(BOB), sent));
    if (overtaken) {
      Message other = message(BOB, ++received, new Body.Custom("other"));
      step(new Event.MessageArrived(other, new LinkName("eth0")));
    }
    now = now.plus(delay);
    step(new Event.MessageArrived(delayed, new LinkName("eth0")));
    now = now.plus(Duration.ofSeconds(1));
    votesFor(BOB);
  }

  @Test
  void silenceFreesNoVoteWithAFenceDevice() {
    votesForOwnerBob();
    now = now.plus(WAIT.multipliedBy(10));

    assertRejected("rule 1", () -> sends(IDLE));
  }

  @Test
  void timeoutBeforeFencingIsAddedFreesAVoteUntilTheNextReport() {
    alice = begin(UNFENCED);
    votesForOwnerBob();
    now = now.plus(WAIT);
    step(new Event.PolicyChanged(policy(FENCED)));
    sends(IDLE);
    assertEquals(List.of(ModelStep.VOTE_FREED_BY_SILENCE), checked);

    votesForOwnerBob();
    now = now.plus(WAIT);

    assertRejected("rule 1", () -> sends(IDLE));
  }

  @Test
  void timeoutAfterFencingIsAddedFreesNoVote() {
    alice = begin(UNFENCED);
    votesForOwnerBob();
    now = now.plus(WAIT.minusMillis(1));
    step(new Event.PolicyChanged(policy(FENCED)));
    now = now.plus(WAIT);

    assertRejected("rule 1", () -> sends(IDLE));
  }

  @Test
  void ownerKeepsItsOwnVote() {
    owns();
    receives(BOB, OWNING);

    assertRejected("rule 1: alice takes", () -> sends(heartbeat(OWNING, Optional.of(BOB), 0)));
  }

  // ---- rule 2 ----

  @Test
  void electionNeedsAMajority() {
    requests();

    assertRejected("rule 2: alice wins", this::wins);

    grants(BOB, sent);
    wins();
    assertEquals(List.of(ModelStep.ELECTED_BY_MAJORITY), checked);
  }

  @Test
  void voteForAnEarlierRequestDoesNotCount() {
    requests();
    long earlier = sent;
    sends(IDLE);
    sends(ASKING);
    grants(BOB, earlier);

    assertRejected("rule 2", this::wins);
  }

  @Test
  void expiredVoteDoesNotCount() {
    requests();
    grants(BOB, sent);
    now = now.plus(WAIT.dividedBy(2));

    assertRejected("rule 2", this::wins);
  }

  @Test
  void voteOfAPreviousGenerationDoesNotCount() {
    requests();
    grants(BOB, sent);
    restarts(BOB);

    assertRejected("rule 2", this::wins);
  }

  @Test
  void withheldVoteDoesNotCountEvenIfTheVoterThenShutsDown() {
    requests();
    grants(BOB, sent);
    receives(BOB, IDLE);
    assertRejected("rule 2", this::wins);

    shutsDown(BOB);
    assertRejected("rule 2", this::wins);
  }

  @Test
  void voteThatIsWithheldAfterAShutdownNoticeCountsUntilItExpires() {
    requests();
    grants(BOB, sent);
    shutsDown(BOB);
    receives(BOB, IDLE);
    wins();
    assertEquals(List.of(ModelStep.ELECTED_BY_MAJORITY), checked);

    now = now.plus(WAIT.dividedBy(2));
    assertRejected("rule 2", this::wins);
  }

  @Test
  void voteBeforeAShutdownNoticeDoesNotCountAfterARestart() {
    requests();
    grants(BOB, sent);
    shutsDown(BOB);
    restarts(BOB);
    receives(BOB, IDLE);

    assertRejected("rule 2", this::wins);
  }

  @Test
  void voteBeforeAShutdownNoticeDoesNotCountForALaterRequest() {
    requests();
    grants(BOB, sent);
    shutsDown(BOB);
    sends(IDLE);
    sends(ASKING);
    receives(BOB, IDLE);

    assertRejected("rule 2", this::wins);
  }

  @Test
  void ownVoteDoesNotCountWhileAPeerHasIt() {
    votesForOwnerBob();
    receives(BOB, ASKING);
    sends(ASKING);
    grants(CAROL, sent);

    assertRejected("rule 2", this::wins);
  }

  @Test
  void majorityDoesNotWinAgainstAKnownOwner() {
    requests();
    grants(BOB, sent);
    receives(CAROL, RELEASING);

    assertRejected("rule 2: alice wins [web] while carol may run it", this::wins);
  }

  @Test
  void electionInAPairNeedsThePeersVoteOrConfirmedFencing() {
    alice = begin(PAIR);
    name = new GroupName("@alice");
    requests();
    now = now.plus(WAIT.multipliedBy(10));

    assertRejected("rule 2", this::wins);

    beginsFencingBob();
    fencingEnds(FenceResult.Verdict.OK);
    wins();
    assertEquals(List.of(ModelStep.ELECTED_BY_ALL), checked);
  }

  @Test
  void groupFoundRunningIsNotAdoptedWithoutAMajority() {
    sends(FOUND);

    assertRejected("rule 2: alice adopts", () -> acquires(OwnershipReason.ALREADY_RUNNING));
  }

  @Test
  void groupFoundRunningIsNotAdoptedWhileThePeerOwnsIt() {
    alice = begin(PAIR);
    name = new GroupName("@alice");
    sends(FOUND);
    receives(BOB, OWNING);

    assertRejected("rule 2: alice adopts", () -> acquires(OwnershipReason.ALREADY_RUNNING));
  }

  @Test
  void preferredNodeAdoptsAMergedLineOnlyIfItHeldAPart() {
    alice = begin(PAIR);
    name = new GroupName("@alice");
    receives(BOB, OWNING);
    step(new Event.PolicyChanged(policy(PAIR, World.group("alice", "web", "mail"))));

    assertRejected("rule 2: alice adopts", () -> acquires(OwnershipReason.ALREADY_RUNNING));

    active.add(new ResourceSlot(WEB, 0));
    acquires(OwnershipReason.ALREADY_RUNNING);
    assertEquals(List.of(ModelStep.ADOPTED_MERGED), checked);
  }

  @Test
  void partThatHasStoppedSinceItsProbeCountsAsHeld() {
    alice = begin(PAIR);
    name = new GroupName("@alice");
    receives(BOB, OWNING);
    foundRunning = true;

    assertRejected("rule 2: alice adopts", () -> acquires(OwnershipReason.ALREADY_RUNNING));

    step(new Event.PolicyChanged(policy(PAIR, World.group("alice", "web", "mail"))));
    acquires(OwnershipReason.ALREADY_RUNNING);
    assertEquals(List.of(ModelStep.ADOPTED_MERGED), checked);
  }

  @Test
  void reloadOfAnotherLinePermitsNoAdoption() {
    alice = begin(PAIR);
    name = new GroupName("@alice");
    sends(FOUND);
    receives(BOB, OWNING);
    step(new Event.PolicyChanged(policy(PAIR, WEB, World.group("bob", "mail"))));

    assertRejected("rule 2: alice adopts", () -> acquires(OwnershipReason.ALREADY_RUNNING));
  }

  @Test
  void mergePermitsNoAdoptionAfterTheLineHasStopped() {
    alice = begin(PAIR);
    name = new GroupName("@alice");
    sends(FOUND);
    step(new Event.PolicyChanged(policy(PAIR, World.group("alice", "web", "mail"))));
    sends(IDLE);
    receives(BOB, OWNING);
    sends(FOUND);

    assertRejected("rule 2: alice adopts", () -> acquires(OwnershipReason.ALREADY_RUNNING));
  }

  @Test
  void reassignedLineIsAdoptedInTheBundleInWhichItWasReported() {
    alice = begin(PAIR);
    name = new GroupName("@alice");
    sends(FOUND);
    step(new Event.PolicyChanged(policy(PAIR, World.group("bob", "web"))));
    grants(BOB, sent);
    acquires(OwnershipReason.ALREADY_RUNNING);
    assertEquals(List.of(ModelStep.ADOPTED), checked);
  }

  @Test
  void reassignedLineIsNotAdoptedWithTheVotesForItsFutureBundle() {
    alice = begin(PAIR);
    Entry found = new Entry(new GroupName("@alice"), FOUND, Optional.empty(), Optional.empty());
    Entry asking = new Entry(new GroupName("@bob"), ASKING, Optional.empty(), Optional.empty());
    sends(heartbeat(List.of(found, asking), 0));
    step(new Event.PolicyChanged(policy(PAIR, World.group("bob", "web"))));
    Entry owning = new Entry(found.group(), OWNING, Optional.of(BOB), Optional.empty());
    Entry granted = new Entry(asking.group(), IDLE, Optional.of(ALICE), Optional.empty());
    receives(BOB, heartbeat(List.of(owning, granted), sent));
    assertRejected("rule 2: alice adopts", () -> acquires(OwnershipReason.ALREADY_RUNNING));
  }

  @Test
  void lineReassignedDuringARestartIsAdoptedOnlyWithTheVotesForItsFormerBundle() {
    active.add(new ResourceSlot(WEB, 0));
    Policy reassigned = policy(PAIR, World.group("bob", "web"));
    alice = new ModelNode(now, reassigned, FIRST, new Host(), checked::add);
    name = new GroupName("@alice");
    Entry found = new Entry(name, FOUND, Optional.empty(), Optional.empty());
    Entry asking = new Entry(new GroupName("@bob"), ASKING, Optional.empty(), Optional.empty());
    sends(heartbeat(List.of(found, asking), 0));
    Entry owning = new Entry(name, OWNING, Optional.of(BOB), Optional.empty());
    Entry granted = new Entry(asking.group(), IDLE, Optional.of(ALICE), Optional.empty());
    receives(BOB, heartbeat(List.of(owning, granted), sent));
    assertRejected("rule 2: alice adopts", () -> acquires(OwnershipReason.ALREADY_RUNNING));

    grants(BOB, sent);
    acquires(OwnershipReason.ALREADY_RUNNING);
    assertEquals(List.of(ModelStep.ADOPTED), checked);
  }

  @Test
  void holdingStartsPermitsNoAdoptionButDroppingAProtectionDoes() {
    alice = begin(PAIR);
    name = new GroupName("@alice");
    var stored =
        new MemberState(
            List.of(PAIR.members()), Protection.of(policy(PAIR)), new TreeMap<>(), new TreeSet<>());
    step(new Event.TimePassed(), new Action.StoreMembers(stored, true));
    var holding =
        new MemberReport(
            PAIR.members(),
            MemberReport.Stage.HOLDING,
            new TreeSet<>(),
            List.of(),
            new TreeMap<>());
    sends(heartbeat(IDLE, Optional.empty(), 0).withMembers(holding));
    assertRejected("rule 2: alice adopts", () -> acquires(OwnershipReason.ALREADY_RUNNING));

    sends(FOUND);
    step(new Event.PolicyChanged(policy(UNFENCED.withNodes(PAIR.nodes()))));
    acquires(OwnershipReason.ALREADY_RUNNING);
    assertEquals(List.of(ModelStep.ADOPTED_BACKED), checked);
  }

  @Test
  void ownershipIsNotReportedWithoutAnElection() {
    for (Stance before : List.of(ASKING, RELEASING, UNFIT)) {
      sends(before);

      assertRejected("rule 2: alice reports that it owns", () -> sends(OWNING));
    }
  }

  @Test
  void unrecordedAcquisitionInAPairIsRejectedWithoutThePeersVote() {
    alice = begin(PAIR);
    name = new GroupName("@alice");
    requests();

    assertRejected("rule 2: alice wins", () -> sends(OWNING));
  }

  @Test
  void unrecordedAcquisitionInAPairIsAcceptedWithThePeersVote() {
    alice = begin(PAIR);
    name = new GroupName("@alice");
    requests();
    grants(BOB, sent);

    sends(OWNING);

    assertEquals(List.of(ModelStep.ELECTED_BY_ALL), checked);
  }

  // ---- rule 3 ----

  @Test
  void idleIsNotReportedWhileAResourceIsActive() {
    owns();
    active.add(new ResourceSlot(WEB, 0));
    sends(RELEASING);

    assertRejected("rule 3", () -> sends(IDLE));
  }

  @Test
  void maintenanceExcusesOnlyAResourceThatAnOperatorHasStarted() {
    var unprobed =
        new AdminReport(
            "0",
            Optional.empty(),
            List.of(),
            SettingHistory.NONE,
            List.of("web"),
            List.of(),
            List.of(),
            new TreeMap<>());
    Body.Status idle =
        heartbeat(IDLE, Optional.empty(), 0)
            .withReceptionAndAdmin(new ReceptionReport(List.of()), Optional.of(unprobed));
    active.add(new ResourceSlot(WEB, 0));
    startedByHand = true;
    sends(RELEASING);
    sends(idle);
    assertEquals(List.of(ModelStep.STOP_REPORTED_UNPROBED), checked);

    startedByHand = false;
    sends(RELEASING);

    assertRejected("rule 3", () -> sends(idle));
  }

  // ---- rule 5 ----

  @Test
  void fenceConfirmationDoesNotCoverALaterGeneration() {
    votesForOwnerBob();
    beginsFencingBob();
    generations.put(BOB, new Generation(2));
    receives(BOB, OWNING);
    fencingEnds(FenceResult.Verdict.OK);
    reportsBobOff(FIRST);

    assertRejected("rule 5", () -> reportsBobOff(new Generation(2)));
    assertRejected("rule 1", () -> sends(IDLE));
  }

  @Test
  void peerMayNotBeReportedOffAfterAFailedFenceAttempt() {
    votesForOwnerBob();
    beginsFencingBob();
    fencingEnds(FenceResult.Verdict.BAD);

    assertRejected("rule 5", () -> reportsBobOff(FIRST));
  }

  // ---- rules 6, 7 and M1 ----

  @Test
  void restartedNodeMayNotVoteForACandidateUntilAllPeersHaveReported() {
    receives(CAROL, ASKING);

    assertRejected("rule 6", () -> votesFor(CAROL));
  }

  @Test
  void voteIsWithheldWhileAnotherNodeMayRunTheGroup() {
    receives(BOB, FOUND);
    receives(CAROL, ASKING);

    assertRejected("rule 7", () -> votesFor(CAROL));
  }

  @Test
  void restartedPeerKeepsItsClaimUntilItIsGone() {
    alice = begin(UNFENCED);
    now = now.plus(WAIT.multipliedBy(2));
    receives(BOB, OWNING);
    restarts(BOB);
    receives(CAROL, ASKING);

    assertRejected("rule 7", () -> votesFor(CAROL));

    now = now.plus(WAIT.multipliedBy(2));
    receives(CAROL, ASKING);
    votesFor(CAROL);
    assertEquals(List.of(ModelStep.VOTE_FOR_CANDIDATE), checked);
  }

  @Test
  void restartedPeerKeepsItsClaimWithAFenceDevice() {
    receives(BOB, OWNING);
    restarts(BOB);
    now = now.plus(WAIT.multipliedBy(10));
    receives(CAROL, ASKING);

    assertRejected("rule 7", () -> votesFor(CAROL));
  }

  @Test
  void peerWithAnotherMemberListBlocksElectionsVotesAndRequests() {
    requests();
    grants(CAROL, sent);
    name = new GroupName("@bob");
    receives(
        BOB,
        heartbeat(OWNING, Optional.empty(), 0).withMembers(MemberReport.settled(PAIR.members())));
    name = WEB.name();

    assertRejected("rule M1: alice wins", this::wins);
    assertRejected("rule M1: alice requests", () -> sends(ASKING));
    receives(CAROL, ASKING);
    assertRejected("rule M1: alice votes", () -> votesFor(CAROL));
  }

  @Test
  void memberListChangeInvalidatesAPendingVoteRequest() {
    requests();
    grants(BOB, sent);
    step(new Event.PolicyChanged(policy(FENCED.withWitnessToggled(CAROL))));
    step(new Event.PolicyChanged(policy(FENCED)));

    assertRejected("rule 2", this::wins);
  }

  // ---- traces ----

  private void votesForOwnerBob() {
    receives(BOB, OWNING);
    receives(CAROL, IDLE);
    votesFor(BOB);
  }

  private void requests() {
    receives(BOB, IDLE);
    receives(CAROL, IDLE);
    sends(ASKING);
  }

  private void owns() {
    requests();
    grants(BOB, sent);
    wins();
    sends(heartbeat(OWNING, Optional.of(ALICE), 0));
  }

  private void restarts(NodeName node) {
    generations.put(node, new Generation(2));
    receives(node, new Body.Status("init", OptionalLong.empty(), true, Optional.empty()));
  }

  private void shutsDown(NodeName node) {
    receives(node, new Body.ShutdownDone());
  }

  private void wins() {
    acquires(OwnershipReason.UNOWNED);
  }

  private void acquires(OwnershipReason reason) {
    var change =
        new StateChange.OwnerChanged(
            List.of(WEB.name()), true, Optional.empty(), reason, List.of(), "");
    alice.checkStep(now, new Event.TimePassed(), List.of(change), List.of());
  }

  private void beginsFencingBob() {
    step(new Event.TimePassed(), new Action.Fence(ATTEMPT, BOB, "dead", WAIT));
  }

  private void fencingEnds(FenceResult.Verdict verdict) {
    step(new Event.FenceFinished(ATTEMPT, new FenceResult(verdict, "done")));
  }

  private void reportsBobOff(Generation generation) {
    var off = new FencingState.Silent(BOB, generation, true);
    sends(
        heartbeat(IDLE, Optional.of(BOB), 0)
            .withFencingState(new FencingState(true, false, List.of(off))));
  }

  private void votesFor(NodeName node) {
    sends(heartbeat(IDLE, Optional.of(node), 0));
  }

  private void sends(Stance stance) {
    sends(heartbeat(stance, Optional.empty(), 0));
  }

  private void sends(Body.Status status) {
    step(new Event.TimePassed(), new Action.Send(message(ALICE, ++sent, status)));
  }

  private void grants(NodeName voter, long acknowledged) {
    receives(voter, heartbeat(IDLE, Optional.of(ALICE), acknowledged));
  }

  private void receives(NodeName from, Stance stance) {
    receives(from, heartbeat(stance, Optional.empty(), sent));
  }

  private void receives(NodeName from, Body body) {
    step(new Event.MessageArrived(message(from, ++received, body), new LinkName("eth0")));
  }

  private void step(Event input, Action... actions) {
    alice.checkStep(now, input, List.of(), List.of(actions));
  }

  private Body.Status heartbeat(Stance stance, Optional<NodeName> vote, long acknowledged) {
    return heartbeat(List.of(new Entry(name, stance, vote, Optional.empty())), acknowledged);
  }

  private static Body.Status heartbeat(List<Entry> entries, long acknowledged) {
    var report =
        new OwnershipReport(
            true, true, WAIT, List.of(new Echo(ALICE, FIRST, acknowledged)), entries);
    return new Body.Status(
        "active", OptionalLong.empty(), true, Optional.empty(), Optional.of(report));
  }

  private Message message(NodeName from, long sequence, Body body) {
    var header =
        new Message.Header(
            from,
            NodeUuid.UNKNOWN,
            sequence,
            generations.getOrDefault(from, FIRST),
            0,
            "",
            1,
            Optional.empty(),
            NodeUuid.UNKNOWN);
    return new Message(header, body, List.of());
  }

  private static void assertRejected(String expected, Executable step) {
    String message = assertThrows(Violation.class, step).getMessage();
    assertTrue(message.contains(expected), message);
  }

  private ModelNode begin(ClusterFile file) {
    return new ModelNode(now, policy(file), FIRST, new Host(), checked::add);
  }

  private static Policy policy(ClusterFile file) {
    return policy(file, WEB);
  }

  private static Policy policy(ClusterFile file, Group... lines) {
    var cluster =
        new EditedCluster(
            new Random(1), Faults.NONE, file, List.of(lines), Sabotage.NONE, World.NO_TRANSCRIPT);
    return cluster.world().engineConfig(0).policy();
  }

  /** The hosts as each test has set them up. */
  private final class Host implements ModelNode.Host {
    @Override
    public Collection<ResourceSlot> active() {
      return active;
    }

    @Override
    public boolean hasUnknownStatus(Group line) {
      return false;
    }

    @Override
    public boolean wasFoundRunning(Group line) {
      return foundRunning;
    }

    @Override
    public boolean wasStartedByHand(ResourceSlot slot) {
      return startedByHand;
    }

    @Override
    public Group line(GroupName group) {
      return alice.policy().groups().getFirst();
    }

    @Override
    public Generation newestGeneration(NodeName node) {
      return generations.getOrDefault(node, FIRST);
    }

    @Override
    public MemberState storedMembers() {
      return MemberState.NONE;
    }

    @Override
    public boolean usesVoting() {
      return true;
    }
  }
}
