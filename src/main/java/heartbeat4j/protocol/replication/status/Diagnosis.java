package heartbeat4j.protocol.replication.status;

import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.status.StatusProblem.Severity;

/**
 * One fault of a database, before it is worded as a problem.
 *
 * @param reason a clause that may be served without authentication
 * @param detail a node's own explanation, which can quote a program; may be empty
 */
record Diagnosis(Code code, String reason, String detail, NextStep nextStep) {
  Diagnosis(Code code, String reason, NextStep nextStep) {
    this(code, reason, "", nextStep);
  }

  Diagnosis(Code code, String reason, String advice) {
    this(code, reason, new NextStep(advice));
  }

  StatusProblem toProblem(String group, String database) {
    Severity severity = code == Code.COMMITS_WAITING ? Severity.CRITICAL : Severity.WARNING;
    String subject = "database " + database + ": ";
    return new StatusProblem(code, severity, group, subject + reasonWithDetail(), nextStep)
        .withCause(subject + reason);
  }

  /** The same fault as the reason why the group has no owner. */
  StatusProblem toOutage(String group, String database) {
    String text = "group " + group + " runs nowhere: " + reasonWithDetail();
    return new StatusProblem(Code.GROUP_NOT_RUNNING, Severity.CRITICAL, group, text, nextStep)
        .withCause("database " + database + " runs nowhere: " + reason);
  }

  private String reasonWithDetail() {
    return detail.isEmpty() ? reason : reason + " (" + detail + ")";
  }
}
