package heartbeat4j.protocol.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ControlCharactersTest {
  private static final String TEXT = "a\nb\177c\205d";

  @Test
  void spacesReplaceAsciiAndC1Controls() {
    assertEquals("a b c d", ControlCharacters.toSpaces(TEXT));
  }

  @Test
  void questionMarksReplaceOnlyAsciiControls() {
    assertEquals("a?b?c\205d", ControlCharacters.asciiToQuestionMarks(TEXT));
  }
}
