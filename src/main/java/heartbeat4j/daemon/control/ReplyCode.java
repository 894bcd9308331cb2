package heartbeat4j.daemon.control;

import java.util.Optional;

/**
 * The outcome of a control request, encoded at the start of the response's first line. Clients and
 * daemons of different releases rely on these texts, so they must never be reworded.
 */
enum ReplyCode {
  OK("ok"),
  REFUSED("refused: "),
  /** A special case of {@link #ERROR}, which is how a client of an earlier release reads it. */
  UNKNOWN_COMMAND("error: "),
  ERROR("error: ");

  /** The start of the reason that distinguishes {@link #UNKNOWN_COMMAND} from other errors. */
  static final String UNKNOWN_COMMAND_MARKER = "unknown command";

  /** The second line of a temporary refusal. */
  static final String TEMPORARY = "temporary";

  private final String prefix;

  ReplyCode(String prefix) {
    this.prefix = prefix;
  }

  /** Empty if the line does not begin a response. */
  static Optional<ReplyCode> parse(String firstLine) {
    for (ReplyCode code : values()) {
      if (code.matches(firstLine)) {
        return Optional.of(code);
      }
    }
    return Optional.empty();
  }

  private boolean matches(String firstLine) {
    return switch (this) {
      case OK -> firstLine.equals(prefix);
      case UNKNOWN_COMMAND -> firstLine.startsWith(prefix + UNKNOWN_COMMAND_MARKER);
      case REFUSED, ERROR -> firstLine.startsWith(prefix);
    };
  }

  /** The part of the first line that precedes the reason. */
  String prefix() {
    return prefix;
  }
}
