package heartbeat4j.config;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.model.AddressFault;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.Hazard;
import java.util.ArrayList;
import java.util.List;

/** The result of validating a configuration, with all problems by file and line. */
public sealed interface ConfigResult {
  List<Problem> problems();

  /**
   * The problems as {@code ha check} reports them: a {@link Hazard} or a malformed virtual IP,
   * which is only a warning at startup, counts as an error.
   */
  default List<Problem> problemsOfAChange() {
    List<Problem> findings = new ArrayList<>(problems());
    if (this instanceof Accepted accepted) {
      for (Hazard hazard : accepted.hazards().reversed()) {
        findings.remove(hazard.warning());
        findings.addFirst(hazard.error());
      }
      for (AddressFault fault : accepted.addressFaults().reversed()) {
        if (fault.malformed()) {
          findings.remove(fault.warning());
          findings.addFirst(fault.asError());
        }
      }
    }
    return findings;
  }

  /** The configuration is usable; its problems are warnings and notes. */
  record Accepted(
      Configuration configuration,
      List<Problem> problems,
      List<AddressFault> addressFaults,
      List<Hazard> hazards)
      implements ConfigResult {
    public Accepted {
      problems = List.copyOf(problems);
      addressFaults = List.copyOf(addressFaults);
      hazards = List.copyOf(hazards);
      check(
          problems.stream().noneMatch(p -> p.severity() == Severity.ERROR),
          "accepted with an error: %s",
          problems);
    }
  }

  /** The configuration is unusable; at least one problem is an error. */
  record Rejected(List<Problem> problems) implements ConfigResult {
    public Rejected {
      problems = List.copyOf(problems);
      check(
          problems.stream().anyMatch(p -> p.severity() == Severity.ERROR),
          "rejected without an error: %s",
          problems);
    }
  }
}
