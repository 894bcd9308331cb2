package heartbeat4j.tools.migrate.syntax;

import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.config.model.ConfigText;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks every word of the input, so that none is dropped silently. Each word must be used, covered
 * by a remark, or consumed by the preprocessor; any other gets a remark at the end.
 */
public final class ImportCoverage {
  /** The outcome for a word, worst first. */
  public enum Outcome {
    /** Never read; {@link #reportUnused} reports it. */
    OVERLOOKED,
    /** An extra argument that its keyword does not take. */
    SURPLUS,
    /** A remark covers its line. */
    NAMED,
    /** Read and used for the output. */
    USED,
    /** Consumed by the preprocessor, like a definition. */
    STRUCTURE
  }

  /** By position and text, because the words expanded from one definition share a position. */
  private final Map<SourcePosition, Map<String, Outcome>> words = new HashMap<>();

  private final Set<String> consumedLines = new HashSet<>();
  private final Map<String, SourcePosition> definitions = new LinkedHashMap<>();
  private final Set<String> usedDefinitions = new HashSet<>();
  private final Map<String, SourcePosition> conditions = new LinkedHashMap<>();
  private final Set<SourcePosition> missingIncludes = new TreeSet<>();

  /** Records a line that the preprocessor consumed or rewrote. */
  void markConsumed(SourceLine line) {
    consumedLines.add(fileAndLine(line.place()));
  }

  /** Records a definition, which is reported if it stays unused. */
  void recordDefinition(String name, SourceLine line) {
    markConsumed(line);
    definitions.putIfAbsent(name, line.place());
  }

  void markDefinitionUsed(String name) {
    usedDefinitions.add(name);
  }

  /** Records the words of a line that keepalived ignores, and that a remark covers. */
  void recordIgnored(List<Word> ignored) {
    ignored.forEach(word -> recordOutcome(word, Outcome.NAMED));
  }

  /** Records an include whose files are missing or unreadable. */
  void recordMissingInclude(SourceLine line) {
    missingIncludes.add(line.place());
  }

  /** The positions of includes whose files are missing or unreadable. */
  public Set<SourcePosition> missingIncludes() {
    return missingIncludes;
  }

  /** Records a conditional ({@code @ID}) line. */
  void recordCondition(String host, SourceLine line) {
    markConsumed(line);
    conditions.putIfAbsent(host, line.place());
  }

  /** The IDs of conditional lines, each with its first position. */
  public Map<String, SourcePosition> conditions() {
    return conditions;
  }

  /** Adds a remark for each unused definition and each word that is not accounted for. */
  public void reportUnused(List<Statement> statements, Remarks remarks) {
    definitions.forEach((name, place) -> {
      if (!usedDefinitions.contains(name)) {
        remarks.note(place, "$%s: this definition is unused", name);
      }
    });
    Set<String> linesWithRemarks = remarks.reportedFileLines();
    statements.forEach(statement -> recordOutcomes(statement, linesWithRemarks));
    statements.forEach(statement -> reportUnusedWords(statement, remarks));
  }

  /** A file may be read for several hosts; a word counts as used if any of them uses it. */
  private void recordOutcomes(Statement statement, Set<String> linesWithRemarks) {
    boolean read = statement.peekWords().getFirst().isUsed();
    Outcome unused =
        linesWithRemarks.contains(fileAndLine(statement.place()))
            ? Outcome.NAMED
            : read ? Outcome.SURPLUS : Outcome.OVERLOOKED;
    for (Word word : statement.peekWords()) {
      recordOutcome(word, outcome(word, unused));
    }
    statement.children().forEach(line -> recordOutcomes(line, linesWithRemarks));
  }

  private void recordOutcome(Word word, Outcome outcome) {
    words
        .computeIfAbsent(word.place(), _ -> new HashMap<>())
        .merge(word.text(), outcome, ImportCoverage::betterOutcome);
  }

  private static Outcome outcome(Word word, Outcome unused) {
    return word.isReported() ? Outcome.NAMED : word.isUsed() ? Outcome.USED : unused;
  }

  private static Outcome betterOutcome(Outcome one, Outcome other) {
    return one.compareTo(other) > 0 ? one : other;
  }

  private void reportUnusedWords(Statement statement, Remarks remarks) {
    List<Outcome> outcomes =
        statement.peekWords().stream().map(w -> words.get(w.place()).get(w.text())).toList();
    int surplus = outcomes.indexOf(Outcome.SURPLUS);
    if (outcomes.contains(Outcome.OVERLOOKED)) {
      remarks.reportOmitted(statement.place(), "%s: not imported", statement.textWithoutBlock());
    } else if (surplus > 0) {
      remarks.reportTolerated(
          statement.place(),
          "%s: arguments after %s are ignored",
          statement.textWithoutBlock(),
          ConfigText.quoted(statement.peekWords().get(surplus - 1).text()));
    }
    statement.children().forEach(line -> reportUnusedWords(line, remarks));
  }

  private static String fileAndLine(SourcePosition place) {
    return place.file() + ":" + place.line();
  }

  /** The outcome for the word at a position; valid after {@link #reportUnused}. */
  public Outcome outcome(SourcePosition place) {
    Map<String, Outcome> found = words.getOrDefault(place, Map.of());
    Outcome fallback =
        consumedLines.contains(fileAndLine(place)) ? Outcome.STRUCTURE : Outcome.OVERLOOKED;
    return found.values().stream().min(Comparator.naturalOrder()).orElse(fallback);
  }
}
