package heartbeat4j.protocol.model;

/** Replaces the control characters of untrusted text, so that it stays on one line. */
public final class ControlCharacters {
  private ControlCharacters() {}

  /** Replaces each ASCII or C1 control character, newlines included, by a space. */
  public static String toSpaces(String text) {
    char[] characters = text.toCharArray();
    for (int i = 0; i < characters.length; i++) {
      if (Character.isISOControl(characters[i])) {
        characters[i] = ' ';
      }
    }
    return new String(characters);
  }

  /** Replaces each ASCII control character by a question mark; C1 characters remain. */
  public static String asciiToQuestionMarks(String text) {
    return text.replaceAll("\\p{Cntrl}", "?");
  }
}
