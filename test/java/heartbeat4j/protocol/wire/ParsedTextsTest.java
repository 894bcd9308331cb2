package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests the cache of parsed field texts. */
class ParsedTextsTest {
  private final ParsedTexts cache = new ParsedTexts();
  private final List<String> parsed = new ArrayList<>();
  private final Function<String, Integer> length = this::recordLength;

  private int recordLength(String text) {
    parsed.add(text);
    return text.length();
  }

  @Test
  void repeatedTextIsParsedOnce() {
    assertEquals(5, cache.parse(length, "alice"));
    assertEquals(3, cache.parse(length, "bob"));
    assertEquals(5, cache.parse(length, "alice"));

    assertEquals(List.of("alice", "bob"), parsed);
  }

  @Test
  void parsersDoNotShareResults() {
    Function<String, Integer> number = Integer::valueOf;

    assertEquals(2, cache.parse(length, "42"));
    assertEquals(42, cache.parse(number, "42"));
  }

  @Test
  void fullCacheIsEmptied() {
    String filler = "x".repeat(ParsedTexts.CHARACTERS_MAX);

    assertEquals(5, cache.parse(length, "alice"));
    assertEquals(filler.length(), cache.parse(length, filler));
    assertEquals(5, cache.parse(length, "alice"));

    assertEquals(List.of("alice", filler, "alice"), parsed);
  }
}
