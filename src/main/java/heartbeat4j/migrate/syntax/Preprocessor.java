package heartbeat4j.migrate.syntax;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.Problems;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Preprocesses keepalived.conf as keepalived does: strips comments, includes files, and expands
 * definitions, conditions and sequences.
 */
public final class Preprocessor {
    /** Stops recursive definitions and includes with an error. */
    static final int LINES_MAX = 100_000;

    private static final int REPLACED_MAX = 1000;
    private static final int FILES_MAX = 1000;

    private static final Pattern CONDITION = Pattern.compile("\\s*@(\\^?)(\\S*)\\s*");
    private static final Pattern DEFINITION = Pattern.compile("(?s)\\s*\\$([A-Za-z_]\\w*)=(.*)");
    private static final Pattern INCLUDE = Pattern.compile("(?s)\\s*include[rmwba]?\\s+(.*?)\\s*");
    private static final Pattern USED =
            Pattern.compile("\\$(?:\\{([A-Za-z_]\\w*)\\}|([A-Za-z_]\\w*)(?=[\\s,)]|$))");

    private final String id;
    private final IncludeResolver sources;
    private final ImportCoverage coverage;
    private final Problems problems;
    private final Remarks remarks;
    private final Map<String, List<String>> definitions = new HashMap<>();
    private final Deque<SourceLine> waiting = new ArrayDeque<>();
    private final List<SourceLine> ready = new ArrayList<>();
    private int files = 1;
    private boolean conditional;

    /**
     * Creates a preprocessor for one node.
     *
     * @param id the ID that {@code @ID} conditions are compared with
     */
    public Preprocessor(
            String id,
            IncludeResolver sources,
            ImportCoverage coverage,
            Problems problems,
            Remarks remarks) {
        this.id = id;
        this.sources = sources;
        this.coverage = coverage;
        this.problems = problems;
        this.remarks = remarks;
        definitions.put("_INSTANCE", List.of(id));
        definitions.put("_HASH", List.of("#"));
        definitions.put("_BANG", List.of("!"));
    }

    public List<SourceLine> read(String file, String text) {
        waiting.addAll(TextNormalizer.lines(file, text));
        int count = 0;
        while (!waiting.isEmpty()) {
            SourceLine line = waiting.removeFirst();
            if (++count > LINES_MAX) {
                problems.at(line.place(0))
                        .error(
                                "more than %d lines; does a file or a definition contain itself?",
                                LINES_MAX);
                return List.of();
            }
            process(line.changed() ? line : withoutComment(line));
        }
        return ready;
    }

    /** Whether the file has conditional lines, and so describes other nodes too. */
    public boolean conditional() {
        return conditional;
    }

    private static SourceLine withoutComment(SourceLine line) {
        char quote = 0;
        for (int i = 0; i < line.text().length(); i++) {
            char c = line.text().charAt(i);
            if (quote != 0) {
                if (c == '\\') {
                    i++;
                } else if (c == quote) {
                    quote = 0;
                }
            } else if (c == '"' || c == '\'') {
                quote = c;
            } else if (c == '#' || c == '!') {
                String text = line.text().substring(0, i);
                return new SourceLine(line.file(), line.number(), line.column(), text, false);
            }
        }
        return line;
    }

    private void process(SourceLine line) {
        Matcher condition = CONDITION.matcher(line.text());
        Matcher definition = DEFINITION.matcher(line.text());
        Matcher include = INCLUDE.matcher(line.text());
        if (condition.lookingAt()) {
            conditional = true;
            coverage.condition(condition.group(2), line);
            boolean other = !condition.group(2).equals(id);
            if (other == !condition.group(1).isEmpty()) {
                waiting.addFirst(line.from(condition.end()));
            }
        } else if (definition.matches()) {
            coverage.defined(definition.group(1), line);
            define(definition.group(1), definition.group(2));
        } else if (include.matches()) {
            include(line, include.group(1));
        } else if (Repetition.begins(line.text())) {
            repeat(line);
        } else if (!replaced(line)) {
            SourceLine whole = joined(line);
            if (whole.changed()) {
                coverage.consumed(whole);
            }
            ready.add(whole);
        }
    }

    private void define(String name, String first) {
        List<String> value = new ArrayList<>();
        String text = first.stripTrailing();
        while (text.endsWith("\\") && !waiting.isEmpty()) {
            value.add(text.substring(0, text.length() - 1));
            text = continued();
        }
        value.add(text);
        definitions.put(name, value);
    }

    /** Returns the next line of a multi-line definition, skipping comment lines. */
    private String continued() {
        while (!waiting.isEmpty()) {
            SourceLine next = waiting.removeFirst();
            coverage.consumed(next);
            String text = withoutComment(next).text().stripTrailing();
            if (next.text().isBlank()) {
                return "";
            } else if (!text.isBlank()) {
                boolean goesOn = next.text().stripTrailing().endsWith("\\");
                return goesOn && !text.endsWith("\\") ? text + "\\" : text;
            }
        }
        return "";
    }

