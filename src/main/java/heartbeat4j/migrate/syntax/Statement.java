package heartbeat4j.migrate.syntax;

import static heartbeat4j.core.Invariants.check;

import heartbeat4j.diagnostics.SourcePosition;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A keyword with its values, and the block that belongs to it, if there is one.
 *
 * <p>Reading a word marks it as used. {@link ImportCoverage} reports the words that were never
 * read.
 */
public final class Statement {
    private final List<Word> words;
    private final Optional<List<Statement>> block;

    Statement(List<Word> words, Optional<List<Statement>> block) {
        check(!words.isEmpty(), "empty statement");
        this.words = List.copyOf(words);
        this.block = block.map(List::copyOf);
    }

    public String keyword() {
        return words.getFirst().markUsed().text();
    }

    public SourcePosition place() {
        return words.getFirst().place();
    }

    /** How many words follow the keyword. */
    public int valueCount() {
        return words.size() - 1;
    }

    public List<Word> values() {
        return consumeAllWords().subList(1, words.size());
    }

    public Optional<Word> value(int index) {
        return index < valueCount()
                ? Optional.of(words.get(index + 1).markUsed())
                : Optional.empty();
    }

    /** Returns all words and marks them as used; for lines without a keyword, as in a list. */
    public List<Word> consumeAllWords() {
        words.forEach(Word::markUsed);
        return words;
    }

    /** Returns all words without marking them as used. */
    List<Word> peekWords() {
        return words;
    }

    public boolean hasBlock() {
        return block.isPresent();
    }

    /** Returns the statements in the block; empty if there is no block. */
    public List<Statement> children() {
        return block.orElse(List.of());
    }

    /** All words of the block: some blocks are lists, with any number of entries on a line. */
    public List<Word> listEntries() {
        return children().stream().flatMap(line -> line.consumeAllWords().stream()).toList();
    }

    /** Marks the statement and its block as covered by a remark. */
    public void markReported() {
        words.forEach(Word::markReported);
        children().forEach(Statement::markReported);
    }

    /** The statement's text, without its block. */
    public String textWithoutBlock() {
        return words.stream().map(Word::text).collect(Collectors.joining(" "));
    }
}
