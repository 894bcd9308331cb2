package heartbeat4j.tools.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.tools.remote.HaCommands;
import heartbeat4j.tools.remote.NodeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

/** The clock is moved by hand, and the restart takes 40 s. */
class RestartMaintenanceTest {
  private static final long RESTART_MILLIS = 40_000;

  private final List<Long> accepted = new ArrayList<>();
  private final RestartMaintenance maintenance =
      new RestartMaintenance(this::run, "db", () -> Duration.ofMillis(this.millis).toNanos());
  private long millis;
  private LongPredicate refusesAt = _ -> false;

  @Test
  void failedRenewalIsRepeatedSoonEnoughToKeepTheMaintenance() {
    refusesAt = it -> it > 0 && it < 19_000;
    maintenance.begin();

    maintenance.keepUntilEndOf(this::awaitEnd);

    assertEquals(List.of(0L, 19_000L, 24_000L, 29_000L, 34_000L, 39_000L), accepted);
  }

  @Test
  void lapseFailsWithItsCauseOnceTheRestartHasEnded() {
    refusesAt = it -> it > 0 && it < 21_000;
    maintenance.begin();

    NodeException failure =
        assertThrows(NodeException.class, () -> maintenance.keepUntilEndOf(this::awaitEnd));

    assertTrue(failure.getMessage().contains("lapsed during the restart (the daemon is busy)"));
    assertEquals(RESTART_MILLIS, millis);
    assertEquals(List.of(0L), accepted);
  }

  @Test
  void refusedBeginningFailsWithItsCause() {
    refusesAt = _ -> true;

    assertEquals(
        "cannot begin the maintenance: the daemon is busy",
        assertThrows(NodeException.class, maintenance::begin).getMessage());
  }

  @Test
  void failedEndIsRepeatedUntilItSucceedsOrTheMaintenanceHasExpired() {
    maintenance.begin();
    refusesAt = it -> it < 3_000;
    maintenance.end(() -> millis += 1_000);
    assertEquals(List.of(0L, 3_000L), accepted);

    refusesAt = _ -> true;
    maintenance.end(() -> millis += 1_000);
    assertEquals(20_000, millis);
  }

  private boolean awaitEnd(Duration timeout) {
    millis = Math.min(RESTART_MILLIS, millis + timeout.toMillis());
    return millis == RESTART_MILLIS;
  }

  private HaCommands.Output run(List<String> arguments) {
    assertEquals("db", arguments.getLast());
    if (refusesAt.test(millis)) {
      return new HaCommands.Output(1, "the daemon is busy\n");
    }
    accepted.add(millis);
    return new HaCommands.Output(0, "");
  }
}
