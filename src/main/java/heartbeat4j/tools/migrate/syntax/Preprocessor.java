package heartbeat4j.tools.migrate.syntax;

import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.model.ConfigText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Preprocesses one host's keepalived.conf as keepalived does: strips comments, includes files, and
 * expands definitions, conditions and sequences. Each brace becomes a line of its own.
 */
public final class Preprocessor {
  /** keepalived reads the rest of a longer line as a new line. */
  public static final int LINE_BYTES_MAX = 1023;

  /** Beyond these limits, the import is refused. They also stop any recursion. */
  private static final int LINES_MAX = 200_000;

  private static final int WORDS_MAX = 500_000;
  private static final int BYTES_MAX = 16 << 20;
  private static final int SUBSTITUTIONS_MAX = 200_000;
  private static final int FILES_MAX = 1000;

  private static final Pattern CONDITION = Pattern.compile("@(\\^?)(\\S*)");
  private static final Pattern DEFINITION = Pattern.compile("(?s)\\$([A-Za-z_]\\w*+)=\\s*(.*)");
  private static final Pattern INCLUDE = Pattern.compile("(?s)include[rmwba]?\\s+(.*)");
  private static final Pattern REFERENCE =
      Pattern.compile("\\$(?:\\{([A-Za-z_]\\w*+)([ \\d]*+)\\}|([A-Za-z_]\\w*+)(?=[ \t,)]|\\z))");
  private static final Pattern TEMPLATE =
      Pattern.compile("\\{\\{ [^{}]* \\}\\}|\\{\\{[\\w.]+\\}\\}|\\{%[^{}]*%\\}");

  /** Stands for a line that has only a comment. */
  private static final String COMMENT = "#";

  private final String id;
  private final String mainFile;
  private final Includes includes;
  private final ImportCoverage coverage;
  private final Problems problems;
  private final Remarks remarks;

  /** The lines of each definition. */
  private final Map<String, List<String>> definitions = new HashMap<>();

  /** For each included file, the file that included it last. */
  private final Map<String, String> includers = new HashMap<>();

  private final Deque<SourceLine> pending = new ArrayDeque<>();
  private final List<SourceLine> output = new ArrayList<>();
  private int lineCount;
  private long wordCount;
  private int byteCount;
  private int substitutionCount;
  private int fileCount;
  private boolean conditional;
  private Repetitions repetitions;

  /** Ends the preprocessing after an error has been reported. */
  private static final class LimitExceeded extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * Creates a preprocessor for one node.
   *
   * @param id the ID that {@code @ID} conditions are compared with
   */
  public Preprocessor(
      String id,
      String mainFile,
      Includes includes,
      ImportCoverage coverage,
      Problems problems,
      Remarks remarks) {
    this.id = id;
    this.mainFile = mainFile;
    this.includes = includes;
    this.coverage = coverage;
    this.problems = problems;
    this.remarks = remarks;
    this.repetitions = new Repetitions(remarks);
    definitions.put("_INSTANCE", List.of(id));
    definitions.put("_HASH", List.of("#"));
    definitions.put("_BANG", List.of("!"));
  }

  /** Returns the lines for the text of the main file; none if a limit is exceeded. */
  public List<SourceLine> read(String text) {
    try {
      readNext(linesOf(mainFile, text));
      while (!pending.isEmpty()) {
        processLine(pending.removeFirst());
      }
    } catch (LimitExceeded _) {
      return List.of();
    }
    return repetitions.forSecondPass().map(it -> readAgain(text, it)).orElse(output);
  }

  private List<SourceLine> readAgain(String text, Repetitions corrected) {
    Preprocessor second = new Preprocessor(id, mainFile, includes, coverage, problems, remarks);
    second.repetitions = corrected;
    return second.read(text);
  }

  /** Whether the file has conditional lines, and so describes other nodes too. */
  public boolean hasConditionalLines() {
    return conditional;
  }

  private Stream<SourceLine> linesOf(String file, String text) {
    return TextNormalizer.keepalivedLines(file, text, remarks).stream()
        .flatMap(this::splitLongLine)
        .map(this::withoutComment);
  }

