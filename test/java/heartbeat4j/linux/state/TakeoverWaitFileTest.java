package heartbeat4j.linux.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.step.TakeoverWaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TakeoverWaitFileTest {
  private static final Duration LONGEST = Duration.ofSeconds(45);
  private static final TakeoverWaits UNIFORM = new TakeoverWaits(LONGEST, new TreeMap<>());
  private static final TakeoverWaits SHORTER_FOR_BOB =
      new TakeoverWaits(LONGEST, new TreeMap<>(Map.of(NodeName.of("bob"), Duration.ofSeconds(8))));

  @TempDir Path directory;

  private TakeoverWaitFile open() {
    return new TakeoverWaitFile(directory);
  }

  @Test
  void missingFilesYieldNoWait() {
    assertEquals(TakeoverWaits.NONE, open().read());
  }

  @Test
  void shorterWaitIsKeptUntilThePeerRequestsTheLongest() {
    open().write(SHORTER_FOR_BOB);
    assertEquals(SHORTER_FOR_BOB, open().read());

    open().write(UNIFORM);
    assertEquals(UNIFORM, open().read());
  }

  @Test
  void longestWaitKeepsTheReleasedFormat() throws IOException {
    Files.writeString(directory.resolve("takeover_wait"), "45000\n");
    assertEquals(UNIFORM, open().read());

    open().write(SHORTER_FOR_BOB);
    assertEquals("45000\n", Files.readString(directory.resolve("takeover_wait")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"bob 8000 30000\n", "bob 80", "bob soon 45000\n", "\n"})
  void outdatedOrDamagedLineLeavesTheLongestWaitInForce(String text) throws IOException {
    open().write(SHORTER_FOR_BOB);
    Files.writeString(directory.resolve("peer_waits"), text);

    assertEquals(UNIFORM, open().read());
  }
}
