package heartbeat4j.config.diagnostics;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Arranges problems for a reader: errors first, and each message of a file only once. */
public final class ProblemDigest {
  /** Beyond this many, the further lines with a message are counted instead of listed. */
  private static final int LINES_MAX = 5;

  private record Message(String file, Severity severity, String text) {}

  private ProblemDigest() {}

  /** Equal messages become one, at the first of their lines; otherwise the order is kept. */
  public static List<Problem> of(List<Problem> problems) {
    Map<Message, List<Problem>> byMessage = new LinkedHashMap<>();
    for (Problem problem : problems) {
      Message message = new Message(problem.file(), problem.severity(), problem.text());
      byMessage.computeIfAbsent(message, _ -> new ArrayList<>()).add(problem);
    }
    return byMessage.values().stream()
        .map(ProblemDigest::merge)
        .sorted(Comparator.comparing(it -> it.severity() != Severity.ERROR))
        .toList();
  }

  private static Problem merge(List<Problem> equal) {
    Problem first = equal.getFirst();
    List<Integer> others = equal.stream().map(Problem::line).distinct().skip(1).toList();
    return first.withText(first.text() + formatOtherLines(others, "on %d more lines"));
  }

  /**
   * The suffix of a message that applies to further lines, such as {@code (also lines 4, 9)}.
   *
   * @param countFormat the wording for a number of lines that is too large to list
   */
  public static String formatOtherLines(List<Integer> lines, String countFormat) {
    if (lines.size() > LINES_MAX) {
      return " (also " + countFormat.formatted(lines.size()) + ")";
    }
    String start = lines.size() == 1 ? " (also line " : " (also lines ";
    return lines.isEmpty()
        ? ""
        : lines.stream().map(String::valueOf).collect(Collectors.joining(", ", start, ")"));
  }
}
