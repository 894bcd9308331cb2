package heartbeat4j.linux.state;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.protocol.model.Generation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Stores the generation number (hb_generation), which increases with every start of the daemon.
 * Peers reject a smaller one as a replay, so it must never decrease, even after a power failure.
 */
public final class GenerationFile {
  private static final int DIGITS_MAX = 15;

  private final Path file;

  public GenerationFile(Path file) {
    this.file = file;
  }

  /** The new generation, or the reason why the daemon must not start. */
  public sealed interface Next {
    /**
     * The generation is on disk and may be sent.
     *
     * @param notice a log message about how it was determined
     */
    record Stored(Generation generation, Optional<String> notice) implements Next {}

    /**
     * The daemon must not send anything, because its next start would reuse the generation.
     *
     * @param reason cause and remedy
     */
    record Failed(String reason) implements Next {}
  }

  /**
   * Allocates the next generation and writes it to disk.
   *
   * @param unixSeconds the wall clock, which is the initial value if none is stored
   */
  public Next allocateNext(long unixSeconds) {
    return allocateNext(unixSeconds, Generation.UNKNOWN);
  }

  /** Allocates the next generation, above one that peers have seen. */
  public Next allocateNext(long unixSeconds, Generation floor) {
    long minimum = Math.max(floor.number() + 1, minimumAfterLostWrite());
    if (Files.notExists(file)) {
      return store(Math.max(unixSeconds + 1, minimum), Optional.empty());
    }
    OptionalLong stored = read(file);
    if (stored.isPresent()) {
      return store(Math.max(stored.getAsLong() + 1, minimum), Optional.empty());
    }
    // Heartbeat restarts at 1, but peers would then reject every packet as a replay.
    long restart = Math.max(unixSeconds + 1, minimum);
    return store(
        restart,
        Optional.of(
            file
                + " contains no valid generation; using "
                + restart
                + ", based on the clock. If peers report a replay attack, the clock"
                + " is behind: correct it and restart heartbeat"));
  }

  private Next store(long number, Optional<String> notice) {
    if (Long.toString(number).length() > DIGITS_MAX) {
      return new Next.Failed(file + ": generation " + number + " is out of range; remove the file");
    }
    try {
      byte[] line = String.format("%15d%n", number).getBytes(StandardCharsets.US_ASCII);
      DurableFile.replace(file, line);
      return new Next.Stored(new Generation(number), notice);
    } catch (IOException e) {
      return new Next.Failed(DurableFile.describeFailure(file, e));
    }
  }

  // A crash before the rename leaves the new number in the temporary file. It was never sent, but
  // skipping it costs nothing, and it is all that is left if the file itself was damaged.
  private long minimumAfterLostWrite() {
    OptionalLong lost = read(DurableFile.temporaryPath(file));
    return lost.isPresent() ? lost.getAsLong() + 1 : 1;
  }

  private static OptionalLong read(Path file) {
    try {
      String text = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
      boolean number =
          !text.isEmpty()
              && text.length() <= DIGITS_MAX
              && text.chars().allMatch(c -> c >= '0' && c <= '9');
      return number ? OptionalLong.of(Long.parseLong(text)) : OptionalLong.empty();
    } catch (IOException e) {
      return OptionalLong.empty();
    }
  }
}
