package heartbeat4j.config.model;

import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.protocol.model.policy.Policy;
import java.util.function.Predicate;

/**
 * A fault that no change may introduce, such as one that can destroy data. A starting daemon only
 * warns of it, so that an upgrade or a reboot stops nothing that has run before.
 *
 * @param isPresentIn whether a daemon with that policy has the fault already
 */
public record Hazard(Problem error, Predicate<Policy> isPresentIn) {
  /** Also adds the warning. */
  public static Hazard report(Problems.Place place, String text, Predicate<Policy> isPresentIn) {
    place.warn("%s", text);
    String masked = place.problems().mask().apply(place.file(), place.line(), text);
    Problem.Code code = Problem.Code.CONFIGURATION_UNSAFE;
    return new Hazard(
        new Problem(code, place.file(), place.line(), Severity.ERROR, masked), isPresentIn);
  }

  public Problem warning() {
    return new Problem(error.file(), error.line(), Severity.WARNING, error.text());
  }
}