    private void include(SourceLine line, String pattern) {
        coverage.consumed(line);
        String plain = pattern.replaceAll("^[\"']|[\"']$", "");
        List<IncludeResolver.Source> found = sources.matching(plain, line.file());
        if (found.isEmpty()) {
            coverage.missing(line);
            remarks.leftOut(
                    line.place(0),
                    "include %s: file not found, so its settings are not imported; copy it to"
                            + " this host and import again",
                    ConfigText.visible(plain));
        }
        files += found.size();
        if (files > FILES_MAX) {
            problems.at(line.place(0))
                    .error("more than %d files; does one include itself?", FILES_MAX);
            return;
        }
        for (IncludeResolver.Source source : found.reversed()) {
            source.problem()
                    .ifPresent(
                            problem -> {
                                coverage.missing(line);
                                remarks.leftOut(
                                        line.place(0),
                                        "include: %s %s, so its settings are not imported",
                                        ConfigText.visible(source.file()),
                                        problem);
                            });
            TextNormalizer.lines(source.file(), source.text())
                    .reversed()
                    .forEach(waiting::addFirst);
        }
    }

    private void repeat(SourceLine line) {
        coverage.consumed(line);
        int end = Math.max(0, line.text().indexOf(')'));
        String numbers = filled(line.file(), line.text().substring(0, end));
        Optional<Repetition> repetition = Repetition.parse(numbers + line.text().substring(end));
        if (repetition.isEmpty()) {
            problems.at(line.place(0))
                    .error(
                            "expected ~SEQ(NAME, FIRST, STEP, LAST) or ~LST(NAME, VALUE, ...),"
                                    + " found %s",
                            ConfigText.quoted(line.text().strip()));
            return;
        }
        List<SourceLine> all = new ArrayList<>();
        for (Map<String, String> values : repetition.get().rounds()) {
            values.forEach((name, value) -> all.add(line.with("$" + name + "=" + value)));
            all.add(line.with(repetition.get().rest()));
        }
        all.reversed().forEach(waiting::addFirst);
    }

    /** Expands definitions and queues the result for another pass; false if there are none. */
    private boolean replaced(SourceLine line) {
        String text = line.text();
        for (int i = 0; i < REPLACED_MAX; i++) {
            Optional<Matcher> next = nextKnown(line.file(), text);
            if (next.isEmpty()) {
                boolean changed = i > 0;
                if (changed) {
                    waiting.addFirst(line.with(text));
                }
                return changed;
            }
            Matcher used = next.get();
            List<String> value = valueOf(used, line.file()).orElseThrow();
            String before = text.substring(0, used.start());
            String after = text.substring(used.end());
            if (value.size() > 1) {
                waiting.addFirst(line.with(value.getLast() + after));
                value.subList(1, value.size() - 1)
                        .reversed()
                        .forEach(part -> waiting.addFirst(line.with(part)));
                waiting.addFirst(line.with(before + value.getFirst()));
                return true;
            }
            text = before + value.getFirst() + after;
        }
        problems.at(line.place(0)).error("recursive definition");
        return true;
    }

    /** Expands single-line definitions only. */
    private String filled(String file, String text) {
        return USED.matcher(text)
                .replaceAll(
                        used ->
                                Matcher.quoteReplacement(
                                        valueOf(used, file)
                                                .filter(value -> value.size() == 1)
                                                .map(List::getFirst)
                                                .orElse(used.group())));
    }

    private Optional<Matcher> nextKnown(String file, String text) {
        Matcher used = USED.matcher(text);
        while (used.find()) {
            if (valueOf(used, file).isPresent()) {
                return Optional.of(used);
            }
        }
        return Optional.empty();
    }

    private Optional<List<String>> valueOf(MatchResult used, String file) {
        String name = used.group(1) != null ? used.group(1) : used.group(2);
        if (name.equals("_PWD")) {
            int slash = file.lastIndexOf('/');
            return Optional.of(List.of(slash < 0 ? "." : file.substring(0, slash)));
        }
        coverage.usedDefinition(name);
        return Optional.ofNullable(definitions.get(name));
    }

    /** Joins continued lines. keepalived does so only in definitions, but the intent is clear. */
    private SourceLine joined(SourceLine line) {
        SourceLine whole = line;
        while (whole.text().stripTrailing().endsWith("\\") && !waiting.isEmpty()) {
            String text = whole.text().stripTrailing();
            String next = withoutComment(waiting.removeFirst()).text();
            whole = whole.with(text.substring(0, text.length() - 1) + " " + next);
        }
        return whole;
    }
}