  /** keepalived strips comments twice, so a backslash does not protect a comment mark. */
  private SourceLine withoutComment(SourceLine line) {
    SourceLine once = Lexer.withoutComment(line);
    SourceLine code = Lexer.withoutComment(once);
    if (!code.equals(once)) {
      remarks.reportTolerated(
          line.place(),
          "a comment begins here in spite of the backslash, as in keepalived; only in"
              + " global_defs does keepalived read on, and the import does not");
    }
    return code.text().isEmpty() && !line.text().isBlank() ? line.withText(COMMENT) : code;
  }

  private Stream<SourceLine> splitLongLine(SourceLine line) {
    int length = line.text().length();
    if (length <= LINE_BYTES_MAX) {
      return Stream.of(line);
    }
    remarks.reportTolerated(
        line.place(),
        "the text after %d bytes is read as a new line, as in keepalived",
        LINE_BYTES_MAX);
    return Stream.iterate(0, i -> i < length, i -> i + LINE_BYTES_MAX)
        .map(i -> line.part(i, Math.min(length, i + LINE_BYTES_MAX)));
  }

  /** Puts lines before those that are pending. */
  private void readNext(Stream<SourceLine> lines) {
    List<SourceLine> accepted = new ArrayList<>();
    lines
        .limit(LINES_MAX + 1L - lineCount)
        .forEachOrdered(line -> {
          countBytes(line, line.text().length());
          accepted.add(line);
        });
    lineCount += accepted.size();
    if (lineCount > LINES_MAX) {
      throw refuse(accepted.getLast(), LINES_MAX + " lines and braces after expansion");
    }
    accepted.reversed().forEach(pending::addFirst);
  }

  private void countBytes(SourceLine line, int added) {
    byteCount += added;
    if (byteCount > BYTES_MAX) {
      throw refuse(line, BYTES_MAX + " bytes after expansion");
    }
  }

  private LimitExceeded refuse(SourceLine line, String limit) {
    problems.at(line.place()).error("more than %s; does a definition contain itself?", limit);
    return new LimitExceeded();
  }

  private void processLine(SourceLine original) {
    SourceLine line = original;
    boolean again = true;
    while (again) {
      line = applyCondition(line);
      Matcher definition = DEFINITION.matcher(line.text());
      if (definition.matches()) {
        coverage.recordDefinition(definition.group(1), line);
        definitions.put(definition.group(1), readDefinition(definition.group(2)));
        return;
      } else if (Repetitions.isRepetition(line.text())) {
        expandRepetition(line);
        return;
      }
      String text = substitute(line, line.text());
      again = !text.equals(line.text());
      if (again) {
        coverage.markConsumed(line);
        line = Lexer.withoutComment(line.withText(text));
        remarks.masker().addExpansion(line.file(), line.number(), line.text());
        again = line.text().startsWith("@") || line.text().contains("$");
      }
    }
    Matcher include = INCLUDE.matcher(line.text());
    if (include.matches()) {
      includeFiles(line, include.group(1));
    } else if (!line.text().isEmpty() && !line.text().equals(COMMENT)) {
      outputUpToBrace(line);
    }
  }

  /** Returns the text after {@code @ID}, or an empty line if that is for other hosts. */
  private SourceLine applyCondition(SourceLine line) {
    Matcher condition = CONDITION.matcher(line.text());
    if (!condition.lookingAt()) {
      return line;
    }
    conditional = true;
    coverage.recordCondition(condition.group(2), line);
    boolean applies = condition.group(2).equals(id) == condition.group(1).isEmpty();
    return applies ? line.suffixFrom(condition.end()) : line.withText("");
  }

  /** A backslash continues a definition, even one at the end of a comment. */
  private List<String> readDefinition(String first) {
    List<String> value = new ArrayList<>();
    String text = first;
    while (text.endsWith("\\")) {
      if (text.length() > 1) {
        value.add(text.substring(0, text.length() - 1));
      }
      Optional<SourceLine> next = Optional.ofNullable(pending.pollFirst());
      next.ifPresent(coverage::markConsumed);
      text = next.map(SourceLine::text).orElse("");
      if (text.equals(COMMENT)) {
        remarks.reportTolerated(
            next.orElseThrow().place(),
            "this comment ends the definition, as in keepalived, whose main process"
                + " may then also have missed global_defs; to continue the"
                + " definition, end the comment with a backslash");
      }
    }
    value.add(text);
    return value;
  }

  private void expandRepetition(SourceLine line) {
    coverage.markConsumed(line);
    readNext(repetitions.expand(line, numbers -> substitute(line, numbers)));
  }

