package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.message.ServiceReport;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.HostProblem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The heartbeat fields that carry a {@link ServiceReport}. A field that cannot be read is ignored:
 * a later release may add values, and its heartbeat must still be accepted.
 *
 * <pre>
 * h4j_service  LINES CHECKS CONDITIONS        a letter for each group; R12 stands for twelve R
 * h4j_scripts  GROUP:RESOURCE:VERB:AGE ...    left out if no script runs
 * h4j_problem  warning|critical CODE          left out if there is none
 * </pre>
 */
final class ServiceFields {
  /** A report with more groups is ignored. */
  private static final int GROUPS_MAX = 10_000;

  private static final Pattern RUN = Pattern.compile("\\G([A-Z])(\\d{0,4})");
  private static final Pattern SCRIPT =
      Pattern.compile("(\\d{1,5}):(\\d{1,5}):(START|STOP|STATUS):(\\d{1,9})");
  private static final Pattern PROBLEM = Pattern.compile("(warning|critical) ([a-z_]{1,40})");
  private static final Function<String, Optional<List<GroupCondition>>> CONDITIONS_PARSER =
      ServiceFields::parseConditions;

  private ServiceFields() {}

  static void write(ServiceReport report, List<Field> fields) {
    fields.add(
        Field.text(
            "h4j_service",
            String.join(" ", report.lines(), report.checks(), runLengthEncode(report.groups()))));
    if (!report.scripts().isEmpty()) {
      StringJoiner text = new StringJoiner(" ");
      for (ServiceReport.Script it : report.scripts()) {
        text.add(it.group() + ":" + it.resource() + ":" + it.verb().name() + ":" + it.ageSeconds());
      }
      fields.add(Field.text("h4j_scripts", text.toString()));
    }
    if (report.problem().isPresent()) {
      HostProblem problem = report.problem().get();
      String severity = problem.critical() ? "critical" : "warning";
      fields.add(Field.text("h4j_problem", severity + " " + problem.code()));
    }
  }

  private static String runLengthEncode(List<GroupCondition> conditions) {
    StringBuilder text = new StringBuilder();
    int start = 0;
    for (int end = 1; end <= conditions.size(); end++) {
      if (end == conditions.size() || conditions.get(end) != conditions.get(start)) {
        text.append(conditionLetter(conditions.get(start)));
        if (end - start > 1) {
          text.append(end - start);
        }
        start = end;
      }
    }
    return text.toString();
  }

  private static char conditionLetter(GroupCondition condition) {
    return switch (condition) {
      case RUNNING -> 'R';
      case UNCONFIRMED -> 'C';
      case PARTIAL -> 'P';
      case PARTLY_FAILED -> 'X';
      case STARTING -> 'A';
      case STOPPING -> 'O';
      case IN_GRACE -> 'G';
      case BLOCKED -> 'B';
      case STRAY -> 'Y';
      case READY -> 'I';
      case FAILED -> 'F';
      case UNHEALTHY -> 'U';
      case UNPREPARED -> 'M';
      case STANDBY -> 'S';
      case INELIGIBLE -> 'N';
    };
  }

  static Optional<ServiceReport> read(FieldMap map) {
    String[] tokens = map.optionalText("h4j_service").orElse("").split(" ", -1);
    List<ServiceReport.Script> scripts =
        map.optionalText("h4j_scripts").map(ServiceFields::parseScripts).orElse(List.of());
    Optional<HostProblem> problem =
        map.optionalText("h4j_problem")
            .map(PROBLEM::matcher)
            .filter(Matcher::matches)
            .map(it -> new HostProblem(it.group(2), it.group(1).equals("critical")));
    if (tokens.length != 3) {
      return Optional.empty();
    }
    return map.parseCached(CONDITIONS_PARSER, tokens[2])
        .map(groups -> new ServiceReport(tokens[0], tokens[1], groups, scripts, problem));
  }

  private static Optional<List<GroupCondition>> parseConditions(String text) {
    List<GroupCondition> conditions = new ArrayList<>();
    Matcher run = RUN.matcher(text);
    int end = 0;
    while (run.find()) {
      int count = run.group(2).isEmpty() ? 1 : Integer.parseInt(run.group(2));
      Optional<GroupCondition> condition = conditionOf(run.group(1).charAt(0));
      if (condition.isEmpty() || conditions.size() + count > GROUPS_MAX) {
        return Optional.empty();
      }
      conditions.addAll(Collections.nCopies(count, condition.get()));
      end = run.end();
    }
    return end == text.length() ? Optional.of(List.copyOf(conditions)) : Optional.empty();
  }

  private static Optional<GroupCondition> conditionOf(char letter) {
    for (GroupCondition condition : GroupCondition.values()) {
      if (conditionLetter(condition) == letter) {
        return Optional.of(condition);
      }
    }
    return Optional.empty();
  }

  private static List<ServiceReport.Script> parseScripts(String text) {
    List<ServiceReport.Script> scripts = new ArrayList<>();
    for (String token : text.split(" ", -1)) {
      Matcher script = SCRIPT.matcher(token);
      if (scripts.size() < ServiceReport.SCRIPTS_MAX && script.matches()) {
        scripts.add(
            new ServiceReport.Script(
                Integer.parseInt(script.group(1)),
                Integer.parseInt(script.group(2)),
                Verb.valueOf(script.group(3)),
                Long.parseLong(script.group(4))));
      }
    }
    return scripts;
  }
}
