package heartbeat4j.migrate.syntax;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.SourcePosition;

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
        /** Never read; {@link #close} reports it. */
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

    private final Set<String> lines = new HashSet<>();
    private final Map<String, SourcePosition> definitions = new LinkedHashMap<>();
    private final Set<String> usedDefinitions = new HashSet<>();
    private final Map<String, SourcePosition> conditions = new LinkedHashMap<>();
    private final Set<SourcePosition> missing = new TreeSet<>();

    /** Records a line that the preprocessor consumed or rewrote. */
    void consumed(SourceLine line) {
        lines.add(key(line.place(0)));
    }

    /** Records a definition, which is reported if it stays unused. */
    void defined(String name, SourceLine line) {
        consumed(line);
        definitions.putIfAbsent(name, line.place(0));
    }

    void usedDefinition(String name) {
        usedDefinitions.add(name);
    }

    /** Records an include whose files are missing or unreadable. */
    void missing(SourceLine line) {
        missing.add(line.place(0));
    }

    /** The positions of includes whose files are missing or unreadable. */
    public Set<SourcePosition> missing() {
        return missing;
    }

    /** Records a conditional ({@code @ID}) line. */
    void condition(String host, SourceLine line) {
        consumed(line);
        conditions.putIfAbsent(host, line.place(0));
    }

    /** The IDs of conditional lines, each with its first position. */
    public Map<String, SourcePosition> conditions() {
        return conditions;
    }

    /** Adds a remark for each unused definition and each word that is not accounted for. */
    public void close(List<Statement> statements, Remarks remarks) {
        definitions.forEach(
                (name, place) -> {
                    if (!usedDefinitions.contains(name)) {
                        remarks.leftOut(place, "$%s: this definition is unused", name);
                    }
                });
        Set<String> named = remarks.lines();
        statements.forEach(statement -> enter(statement, named));
        statements.forEach(statement -> name(statement, remarks));
    }

    /** A file may be read for several hosts; a word counts as used if any of them uses it. */
    private void enter(Statement statement, Set<String> named) {
        boolean read = statement.words().getFirst().used();
        Outcome unused =
                named.contains(key(statement.place()))
                        ? Outcome.NAMED
                        : read ? Outcome.SURPLUS : Outcome.OVERLOOKED;
        for (Word word : statement.words()) {
            words.computeIfAbsent(word.place(), _ -> new HashMap<>())
                    .merge(word.text(), outcome(word, unused), ImportCoverage::better);
        }
        statement.inside().forEach(line -> enter(line, named));
    }

    private static Outcome outcome(Word word, Outcome unused) {
        return word.reported() ? Outcome.NAMED : word.used() ? Outcome.USED : unused;
    }

    private static Outcome better(Outcome one, Outcome other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    private void name(Statement statement, Remarks remarks) {
        List<Outcome> fates =
                statement.words().stream().map(w -> words.get(w.place()).get(w.text())).toList();
        int surplus = fates.indexOf(Outcome.SURPLUS);
        if (fates.contains(Outcome.OVERLOOKED)) {
            remarks.leftOut(statement.place(), "%s: not imported", statement.title());
        } else if (surplus > 0) {
            remarks.leftOut(
                    statement.place(),
                    "%s: arguments after %s are ignored",
                    statement.title(),
                    ConfigText.quoted(statement.words().get(surplus - 1).text()));
        }
        statement.inside().forEach(line -> name(line, remarks));
    }

    private static String key(SourcePosition place) {
        return place.file() + ":" + place.line();
    }

    /** The outcome for the word at a position; valid after {@link #close}. */
    public Outcome outcome(SourcePosition place) {
        Map<String, Outcome> found = words.getOrDefault(place, Map.of());
        Outcome without = lines.contains(key(place)) ? Outcome.STRUCTURE : Outcome.OVERLOOKED;
        return found.values().stream().min(Comparator.naturalOrder()).orElse(without);
    }
}
