package heartbeat4j.protocol.replication.status;

import static heartbeat4j.protocol.replication.status.DatabaseFixture.ALICE;
import static heartbeat4j.protocol.replication.status.DatabaseFixture.BOB;
import static heartbeat4j.protocol.replication.status.DatabaseFixture.CAROL;
import static heartbeat4j.protocol.replication.status.DatabaseFixture.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.daemon.control.status.StatusSchema;
import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.status.DatabaseStatus.Note;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import heartbeat4j.protocol.replication.model.ServerReadiness.Aspect;
import heartbeat4j.protocol.replication.model.SlotStatus;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.model.UnmetCondition.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How the status words the unmet conditions and the differences of the data nodes. */
class ReadinessFaultsTest {
  private static final NextStep RELOAD =
      new NextStep("correct that setting, then on bob, run:", "pg_ctlcluster 15 main reload");
  private static final NextStep INIT = new NextStep("run", "ha replica init postgresql::15/main");

  private final DatabaseFixture cluster = new DatabaseFixture();

  @Test
  void delayedReplayIsAProblemUnlessTheNodeIsReadOnly() {
    cluster.withThirdDataNode().unmet(DatabaseFixture.CAROL, Kind.REPLAY_STALLED, "delayed", INIT);
    assertEquals(Code.DATABASE_CHECK_FAILED, onlyProblem().code());

    cluster
        .readOnly(DatabaseFixture.CAROL)
        .report(DatabaseFixture.CAROL, ServerCondition.NOT_STREAMING, "");

    assertEquals(List.of(), cluster.document().problems());
  }

  @Test
  void unmetConditionNamesTheNodeTheCauseAndTheRemedy() {
    cluster.unmet(BOB, Kind.RELOAD_IGNORED, "a.conf line 2", RELOAD).ineligible(BOB);

    StatusProblem problem = onlyProblem();

    assertEquals(Code.DATABASE_CHECK_FAILED, problem.code());
    assertEquals(
        "database " + NAME + ": the server on bob ignores every reload (a.conf line 2)",
        problem.text());
    assertEquals(RELOAD, problem.remedy());
    assertFalse(problem.redacted(it -> it).text().contains("a.conf"));
    assertEquals(
        Optional.of(false),
        cluster.document().databases().getFirst().findMember("bob").orElseThrow().canTakeOver());
  }

  @Test
  void outageNamesTheRepairInsteadOfALoss() {
    cluster
        .unmet(BOB, Kind.RELOAD_IGNORED, "a.conf line 2", RELOAD)
        .ineligible(BOB)
        .dead(ALICE)
        .unowned();

    StatusProblem outage = cluster.document().problems().getFirst();

    assertEquals(Code.GROUP_NOT_RUNNING, outage.code());
    assertTrue(outage.text().contains("every commit is on alice and bob"), outage::text);
    assertEquals(RELOAD.precededBy("start alice, or "), outage.remedy());
  }

  @Test
  void waitingCommitsNameTheSettingThatTheirRemedyRefersTo() {
    cluster
        .seenBy(ALICE)
        .report(ALICE, ServerCondition.COMMITS_WAITING, "")
        .unmet(ALICE, Kind.RELOAD_IGNORED, "a.conf line 2", "correct that setting")
        .dead(BOB);

    StatusProblem waiting = cluster.document().problems().getFirst();

    assertEquals(Code.COMMITS_WAITING, waiting.code());
    assertTrue(waiting.text().contains("a.conf line 2"), waiting::text);
    assertEquals("correct that setting", waiting.nextStep());
  }

  @Test
  void differenceWarnsButPreventsNoTakeover() {
    cluster
        .checksum(ALICE, Aspect.RULES, 1)
        .checksum(ALICE, Aspect.LISTENER, 1)
        .checksum(BOB, Aspect.RULES, 2);

    assertEquals(Code.DATABASE_NODES_DIFFER, onlyProblem().code());
    assertTrue(onlyProblem().text().contains("pg_hba.conf"));
    assertTrue(cluster.document().databases().getFirst().synchronous());
  }

  @Test
  void differingSettingsAndPendingRestartsAreNotesWithoutAWarning() {
    ServerReadiness alice = withSettings(Map.of(1, "port", 2, "work_mem", 3, "jit"));
    ServerReadiness bob = withSettings(Map.of(1, "port", 4, "work_mem", 5, "timezone"));
    cluster
        .settings(ALICE, alice.comparedWith(List.of(bob)))
        .settings(BOB, bob.comparedWith(List.of(alice)))
        .unmet(BOB, Kind.RESTART_PENDING, "shared_buffers", "restart it");

    assertEquals(List.of(), cluster.document().problems());
    assertEquals(
        List.of(
            "the settings of the data nodes differ in jit, timezone, work_mem",
            "the server on bob needs a restart for changed settings (shared_buffers)"),
        cluster.document().databases().getFirst().notes().stream().map(Note::text).toList());
    assertEquals(List.of(), cluster.document().databases().getFirst().redacted("").notes());
  }

