package heartbeat4j.protocol.model;

/**
 * A log message for operators.
 *
 * @param line Heartbeat's wording where Heartbeat has the line, since monitoring matches it
 * @param reason the reason, appended to the line; may be empty
 */
public record Notice(Level level, String line, String reason) {
  /** As in Heartbeat's log lines. */
  public enum Level {
    DEBUG("debug"),
    INFO("info"),
    WARN("WARN"),
    ERROR("ERROR"),
    CRIT("CRIT");

    private final String word;

    Level(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }
  }
}
