package heartbeat4j.protocol.heartbeat3;

import static heartbeat4j.protocol.model.Fixture.BOB;
import static heartbeat4j.protocol.model.Fixture.OUR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.OUR_UUID;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.after;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.membership.Jitter;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.message.Acknowledgement;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.step.Outbox;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LegacyPeerStateTest {
  private final Transmitter transmitter =
      new Transmitter(
          new CurrentPolicy(Fixture.policy(Failback.ON)), OUR_UUID, OUR_GENERATION, new Outbox());
  private final LegacyPeerState bob =
      new LegacyPeerState(new Peer(BOB, START, seconds(5), new Jitter(1)));

  private void receiveClaim(long sequence, Holdings holdings, boolean stable) {
    receiveClaim(sequence, new Body.Claim(holdings, stable, OUR_GENERATION, 1));
  }

  private void receiveClaimForPreviousGeneration(long sequence, Holdings holdings) {
    Generation former = new Generation(OUR_GENERATION.number() - 1);
    receiveClaim(sequence, new Body.Claim(holdings, true, former, 1));
  }

  private void receiveClaim(long sequence, Body.Claim claim) {
    Body heartbeat = new Body.Status(Peer.ACTIVE, OptionalLong.empty(), true, Optional.of(claim));
    bob.onClaim(
        START,
        sequence,
        claim,
        Acknowledgement.in(heartbeat, Fixture.ALICE, OUR_GENERATION),
        transmitter);
  }

  private void receiveReport(long sequence, Holdings holdings, boolean full, String info) {
    Optional<Boolean> stable = full ? Optional.of(info.isEmpty()) : Optional.empty();
    bob.onResourceReport(
        sequence, new Body.ResourceReport(holdings, full, stable, info, Optional.empty()));
  }

  @Test
  void claimCountsOnlyForTheGenerationItAcknowledges() {
    receiveClaimForPreviousGeneration(1, Holdings.LOCAL);
    assertFalse(bob.hasValidReport());
    receiveClaim(2, Holdings.LOCAL, true);
    assertTrue(bob.hasValidReport());
    assertEquals(Holdings.LOCAL, bob.holdings());
  }

  /** The peer may have declared us dead before it became active, and may be taking over now. */
  @Test
  void holdingsOfAStartingHeartbeat3PeerAreUnknown() {
    bob.markHeartbeat3();
    bob.onStarting(7);
    assertFalse(bob.hasValidReport());
    assertTrue(bob.hasSentReportOrQuery());
  }

  /** A heartbeat4j peer that is starting may not have probed its resources yet. */
  @Test
  void holdingsOfAStartingHeartbeat4jPeerAreUnknown() {
    bob.onStarting(7);
    assertFalse(bob.hasValidReport());
  }

  @Test
  void peerThatSwitchesToHeartbeat3IsNoLongerExpectedToSendClaims() {
    receiveClaim(5, Holdings.LOCAL, true);
    bob.reset();
    bob.markHeartbeat3();
    assertFalse(bob.sendsClaims());
  }

  @Test
  void outOfOrderClaimIsIgnored() {
    receiveClaim(5, Holdings.LOCAL, true);
    receiveClaim(4, Holdings.ALL, false);
    assertEquals(Holdings.LOCAL, bob.holdings());
    assertTrue(bob.isReadyForHandover());
  }

  @Test
  void peerAcknowledgesUsWhileTheEchoedHeartbeatIsRecent() {
    transmitter.sendHeartbeat(START, Fixture.status("active"));
    receiveClaim(1, Holdings.NONE, true);
    assertTrue(bob.hasAcknowledgedRecently(after(seconds(4)), seconds(5)));
    assertFalse(bob.hasAcknowledgedRecently(after(seconds(5)), seconds(5)));
  }

  @Test
  void claimOfAPeerThatDoesNotAcknowledgeUsCountsAfterATimeout() {
    receiveClaimForPreviousGeneration(1, Holdings.ALL);
    assertEquals(Holdings.NONE, bob.setsTakenOverOneWayLink(after(seconds(2)), seconds(3)));
    assertEquals(Holdings.ALL, bob.setsTakenOverOneWayLink(after(seconds(3)), seconds(3)));
    receiveClaim(2, Holdings.ALL, true);
    assertEquals(Holdings.NONE, bob.setsTakenOverOneWayLink(after(seconds(9)), seconds(3)));
  }

  @Test
  void handoverStepSentToAPreviousGenerationIsIgnored() {
    receiveClaim(7, Holdings.LOCAL, true);
    assertFalse(bob.acceptsHandoverStep(6));
    assertTrue(bob.acceptsHandoverStep(8));
  }

  @Test
  void outOfOrderHandoverStepIsIgnored() {
    receiveClaim(7, Holdings.LOCAL, true);
    assertTrue(bob.acceptsHandoverStep(20));
    bob.recordHandoverStep(20);
    assertFalse(bob.acceptsHandoverStep(9));
  }

  @Test
  void requestStaysValidWhenALaterUnstableClaimArrivesFirst() {
    receiveClaim(7, Holdings.LOCAL, true);
    receiveClaim(9, Holdings.LOCAL, false);
    assertTrue(bob.wasReadyAt(8), "the request of that flux");
    assertFalse(bob.wasReadyAt(10));
  }

  @Test
  void requestOlderThanAStableClaimIsObsolete() {
    receiveClaim(9, Holdings.LOCAL, true);
    assertFalse(bob.wasReadyAt(8));
  }

  @Test
  void lateClaimOfAPeerThatHasLeftIsIgnored() {
    receiveClaim(1, Holdings.ALL, true);
    bob.markLeftCluster();
    receiveClaim(2, Holdings.ALL, true);
    assertEquals(Holdings.NONE, bob.holdings());
    assertTrue(bob.isDeadOrShutDown());
  }

  @Test
  void shutdownReportOfHeartbeat3DoesNotClearItsHoldings() {
    receiveReport(1, Holdings.ALL, true, "");
    receiveReport(2, Holdings.NONE, true, "shutdown");
    assertEquals(Holdings.ALL, bob.holdings());
    assertFalse(bob.isStable());
  }

  @Test
  void partialHeartbeat3ReportAddsHoldingsAndNoneClearsThem() {
    receiveReport(1, Holdings.LOCAL, true, "");
    receiveReport(2, Holdings.FOREIGN, false, "mach_down");
    assertEquals(Holdings.ALL, bob.holdings());
    assertTrue(bob.isStable(), "it did not say otherwise");
    receiveReport(3, Holdings.NONE, false, "");
    assertEquals(Holdings.NONE, bob.holdings());
  }

  @Test
  void heartbeat3PeerIsAssumedToReceiveOurHeartbeats() {
    receiveReport(1, Holdings.LOCAL, true, "");
    assertTrue(bob.hasAcknowledgedRecently(after(seconds(900)), seconds(5)));
    assertTrue(bob.acceptsHandoverStep(1));
  }

  @Test
  void peerRestartDiscardsItsEarlierClaims() {
    receiveClaim(7, Holdings.ALL, true);
    bob.reset();
    assertFalse(bob.hasValidReport());
    assertEquals(Holdings.NONE, bob.holdings());
    receiveClaim(1, Holdings.LOCAL, true);
    assertTrue(bob.isReadyForHandover());
  }
}
