package heartbeat4j.daemon.control.clientapi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FifoParserTest {
  private final FifoParser parser = new FifoParser();
  private final List<FifoParser.Parsed> results = new ArrayList<>();

  private void feedLines(String... lines) {
    for (String line : lines) {
      parser.parseLine(line, results::add);
    }
  }

  private static FifoParser.Parsed taken(String... namesAndValues) {
    List<Message.Text> fields = new ArrayList<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      fields.add(new Message.Text(namesAndValues[i], namesAndValues[i + 1]));
    }
    return new FifoParser.Parsed.Taken(fields);
  }

  private String onlyReason() {
    assertEquals(1, results.size(), results.toString());
    return ((FifoParser.Parsed.Discarded) results.getFirst()).reason();
  }

  @Test
  void onlyLinesBetweenTheMarkersFormAMessage() {
    feedLines(
        "noise", "", "a=b", ">>>", "t=ask_resources", "rsc_hold=all", "info=me", "<<<", "x=y");

    assertEquals(List.of(taken("t", "ask_resources", "rsc_hold", "all", "info", "me")), results);
  }

  @Test
  void valuesMayBeEmptyOrHoldEqualsSigns() {
    feedLines(">>>", "t=x", "a=", "b=1=2", "\tc=tab", "<<<");

    assertEquals(List.of(taken("t", "x", "a", "", "b", "1=2", "\tc", "tab")), results);
  }

  @Test
  void repeatedNamesAreKeptInOrder() {
    feedLines(">>>", "t=x", "a=1", "a=2", "<<<");

    assertEquals(List.of(taken("t", "x", "a", "1", "a", "2")), results);
  }

  @Test
  void lineWithoutEqualsSignDiscardsTheMessageOnly() {
    feedLines(">>>", "t=x", "broken", "a=1", "<<<", ">>>", "t=y", "<<<");

    assertEquals(2, results.size());
    assertEquals(taken("t", "y"), results.get(1));
    assertTrue(results.getFirst().toString().contains("NV failure"), results.toString());
  }

  @Test
  void emptyLineDiscardsTheMessage() {
    feedLines(">>>", "t=x", "", "<<<");

    assertTrue(onlyReason().startsWith("NV failure"));
  }

  @Test
  void messageWithoutTypeIsDiscarded() {
    feedLines(">>>", "type=x", "<<<");

    assertEquals("invalid message: it has no type (t=...)", onlyReason());
  }

  @Test
  void markersWithCarriageReturnsAreIgnored() {
    feedLines(">>>\r", "t=x\r", "<<<\r");

    assertEquals(List.of(), results);
  }

  @Test
  void unterminatedMessageIsAcceptedWhenAnotherFollows() {
    feedLines(">>>", "t=x", ">>>", "t=y", "<<<");
    assertEquals(List.of(taken("t", "x"), taken("t", "y")), results);

    assertTrue(parser.isInMessage());
    assertTrue(parser.flush().isEmpty());
    feedLines("stray=line", "<<<", ">>>", "t=z", "<<<");
    assertEquals(taken("t", "z"), results.getLast());
    assertEquals(3, results.size());
  }

  /** All orders in which the three writes of each of two scripts can arrive. */
  @Test
  void interleavedWritesOfTwoScriptsYieldBothMessages() {
    int orders = 0;
    for (int order = 0; order < 1 << 6; order++) {
      if (Integer.bitCount(order) == 3) {
        orders++;
        results.clear();
        feedInterleaved(order);
        assertEquals(2, results.size(), () -> results.toString());
        assertTrue(results.contains(taken("t", "x", "info", "me")), results.toString());
        assertTrue(results.contains(taken("t", "y", "info", "you")), results.toString());
        assertFalse(parser.isInMessage());
      }
    }
    assertEquals(20, orders);
  }

  private void feedInterleaved(int order) {
    List<List<String>> one = List.of(List.of(">>>"), List.of("t=x", "info=me"), List.of("<<<"));
    List<List<String>> two = List.of(List.of(">>>"), List.of("t=y", "info=you"), List.of("<<<"));
    for (int i = 0, ofTwo = 0; i < 6; i++) {
      boolean second = (order >> i & 1) == 1;
      List<String> write = second ? two.get(ofTwo) : one.get(i - ofTwo);
      ofTwo += second ? 1 : 0;
      feedLines(write.toArray(String[]::new));
    }
  }

  @Test
  void flushReturnsTheUnfinishedMessage() {
    feedLines(">>>", "t=x");

    assertTrue(parser.isInMessage());
    assertEquals(taken("t", "x"), parser.flush().orElseThrow());
    assertTrue(parser.flush().isEmpty());
  }

  @Test
  void messageOfTooManyFieldsIsDiscarded() {
    feedLines(">>>", "t=x");
    for (int i = 0; i < FifoParser.FIELDS_MAX; i++) {
      feedLines("f" + i + "=v");
    }

    assertEquals("more than 256 fields", onlyReason());
  }

  @Test
  void messageOfTooManyCharactersIsDiscarded() {
    feedLines(">>>", "t=x");
    for (int i = 0; i < 10; i++) {
      feedLines("a=" + "v".repeat(FifoParser.CHARACTERS_MAX / 10));
    }

    assertEquals("more than 65536 characters", onlyReason());
  }
}
