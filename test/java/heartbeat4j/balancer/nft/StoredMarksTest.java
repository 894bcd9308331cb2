package heartbeat4j.balancer.nft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.StoredData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The marks that tie the connections of clients to their real servers across an upgrade. */
class StoredMarksTest {
  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 6, 7})
  void serversKeepTheirMarks(int format, @TempDir Path directory) throws IOException {
    Path file = StoredData.copy(format, "balancer", directory).resolve("director.marks");
    Path rewritten = directory.resolve("rewritten");

    ServerMarks.read(file).write(rewritten);

    assertEquals(
        Set.of(
            "1 198.51.100.100:80 tcp",
            "-> 1212687793 198.51.100.21 80",
            "-> 1212687792 198.51.100.22 80",
            "-> 1212687807 198.51.100.23 80"),
        Set.copyOf(Files.readAllLines(rewritten)));
  }
}
