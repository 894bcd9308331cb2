package heartbeat4j.tools.plan;

import static heartbeat4j.protocol.replication.status.DatabaseFixture.ALICE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.plan.Change;
import heartbeat4j.protocol.plan.Plan;
import heartbeat4j.protocol.replication.status.DatabaseFixture;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PlanViewTest {
  @Test
  void planSaysWhyAReplicaWouldNotTakeOver() {
    var outcome =
        new Plan.Outcome(
            new GroupName("192.0.2.10"),
            Plan.Effect.NOWHERE,
            Optional.of(ALICE),
            Optional.empty(),
            "a required health check is failing on bob",
            Optional.empty());

    List<String> lines =
        PlanView.lines(
            new Change.Kill(ALICE),
            new Plan(List.of(), List.of(outcome), List.of()),
            GroupLabels.NONE,
            List.of(),
            new DatabaseFixture().withoutReplica().document().databases());

    assertEquals(
        List.of(
            "Databases:",
            "  postgresql::15/main: only alice has the commits since 10:12:31",
            "  bob may lack commits, so it cannot become primary"),
        lines.subList(lines.size() - 3, lines.size()));
  }
}
