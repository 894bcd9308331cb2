package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.message.ServiceReport;
import heartbeat4j.protocol.model.resource.FailureCause;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.HostProblem;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The heartbeat fields that carry a {@link ServiceReport}. A field that cannot be read is ignored:
 * a later release may add values, and its heartbeat must still be accepted.
 *
 * <pre>
 * h4j_service  LINES CHECKS CONDITIONS        a letter for each group; R12 stands for twelve R
 * h4j_scripts  GROUP:RESOURCE:VERB:AGE ...    left out if no script runs
 * h4j_problem  warning|critical CODE          left out if there is none
 * h4j_subject  NAME                           what that problem is about; may be left out
 * h4j_failed   GROUP:RESOURCE:KIND:CODE ...   left out if no resource has failed
 * h4j_unanswered  HEX                         a bit for each group; left out if none is set
 * </pre>
 */
final class ServiceFields {
  /** A report with more groups is ignored. */
  private static final int GROUPS_MAX = 10_000;

  private static final Pattern RUN = Pattern.compile("\\G([A-Z])(\\d{0,4})");
  private static final Pattern SCRIPT =
      Pattern.compile("(\\d{1,5}):(\\d{1,5}):(START|STOP|STATUS):(\\d{1,9})");
  private static final Pattern FAILURE =
      Pattern.compile("(\\d{1,5}):(\\d{1,5}):([A-Z_]+):(\\d{1,3})");
  private static final Pattern BITS = Pattern.compile("[0-9a-f]{1," + GROUPS_MAX / 4 + "}");

  /** A subject that is longer or not printable is left out. */
  private static final Pattern SUBJECT = Pattern.compile("[ -~]{1,64}");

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
      if (SUBJECT.matcher(problem.subject()).matches()) {
        fields.add(Field.text("h4j_subject", problem.subject()));
      }
    }
    if (!report.failures().isEmpty()) {
      fields.add(Field.text("h4j_failed", formatFailures(report.failures())));
    }
    if (!report.unanswered().isEmpty()) {
      fields.add(Field.text("h4j_unanswered", formatBits(report.unanswered())));
    }
  }

  private static String formatFailures(List<ServiceReport.Failure> failures) {
    StringJoiner text = new StringJoiner(" ");
    for (ServiceReport.Failure it : failures) {
      text.add(
          it.group()
              + ":"
              + it.resource()
              + ":"
              + it.cause().kind().name()
              + ":"
              + it.cause().code());
    }
    return text.toString();
  }

  private static String formatBits(SortedSet<Integer> indexes) {
    BitSet bits = new BitSet();
    indexes.forEach(bits::set);
    return HexFormat.of().formatHex(bits.toByteArray());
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
    List<ServiceReport.Failure> failures =
        map.optionalText("h4j_failed").map(ServiceFields::parseFailures).orElse(List.of());
    SortedSet<Integer> unanswered =
        map.optionalText("h4j_unanswered")
            .map(ServiceFields::parseBits)
            .orElse(Collections.emptySortedSet());
    String subject =
        map.optionalText("h4j_subject").filter(it -> SUBJECT.matcher(it).matches()).orElse("");
    Optional<HostProblem> problem =
        map.optionalText("h4j_problem")
            .map(PROBLEM::matcher)
            .filter(Matcher::matches)
            .map(it -> new HostProblem(it.group(2), it.group(1).equals("critical"), subject));
    if (tokens.length != 3) {
      return Optional.empty();
    }
    return map.parseCached(CONDITIONS_PARSER, tokens[2])
        .map(groups ->
            new ServiceReport(
                tokens[0], tokens[1], groups, scripts, problem, failures, unanswered));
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

  private static List<ServiceReport.Failure> parseFailures(String text) {
    return Stream.of(text.split(" ", -1))
        .limit(ServiceReport.FAILURES_MAX)
        .map(FAILURE::matcher)
        .filter(Matcher::matches)
        .flatMap(it -> toFailure(it).stream())
        .toList();
  }

  private static Optional<ServiceReport.Failure> toFailure(Matcher token) {
    int group = Integer.parseInt(token.group(1));
    int resource = Integer.parseInt(token.group(2));
    int code = Integer.parseInt(token.group(4));
    return Stream.of(FailureCause.Kind.values())
        .filter(it -> it.name().equals(token.group(3)))
        .findFirst()
        .map(it -> new ServiceReport.Failure(group, resource, new FailureCause(it, code)));
  }

  private static SortedSet<Integer> parseBits(String text) {
    if (text.length() % 2 != 0 || !BITS.matcher(text).matches()) {
      return new TreeSet<>();
    }
    return new TreeSet<>(BitSet.valueOf(HexFormat.of().parseHex(text)).stream().boxed().toList());
  }
}
