package heartbeat4j.migrate.syntax;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.Problems;
import heartbeat4j.diagnostics.SourcePosition;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Parses the lines of a keepalived.conf into a tree of statements and blocks. */
public final class BlockReader {
    /** keepalived's own blocks are five deep. */
    private static final int DEPTH_MAX = 20;

    private final List<Token> tokens;
    private final Problems problems;
    private int next;

    private BlockReader(List<Token> tokens, Problems problems) {
        this.tokens = tokens;
        this.problems = problems;
    }

    public static List<Statement> read(List<SourceLine> lines, Problems problems) {
        List<Token> tokens = new ArrayList<>();
        lines.forEach(line -> new Lexer(line, problems).tokenizeInto(tokens));
        return new BlockReader(tokens, problems).readAll();
    }

    private List<Statement> readAll() {
        List<Statement> statements = new ArrayList<>();
        while (next < tokens.size()) {
            statements.addAll(readStatements(0));
            if (next < tokens.size()) {
                problems.at(tokens.get(next).place())
                        .error("expected a keyword, found \"}\" although no block is open");
                next++;
            }
        }
        return statements;
    }

    /** Reads up to the closing brace, which is not consumed, or to the end of the input. */
    private List<Statement> readStatements(int depth) {
        List<Statement> statements = new ArrayList<>();
        while (next < tokens.size() && !(tokens.get(next) instanceof Token.Close)) {
            switch (tokens.get(next)) {
                case Token.Text _ -> statements.add(readStatement(depth));
                case Token.Open(SourcePosition place) -> {
                    problems.at(place).error("expected a keyword before \"{\"");
                    readBlock("{", place, depth);
                }
                case Token.End _, Token.Close _ -> next++;
            }
        }
        return statements;
    }

    private Statement readStatement(int depth) {
        List<Word> words = new ArrayList<>();
        while (next < tokens.size() && tokens.get(next) instanceof Token.Text(Word word)) {
            words.add(word);
            next++;
        }
        int after = next;
        while (after < tokens.size() && tokens.get(after) instanceof Token.End) {
            after++;
        }
        Statement plain = new Statement(words, Optional.empty());
        if (after < tokens.size()
                && tokens.get(after) instanceof Token.Open(SourcePosition place)) {
            next = after;
            return new Statement(
                    words, Optional.of(readBlock(plain.textWithoutBlock(), place, depth)));
        }
        return plain;
    }

    private List<Statement> readBlock(String title, SourcePosition place, int depth) {
        next++;
        if (depth == DEPTH_MAX) {
            problems.at(place).error("blocks are nested more than %d levels deep", DEPTH_MAX);
            next = tokens.size();
            return List.of();
        }
        List<Statement> statements = readStatements(depth + 1);
        if (next < tokens.size()) {
            next++;
        } else {
            problems.at(place)
                    .error(
                            "expected \"}\" for the block %s that begins here, found the end of"
                                    + " the file",
                            ConfigText.quoted(title));
        }
        return statements;
    }
}
