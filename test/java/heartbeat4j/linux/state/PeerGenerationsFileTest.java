package heartbeat4j.linux.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerGenerationsFileTest {
  private static final Map<NodeName, Generation> BOB =
      Map.of(NodeName.of("bob"), new Generation(7));

  @TempDir private Path directory;
  private final List<String> errors = new ArrayList<>();

  @Test
  void generationsSurviveReopeningTheFile() {
    open(directory).storeAsync(new TreeMap<>(BOB));

    assertEquals(BOB, open(directory).lastStored());
    assertEquals(List.of(), errors);
  }

  @Test
  void damagedLinesAreSkipped() throws IOException {
    Files.writeString(directory.resolve("peer_generations"), "alice -1\n\nbob 7\ncarol");

    assertEquals(BOB, open(directory).lastStored());
  }

  @Test
  void aFailedWriteIsReportedAndTheValueStaysInMemory() throws IOException {
    PeerGenerationsFile file = open(Files.createFile(directory.resolve("no-directory")));

    file.storeAsync(new TreeMap<>(BOB));

    assertEquals(BOB, file.lastStored());
    assertEquals(1, errors.size());
  }

  private PeerGenerationsFile open(Path state) {
    return new PeerGenerationsFile(state, Runnable::run, errors::add);
  }
}