  @Test
  void everyNoteHasACodeThatTheSchemaAndTheManualList() throws IOException {
    Stream.of(Kind.values())
        .filter(it -> !it.isWarning())
        .forEach(it -> cluster.unmet(BOB, it, "", new NextStep("run", "ha replica")));
    cluster
        .checksum(ALICE, ServerReadiness.Aspect.SETTINGS, 1)
        .checksum(BOB, ServerReadiness.Aspect.SETTINGS, 2)
        .slots(ALICE, new SlotStatus(List.of(), 1, List.of()));
    String manual = Files.readString(Path.of("src/site/markdown/problem-codes.md"));

    List<Note> notes = cluster.document().databases().getFirst().notes();

    assertEquals(
        manual
            .split("## Notes of a database", 2)[1]
            .lines()
            .filter(it -> it.startsWith("| `"))
            .map(it -> it.split("`", 3)[1])
            .toList(),
        notes.stream().map(it -> it.code().orElseThrow()).sorted().toList());
    StatusSchema.assertValid(StatusJson.write(cluster.document()));
  }

  @Test
  void noteOfTheReleasedDaemonIsReadWithoutACode() {
    cluster.unmet(BOB, Kind.RESTART_PENDING, "", "restart it");
    String json = StatusJson.write(cluster.document()).replace("\"code\":\"restart_pending\",", "");

    var read = assertInstanceOf(StatusJson.Read.Valid.class, StatusJson.read(json));

    assertEquals(
        Optional.empty(), read.document().databases().getFirst().notes().getFirst().code());
  }

  @Test
  void unfinishedApplyIsAWarningWhileARestartIsPending() {
    cluster.unmet(ALICE, Kind.APPLY_UNFINISHED, "", "apply it");
    assertEquals(List.of(), cluster.document().problems());
    assertEquals(List.of(), cluster.document().databases().getFirst().notes());

    cluster.unmet(BOB, Kind.RESTART_PENDING, "shared_buffers", "restart it");

    assertTrue(onlyProblem().text().contains("from alice has not been completed"));
  }

  @Test
  void unfinishedApplyIsAWarningWhileTheSettingsDiffer() {
    cluster
        .unmet(ALICE, Kind.APPLY_UNFINISHED, "", "apply it")
        .checksum(ALICE, Aspect.SETTINGS, 1)
        .checksum(BOB, Aspect.SETTINGS, 2);

    assertTrue(onlyProblem().text().contains("has not been completed"));
  }

  @Test
  void equalSettingsTakeNoRoomInAReport() {
    ServerReadiness readiness = withSettings(Map.of(1, "port"));

    assertEquals(
        Map.of(), readiness.comparedWith(List.of(readiness, ServerReadiness.NONE)).settings());
  }

  private static ServerReadiness withSettings(Map<Integer, String> settings) {
    return new ServerReadiness(
        List.of(),
        new TreeMap<>(Map.of(Aspect.SETTINGS, (long) settings.hashCode())),
        List.of(),
        new TreeMap<>(settings));
  }

  @Test
  void differentPasswordHidesTheChecksumsThatDependOnIt() {
    for (Aspect aspect : Aspect.values()) {
      cluster.checksum(ALICE, aspect, 1).checksum(BOB, aspect, 2);
    }

    assertEquals(List.of(), cluster.document().problems());
  }

  @Test
  void onlyThePrimarysLoginThatAMoveNeedsPreventsIt() {
    for (Kind kind : List.of(Kind.MOVE_LOSES_REPLICA, Kind.LOGIN_FAILED, Kind.DISK_FULL)) {
      ServerReadiness primary = ServerReadiness.of(List.of(new UnmetCondition(kind, "", "")));

      assertEquals(
          kind == Kind.MOVE_LOSES_REPLICA,
          ServerReadiness.NONE.findObstacleToMoveFrom(primary).isPresent());
    }
  }

  @Test
  void primaryWithAReplacedProgramIsMovedIfItCanBe() {
    cluster.unmet(ALICE, Kind.PROGRAM_REPLACED, "", "restart it");
    assertEquals("run ha move 192.0.2.10 bob on alice", onlyProblem().nextStep());

    cluster.withoutReplica();

    assertEquals("restart it", nextStepOf(Code.DATABASE_CHECK_FAILED));
  }

  @Test
  void nodeThatHasNotBeenSetUpIsNotToldToCopy() {
    cluster.withoutReplica().emptied(BOB).unmet(BOB, Kind.NOT_SET_UP, "", INIT);

    assertEquals(INIT.text() + " on alice", nextStepOf(Code.REPLICA_NEEDS_COPY));
  }

  @Test
  void lastServerIsToldToAcceptALossOnlyIfThatWorks() {
    cluster.report(BOB, ServerCondition.NOT_STREAMING, "").dead(ALICE).dead(CAROL).unowned();
    cluster.editor().set("quorum", "{present:false,words:''}");
    assertEquals(
        "start alice and carol; if that is impossible, see \"Run without a majority\" in the"
            + " manual",
        nextStepOf(Code.GROUP_NOT_RUNNING));

    cluster.editor().set("quorum", "{present:true,words:''}");

    assertTrue(nextStepOf(Code.GROUP_NOT_RUNNING).endsWith("accept-loss " + NAME + " on bob"));
  }

  private StatusProblem onlyProblem() {
    List<StatusProblem> problems = cluster.document().problems();
    assertEquals(1, problems.size(), problems::toString);
    return problems.getFirst();
  }

  private String nextStepOf(Code code) {
    List<StatusProblem> problems = cluster.document().problems();
    return problems.stream()
        .filter(it -> it.code() == code)
        .findFirst()
        .orElseThrow(() -> new AssertionError(problems.toString()))
        .nextStep();
  }
}
