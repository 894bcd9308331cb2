package heartbeat4j.daemon.control.clientapi;

import heartbeat4j.protocol.model.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the messages that scripts write: {@code name=value} lines between {@code >>>} and {@code
 * <<<}. Text outside the markers is skipped, as in Heartbeat.
 *
 * <p>Heartbeat's shell function writes the start marker, the lines and the end marker separately,
 * so concurrent scripts can interleave; Heartbeat then loses both messages. Each script's lines
 * still arrive in one write and begin with the type, which is enough to separate the messages.
 */
final class FifoParser {
  /** A message of more lines or characters is discarded, up to the next {@code >>>}. */
  static final int FIELDS_MAX = 256;

  static final int CHARACTERS_MAX = 64 * 1024;

  /** The result of parsing the text between two markers. */
  sealed interface Parsed {
    record Taken(List<Message.Text> fields) implements Parsed {
      public Taken {
        fields = List.copyOf(fields);
      }
    }

    record Discarded(String reason) implements Parsed {}
  }

  private final List<Message.Text> fields = new ArrayList<>();
  private int characters;
  private int openMessages;
  private boolean hasType;
  private boolean messageEmitted;

  /** Takes a line without its newline. */
  void parseLine(String line, Consumer<Parsed> result) {
    if (line.equals(">>>")) {
      openMessages++;
    } else if (openMessages > 0) {
      parseMessageLine(line, result);
    }
  }

  private void parseMessageLine(String line, Consumer<Parsed> result) {
    if (line.equals("<<<")) {
      onEndMarker(result);
      return;
    }
    int equals = line.indexOf('=');
    if (equals < 1) {
      discard("NV failure: \"" + excerpt(line) + "\" is not name=value", result);
      return;
    }
    String name = line.substring(0, equals);
    if (name.equals("t") && hasType && openMessages > 1) {
      // Another script's message begins, so the fields so far are complete.
      result.accept(completeMessage());
    }
    characters += line.length();
    if (fields.size() == FIELDS_MAX) {
      discard("more than " + FIELDS_MAX + " fields", result);
    } else if (characters > CHARACTERS_MAX) {
      discard("more than " + CHARACTERS_MAX + " characters", result);
    } else {
      hasType |= name.equals("t");
      fields.add(new Message.Text(name, line.substring(equals + 1)));
    }
  }

  /** Handles an end marker. Whichever script wrote it, the fields so far are complete. */
  private void onEndMarker(Consumer<Parsed> result) {
    if (!fields.isEmpty() || (openMessages == 1 && !messageEmitted)) {
      result.accept(completeMessage());
    }
    openMessages--;
    messageEmitted &= openMessages > 0;
  }

  /** Whether a message has started but not ended. */
  boolean isInMessage() {
    return openMessages > 0;
  }

  /** Ends an unterminated message after a timeout. */
  Optional<Parsed> flush() {
    Optional<Parsed> last =
        openMessages == 0 || (fields.isEmpty() && messageEmitted)
            ? Optional.empty()
            : Optional.of(completeMessage());
    reset();
    return last;
  }

  private Parsed completeMessage() {
    Parsed parsed =
        hasType
            ? new Parsed.Taken(fields)
            : new Parsed.Discarded("invalid message: it has no type (t=...)");
    clearFields();
    messageEmitted = true;
    return parsed;
  }

  void discard(String reason, Consumer<Parsed> result) {
    reset();
    result.accept(new Parsed.Discarded(reason));
  }

  private void reset() {
    clearFields();
    openMessages = 0;
    messageEmitted = false;
  }

  private void clearFields() {
    characters = 0;
    hasType = false;
    fields.clear();
  }

  private static String excerpt(String line) {
    return line.length() <= 60 ? line : line.substring(0, 60) + "...";
  }
}
