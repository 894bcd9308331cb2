package heartbeat4j.tools.agent;

import java.util.List;
import java.util.stream.Collectors;

/** Formats the commands that messages advise, so that they can be pasted into a shell. */
public final class ShellWords {
  private ShellWords() {}

  /** Joins the words with spaces, and quotes those that a shell would change. */
  public static String join(List<String> words) {
    return words.stream().map(ShellWords::quote).collect(Collectors.joining(" "));
  }

  private static String quote(String word) {
    return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