  /**
   * Replaces the references to definitions. One with several lines is replaced only at the end of
   * the text, and its further lines are read next.
   */
  private String substitute(SourceLine line, String original) {
    String text = original;
    int from = 0;
    Matcher reference = REFERENCE.matcher(text);
    while (!text.startsWith("~") && reference.find(from)) {
      List<String> value = valueOf(reference, line);
      if (value.isEmpty() || (value.size() > 1 && reference.end() < text.length())) {
        from = reference.start() + 1;
        continue;
      }
      from = reference.start();
      text = text.substring(0, from) + value.getFirst() + text.substring(reference.end());
      if (++substitutionCount > SUBSTITUTIONS_MAX) {
        throw refuse(line, SUBSTITUTIONS_MAX + " references to definitions");
      } else if (text.length() > LINE_BYTES_MAX) {
        throw refuse(line, LINE_BYTES_MAX + " bytes in a line after expansion");
      }
      countBytes(line, value.getFirst().length());
      readNext(value.stream().skip(1).map(line::withText));
      reference.reset(text);
    }
    return text;
  }

  /** Returns the lines of a definition; none if it is not defined. */
  private List<String> valueOf(Matcher reference, SourceLine line) {
    String name = reference.group(1) != null ? reference.group(1) : reference.group(3);
    String parameters = reference.group(1) != null ? reference.group(2).strip() : "";
    if (definitions.containsKey(name) && parameters.isEmpty()) {
      coverage.markDefinitionUsed(name);
      return definitions.get(name);
    } else if (name.equals("_RANDOM")) {
      String lowest = parameters.isEmpty() ? "0" : ConfigText.firstWord(parameters);
      remarks.reportDifferent(line.place(), "${_RANDOM}: the lowest value, %s, is used", lowest);
      return List.of(lowest);
    } else if (name.equals("_PWD")) {
      String directory = Includes.originalDirectory(mainFile, line.file());
      if (!Includes.isInPlace(mainFile) && !INCLUDE.matcher(line.text()).matches()) {
        remarks.reportDifferent(
            line.place(),
            "${_PWD}: this file is assumed to be a copy from %s; correct the generated"
                + " files if it is not",
            directory);
      }
      return List.of(directory);
    }
    return List.of();
  }

  private void includeFiles(SourceLine line, String pattern) {
    coverage.markConsumed(line);
    List<IncludeResolver.Source> found = includes.find(mainFile, line, pattern);
    fileCount += Math.max(1, found.size());
    if (fileCount > FILES_MAX) {
      problems.at(line.place()).error("more than %d included files", FILES_MAX);
      throw new LimitExceeded();
    }
    for (IncludeResolver.Source source : found.reversed()) {
      if (isBeingRead(source.file(), line.file())) {
        remarks.reportTolerated(
            line.place(),
            "include: %s includes itself, and is read only once",
            ConfigText.printable(source.file()));
      } else {
        includers.put(source.file(), line.file());
        readNext(linesOf(source.file(), source.text()));
      }
    }
  }

  private boolean isBeingRead(String file, String innermost) {
    return Stream.iterate(innermost, it -> it != null, includers::get).anyMatch(file::equals);
  }

  /** What follows the first brace outside quotation marks is processed like a new line. */
  private void outputUpToBrace(SourceLine line) {
    String text = line.text();
    boolean quoted = false;
    int end = 0;
    while (end < text.length() && (quoted || "{}".indexOf(text.charAt(end)) < 0)) {
      quoted ^= text.charAt(end++) == '"';
    }
    if (TEMPLATE.matcher(text).region(end, text.length()).lookingAt()) {
      problems
          .at(line.positionAt(end))
          .error(
              "expected a value, found the template syntax \"%s\"; import the rendered file",
              text.substring(end, end + 2));
      return;
    }
    end = Math.max(1, end);
    output.add(line.part(0, end));
    wordCount += Lexer.countWords(output.getLast().text());
    if (wordCount > WORDS_MAX) {
      throw refuse(line, WORDS_MAX + " words after expansion");
    }
    if (end < text.length()) {
      SourceLine rest = line.suffixFrom(end);
      byteCount -= rest.text().length(); // It has been counted as part of this line.
      readNext(Stream.of(rest));
    }
  }
}
