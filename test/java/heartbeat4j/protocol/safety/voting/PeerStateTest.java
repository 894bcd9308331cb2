package heartbeat4j.protocol.safety.voting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.safety.voting.PeerState.Acknowledging;
import heartbeat4j.protocol.safety.voting.PeerState.Off;
import heartbeat4j.protocol.safety.voting.PeerState.OneWay;
import heartbeat4j.protocol.safety.voting.PeerState.ShutDown;
import heartbeat4j.protocol.safety.voting.PeerState.Unverified;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerStateTest {
  private static final Generation GENERATION = new Generation(7);
  private static final PeerState OFF = new Off(GENERATION, OffEvidence.FENCED, false);

  @Test
  void reportWithoutAnAcknowledgementCountsOnlyOnceItIsVerified() {
    assertEquals(new Unverified(), new Unverified().afterReport(false, false));
    assertEquals(new OneWay(), new Unverified().afterReport(false, true));
    assertEquals(new Acknowledging(), new Unverified().afterReport(true, false));
  }

  @Test
  void reportStaysCurrentWhenTheAcknowledgementsEnd() {
    assertEquals(new OneWay(), new Acknowledging().afterReport(false, false));
  }

  @Test
  void shutdownOutlastsAConfirmationInEitherOrder() {
    PeerState shutDownFirst = new ShutDown().afterConfirmedOff(GENERATION, OffEvidence.FENCED);

    assertEquals(shutDownFirst, OFF.afterShutdownNotice());
    assertEquals(new ShutDown(), shutDownFirst.withoutConfirmation());
    assertEquals(new Unverified(), OFF.withoutConfirmation());
  }

  @Test
  void reportOfAnEndedGenerationIsRejected() {
    for (PeerState ended : List.of(new ShutDown(), OFF)) {
      assertThrows(IllegalStateException.class, () -> ended.afterReport(true, true));
      assertThrows(IllegalStateException.class, () -> ended.afterIndirectReport(true));
    }
  }
}
