package heartbeat4j.migrate.syntax;

import static heartbeat4j.core.Invariants.check;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A keyword with its values, and the block that belongs to it, if there is one.
 *
 * <p>Who asks for a word uses it. What nobody has asked for in the end is named by {@link
 * ImportCoverage}.
 */
public final class Statement {
    private final List<Word> words;
    private final Optional<List<Statement>> block;

    Statement(List<Word> words, Optional<List<Statement>> block) {
        check(!words.isEmpty(), "a statement without a word");
        this.words = List.copyOf(words);
        this.block = block.map(List::copyOf);
    }

    public String keyword() {
        return words.getFirst().use().text();
    }

    public SourcePosition place() {
        return words.getFirst().place();
    }

    /** How many words follow the keyword. */
    public int size() {
        return words.size() - 1;
    }

    public List<Word> values() {
        return used().subList(1, words.size());
    }

    public Optional<Word> value(int index) {
        return index < size() ? Optional.of(words.get(index + 1).use()) : Optional.empty();
    }

    /** All words of a line that has no keyword, as those of a list. */
    public List<Word> used() {
        words.forEach(Word::use);
        return words;
    }

    /** Its words, of which none counts as used by that. */
    List<Word> words() {
        return words;
    }

    public boolean hasBlock() {
        return block.isPresent();
    }

    /** What stands in the block; nothing when there is none. */
    public List<Statement> inside() {
        return block.orElse(List.of());
    }

    /** All words of the block: some blocks are lists, with any number of entries on a line. */
    public List<Word> listed() {
        return inside().stream().flatMap(line -> line.used().stream()).toList();
    }

    /** A remark speaks about all of it. */
    public void named() {
        words.forEach(Word::name);
        inside().forEach(Statement::named);
    }

    /** As it stands in the file, without its block. */
    public String title() {
        return words.stream().map(Word::text).collect(Collectors.joining(" "));
    }
}
