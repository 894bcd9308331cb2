package heartbeat4j.protocol.wire;

import java.util.Arrays;
import java.util.List;

/** Parses the {@code nodelist} field: node names separated by whitespace. */
final class NodeLists {
  private NodeLists() {}

  static List<String> parse(String text) {
    return Arrays.stream(text.split("[ \t\n]+")).filter(token -> !token.isEmpty()).toList();
  }

  static boolean isValidEntry(String text) {
    return !text.isEmpty() && text.chars().noneMatch(c -> c == ' ' || c == '\t' || c == '\n');
  }
}
