package heartbeat4j.protocol.model.status;

import java.util.stream.Stream;

/**
 * The most severe of the problems that only a node itself can detect, as its peers learn it.
 *
 * @param code the problem's code in the status of that node, such as watchdog_failed
 * @param subject its public name; empty if that is not known
 */
public record HostProblem(String code, boolean critical, String subject) {
  public static HostProblem warning(StatusProblem.Code code) {
    return warning(code, "");
  }

  public static HostProblem warning(StatusProblem.Code code, String subject) {
    return new HostProblem(code.id(), /* critical= */ false, subject);
  }

  /** The name of a group can hold a password, so it is not passed on. */
  public static HostProblem of(StatusProblem problem) {
    boolean ofGroup = problem.code().subjectType() == StatusProblem.SubjectType.GROUP;
    return new HostProblem(
        problem.code().id(),
        problem.severity() == StatusProblem.Severity.CRITICAL,
        ofGroup ? "" : problem.subject());
  }

  /** The code and, if possible, what it means. */
  public String describe() {
    return Stream.of(StatusProblem.Code.values())
        .filter(it -> it.id().equals(code) && !subject.isEmpty())
        .findFirst()
        .map(it -> code + ": " + it.summaryFor(subject))
        .orElse(code);
  }
}
