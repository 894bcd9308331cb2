package heartbeat4j.protocol.replication.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.replication.wire.ReplicationCodec;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BallotTest {
  private static final long NOW = 1_790_000_000;
  private static final Ballot SETUP = new Ballot(NOW * 1000, 7);

  @Test
  void ballotsOfASetupAreInTheFirstEpoch() {
    assertEquals(0, SETUP.epoch());
  }

  @Test
  void clockOrdersTheEpochsOfMembersThatKnowNothingOfEachOther() {
    Ballot first = SETUP.inLaterEpoch(NOW);
    Ballot muchUsed = new Ballot(first.round() + 1_000_000_000, 9);

    assertEquals(first.epoch(), muchUsed.epoch());
    assertTrue(SETUP.inLaterEpoch(NOW + 1).isHigherThan(muchUsed));
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 0, NOW, Long.MAX_VALUE})
  void epochRisesAndCanBeStoredWhateverTheClockShows(long wallSeconds) {
    Ballot first = SETUP.inLaterEpoch(wallSeconds);
    Ballot second = first.inLaterEpoch(wallSeconds);
    var copy = new StoredCopy(1, second, Ballot.NONE, Optional.empty());

    assertTrue(first.epoch() > 0 && first.isHigherThan(SETUP));
    assertTrue(second.epoch() > first.epoch() && second.isHigherThan(first));
    assertEquals(Optional.of(copy), ReplicationCodec.decodeCopy(ReplicationCodec.encodeCopy(copy)));
  }
}
