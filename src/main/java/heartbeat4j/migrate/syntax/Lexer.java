package heartbeat4j.migrate.syntax;

import heartbeat4j.diagnostics.Problems;
import heartbeat4j.diagnostics.SourcePosition;

import java.util.List;

/** Splits a line into words and braces. */
final class Lexer {
    /** Typographic quotation marks in UTF-8, as web pages and word processors make them. */
    private static final List<String> TYPOGRAPHIC =
            List.of(
                    "\u00e2\u0080\u009c",
                    "\u00e2\u0080\u009d",
                    "\u00e2\u0080\u009e",
                    "\u00e2\u0080\u0098",
                    "\u00e2\u0080\u0099",
                    "\u00c2\u00ab",
                    "\u00c2\u00bb");

    private static final String ESCAPES = "abefnrtv";
    private static final String ESCAPED = "\u0007\b\u001b\f\n\r\t\u000b";

    private final SourceLine line;
    private final String text;
    private final Problems problems;
    private int at;

    Lexer(SourceLine line, Problems problems) {
        this.line = line;
        this.text = line.text();
        this.problems = problems;
    }

    void addTo(List<Token> tokens) {
        while (at < text.length()) {
            char c = text.charAt(at);
            if (Character.isWhitespace(c)) {
                at++;
            } else if (text.startsWith("{{", at) || text.startsWith("{%", at)) {
                problems.at(line.place(at))
                        .error(
                                "expected a value, found the template syntax \"%s\"; import the"
                                        + " rendered file",
                                text.substring(at, at + 2));
                at = text.length();
            } else if (c == '{') {
                tokens.add(new Token.Open(line.place(at++)));
            } else if (c == '}') {
                tokens.add(new Token.Close(line.place(at++)));
            } else {
                tokens.add(new Token.Text(word()));
            }
        }
        tokens.add(new Token.End(line.place(text.length())));
    }

    /** Reads one word; quoted parts belong to the word that they adjoin. */
    private Word word() {
        SourcePosition place = line.place(at);
        StringBuilder word = new StringBuilder();
        boolean quoted = false;
        while (at < text.length() && !ends()) {
            char c = text.charAt(at);
            if (c == '"' || c == '\'') {
                quoted = true;
                inQuotes(c, word);
            } else if (text.startsWith("${", at) && text.indexOf('}', at) > 0) {
                int end = text.indexOf('}', at) + 1;
                word.append(text, at, end);
                at = end;
            } else {
                checkMark();
                word.append(c);
                at++;
            }
        }
        return new Word(word.toString(), quoted, place);
    }

    private boolean ends() {
        char c = text.charAt(at);
        return Character.isWhitespace(c) || c == '{' || c == '}';
    }

    private void checkMark() {
        for (String mark : TYPOGRAPHIC) {
            if (text.startsWith(mark, at)) {
                problems.at(line.place(at))
                        .error("expected a plain quotation mark (\"), found a typographic one");
            }
        }
    }

    private void inQuotes(char quote, StringBuilder word) {
        int begin = at++;
        while (at < text.length() && text.charAt(at) != quote) {
            char c = text.charAt(at++);
            if (c == '\\' && at < text.length()) {
                char escaped = text.charAt(at++);
                int known = ESCAPES.indexOf(escaped);
                word.append(known < 0 ? escaped : ESCAPED.charAt(known));
            } else {
                word.append(c);
            }
        }
        if (at == text.length()) {
            problems.at(line.place(begin))
                    .error(
                            "expected a closing %c for the quotation mark here, found the end of"
                                    + " the line",
                            quote);
        } else {
            at++;
        }
    }
}
