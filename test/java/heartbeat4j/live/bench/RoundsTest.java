package heartbeat4j.live.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RoundsTest {
  @TempDir Path directory;

  @Test
  void onlyRoundsOverTwiceTheMedianOfTheirProductKeepTheirLogs() throws IOException {
    Rounds rounds = new Rounds(directory);
    for (int millis : List.of(601, 300, 600, 290, 280)) {
      rounds.add(Product.HEARTBEAT4J, Duration.ofMillis(millis), Map.of("log", "" + millis));
    }
    rounds.add(Product.HEARTBEAT, Duration.ofSeconds(9), Map.of("log", ""));

    List<Path> kept = rounds.keepSlowRounds();

    assertEquals(List.of("heartbeat4j-round-1"), List.of(directory.toFile().list()));
    assertEquals("601", Files.readString(kept.getFirst().resolve("log")));
  }

  @Test
  void roundThatTimedOutKeepsItsLogsEvenIfAllDid() throws IOException {
    Rounds rounds = new Rounds(directory);
    rounds.add(Product.KEEPALIVED, SpeedTable.NEVER, Map.of("log", ""));

    assertEquals(List.of(directory.resolve("keepalived-round-1")), rounds.keepSlowRounds());
  }
}
