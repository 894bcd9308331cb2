package heartbeat4j.tools.migrate.syntax;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.config.model.ConfigText;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A keyword with its values, and the block that belongs to it, if there is one.
 *
 * <p>Reading a word marks it as used. {@link ImportCoverage} reports the words that were never
 * read.
 */
public final class Statement {
  private final String scope;
  private final String text;
  private final List<Word> words;
  private final List<Statement> children;

  /**
   * Creates a statement whose words are unused.
   *
   * @param scope the keyword of the enclosing block, or {@link KnownKeywords#TOP}
   * @param text the line, with its quotation marks
   */
  Statement(String scope, String text, List<Word> words, List<Statement> children) {
    check(!words.isEmpty(), "empty statement");
    this.scope = scope;
    this.text = text;
    this.words = List.copyOf(words);
    this.children = List.copyOf(children);
  }

  Statement withMoreChildren(List<Statement> more) {
    return new Statement(
        scope, text, words, Stream.concat(children.stream(), more.stream()).toList());
  }

  String scope() {
    return scope;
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
    return index < valueCount() ? Optional.of(words.get(index + 1).markUsed()) : Optional.empty();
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

  /** Returns the line as written, for a command, and marks all words as used. */
  public String consumeText() {
    consumeAllWords();
    return text;
  }

  /** Returns the statements in the block; empty if there is no block. */
  public List<Statement> children() {
    return children;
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

  public boolean isReported() {
    return words.getFirst().isReported();
  }

  /** The statement's text for a message. */
  public String printable() {
    return ConfigText.printable(textWithoutBlock());
  }

  /** The statement's text, without its block. */
  public String textWithoutBlock() {
    return words.stream().map(Word::text).collect(Collectors.joining(" "));
  }
}
