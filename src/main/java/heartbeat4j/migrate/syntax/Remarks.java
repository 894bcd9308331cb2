package heartbeat4j.migrate.syntax;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;

import heartbeat4j.config.model.ConfigText;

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
    public void different(SourcePosition place, @FormatString String format, Object... values) {
        remarks.add(new Remark(place, Remark.Kind.DIFFERENT, String.format(format, values)));
    }

    @FormatMethod
    public void leftOut(SourcePosition place, @FormatString String format, Object... values) {
        remarks.add(new Remark(place, Remark.Kind.LEFT_OUT, String.format(format, values)));
    }

    /** Everything in the statement and its block. */
    @FormatMethod
    public void leftOut(Statement statement, @FormatString String format, Object... values) {
        statement.named();
        leftOut(statement.place(), format, values);
    }

    /** Settings that the same block has again further down; keepalived takes the last one. */
    public void repeated(List<Statement> lines, String others) {
        Map<String, Statement> last = new HashMap<>();
        for (Statement line : lines.reversed()) {
            Statement later = last.putIfAbsent(line.keyword(), line);
            if (later != null && !line.hasBlock() && !line.keyword().matches(others)) {
                leftOut(
                        line,
                        "%s: line %d says it again, and that counts",
                        line.title(),
                        later.place().line());
            }
        }
    }

    /** FILE:LINE of all remarks. */
    Set<String> lines() {
        return remarks.stream()
                .map(remark -> remark.place().file() + ":" + remark.place().line())
                .collect(Collectors.toSet());
    }

    /** For a statement that no rule takes over: the table says why, or nobody knows the word. */
    public void unused(String block, Statement statement) {
        statement.named();
        String word = statement.keyword();
        Optional<String> reason = KnownKeywords.reason(block, word);
        if (reason.isEmpty()) {
            leftOut(
                    statement.place(),
                    "unknown word %s%s",
                    ConfigText.quoted(word),
                    KnownKeywords.hint(block, word));
        } else if (!reason.get().isEmpty()) {
            leftOut(statement.place(), "%s: %s", word, reason.get());
        } else {
            leftOut(
                    statement.place(),
                    "%s: keepalived does not read it in this form, %s a block in braces",
                    ConfigText.visible(statement.title()),
                    statement.hasBlock() ? "with" : "without");
        }
    }

    /** What the files of two hosts have in common is said once. */
    public List<Remark> sorted() {
        Map<String, Remark> said = new LinkedHashMap<>();
        for (Remark remark : remarks) {
            Remark before = said.putIfAbsent(remark.text(), remark);
            if (before != null && before.place().file().equals(remark.place().file())) {
                said.put(remark.toString(), remark);
            }
        }
        return said.values().stream().sorted().toList();
    }
}
