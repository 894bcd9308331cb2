package heartbeat4j.protocol.model;

import java.util.List;
import java.util.stream.Collectors;

/** Quotes words for a shell. Which characters need quoting depends on where the word stands. */
public final class ShellWords {
  private ShellWords() {}

  /** A command to paste into an interactive shell, which would expand an exclamation mark. */
  public static String join(List<String> words) {
    return words.stream()
        .map(word -> quoteUnlessItMatches(word, "[\\w@%+=:,./-]+"))
        .collect(Collectors.joining(" "));
  }

  /** An argument in a script or a directive. */
  public static String quoteArgument(String word) {
    return quoteUnlessItMatches(word, "[\\w@%+=:,./!-]+");
  }

  /** The path of a program, in which an equals sign could begin an assignment. */
  public static String quoteProgram(String path) {
    return quoteUnlessItMatches(path, "[\\w@%+:./-]+");
  }

  private static String quoteUnlessItMatches(String word, String plain) {
    return word.matches(plain) ? word : quote(word);
  }

  /** Quotes the word, whatever it contains. */
  public static String quote(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }
}
