package heartbeat4j.migrate.syntax;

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
 * Tracks every word of the input, so that none is dropped silently: each is used, named in a
 * remark, or mere structure. What is none of these gets a remark at the end.
 */
public final class ImportCoverage {
    /** What became of a word, the worst first. */
    public enum Fate {
        /** Nobody read it; a remark of the account itself names it. */
        OVERLOOKED,
        /** It stands behind all that its keyword takes. */
        SURPLUS,
        /** A remark names its line. */
        NAMED,
        /** It was read, and says what is written or how. */
        USED,
        /** It was worked off before there were statements, as a definition is. */
        STRUCTURE
    }

    /** By place and text: words that came out of one definition share their place. */
    private final Map<SourcePosition, Map<String, Fate>> words = new HashMap<>();

    private final Set<String> lines = new HashSet<>();
    private final Map<String, SourcePosition> definitions = new LinkedHashMap<>();
    private final Set<String> usedDefinitions = new HashSet<>();
    private final Map<String, SourcePosition> conditions = new LinkedHashMap<>();
    private final Set<SourcePosition> missing = new TreeSet<>();

    /** A line of which nothing is left, or of which the words have other places now. */
    void workedOff(SourceLine line) {
        lines.add(key(line.place(0)));
    }

    /** A definition; one that nobody uses is named. */
    void defined(String name, SourceLine line) {
        workedOff(line);
        definitions.putIfAbsent(name, line.place(0));
    }

    void usedDefinition(String name) {
        usedDefinitions.add(name);
    }

    /** A line that includes files of which there is none. */
    void missing(SourceLine line) {
        missing.add(line.place(0));
    }

    /** Where files are included that are not there. */
    public Set<SourcePosition> missing() {
        return missing;
    }

    /** A line that is for one host only. */
    void condition(String host, SourceLine line) {
        workedOff(line);
        conditions.putIfAbsent(host, line.place(0));
    }

    /** For whom there are lines, each with the first of them. */
    public Map<String, SourcePosition> conditions() {
        return conditions;
    }

    /** Names what is left. */
    public void close(List<Statement> statements, Remarks notes) {
        definitions.forEach(
                (name, place) -> {
                    if (!usedDefinitions.contains(name)) {
                        notes.leftOut(place, "$%s: nothing uses this definition", name);
                    }
                });
        Set<String> named = notes.lines();
        statements.forEach(statement -> enter(statement, named));
        statements.forEach(statement -> name(statement, notes));
    }

    /** One file may have been read for several hosts; a word has to be used for one of them. */
    private void enter(Statement statement, Set<String> named) {
        boolean read = statement.words().getFirst().used();
        Fate unused =
                named.contains(key(statement.place()))
                        ? Fate.NAMED
                        : read ? Fate.SURPLUS : Fate.OVERLOOKED;
        for (Word word : statement.words()) {
            words.computeIfAbsent(word.place(), _ -> new HashMap<>())
                    .merge(word.text(), fate(word, unused), ImportCoverage::better);
        }
        statement.inside().forEach(line -> enter(line, named));
    }

    private static Fate fate(Word word, Fate unused) {
        return word.named() ? Fate.NAMED : word.used() ? Fate.USED : unused;
    }

    private static Fate better(Fate one, Fate other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    private void name(Statement statement, Remarks notes) {
        List<Fate> fates =
                statement.words().stream().map(w -> words.get(w.place()).get(w.text())).toList();
        int surplus = fates.indexOf(Fate.SURPLUS);
        if (fates.contains(Fate.OVERLOOKED)) {
            notes.leftOut(statement.place(), "%s: it is not taken over", statement.title());
        } else if (surplus > 0) {
            notes.leftOut(
                    statement.place(),
                    "%s: nothing is read behind %s",
                    statement.title(),
                    ConfigText.quoted(statement.words().get(surplus - 1).text()));
        }
        statement.inside().forEach(line -> name(line, notes));
    }

    private static String key(SourcePosition place) {
        return place.file() + ":" + place.line();
    }

    /** What became of the word at that place, once the account is closed. */
    public Fate fate(SourcePosition place) {
        Map<String, Fate> found = words.getOrDefault(place, Map.of());
        Fate without = lines.contains(key(place)) ? Fate.STRUCTURE : Fate.OVERLOOKED;
        return found.values().stream().min(Comparator.naturalOrder()).orElse(without);
    }
}
