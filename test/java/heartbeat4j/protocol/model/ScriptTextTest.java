package heartbeat4j.protocol.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ScriptTextTest {
  private static final String HIDDEN = "[output visible to root]";

  @Test
  void escapeSequencesAndControlCharactersAreRemoved() {
    String output =
        "\033[2J\033]0;title\007\033(Bred\2330m\rtext" + Character.toString(0x202E) + "\0\nnext";

    assertEquals("red text  \nnext", ScriptText.stripTerminalControls(output));
  }

  @Test
  void nestedMarkersCannotExposeConcealedOutput() {
    String message = "failed: " + ScriptText.mark(ScriptText.mark("a") + " \"b\"") + "; retry";

    assertEquals("failed: a \"b\"; retry", ScriptText.reveal(message));
    assertEquals("failed: " + HIDDEN + "; retry", ScriptText.conceal(message));
  }

  @Test
  void truncationKeepsAddressesWholeAndOutputMarked() {
    String message =
        ScriptText.truncate(ScriptText.mark("there is no route to 192.0.2.100"), 31) + "!";

    assertEquals("there is no route to ...!", ScriptText.reveal(message));
    assertEquals(HIDDEN + "!", ScriptText.conceal(message));
  }

  @Test
  void unterminatedOutputIsConcealedToTheEndOfItsJsonString() {
    String cut = ScriptText.mark("a \\\"secret").substring(0, 8);
    String json = "{\"a\":\"X\",\"b\":1}";

    assertEquals(json.replace("X", HIDDEN), ScriptText.concealInJson(json.replace("X", cut)));
  }

  @Test
  void argumentsAreRevealedOnlyToRootAndNeverLogged() {
    String message = ScriptText.markArguments("/bin/curl\t-u a:b") + ": " + ScriptText.mark("no");

    assertEquals("/bin/curl -u a:b: no", ScriptText.reveal(message));
    assertEquals("/bin/curl [arguments hidden]: " + HIDDEN, ScriptText.conceal(message));
    assertEquals("/bin/curl [arguments hidden]: no", ScriptText.concealArguments(message));
    assertEquals("/bin/true", ScriptText.markArguments("/bin/true"));
  }

  @Test
  void quotedArgumentsAreConcealedInJson() {
    String command = ScriptText.markArguments("/bin/sh -c \\\"login secret\\\"");

    assertEquals(
        "{\"a\":\"/bin/sh [arguments hidden]\"}",
        ScriptText.concealInJson("{\"a\":\"" + command + "\"}"));
  }
}
