package heartbeat4j.tools;

import heartbeat4j.GeneratedSection;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.status.StatusProblem.Severity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the manual's table of problem codes from {@link Code} and its comments. */
class ProblemCodesPageTest {
  private static final Path PAGE = Path.of("src/site/markdown/problem-codes.md");
  private static final Path SOURCE =
      Path.of("src/main/java", StatusProblem.class.getName().replace('.', '/') + ".java");

  /** A directive with an underscore. */
  private static final Pattern LITERAL = Pattern.compile("\\b[a-z]+(_[a-z]+)+");

  @Test
  void tableIsUpToDate() throws IOException {
    String source = Files.readString(SOURCE);

    String rows =
        Stream.of(Code.values())
            .sorted(Comparator.comparing(Code::id))
            .map(code -> row(code, commentOf(code, source)))
            .collect(Collectors.joining());

    String table = "\n| Code | Meaning |\n| --- | --- |\n" + rows + "\n";
    GeneratedSection.assertUpToDate(PAGE, getClass(), table);
  }

  private static String row(Code code, String comment) {
    StatusProblem problem =
        new StatusProblem(code, Severity.WARNING, code.subjectType().name(), "");
    // The placeholder says what the subject is, so "node NODE is dead" needs no first word.
    String summary =
        problem.summary().replaceFirst("(?i)(^|(?<=(?:of|for|over) ))([a-z]+) (?=\\2\\b)", "");
    String meaning = (sentence(markLiterals(summary)) + " " + comment).strip();
    return "| `%s` | %s |\n".formatted(code.id(), meaning);
  }

  private static String markLiterals(String message) {
    return LITERAL.matcher(message).replaceAll("`$0`");
  }

  private static String sentence(String text) {
    return Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".";
  }

  /** Returns the constant's Javadoc as Markdown, or an empty string if it has none. */
  private static String commentOf(Code code, String source) {
    String before = source.substring(0, source.indexOf(" " + code.name() + "(")).strip();
    if (!before.endsWith("*/")) {
      return "";
    }
    return before
        .substring(before.lastIndexOf("/**") + 1, before.length() - 1)
        .replaceAll("[\\s*]+", " ")
        .replaceAll("\\{@code ([^}]*)}", "`$1`")
        .strip();
  }
}
