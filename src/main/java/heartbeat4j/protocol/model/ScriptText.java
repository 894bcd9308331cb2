package heartbeat4j.protocol.model;

import java.util.regex.Pattern;

/**
 * Marks script output and the arguments of ha.cf commands inside messages, so that they can be
 * withheld from users other than root.
 *
 * <p>Output becomes part of reasons, decisions and problem texts. It is therefore enclosed in two
 * Unicode noncharacters where it enters the daemon. Wherever a message leaves the daemon, it must
 * pass through {@link #reveal} or {@link #conceal}.
 */
public final class ScriptText {
  private static final String OPEN = Character.toString(0xFDD0);
  private static final String CLOSE = Character.toString(0xFDD1);
  private static final String OPEN_ARGUMENTS = Character.toString(0xFDD2);
  private static final String PLACEHOLDER = "[output visible to root]";
  private static final String ARGUMENTS_PLACEHOLDER = "[arguments hidden]";

  // The closing mark is optional, because a message may have been truncated.
  private static final Pattern MARKED = Pattern.compile("\\x{FDD0}[^\\x{FDD1}]*+");
  private static final Pattern MARKED_IN_JSON =
      Pattern.compile("\\x{FDD0}(?:[^\\x{FDD1}\"\\\\]|\\\\.)*+");

  private static final Pattern ARGUMENTS = Pattern.compile("\\x{FDD2}[^\\x{FDD1}]*+\\x{FDD1}?");
  private static final Pattern ARGUMENTS_IN_JSON =
      Pattern.compile("\\x{FDD2}(?:[^\\x{FDD1}\"\\\\]|\\\\.)*+");

  /** ECMA-48: control sequences, operating system commands, and other escape sequences. */
  private static final Pattern ESCAPE_SEQUENCE =
      Pattern.compile(
          "(?:\\e\\[|\\x9B)[0-?]*+[ -/]*+[@-~]|\\e\\][^\\a\\e\\n]*+\\a?|\\e[ -/]*+[0-~]");

  private static final Pattern UNPRINTABLE =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}&&[^\\n]]");

  private ScriptText() {}

  /** Removes escape sequences, and replaces control characters except newlines by spaces. */
  public static String stripTerminalControls(String output) {
    String plain = ESCAPE_SEQUENCE.matcher(reveal(output)).replaceAll("");
    return UNPRINTABLE.matcher(plain).replaceAll(" ");
  }

  /** Makes a line of output printable and marks it; a blank line becomes empty. */
  public static String mark(String line) {
    String shown = stripTerminalControls(line).strip();
    return shown.isEmpty() ? "" : OPEN + shown + CLOSE;
  }

  /** Marks everything after the first word of a command line, since it can hold a password. */
  public static String markArguments(String command) {
    String[] parts = reveal(command).strip().split("\\s", 2);
    return parts.length == 1 ? parts[0] : parts[0] + " " + OPEN_ARGUMENTS + parts[1] + CLOSE;
  }

  public static boolean isMarked(String message) {
    return message.contains(OPEN) || message.contains(OPEN_ARGUMENTS);
  }

  /** The message as root sees it. */
  public static String reveal(String message) {
    return message.replace(OPEN, "").replace(OPEN_ARGUMENTS, "").replace(CLOSE, "");
  }

  /** The message as other users see it. */
  public static String conceal(String message) {
    return concealArguments(MARKED.matcher(message).replaceAll(PLACEHOLDER));
  }

  /** The message for a log, which may have more readers than ha.cf. It keeps script output. */
  public static String concealArguments(String message) {
    return reveal(
        message.contains(OPEN_ARGUMENTS)
            ? ARGUMENTS.matcher(message).replaceAll(ARGUMENTS_PLACEHOLDER)
            : message);
  }

  /** Applies {@link #conceal} to each string of a JSON text. */
  public static String concealInJson(String json) {
    String withoutOutput = MARKED_IN_JSON.matcher(json).replaceAll(PLACEHOLDER);
    return reveal(ARGUMENTS_IN_JSON.matcher(withoutOutput).replaceAll(ARGUMENTS_PLACEHOLDER));
  }

  /** Truncates a message and keeps its marks paired. */
  public static String truncate(String message, int charsMax) {
    if (message.length() <= charsMax) {
      return message;
    }
    // Cut between words if possible: a part of an address reads like another address.
    int space = message.lastIndexOf(' ', charsMax - 1);
    String head = message.substring(0, space < charsMax / 2 ? charsMax : space + 1);
    int opened = Math.max(head.lastIndexOf(OPEN), head.lastIndexOf(OPEN_ARGUMENTS));
    return head + "..." + (opened > head.lastIndexOf(CLOSE) ? CLOSE : "");
  }

  /** The last line that is not blank, or the empty string. */
  public static String lastLine(String output) {
    String stripped = output.strip();
    return stripped.substring(stripped.lastIndexOf('\n') + 1).strip();
  }
}
