package heartbeat4j.tools.plan;

import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.plan.Change;
import heartbeat4j.protocol.plan.Plan;
import java.util.List;

/** The output of {@code ha plan}, for tests without a daemon. */
public final class PlanText {
  private PlanText() {}

  public static String of(Change change, Plan plan) {
    return String.join("\n", PlanView.lines(change, plan, GroupLabels.NONE, List.of(), List.of()));
  }
}
