package heartbeat4j.protocol.assessment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.daemon.control.status.StatusEditor;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.daemon.control.status.StatusSchema;
import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.status.Finding;
import heartbeat4j.protocol.model.status.GroupSummary;
import heartbeat4j.protocol.model.status.MemberObstacle;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.status.StatusProblems;
import heartbeat4j.protocol.model.status.StatusProblems.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How the differences between the wanted and the actual state reach the verdict. */
class FindingProblemsTest {
  private final StatusEditor status = new StatusEditor().group("primary", "web");

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"TRANSITION", "PARTIAL", "RESTARTED", "FAILURE", "UNANSWERED", "UNOWNED", "OTHER"})
  void findingYieldsOneProblemAndSchemaValidJson(Finding.Kind kind) {
    StatusDocument document = status.finding(kind.name(), "web").document();

    assertEquals(1, StatusProblems.of(document).list().size());
    StatusSchema.assertValid(StatusJson.write(document));
  }

  @ParameterizedTest
  @EnumSource
  void problemOfANewerDaemonKeepsItsSeverityAndRemedy(StatusProblem.Severity severity) {
    String problem =
        "{code:future,severity:%s,subject:web,text:t,nextStep:n}".formatted(severity.id());
    String json =
        StatusJson.write(status.document())
            .replace("\"problems\":[]", "\"problems\":[" + problem + "]");

    assertEquals(
        List.of(new StatusProblem(Code.PEER_PROBLEM, severity, "primary", "t", new NextStep("n"))),
        read(json).problems());
  }

  @Test
  void clientKeepsTheVerdictOfACurrentDaemon() {
    String json =
        StatusJson.write(status.document()).replace("\"running\",\"reason", "\"blocked\",\"reason");

    assertEquals(List.of(), read(json).problems());
  }

  private static StatusDocument read(String json) {
    return ((StatusJson.Read.Valid) StatusJson.read(json)).document();
  }

  @Test
  void findingOfAnUnknownKindIsNoProblemByItself() {
    status.finding("future", "web");

    assertEquals(Verdict.OK, StatusProblems.of(status.document()).verdict());
  }

  @ParameterizedTest
  @EnumSource
  void memberObstacleHasTheCodeOfItsKind(MemberObstacle.Kind kind) {
    status.set("condition.member_obstacles", "[{kind:%s,node:secondary,text:t}]".formatted(kind));

    assertEquals(kind.name(), status.document().problems().getFirst().code().name());
  }

  @Test
  void memberObstacleOfAnUnknownKindIsAProblem() {
    status.set("condition.member_obstacles", "[{kind:future,node:secondary,text:t}]");

    assertEquals(List.of(Code.PEER_HOLDS_STARTS), codes(StatusProblems.of(status.document())));
  }

  @Test
  void problemOfANewerDaemonConcernsEveryGroup() {
    StatusDocument document =
        status.documentWithProblems(
            "[{code:future,severity:warning,subject:secondary,text:t,nextStep:n}]");

    StatusProblems web =
        StatusProblems.of(document).forGroup(document, document.groups().getFirst());

    assertEquals(Verdict.WARNING, web.verdict());
  }

  @Test
  void deadStandbyIsOneProblemForTheClusterAndOneForTheGroup() {
    StatusDocument document = status.peerDead().finding("no_standby", "web").document();
    StatusProblems all = StatusProblems.of(document);

    assertEquals(List.of(Code.NODE_DEAD), codes(all));
    assertEquals(
        List.of(Code.NO_STANDBY), codes(all.forGroup(document, document.groups().getFirst())));
  }

  @Test
  void warningDoesNotHideAnOutageOfTheSameGroup() {
    status.set("groups.0.state", "failed").set("groups.0.standing.owners", "[secondary]");

    assertEquals(Verdict.WARNING, StatusProblems.of(status.document()).verdict());
    assertEquals(
        Verdict.CRITICAL,
        StatusProblems.of(status.finding("not_running", "web").document()).verdict());
  }

  @Test
  void partlyStartedGroupDoesNotCountAsStarted() {
    GroupSummary group = status.finding("partial", "web").document().groups().getFirst().cluster();

    assertEquals("partial", group.state().text());
    assertFalse(group.isStarted());
  }

  private static List<Code> codes(StatusProblems problems) {
    return problems.list().stream().map(StatusProblem::code).toList();
  }
}
