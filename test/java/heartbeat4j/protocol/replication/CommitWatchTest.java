package heartbeat4j.protocol.replication;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.Requirement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CommitWatchTest {
  private static final NodeName BOB = NodeName.of("bob");
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final CommitWatch watch = new CommitWatch();

  @Test
  void commitThatWaitsForTheReplayBlocksAlthoughLaterOnesAreFlushed() {
    for (int second = 0; second < 5; second++) {
      observe(second, /* oldestWaiting= */ 700, /* flushed= */ 100 + second, /* replayed= */ 50);
    }

    assertTrue(watch.isBlocking(TIMEOUT));
  }

  @Test
  void replayThatIsHeldUpDoesNotMatterWhileTheCommitsPass() {
    for (int second = 0; second < 5; second++) {
      observe(
          second,
          /* oldestWaiting= */ 700 + second,
          /* flushed= */ 100 + second,
          /* replayed= */ 50);
    }

    assertFalse(watch.isBlocking(TIMEOUT));
  }

  @Test
  void replayThatAdvancesIsProgress() {
    for (int second = 0; second < 5; second++) {
      observe(second, /* oldestWaiting= */ 700, /* flushed= */ 100, /* replayed= */ 50 + second);
    }

    assertFalse(watch.isBlocking(TIMEOUT));
  }

  private void observe(int second, long oldestWaiting, long flushed, long replayed) {
    var session = new DatabaseState.Session(BOB, true, true, flushed, flushed, replayed);
    watch.record(
        new Moment(0).plus(Duration.ofSeconds(second)),
        new DatabaseState.Primary(
            new Requirement.Replica(BOB), 1, oldestWaiting, List.of(session), Optional.empty()),
        flushed);
  }
}
