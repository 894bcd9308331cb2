package heartbeat4j.live.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.bench.ReconnectingClients.Report;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The figures that the benchmark derives from its clients' reports. */
class ClientOutagesTest {
  private static final Duration LIMIT = Duration.ofSeconds(1);
  private static final Report BUSY = new Report(true, 100_000, 420_000, 430_000);

  @Test
  void outageCountsFromTheOldOwnersLastAnswerToAnyClient() {
    Report waiting = new Report(false, 1, 450_000, 470_000);

    assertEquals("300 | 370 | 370 | 0 | 330 | 330 | 0 | 50 | 0", cells(waiting, BUSY));
  }

  @Test
  void clientWithoutAnAnswerAtTheLimitHangs() {
    Report never = new Report(false, 1, 0, 0);
    Report late = new Report(false, 1, 450_000, 1_100_001);

    assertEquals("300 | - | - | 2 | 330 | 330 | 0 | - | 1", cells(never, late, BUSY));
  }

  private static String cells(Report... reports) {
    return ClientOutages.cells(List.of(ClientOutages.of(List.of(reports), 400_000, LIMIT)));
  }
}
