package heartbeat4j.sim.checks;

import heartbeat4j.sim.trace.ModelConformance;
import heartbeat4j.sim.trace.ModelStep;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/**
 * Measures how often {@link GuaranteeCheck} was able to fail. While an owner is silent, one sample
 * per keepalive interval, resource and peer is classified by what the check would have concluded
 * had that peer started the resource.
 *
 * @param checked it would have failed the run
 * @param exempt the row allows it
 * @param excluded an assumption of the table did not hold
 * @param modelSteps how many steps of each kind {@link ModelConformance} has checked
 */
public record Coverage(long checked, long exempt, long excluded, Map<ModelStep, Long> modelSteps) {
  public static final Coverage NONE = new Coverage(0, 0, 0, Map.of());
  static final Coverage CHECKED = new Coverage(1, 0, 0, Map.of());
  static final Coverage EXEMPT = new Coverage(0, 1, 0, Map.of());
  static final Coverage EXCLUDED = new Coverage(0, 0, 1, Map.of());

  public Coverage plus(Coverage other) {
    Map<ModelStep, Long> steps = modelSteps;
    if (!other.modelSteps.isEmpty()) {
      steps = new EnumMap<>(other.modelSteps);
      for (Map.Entry<ModelStep, Long> each : modelSteps.entrySet()) {
        steps.merge(each.getKey(), each.getValue(), Long::sum);
      }
    }
    return new Coverage(
        checked + other.checked, exempt + other.exempt, excluded + other.excluded, steps);
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "check active for %.1f %% of %d owner-silent samples;"
            + " %d more outside the assumptions; model steps checked: %s",
        100.0 * checked / Math.max(1, checked + exempt),
        checked + exempt,
        excluded,
        modelSteps);
  }
}
