package heartbeat4j.tools.migrate;

import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.tools.migrate.syntax.Remark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The result of an import. */
public sealed interface ImportResult {
  /**
   * The input has errors; nothing must be written.
   *
   * @param errors followed by warnings about the tolerated errors, which may be the cause
   */
  record Refused(List<Problem> errors) implements ImportResult {
    public Refused {
      errors = List.copyOf(errors);
    }
  }

  /**
   * The input is valid, but heartbeat would not start with the generated files.
   *
   * @param problems the errors in the generated files, which must not be written
   */
  record Unusable(List<Problem> problems) implements ImportResult {
    public Unusable {
      problems = List.copyOf(problems);
    }
  }

  /**
   * The generated files, by name and in reading order.
   *
   * @param remarks the settings that behave differently or were not imported
   * @param toDo the operator's remaining tasks, in order
   */
  record Ready(Map<String, String> files, List<Remark> remarks, List<String> toDo)
      implements ImportResult {
    public Ready {
      remarks = List.copyOf(remarks);
      toDo = List.copyOf(toDo);
    }

    /** The remarks that need no action. */
    public List<Remark> notes() {
      return remarks.stream().filter(remark -> remark.kind() == Remark.Kind.NOTE).toList();
    }

    /** Every setting whose behaviour is not preserved, followed by the tasks. */
    public List<String> remainingSteps() {
      List<String> steps = new ArrayList<>();
      for (Remark remark : Remark.grouped(remarks)) {
        switch (remark.kind()) {
          case DIFFERENT -> steps.add("review what changes at " + remark);
          case LEFT_OUT -> steps.add("review what is left out at " + remark);
          case TOLERATED -> steps.add("review what keepalived tolerates at " + remark);
          case NOTE -> {}
        }
      }
      steps.addAll(toDo);
      return steps;
    }

    /** Shows only the file names, because authkeys contains a secret. */
    @Override
    public String toString() {
      return "Ready" + files.keySet();
    }
  }
}
