package heartbeat4j.config.syntax;

import heartbeat4j.protocol.model.ShellWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One program with its arguments, as {@code sh -c "exec ..."} takes it.
 *
 * @param text the whole command, without enclosing quotation marks
 * @param program its first word
 * @param tail what follows the program, as written
 * @param arguments the words of the tail, up to a redirection
 */
public record CommandText(String text, String program, String tail, List<String> arguments) {
  private static final String SECOND_COMMAND_ERROR =
      "\"%s\" starts a second command, which would never run; wrap the whole command in sh"
          + " -c '...', or use a script";

  /** The result of parsing a command. */
  public sealed interface Reading {
    record Good(CommandText command) implements Reading {}

    record Bad(String error) implements Reading {}
  }

  /** Parses a command, which may be enclosed in quotation marks as in keepalived.conf. */
  public static Reading parse(String rawText) {
    String text = stripEnclosingQuotes(rawText.strip());
    Words words = new Words(text);
    Optional<String> error = words.split();
    if (error.isPresent()) {
      return new Reading.Bad(error.get());
    }
    return new Reading.Good(
        new CommandText(
            text,
            words.list.getFirst(),
            text.substring(words.firstEnd),
            List.copyOf(words.list.subList(1, words.list.size()))));
  }

  private static String stripEnclosingQuotes(String text) {
    char quote = text.charAt(0);
    boolean wrapped = quote == '"' || quote == '\'';
    int end = 1;
    while (wrapped && end < text.length() && text.charAt(end) != quote) {
      end += quote == '"' && text.charAt(end) == '\\' ? 2 : 1;
    }
    if (!wrapped || end != text.length() - 1 || text.substring(1, end).isBlank()) {
      return text;
    }
    String inner = text.substring(1, end).strip();
    return quote == '"' ? inner.replaceAll("\\\\([\"\\\\])", "$1") : inner;
  }

  public CommandText withProgram(String path) {
    return new CommandText(ShellWords.quoteProgram(path) + tail, path, tail, arguments);
  }

  /** Splits words as a shell does, and rejects operators that start a second command. */
  private static final class Words {
    private final String text;
    private final List<String> list = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private boolean inWord;
    private boolean redirected;
    private int firstEnd;
    private int position;

    private Words(String text) {
      this.text = text;
      this.firstEnd = text.length();
    }

    private Optional<String> split() {
      while (position < text.length()) {
        char c = text.charAt(position);
        if (c == '\'' || c == '"' || c == '`') {
          if (!readQuoted(c)) {
            return Optional.of(
                "the quotation mark %s is not closed; in ha.cf, # starts a".formatted(c)
                    + " comment even inside quotes");
          }
        } else if (Character.isWhitespace(c)) {
          endWord();
        } else if (text.startsWith("$(", position)) {
          readSubstitution();
        } else if (";|&()".indexOf(c) >= 0 && !isPartOfRedirection(c)) {
          return Optional.of(SECOND_COMMAND_ERROR.formatted(c));
        } else {
          redirected |= c == '<' || c == '>';
          append(c == '\\' && position + 1 < text.length() ? text.charAt(++position) : c);
        }
        position++;
      }
      endWord();
      return list.isEmpty() ? Optional.of("the command is empty") : Optional.empty();
    }

    /** True for {@code 2>&1}; not for {@code &>}, which sh reads as a background command. */
    private boolean isPartOfRedirection(char c) {
      return c == '&' && position > 0 && "<>".indexOf(text.charAt(position - 1)) >= 0;
    }

    private void append(char c) {
      inWord = true;
      word.append(c);
    }

    private boolean readQuoted(char quote) {
      inWord = true;
      for (position++; position < text.length(); position++) {
        char c = text.charAt(position);
        if (c == quote) {
          return true;
        }
        boolean escaped = quote != '\'' && c == '\\' && position + 1 < text.length();
        word.append(escaped ? text.charAt(++position) : c);
      }
      return false;
    }

    private void readSubstitution() {
      int depth = 0;
      do {
        depth += text.charAt(position) == '(' ? 1 : text.charAt(position) == ')' ? -1 : 0;
        append(text.charAt(position));
        position++;
      } while (position < text.length() && (depth > 0 || text.charAt(position - 1) == '$'));
      position--;
    }

    private void endWord() {
      if (inWord && list.isEmpty()) {
        firstEnd = position;
      }
      if (inWord && !redirected) {
        list.add(word.toString());
      }
      word.setLength(0);
      inWord = false;
    }
  }
}
