package heartbeat4j.config.secrets;

import heartbeat4j.config.model.ConfigText;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A part of a line, from {@code start} up to but excluding {@code end}. */
public record Span(String line, int start, int end) {
  /** A word with its quoted parts, as a shell reads it; an unclosed quotation is accepted. */
  static final String SHELL_WORD =
      "(?:\"(?:[^\"\\\\]|\\\\.?)*+\"?|'[^']*+'?|\\\\.?|[^\\s\"'\\\\])++";

  private static final Pattern SHELL_WORDS = Pattern.compile(SHELL_WORD, Pattern.DOTALL);
  private static final Pattern WORDS = Pattern.compile("\\S+");

  public static Span of(String line) {
    return new Span(line, 0, line.length());
  }

  public String text() {
    return line.substring(start, end);
  }

  Span from(int position) {
    return new Span(line, position, end);
  }

  Span until(int position) {
    return new Span(line, start, position);
  }

  Matcher matcher(Pattern pattern) {
    return pattern.matcher(line).region(start, end);
  }

  Span group(MatchResult match, int group) {
    return new Span(line, match.start(group), match.end(group));
  }

  /** The last group of each match, or the whole match if the pattern has no group. */
  public List<Span> findAll(Pattern pattern) {
    List<Span> found = new ArrayList<>();
    Matcher match = matcher(pattern);
    while (match.find()) {
      found.add(group(match, match.groupCount()));
    }
    return found;
  }

  List<Span> words() {
    return findAll(WORDS);
  }

  List<Span> shellWords() {
    return findAll(SHELL_WORDS);
  }

  /** What follows the first words, without surrounding white space. */
  Span afterWords(int count) {
    List<Span> words = words();
    return count < words.size()
        ? new Span(line, words.get(count).start, words.getLast().end)
        : from(end);
  }

  Span withoutTrailing(String characters) {
    return until(start + ConfigText.withoutTrailing(characters, text()).length());
  }

  /** Removes one pair of enclosing quotation marks. */
  Span unquoted() {
    boolean quoted =
        end - start >= 2
            && "\"'".indexOf(line.charAt(start)) >= 0
            && line.charAt(start) == line.charAt(end - 1);
    return quoted ? new Span(line, start + 1, end - 1) : this;
  }
}
