package heartbeat4j.tools.replica;

import static heartbeat4j.protocol.replication.status.DatabaseFixture.ALICE;
import static heartbeat4j.protocol.replication.status.DatabaseFixture.BOB;
import static heartbeat4j.protocol.replication.status.DatabaseFixture.CAROL;
import static heartbeat4j.protocol.replication.status.DatabaseFixture.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlRequest.CopyResult;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.status.StatusFixture;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.daemon.control.status.WallTimeFormat;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.status.DatabaseFixture;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.status.DatabaseView;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RepairCommandTest {
  private final DatabaseFixture cluster = new DatabaseFixture();
  private final StringWriter output = new StringWriter();
  private final List<ControlRequest> requests = new ArrayList<>();
  private final Deque<ControlResult> answers = new ArrayDeque<>();
  private Optional<String> declined = Optional.empty();

  @Test
  void acceptLossShowsWhatIsGivenUpAndPassesTheVersionThatItShowed() {
    answer();

    ExitCode code = run(new AcceptLossCommand(), cluster.withOnlyStaleNode().document(), "");

    assertEquals(ExitCode.OK, code);
    assertEquals(List.of(new ControlRequest.AcceptLoss(NAME, DatabaseFixture.VERSION)), requests);
    assertEquals(
        """
        postgresql::15/main: only alice has the commits since 10:12:31, and it is dead

        This makes the data on bob the database.
        bob has been stale since %s, or longer.
        Every commit that bob has not received since then is LOST: at least 2.0 MiB of log.
        alice will need ha replica copy, which keeps its present data under another name.
        If you archive the log, make a new backup once the database runs.
        bob may now become primary; ha status shows the progress.
        """
            .formatted(WallTimeFormat.local().format(1_790_000_000)),
        output.toString());
  }

  @Test
  void acceptLossWithoutAMajoritySaysWhatTheOperatorVouchesForAndRetriesTheStart() {
    answer();
    answer();
    StatusDocument status = cluster.withOnlyStaleNode().dead(CAROL).document();

    assertEquals(ExitCode.OK, run(new AcceptLossCommand(), status, ""));

    assertEquals(
        List.of(
            new ControlRequest.AcceptLoss(NAME, DatabaseFixture.VERSION),
            new ControlRequest.Clear("192.0.2.10")),
        requests);
    String promise =
        """
        No majority can confirm this, so it needs quorum off in ha.cf. Missing: alice, carol
        You vouch that:
          - the missing members are off, and not merely cut off from bob;
          - they have no commits that bob lacks, or you give those up;
          - you will start them only while bob runs and they can reach it,
            and only with heartbeat 4.5.0 or newer.
        """;
    assertTrue(output.toString().contains(promise), output::toString);
  }

  @Test
  void acceptLossWithoutARecordPassesVersionZero() {
    answer();
    cluster.blank(ALICE).blank(BOB).blank(CAROL).unowned();

    assertEquals(ExitCode.OK, run(new AcceptLossCommand(), cluster.document(), ""));
    assertEquals(List.of(new ControlRequest.AcceptLoss(NAME, 0)), requests);
  }

  @Test
  void acceptLossIsRefusedWhileThePrimaryRunsElsewhere() {
    assertFailsUnsent(
        new AcceptLossCommand(),
        cluster.withoutReplica().document(),
        "",
        "the primary runs on alice, so no commit needs to be given up; run ha status");
  }

  @Test
  void declinedCommandSendsNothing() {
    declined = Optional.of("nothing was changed");
    StatusDocument status = cluster.withOnlyStaleNode().document();

    assertFailsUnsent(new AcceptLossCommand(), status, "", "nothing was changed");
    assertFailsUnsent(new CopyCommand(), status, "", "nothing was changed");
  }

  @Test
  void copyOutlastsAStalledDaemonAndPrintsTheNameOfTheFormerData() {
    answer();
    answer(CopyResult.RUNNING);
    answers.add(new ControlResult.Hung(Duration.ofSeconds(5)));
    answer(CopyResult.DONE, "the former data is in /srv/main.old");

    assertEquals(ExitCode.OK, run(new CopyCommand(), cluster.withoutReplica().document(), ""));

    assertEquals(new ControlRequest.CopyDatabase(NAME), requests.getFirst());
    assertEquals(
        """
        This stops the server of postgresql::15/main on bob,
        and replaces its data by a copy from alice.
        The present data directory is kept under another name, so the disk must hold both.
        The copy is running. It continues if this command is interrupted.
        The copy is complete; the former data is in /srv/main.old.
        """,
        output.toString());
  }

  @Test
  void repeatedCommandOnlyWaitsForTheRunningCopy() {
    answers.add(new ControlResult.Failed("the disk is full"));
    cluster.withoutReplica().report(BOB, ServerCondition.COPYING, "");

    assertEquals(ExitCode.FAILURE, run(new CopyCommand(), cluster.document(), ""));

    assertEquals(List.of(new CopyResult(NAME)), requests);
    assertEquals("ha: the disk is full\n", output.toString());
  }

  @Test
  void copyIsRefusedOnANamedNodeAndOnAWitness() {
    assertFailsUnsent(
        new CopyCommand(),
        cluster.seenBy(ALICE).document(),
        "",
        "alice is the primary, so it may have the only copy of a commit; its data is not replaced");
    assertFailsUnsent(
        new CopyCommand(),
        cluster.seenBy(BOB).document(),
        "",
        "bob is the synchronous replica, so it may have the only copy of a commit; its data is not"
            + " replaced");
    assertFailsUnsent(
        new CopyCommand(),
        cluster.seenBy(CAROL).document(),
        "",
        "carol keeps no data of postgresql::15/main; run this on a node that may run its group");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        NAME,
        "primary",
        "primary::postgresql",
        "postgresql",
        "15/main",
        "postgresql::15/main",
        "192.0.2.10",
        "db"
      })
  void databaseIsFoundByItsResourceOrItsGroup(String name) {
    answer();
    var labels = new GroupLabels(new TreeMap<>(Map.of("192.0.2.10", "db")));
    StatusDocument status = cluster.withOnlyStaleNode().document().withLabels(labels);

    assertEquals(ExitCode.OK, run(new AcceptLossCommand(), status, name), output::toString);
  }

  @Test
  void nameMustMatchExactlyOneDatabase() {
    StatusDocument one = cluster.withOnlyStaleNode().document();
    String otherName = NAME + "2";
    var other =
        new DatabaseStatus(
            otherName,
            otherName,
            "",
            false,
            Optional.empty(),
            List.of(),
            Optional.empty(),
            List.of(),
            List.of());
    StatusDocument two = one.withDatabases(List.of(one.databases().getFirst(), other), List.of());
    String both = "; name one of postgresql::15/main, postgresql::15/main2";

    assertFailsUnsent(new CopyCommand(), StatusFixture.healthy(), "", DatabaseView.NO_DATABASE);
    assertFailsUnsent(new CopyCommand(), two, "prim", "prim matches no database" + both);
    assertFailsUnsent(new CopyCommand(), two, "", "there are several databases" + both);
    assertFailsUnsent(new CopyCommand(), two, "postgresql", "there are several databases" + both);
    assertFailsUnsent(new CopyCommand(), two, "primary", "there are several databases" + both);
  }

  private void assertFailsUnsent(
      RepairCommand command, StatusDocument status, String name, String error) {
    assertEquals(ExitCode.FAILURE, run(command, status, name));
    assertEquals(List.of(), requests);
    assertTrue(output.toString().endsWith("ha: " + error + "\n"), output::toString);
  }

  private void answer(String... lines) {
    answers.add(new ControlResult.Answered(List.of(lines)));
  }

  private ExitCode run(RepairCommand command, StatusDocument status, String name) {
    PrintWriter out = new PrintWriter(output);
    return command.run(new RepairDialog(it -> respond(it, status), out, out, () -> declined), name);
  }

  private ControlResult respond(ControlRequest request, StatusDocument status) {
    if (request instanceof ControlRequest.Status) {
      return new ControlResult.Answered(List.of(StatusJson.write(status)));
    }
    requests.add(request);
    return answers.remove();
  }
}
