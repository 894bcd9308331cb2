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
import java.util.OptionalLong;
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

  @Test
  void commitsThatThePrimaryCannotFlushAreNotHeldAgainstTheReplica() {
    for (int second = 0; second < 30; second++) {
      observeCommits(second, /* waiting= */ 0, 200 + second, /* logEnd= */ 100, /* flushed= */ 100);
    }

    assertFalse(watch.isLeftBehind());
  }

  @Test
  void replicaThatFallsEverFurtherBehindCommitsThatDoNotWaitIsLeftBehind() {
    for (int second = 0; second < 12; second++) {
      long end = 1000 + 100L * second;
      observeCommits(second, /* waiting= */ 0, end, end, /* flushed= */ 1000 + 5 * second);
    }

    assertTrue(watch.isLeftBehind());
  }

  @Test
  void slowReplicaIsNotLeftBehindByCommitsThatWait() {
    for (int second = 0; second < 30; second++) {
      long end = 1000 + 100L * second;
      observeCommits(second, /* waiting= */ 1, end, end, /* flushed= */ 1000 + 5 * second);
      assertFalse(watch.isLeftBehind());
    }
  }

  @Test
  void slowReplicaMayCatchUpAfterItHasReleasedTheLastCommit() {
    observeCommits(0, /* waiting= */ 1, /* lastCommit= */ 0, /* logEnd= */ 9000, /* flushed= */ 99);
    for (int second = 1; second < 30; second++) {
      observeCommits(second, /* waiting= */ 0, 9000, 9000, /* flushed= */ 100L * second);
      assertFalse(watch.isLeftBehind());
    }
  }

  private void observeCommits(int second, int waiting, long lastCommit, long logEnd, long flushed) {
    var session =
        new DatabaseState.Session(BOB, true, true, flushed, flushed, flushed, OptionalLong.empty());
    watch.record(
        new Moment(0).plus(Duration.ofSeconds(second)),
        new DatabaseState.Primary(
            new Requirement.Replica(BOB),
            waiting,
            0,
            lastCommit,
            List.of(session),
            Optional.empty()),
        logEnd,
        0);
  }

  private void observe(int second, long oldestWaiting, long flushed, long replayed) {
    var session =
        new DatabaseState.Session(
            BOB, true, true, flushed, flushed, replayed, OptionalLong.empty());
    watch.record(
        new Moment(0).plus(Duration.ofSeconds(second)),
        new DatabaseState.Primary(
            new Requirement.Replica(BOB), 1, oldestWaiting, 0, List.of(session), Optional.empty()),
        flushed,
        0);
  }
}
