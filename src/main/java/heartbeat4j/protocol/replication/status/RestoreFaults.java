package heartbeat4j.protocol.replication.status;

import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.DatabaseStatus.State;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.util.List;
import java.util.Optional;

/** Reports restored or replaced data, with the commands that keep it and that discard it. */
record RestoreFaults(DatabaseFacts facts) {
  List<Diagnosis> find() {
    return facts.view().settings().dataNodes().stream()
        .filter(facts::isRestored)
        .map(this::diagnose)
        .toList();
  }

  private Diagnosis diagnose(NodeName node) {
    String reason = UnmetCondition.Kind.RESTORED.summaryFor(node);
    if (facts.stateOf(node) == State.STREAMING) {
      return new Diagnosis(Code.DATA_RESTORED, reason, "wait until " + node + " has caught up");
    }
    return new Diagnosis(
        Code.DATA_RESTORED,
        reason + ", so the cluster neither promotes nor rewinds it",
        describeChoice(node));
  }

  NextStep describeChoice(NodeName node) {
    String recovery =
        facts.readinessOf(node).unmet().stream()
            .filter(it -> it.kind() == UnmetCondition.Kind.RESTORE_UNFINISHED)
            .map(it -> it.remedy().text() + ", and then ")
            .findFirst()
            .orElse("");
    boolean blocked = facts.isPrimaryRunning() && facts.view().settings().suspended();
    String advice =
        ("to keep it and give up all later commits, %srun ha replica accept-loss %s on %s;"
                + " to discard it, %srun")
            .formatted(recovery, facts.name(), node, describeWayToPrimary());
    return new NextStep(advice, "ha replica copy " + facts.name(), " on " + node)
        .precededBy(blocked ? "first end the maintenance; " : "");
  }

  /** A copy needs a primary on another node. */
  private String describeWayToPrimary() {
    if (facts.isPrimaryRunning()) {
      return "";
    }
    Optional<NodeName> complete =
        facts.namedNodes().stream()
            .filter(it -> !facts.isRestored(it) && facts.stateOf(it) != State.NEEDS_COPY)
            .findFirst();
    if (complete.isEmpty()) {
      return "put the former data directory back, or accept a loss on another node and then ";
    }
    String group = facts.context().group();
    String first = "";
    if (facts.context().disabled()) {
      first = "run ha enable %s, ".formatted(group);
    } else if (facts.view().settings().suspended()) {
      first = "end the maintenance, ";
    }
    if (facts.stateOf(complete.get()) == State.OFFLINE) {
      first += "start %s, ".formatted(complete.get());
    }
    return first + "wait until %s is the primary, and then ".formatted(complete.get());
  }
}
