package heartbeat4j.protocol.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.Voters;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Compares a log, which has reached the floor, with the position of another node. */
class ServerInspectionTest {
  private static final NodeName ALICE = NodeName.of("alice");
  private static final NodeName BOB = NodeName.of("bob");
  private static final String SYSTEM_ID = "7001";
  private static final LogPosition FLOOR = new LogPosition(1, 5000);
  private static final LogPosition NEXT_TIMELINE = new LogPosition(2, 6000);
  private static final ReplicationRecord RECORD =
      new ReplicationRecord(
          1,
          ALICE,
          "alice:5432",
          Optional.of(BOB),
          ReplicationRecord.Lineage.of(1, SYSTEM_ID, List.of(ALICE, BOB)),
          FLOOR,
          Voters.of(Map.of(ALICE, 1L, BOB, 2L)),
          0);

  @Test
  void primaryThatIsRestoredToBeforeItsPromotionIsOutdated() {
    assertEquals(Optional.of(NEXT_TIMELINE), findMissingPosition(ALICE, NEXT_TIMELINE));
  }

  @Test
  void replicaMayBePromotedAlthoughAnotherIsAheadOnItsTimeline() {
    assertEquals(Optional.empty(), findMissingPosition(ALICE, new LogPosition(1, 6000)));
  }

  @Test
  void synchronousReplicaIsComparedOnlyWithTheFloor() {
    assertEquals(Optional.empty(), findMissingPosition(BOB, NEXT_TIMELINE));
  }

  @Test
  void primaryThatIsRestoredFromABackupOfItsPredecessorIsOutdated() {
    assertEquals(
        Optional.of(NEXT_TIMELINE),
        findMissingPosition(ALICE, Data.PRIMARY, Activity.STOPPED, NEXT_TIMELINE));
  }

  @Test
  void laterTimelineOfAnotherNodeDoesNotStopARunningPrimary() {
    assertEquals(
        Optional.empty(), findMissingPosition(ALICE, Data.PRIMARY, Activity.BUSY, NEXT_TIMELINE));
  }

  private static Optional<LogPosition> findMissingPosition(NodeName self, LogPosition other) {
    return findMissingPosition(self, Data.REPLICA, Activity.READY, other);
  }

  private static Optional<LogPosition> findMissingPosition(
      NodeName self, Data data, Activity activity, LogPosition other) {
    DatabaseState state =
        new DatabaseState(data, activity, SYSTEM_ID, FLOOR, FLOOR, "", "", false, Optional.empty());
    var expected = new ServerInspection.Expectation(Optional.of(RECORD), FLOOR, List.of(other));
    return new ServerInspection(1, Moment.LONG_AGO, expected, state)
        .findMissingPosition(self, RECORD);
  }
}
