package heartbeat4j.protocol.safety.voting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import org.junit.jupiter.api.Test;

/** Tests that the table of transitions rejects what it does not list. */
class TransitionTest {
  @Test
  void candidateThatWinsBecomesTheOwner() {
    assertEquals(Stance.OWNING, Transition.WIN.apply(Stance.ASKING));
  }

  @Test
  void nodeThatHasRequestedNoVotesCannotWin() {
    IllegalStateException refusal =
        assertThrows(IllegalStateException.class, () -> Transition.WIN.apply(Stance.IDLE));

    assertEquals("transition WIN leaves [ASKING], not IDLE", refusal.getMessage());
  }
}
