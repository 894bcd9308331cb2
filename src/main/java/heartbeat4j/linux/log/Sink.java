package heartbeat4j.linux.log;

import java.util.List;
import java.util.Optional;

/** One log destination; its failure never stops the daemon. */
interface Sink extends AutoCloseable {
  /** The name for messages, capitalised to begin a sentence. */
  String name();

  /**
   * Writes the lines, or counts them as lost.
   *
   * @return a line for the other destinations, when this one begins to fail
   */
  Optional<LogLine> write(List<LogLine> lines);

  /** Lines that could not be written so far. */
  long lostLines();

  @Override
  void close();
}
