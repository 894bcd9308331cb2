package heartbeat4j.control.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.control.status.StatusProblem.Code;
import heartbeat4j.control.status.StatusProblems.Verdict;
import heartbeat4j.core.status.Finding;
import heartbeat4j.core.status.HostProblem;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;

/** How the differences between the wanted and the actual state reach the verdict. */
class FindingProblemsTest {
    private final StatusEditor status = new StatusEditor().group("primary", "web");

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"TRANSITION", "PARTIAL", "RESTARTED"})
    void findingYieldsOneProblemAndSchemaValidJson(Finding.Kind kind) {
        StatusDocument document = status.finding(kind.name(), "web").document();

        assertEquals(1, StatusProblems.of(document).list().size());
        StatusSchema.assertValid(StatusJson.write(document));
    }

    @ParameterizedTest
    @EnumSource
    void findingOfAnUnknownKindHasTheDaemonsSeverity(StatusProblem.Severity severity) {
        status.finding("future", "web")
                .set("problems", "[{severity:%s,text:'the finding'}]".formatted(severity.id()));

        assertEquals(
                List.of(new StatusProblem(Code.PEER_PROBLEM, severity, "primary", "the finding")),
                StatusProblems.of(status.document()).list());
    }

    @Test
    void findingOfAnUnknownKindIsNoProblemUnlessTheDaemonListsIt() {
        status.finding("future", "web");

        assertEquals(Verdict.OK, StatusProblems.of(status.document()).verdict());
    }

    @Test
    void memberObstacleOfAnUnknownKindIsAProblem() {
        status.set("condition.member_obstacles", "[{kind:future,node:secondary,text:t}]");

        assertEquals(List.of(Code.PEER_HOLDS_STARTS), codes(StatusProblems.of(status.document())));
    }

    @Test
    void deadStandbyIsOneProblemForTheClusterAndOneForTheGroup() {
        StatusDocument document = status.peerDead().finding("no_standby", "web").document();
        StatusProblems all = StatusProblems.of(document);

        assertEquals(List.of(Code.NODE_DEAD), codes(all));
        assertEquals(
                List.of(Code.NO_STANDBY),
                codes(all.forGroup(document, document.groups().getFirst())));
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
        GroupSummary group =
                GroupSummary.of(status.finding("partial", "web").document()).getFirst();

        assertEquals("partial", group.state().text());
        assertFalse(group.isStarted());
    }

    @Test
    void peerProblemCodesMatchTheStatusProblemCodes() {
        assertEquals(Code.PING_NODE_DEAD.id(), HostProblem.PING_NODE_DEAD.code());
        assertEquals(Code.CHECK_FAILING.id(), HostProblem.CHECK_FAILING.code());
        assertEquals(Code.RESOURCE_UNKNOWN.id(), HostProblem.RESOURCE_UNKNOWN.code());
        assertEquals(Code.REMOVED_NODE_SILENT.id(), HostProblem.REMOVED_NODE_SILENT.code());
        assertEquals(Code.RELOAD_INCOMPLETE.id(), HostProblem.RELOAD_INCOMPLETE.code());
    }

    private static List<Code> codes(StatusProblems problems) {
        return problems.list().stream().map(StatusProblem::code).toList();
    }
}
