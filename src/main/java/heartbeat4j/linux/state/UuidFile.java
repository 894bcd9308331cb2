package heartbeat4j.linux.state;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.protocol.model.NodeUuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;

/** Stores the UUID of this host (hb_uuid, 16 raw bytes), and creates one if there is none. */
public final class UuidFile {
  private final Path file;

  public UuidFile(Path file) {
    this.file = file;
  }

  /** The node's UUID, or the reason why there is none. */
  public sealed interface Identity {
    /**
     * The UUID is stored on disk.
     *
     * @param notice a log message about how it was determined
     */
    record Known(NodeUuid uuid, Optional<String> notice) implements Identity {}

    /**
     * The file can be neither read nor created.
     *
     * @param reason cause and remedy
     */
    record Failed(String reason) implements Identity {}
  }

  /** Reads the file; creates a new UUID if it is missing, too short or all zero. */
  public Identity readOrCreate() {
    if (Files.notExists(file)) {
      return generateAndStore("created " + file);
    }
    try {
      byte[] bytes = Files.readAllBytes(file);
      // Longer files are accepted: Heartbeat reads the first 16 bytes and stops.
      if (bytes.length >= NodeUuid.BYTES) {
        NodeUuid uuid = NodeUuid.of(Arrays.copyOf(bytes, NodeUuid.BYTES));
        if (uuid.isKnown()) {
          return new Identity.Known(uuid, Optional.empty());
        }
      }
      return generateAndStore(file + " contained no valid uuid; generated a new one");
    } catch (IOException e) {
      // Do not replace the file: its content may be valid.
      return new Identity.Failed("cannot read " + file + ": " + e + "; check its owner and mode");
    }
  }

  private Identity generateAndStore(String notice) {
    UUID random = UUID.randomUUID();
    byte[] bytes =
        ByteBuffer.allocate(NodeUuid.BYTES)
            .putLong(random.getMostSignificantBits())
            .putLong(random.getLeastSignificantBits())
            .array();
    try {
      DurableFile.replace(file, bytes);
      return new Identity.Known(NodeUuid.of(bytes), Optional.of(notice));
    } catch (IOException e) {
      return new Identity.Failed(DurableFile.describeFailure(file, e));
    }
  }

  /** Implements {@code uuidfrom nodename}, which derives the UUID from the name without a file. */
  public static NodeUuid fromNodeName(String name) {
    return NameUuid.of(name);
  }
}
