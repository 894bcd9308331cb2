package heartbeat4j.tools.status;

import java.util.HashSet;
import java.util.Set;
import java.util.StringTokenizer;

/** Finds whole names in a sentence, so that 10.0.0.1 is not found in 10.0.0.10. */
record Mentions(Set<String> tokens) {
  private static final String PUNCTUATION = ".,;:!?()[]\"'";

  static Mentions in(String text) {
    Set<String> tokens = new HashSet<>();
    for (StringTokenizer tokenizer = new StringTokenizer(text); tokenizer.hasMoreTokens(); ) {
      String token = trimPunctuation(tokenizer.nextToken());
      tokens.add(token.endsWith("'s") ? token.substring(0, token.length() - 2) : token);
    }
    return new Mentions(tokens);
  }

  boolean containsNode(String name) {
    return tokens.contains(trimPunctuation(name));
  }

  /** A group that is named after a virtual IP is also mentioned by the bare address. */
  boolean containsGroup(String name) {
    return tokens.contains(trimPunctuation(name))
        || tokens.contains(trimPunctuation(bareAddress(name)));
  }

  /** The address in 10.0.0.1/24 or IPaddr2::10.0.0.1/24; any other name is unchanged. */
  private static String bareAddress(String name) {
    boolean script = name.startsWith("IP") && name.contains("::");
    if (!script && !Character.isDigit(name.charAt(0))) {
      return name;
    }
    String argument = script ? name.substring(name.indexOf("::") + 2) : name;
    return argument.split("/", 2)[0];
  }

  private static String trimPunctuation(String token) {
    int start = 0;
    int end = token.length();
    while (start < end && PUNCTUATION.indexOf(token.charAt(start)) >= 0) {
      start++;
    }
    while (start < end && PUNCTUATION.indexOf(token.charAt(end - 1)) >= 0) {
      end--;
    }
    return token.substring(start, end);
  }
}
