package heartbeat4j.migrate.syntax;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.SourcePosition;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Collects the remarks of one import. */
public final class Remarks {
    private final TreeSet<Remark> remarks = new TreeSet<>();

    @FormatMethod
    public void reportDifferent(
            SourcePosition place, @FormatString String format, Object... values) {
        remarks.add(new Remark(place, Remark.Kind.DIFFERENT, String.format(format, values)));
    }

    @FormatMethod
    public void reportOmitted(SourcePosition place, @FormatString String format, Object... values) {
        remarks.add(new Remark(place, Remark.Kind.LEFT_OUT, String.format(format, values)));
    }

    /** Reports a statement, including its block, as not imported. */
    @FormatMethod
    public void reportOmitted(Statement statement, @FormatString String format, Object... values) {
        statement.markReported();
        reportOmitted(statement.place(), format, values);
    }

    /** Records a fact that changes no behaviour; all other remarks become remaining steps. */
    @FormatMethod
    public void note(SourcePosition place, @FormatString String format, Object... values) {
        remarks.add(new Remark(place, Remark.Kind.NOTE, String.format(format, values)));
    }

    /** Notes that a statement, including its block, is not needed. */
    @FormatMethod
    public void note(Statement statement, @FormatString String format, Object... values) {
        statement.markReported();
        note(statement.place(), format, values);
    }

    /** Reports settings that are repeated later in the block; keepalived uses the last one. */
    public void reportOverridden(List<Statement> lines, String exemptKeywords) {
        Map<String, Statement> last = new HashMap<>();
        for (Statement line : lines.reversed()) {
            Statement later = last.putIfAbsent(line.keyword(), line);
            if (later != null && !line.hasBlock() && !line.keyword().matches(exemptKeywords)) {
                note(
                        line,
                        "%s: overridden by line %d",
                        line.textWithoutBlock(),
                        later.place().line());
            }
        }
    }

    /** FILE:LINE of all remarks. */
    Set<String> reportedFileLines() {
        return remarks.stream()
                .map(remark -> remark.place().file() + ":" + remark.place().line())
                .collect(Collectors.toSet());
    }

    /** Reports an unhandled statement, with the reason from {@link KnownKeywords} or as unknown. */
    public void reportUnhandled(String block, Statement statement) {
        statement.markReported();
        String keyword = statement.keyword();
        Optional<String> reason = KnownKeywords.reasonNotImported(block, keyword);
        if (reason.isEmpty()) {
            reportOmitted(
                    statement.place(),
                    "unknown keyword %s%s",
                    ConfigText.quoted(keyword),
                    KnownKeywords.suggestCorrection(block, keyword));
        } else if (reason.get().startsWith(KnownKeywords.HARMLESS)) {
            String text = reason.get().substring(KnownKeywords.HARMLESS.length()).strip();
            note(statement.place(), "%s: %s", keyword, text);
        } else if (!reason.get().isEmpty()) {
            reportOmitted(statement.place(), "%s: %s", keyword, reason.get());
        } else {
            reportOmitted(
                    statement.place(),
                    "%s: keepalived does not accept it %s a block in braces",
                    ConfigText.printable(statement.textWithoutBlock()),
                    statement.hasBlock() ? "with" : "without");
        }
    }

    /** Returns the remarks by position; one that several files share is listed once. */
    public List<Remark> sorted() {
        Map<String, Remark> byText = new LinkedHashMap<>();
        for (Remark remark : remarks) {
            Remark before = byText.putIfAbsent(remark.text(), remark);
            if (before != null && before.place().file().equals(remark.place().file())) {
                byText.put(remark.toString(), remark);
            }
        }
        return byText.values().stream().sorted().toList();
    }
}
