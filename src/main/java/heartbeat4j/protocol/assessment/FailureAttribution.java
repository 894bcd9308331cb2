package heartbeat4j.protocol.assessment;

import heartbeat4j.protocol.model.resource.FailureCause.Operation;
import heartbeat4j.protocol.model.status.Finding;
import heartbeat4j.protocol.model.status.ResourceFailure;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.status.StatusProblem.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * Names the failed resources in the problems that they cause. A failure that has caused no problem
 * yet, as while a monitor restarts its service, becomes a warning of its own.
 */
final class FailureAttribution {
  private record Failure(String group, String text, ResourceFailure facts) {}

  private final StatusDocument document;
  private final List<Failure> failures = new ArrayList<>();

  FailureAttribution(StatusDocument document) {
    this.document = document;
    for (Finding it : document.findings(Finding.Kind.FAILURE)) {
      it.failure().ifPresent(facts -> failures.add(new Failure(it.subject(), it.text(), facts)));
    }
  }

  /** Keeps the order of the problems, and appends the warnings. */
  List<StatusProblem> explain(List<StatusProblem> problems) {
    List<StatusProblem> explained = new ArrayList<>();
    List<Failure> unmentioned = new ArrayList<>(failures);
    for (StatusProblem problem : problems) {
      List<Failure> causes =
          failures.stream()
              .filter(
                  it -> it.group().equals(problem.subject()) && isCause(it.facts(), problem.code()))
              .toList();
      explained.add(causes.isEmpty() ? problem : withCauses(problem, causes));
      unmentioned.removeAll(causes);
    }
    unmentioned.stream().filter(this::needsWarning).map(this::toWarning).forEach(explained::add);
    return explained;
  }

  private boolean isCause(ResourceFailure failure, Code code) {
    boolean here = failure.node().equals(document.self());
    return switch (code) {
      case GROUP_BLOCKED, GROUP_NOT_STOPPED -> failure.operation().is(Operation.STOP);
      case STRAY_RESOURCE -> failure.operation().is(Operation.STRAY_CHECK);
      case GROUP_FAILED, MONITOR_FAILED -> here && needsRepair(failure);
      case GROUP_INCOMPLETE -> failure.active();
      case GROUP_NOT_RUNNING, STANDBY_FAILED -> !failure.active();
      default -> false;
    };
  }

  private static boolean needsRepair(ResourceFailure failure) {
    return failure.operation().is(Operation.MONITOR) || failure.operation().is(Operation.START);
  }

  private StatusProblem withCauses(StatusProblem problem, List<Failure> causes) {
    StringJoiner text = new StringJoiner("; ");
    causes.forEach(it -> text.add(it.text()));
    boolean repetitive =
        problem.code() == Code.MONITOR_FAILED && causes.stream().allMatch(this::isWholeResult);
    text.add(repetitive ? problem.summary() : problem.text());
    return problem.withFailures(causes.stream().map(Failure::facts).toList(), text.toString());
  }

  /**
   * Whether the local monitor's result, which can quote script output, adds nothing to the cause.
   */
  private boolean isWholeResult(Failure failure) {
    return document.checks().stream()
        .anyMatch(
            it -> it.appliesTo(failure.group()) && it.lastResult().equals(failure.facts().cause()));
  }

  private boolean needsWarning(Failure failure) {
    return needsRepair(failure.facts())
        && !document.admin().disabled().contains(failure.group())
        && !document.admin().unmanaged().contains(failure.group());
  }

  private StatusProblem toWarning(Failure failure) {
    Code whileActive =
        failure.facts().operation().is(Operation.START) ? Code.GROUP_FAILED : Code.MONITOR_FAILED;
    Code code = failure.facts().active() ? whileActive : Code.STANDBY_FAILED;
    var problem =
        new StatusProblem(
            code, Severity.WARNING, failure.group(), code.summaryFor(failure.group()));
    return withCauses(problem, List.of(failure));
  }
}
