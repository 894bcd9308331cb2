package heartbeat4j.protocol.wire;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Caches the parsed form of field texts. Most fields are the same in every heartbeat, and parsing
 * them is the largest part of decoding one. Each thread needs an instance of its own.
 */
final class ParsedTexts {
  /** The total length of the cached texts; beyond it the cache is emptied. */
  static final int CHARACTERS_MAX = 32_768;

  private final Map<Function<String, ?>, Map<String, Object>> byParser = new HashMap<>();
  private int characters;

  /**
   * Returns the parser's result for the text.
   *
   * @param parser a constant whose result is immutable and depends only on the text
   */
  @SuppressWarnings("unchecked") // each result is stored under the parser that returned it
  <T> T parse(Function<String, T> parser, String text) {
    Map<String, Object> results = byParser.computeIfAbsent(parser, _ -> new HashMap<>());
    if (results.containsKey(text)) {
      return (T) results.get(text);
    }
    T result = parser.apply(text);
    results.put(text, result);
    characters += text.length();
    if (characters > CHARACTERS_MAX) {
      byParser.clear();
      characters = 0;
    }
    return result;
  }
}
