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

    private static final int EXPANSIONS_MAX = 1000;
    private static final int FILES_MAX = 1000;

    private static final Pattern CONDITION = Pattern.compile("\\s*@(\\^?)(\\S*)\\s*");
    private static final Pattern DEFINITION = Pattern.compile("(?s)\\s*\\$([A-Za-z_]\\w*)=(.*)");
    private static final Pattern INCLUDE = Pattern.compile("(?s)\\s*include[rmwba]?\\s+(.*?)\\s*");
    private static final Pattern REFERENCE =
            Pattern.compile("\\$(?:\\{([A-Za-z_]\\w*)\\}|([A-Za-z_]\\w*)(?=[\\s,)]|$))");

    private final String id;
    private final IncludeResolver sources;
    private final ImportCoverage coverage;
    private final Problems problems;
    private final Remarks remarks;
    private final Map<String, List<String>> definitions = new HashMap<>();
    private final Deque<SourceLine> pending = new ArrayDeque<>();
    private final List<SourceLine> output = new ArrayList<>();
    private int fileCount = 1;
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
        pending.addAll(TextNormalizer.lines(file, text));
        int count = 0;
        while (!pending.isEmpty()) {
            SourceLine line = pending.removeFirst();
            if (++count > LINES_MAX) {
                problems.at(line.positionAt(0))
                        .error(
                                "more than %d lines; does a file or a definition contain itself?",
                                LINES_MAX);
                return List.of();
            }
            processLine(line.changed() ? line : withoutComment(line));
        }
        return output;
    }

    /** Whether the file has conditional lines, and so describes other nodes too. */
    public boolean hasConditionalLines() {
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

    private void processLine(SourceLine line) {
        Matcher condition = CONDITION.matcher(line.text());
        Matcher definition = DEFINITION.matcher(line.text());
        Matcher include = INCLUDE.matcher(line.text());
        if (condition.lookingAt()) {
            conditional = true;
            coverage.recordCondition(condition.group(2), line);
            boolean other = !condition.group(2).equals(id);
            if (other == !condition.group(1).isEmpty()) {
                pending.addFirst(line.suffixFrom(condition.end()));
            }
        } else if (definition.matches()) {
            coverage.recordDefinition(definition.group(1), line);
            readDefinition(definition.group(1), definition.group(2));
        } else if (include.matches()) {
            includeFiles(line, include.group(1));
        } else if (Repetition.isRepetition(line.text())) {
            expandRepetition(line);
        } else if (!tryExpandDefinitions(line)) {
            SourceLine joined = joinContinuedLines(line);
            if (joined.changed()) {
                coverage.markConsumed(joined);
            }
            output.add(joined);
        }
    }

    private void readDefinition(String name, String first) {
        List<String> value = new ArrayList<>();
        String text = first.stripTrailing();
        while (text.endsWith("\\") && !pending.isEmpty()) {
            value.add(text.substring(0, text.length() - 1));
            text = readContinuation();
        }
        value.add(text);
        definitions.put(name, value);
    }

    /** Returns the next line of a multi-line definition, skipping comment lines. */
    private String readContinuation() {
        while (!pending.isEmpty()) {
            SourceLine next = pending.removeFirst();
            coverage.markConsumed(next);
            String text = withoutComment(next).text().stripTrailing();
            if (next.text().isBlank()) {
                return "";
            } else if (!text.isBlank()) {
                boolean continues = next.text().stripTrailing().endsWith("\\");
                return continues && !text.endsWith("\\") ? text + "\\" : text;
            }
        }
        return "";
    }

    private void includeFiles(SourceLine line, String pattern) {
        coverage.markConsumed(line);
        String plain = pattern.replaceAll("^[\"']|[\"']$", "");
        List<IncludeResolver.Source> found = sources.findMatching(plain, line.file());
        if (found.isEmpty()) {
            coverage.recordMissingInclude(line);
            remarks.reportOmitted(
                    line.positionAt(0),
                    "include %s: file not found, so its settings are not imported; copy it to"
                            + " this host and import again",
                    ConfigText.printable(plain));
        }
        fileCount += found.size();
        if (fileCount > FILES_MAX) {
            problems.at(line.positionAt(0))
                    .error("more than %d files; does one include itself?", FILES_MAX);
            return;
        }
        for (IncludeResolver.Source source : found.reversed()) {
            source.problem()
                    .ifPresent(
                            problem -> {
                                coverage.recordMissingInclude(line);
                                remarks.reportOmitted(
                                        line.positionAt(0),
                                        "include: %s %s, so its settings are not imported",
                                        ConfigText.printable(source.file()),
                                        problem);
                            });
            TextNormalizer.lines(source.file(), source.text())
                    .reversed()
                    .forEach(pending::addFirst);
        }
    }

    private void expandRepetition(SourceLine line) {
        coverage.markConsumed(line);
        int end = Math.max(0, line.text().indexOf(')'));
        String numbers = expandSingleLineDefinitions(line.file(), line.text().substring(0, end));
        Optional<Repetition> repetition = Repetition.parse(numbers + line.text().substring(end));
        if (repetition.isEmpty()) {
            problems.at(line.positionAt(0))
                    .error(
                            "expected ~SEQ(NAME, FIRST, STEP, LAST) or ~LST(NAME, VALUE, ...),"
                                    + " found %s",
                            ConfigText.quoted(line.text().strip()));
            return;
        }
        List<SourceLine> all = new ArrayList<>();
        for (Map<String, String> values : repetition.get().rounds()) {
            values.forEach((name, value) -> all.add(line.withText("$" + name + "=" + value)));
            all.add(line.withText(repetition.get().rest()));
        }
        all.reversed().forEach(pending::addFirst);
    }

    /** Expands definitions and queues the result for another pass; false if there are none. */
    private boolean tryExpandDefinitions(SourceLine line) {
        String text = line.text();
        for (int i = 0; i < EXPANSIONS_MAX; i++) {
            Optional<Matcher> next = nextDefinedReference(line.file(), text);
            if (next.isEmpty()) {
                boolean changed = i > 0;
                if (changed) {
                    pending.addFirst(line.withText(text));
                }
                return changed;
            }
            Matcher reference = next.get();
            List<String> value = resolveDefinition(reference, line.file()).orElseThrow();
            String before = text.substring(0, reference.start());
            String after = text.substring(reference.end());
            if (value.size() > 1) {
                pending.addFirst(line.withText(value.getLast() + after));
                value.subList(1, value.size() - 1)
                        .reversed()
                        .forEach(part -> pending.addFirst(line.withText(part)));
                pending.addFirst(line.withText(before + value.getFirst()));
                return true;
            }
            text = before + value.getFirst() + after;
        }
        problems.at(line.positionAt(0)).error("recursive definition");
        return true;
    }

    /** Expands single-line definitions only. */
    private String expandSingleLineDefinitions(String file, String text) {
        return REFERENCE
                .matcher(text)
                .replaceAll(
                        reference ->
                                Matcher.quoteReplacement(
                                        resolveDefinition(reference, file)
                                                .filter(value -> value.size() == 1)
                                                .map(List::getFirst)
                                                .orElse(reference.group())));
    }

    private Optional<Matcher> nextDefinedReference(String file, String text) {
        Matcher reference = REFERENCE.matcher(text);
        while (reference.find()) {
            if (resolveDefinition(reference, file).isPresent()) {
                return Optional.of(reference);
            }
        }
        return Optional.empty();
    }

    private Optional<List<String>> resolveDefinition(MatchResult reference, String file) {
        String name = reference.group(1) != null ? reference.group(1) : reference.group(2);
        if (name.equals("_PWD")) {
            int slash = file.lastIndexOf('/');
            return Optional.of(List.of(slash < 0 ? "." : file.substring(0, slash)));
        }
        coverage.markDefinitionUsed(name);
        return Optional.ofNullable(definitions.get(name));
    }

    /** Joins continued lines. keepalived does so only in definitions, but the intent is clear. */
    private SourceLine joinContinuedLines(SourceLine line) {
        SourceLine joined = line;
        while (joined.text().stripTrailing().endsWith("\\") && !pending.isEmpty()) {
            String text = joined.text().stripTrailing();
            String next = withoutComment(pending.removeFirst()).text();
            joined = joined.withText(text.substring(0, text.length() - 1) + " " + next);
        }
        return joined;
    }
}
