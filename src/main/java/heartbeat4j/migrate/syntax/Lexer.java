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
    private int position;

    Lexer(SourceLine line, Problems problems) {
        this.line = line;
        this.text = line.text();
        this.problems = problems;
    }

    void tokenizeInto(List<Token> tokens) {
        while (position < text.length()) {
            char c = text.charAt(position);
            if (Character.isWhitespace(c)) {
                position++;
            } else if (text.startsWith("{{", position) || text.startsWith("{%", position)) {
                problems.at(line.positionAt(position))
                        .error(
                                "expected a value, found the template syntax \"%s\"; import the"
                                        + " rendered file",
                                text.substring(position, position + 2));
                position = text.length();
            } else if (c == '{') {
                tokens.add(new Token.Open(line.positionAt(position++)));
            } else if (c == '}') {
                tokens.add(new Token.Close(line.positionAt(position++)));
            } else {
                tokens.add(new Token.Text(readWord()));
            }
        }
        tokens.add(new Token.End(line.positionAt(text.length())));
    }

    /** Reads one word; quoted parts belong to the word that they adjoin. */
    private Word readWord() {
        SourcePosition place = line.positionAt(position);
        StringBuilder word = new StringBuilder();
        boolean quoted = false;
        while (position < text.length() && !isAtWordEnd()) {
            char c = text.charAt(position);
            if (c == '"' || c == '\'') {
                quoted = true;
                readQuoted(c, word);
            } else if (text.startsWith("${", position) && text.indexOf('}', position) > 0) {
                int end = text.indexOf('}', position) + 1;
                word.append(text, position, end);
                position = end;
            } else {
                rejectTypographicQuote();
                word.append(c);
                position++;
            }
        }
        return new Word(word.toString(), quoted, place);
    }

    private boolean isAtWordEnd() {
        char c = text.charAt(position);
        return Character.isWhitespace(c) || c == '{' || c == '}';
    }

    private void rejectTypographicQuote() {
        for (String mark : TYPOGRAPHIC) {
            if (text.startsWith(mark, position)) {
                problems.at(line.positionAt(position))
                        .error("expected a plain quotation mark (\"), found a typographic one");
            }
        }
    }

    private void readQuoted(char quote, StringBuilder word) {
        int begin = position++;
        while (position < text.length() && text.charAt(position) != quote) {
            char c = text.charAt(position++);
            if (c == '\\' && position < text.length()) {
                char escaped = text.charAt(position++);
                int known = ESCAPES.indexOf(escaped);
                word.append(known < 0 ? escaped : ESCAPED.charAt(known));
            } else {
                word.append(c);
            }
        }
        if (position == text.length()) {
            problems.at(line.positionAt(begin))
                    .error(
                            "expected a closing %c for the quotation mark here, found the end of"
                                    + " the line",
                            quote);
        } else {
            position++;
        }
    }
}
