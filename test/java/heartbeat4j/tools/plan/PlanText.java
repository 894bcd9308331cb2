package heartbeat4j.cli.plan;

import heartbeat4j.core.plan.Change;
import heartbeat4j.core.plan.Plan;

import java.util.List;

/** The output of {@code ha plan}, for tests without a daemon. */
public final class PlanText {
    private PlanText() {}

    public static String of(Change change, Plan plan) {
        return String.join("\n", PlanView.lines(change, plan, List.of()));
    }
}
