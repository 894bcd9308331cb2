package heartbeat4j.linux.database.slots;

/** What a change of the primary has done to these slots or readers, for the history. */
public record SlotEvent(Kind kind, String names) {
  /** The consequence. */
  public enum Kind {
    LOST,
    /** The readers have received log that the new primary lacks. */
    READER_AHEAD
  }
}
