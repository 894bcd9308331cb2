package heartbeat4j.tools.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.status.StatusEditor;
import heartbeat4j.daemon.control.status.StatusFixture;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.AdminView;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.SettingKind;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblems;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.status.DatabaseFixture;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.status.StatusView;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code ha disable 192.0.2.11 --wait}, against a daemon whose answers are prepared. */
class ProgressReporterTest {
  private static final GroupName GROUP = new GroupName("192.0.2.11");
  private static final NodeName PEER = NodeName.of("secondary");

  private final List<String> steps = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();
  private long nanos;

  private static StatusDocument disabled(List<NodeName> unconfirmed, GroupState... onPeer) {
    var setting =
        new AdminView.Setting(
            OpenEnum.of(SettingKind.DISABLED),
            Optional.of(GROUP.text()),
            "carol",
            PEER.text(),
            1_800_000_000L,
            Optional.of(Duration.ofMinutes(150).toMillis()));
    return StatusFixture.with(
        new AdminView(
            List.of(setting),
            unconfirmed.stream().map(NodeName::text).toList(),
            List.of(),
            List.of(),
            List.of(GROUP.text()),
            false,
            Stream.of(onPeer)
                .map(it ->
                    new AdminView.Transition(
                        GROUP.text(), PEER.text(), OpenEnum.of(GroupStatus.of(it))))
                .toList(),
            true));
  }

  private ExitCode disable(StatusDocument... after) {
    return await(WaitGoals.allStopped(List.of(GROUP.text())), StatusFixture.healthy(), after);
  }

  /** The last status is repeated, and each poll takes a second. */
  private ExitCode await(WaitGoals.Goal goal, StatusDocument before, StatusDocument... after) {
    Deque<StatusDocument> answers = new ArrayDeque<>(List.of(after));
    answers.addFirst(before);
    ProgressReporter progress =
        new ProgressReporter(
            _ ->
                new ControlResult.Answered(
                    List.of(
                        StatusJson.write(
                            answers.size() > 1 ? answers.remove() : answers.element()))),
            steps::add,
            errors::add,
            () -> nanos += Duration.ofSeconds(1).toNanos());
    ExitCode code = progress.runAndAwaitGoal(() -> ExitCode.OK, _ -> goal, Duration.ofMinutes(1));
    steps.removeIf(it -> it.contains("not taken yet"));
    return code;
  }

  @Test
  void eachStepIsShownOnceAndTheResultIsSuccess() {
    StatusDocument stopping = disabled(List.of(), GroupState.STOPPING);

    assertEquals(
        ExitCode.OK, disable(disabled(List.of(PEER)), stopping, stopping, disabled(List.of())));

    assertEquals(
        List.of("  2.0 s  192.0.2.11: stopping on secondary", "  4.0 s  192.0.2.11: stopped"),
        steps);
  }

  @Test
  void moveWaitsUntilTheFormerPrimaryIsASynchronousReplica() {
    StatusDocument streaming = new DatabaseFixture().withoutReplica().document();

    ExitCode code =
        await(
            WaitGoals.NONE,
            primaryOnBob(),
            bobStopped(),
            streaming,
            streaming,
            new DatabaseFixture().document());

    assertEquals(ExitCode.OK, code);
    assertEquals(
        List.of("  3.0 s  waiting: bob is not a replica of the new primary yet"),
        steps.stream().filter(it -> it.contains("waiting")).toList());
    assertEquals(List.of(), errors);
  }

  @Test
  void formerPrimaryThatDoesNotReturnIsAWarning() {
    assertEquals(ExitCode.OK, await(WaitGoals.NONE, primaryOnBob(), bobStopped()));

    assertEquals(
        List.of("warning: bob is not a replica of the new primary yet; see: ha replica"), errors);
  }

  private static StatusDocument primaryOnBob() {
    String json = StatusJson.write(new DatabaseFixture().document());
    var read = StatusJson.read(json.replace("\"primary\":\"alice\"", "\"primary\":\"bob\""));
    return ((StatusJson.Read.Valid) read).document();
  }

  private static StatusDocument bobStopped() {
    return new DatabaseFixture()
        .report(DatabaseFixture.BOB, ServerCondition.STOPPED, "")
        .document();
  }

  @Test
  void countdownIsNoNewStep() {
    StatusEditor status = new StatusEditor().set("admin.probing", "true");
    status.set("condition.untimedWaits", "['Not yet: it ends']");
    StatusDocument first =
        status.set("condition.waits", "['Not yet: it ends in 2.0 s']").document();
    StatusDocument later = status.set("condition.waits", "['Not yet: it ends soon']").document();

    disable(first, later, disabled(List.of()));

    assertEquals(
        List.of("  1.0 s  Not yet: it ends in 2.0 s"),
        steps.stream().filter(it -> it.contains("s  Not yet")).toList());
  }

  @Test
  void blockedGroupFailsTheCommand() {
    assertEquals(ExitCode.FAILURE, disable(disabled(List.of(), GroupState.BLOCKED)));

    assertEquals(
        List.of("failed: group 192.0.2.11 is blocked on secondary; see: ha explain 192.0.2.11"),
        errors);
  }

  @Test
  void waitTimesOutWhileTheGroupIsStillStopping() {
    String reason = "group 192.0.2.11 is still stopping on secondary";

    assertEquals(ExitCode.FAILURE, disable(disabled(List.of(), GroupState.STOPPING)));

    assertEquals(
        List.of("timed out after 60 s: " + reason + "; the operation continues, see: ha status"),
        errors);
    assertEquals(
        List.of("  3.0 s  waiting: " + reason, " 33.0 s  waiting: " + reason),
        steps.subList(1, steps.size()));
  }

  @Test
  void errorNamesThePeerThatHasNotConfirmed() {
    assertEquals(ExitCode.FAILURE, disable(disabled(List.of(PEER))));
    assertTrue(errors.getFirst().contains("secondary has not confirmed"), errors.toString());
  }

  @Test
  void moveWaitsForAStartInProgressExceptOnItsTarget() {
    StatusDocument status = disabled(List.of(), GroupState.STARTING);

    assertEquals(
        Optional.of("group 192.0.2.11 is still starting on secondary"),
        WaitReasons.ofMove(status, GROUP.text(), "primary"));
    assertEquals(Optional.empty(), WaitReasons.ofMove(status, GROUP.text(), "secondary"));
  }

  @Test
  void theStatusShowsWhoDisabledAGroupAndDoesNotCallItAProblem() {
    StatusView view = new StatusView(disabled(List.of()), false);

    String line =
        view.render().lines().filter(it -> it.startsWith("Group 192")).findFirst().orElseThrow();
    assertTrue(line.contains("is disabled: set by carol on secondary at 2027-01-1"), line);
    assertTrue(line.endsWith(", ends in 2 h 30 min"), line);
    assertEquals(List.of(), StatusProblems.of(view.document()).list());
  }
}
