package heartbeat4j.daemon.vip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.NeighbourCheck;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.VipStatus;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the status that is reported for an announced address. */
class AnnouncementStateTest {
  private static final Moment NOW = new Moment(Duration.ofMinutes(5).toNanos());
  private static final Optional<Duration> NEVER = Optional.empty();

  private final AnnouncementState address =
      new AnnouncementState(AddressResource.of(Resource.parse("198.51.100.7")).orElseThrow());

  private static Moment after(long millis) {
    return NOW.plus(Duration.ofMillis(millis));
  }

  private static Map<InetAddress, NeighbourCheck.Answer> gateway(NeighbourCheck.Answer answer)
      throws UnknownHostException {
    byte[] gateway = {(byte) 198, 51, 100, (byte) 254};
    return Map.of(InetAddress.getByAddress(gateway), answer);
  }

  private void announceAndCheck(NeighbourCheck.Answer answer) throws UnknownHostException {
    address.recordAnnouncement(NOW, "eth0");
    Moment checkStart = address.tryBeginNeighbourCheck().orElseThrow();
    address.recordNeighbourAnswers(checkStart, after(4), gateway(answer));
  }

  private String statusReason() {
    return address.currentStatus().reason();
  }

  @Test
  void theFirstConfirmationIsReportedWithItsTime() throws Exception {
    announceAndCheck(new NeighbourCheck.Answer.Confirmed(Duration.ofNanos(1)));
    address.recordAnnouncement(after(100), "eth0");
    Moment checkStart = address.tryBeginNeighbourCheck().orElseThrow();
    address.recordNeighbourAnswers(
        checkStart, after(120), gateway(new NeighbourCheck.Answer.Confirmed(Duration.ZERO)));

    assertEquals("announced 2x, confirmed by 198.51.100.254 after 4 ms", statusReason());
    assertFalse(address.currentStatus().attention());
  }

  @Test
  void misdirectedOrSilentGatewayNeedsAttention() throws Exception {
    announceAndCheck(new NeighbourCheck.Answer.Misdirected());
    assertEquals(
        "announced 1x, not confirmed: 198.51.100.254 sends to another host", statusReason());
    assertTrue(address.currentStatus().attention());

    announceAndCheck(new NeighbourCheck.Answer.Silent());
    assertEquals("announced 2x, not confirmed: 198.51.100.254 does not answer", statusReason());
    assertTrue(address.currentStatus().attention());
  }

  @Test
  void duplicateAddressIsAConflictAndReportedOnce() {
    assertTrue(address.recordDuplicate("another host on eth0 uses it"));
    assertFalse(address.recordDuplicate("another host on eth0 uses it"));

    assertEquals(VipStatus.CONFLICT, address.currentStatus().state());
    assertTrue(address.currentStatus().attention());
    address.recordAnnouncement(NOW, "eth0");
    assertEquals(VipStatus.ANNOUNCED, address.currentStatus().state());
    assertTrue(address.recordDuplicate("another host on eth0 uses it"), "it is news again");
  }

  @Test
  void onlyOneCheckRunsAtATime() {
    address.recordAnnouncement(NOW, "eth0");

    assertEquals(Optional.of(NOW), address.tryBeginNeighbourCheck());
    assertEquals(Optional.empty(), address.tryBeginNeighbourCheck());
  }

  @Test
  void resultFromBeforeARestartIsIgnored() throws Exception {
    address.recordAnnouncement(NOW, "eth0");
    Moment checkStart = address.tryBeginNeighbourCheck().orElseThrow();
    address.restartInitialRounds();
    address.recordAnnouncement(after(200), "eth0");

    address.recordNeighbourAnswers(
        checkStart, after(100), gateway(new NeighbourCheck.Answer.Confirmed(Duration.ZERO)));

    assertEquals(VipStatus.ANNOUNCED, address.currentStatus().state());
    assertEquals(Optional.of(after(200)), address.tryBeginNeighbourCheck());
  }

  @Test
  void announcementsEndAfterSevenRoundsUnlessARefreshIsConfigured() {
    for (int i = 0; i < 7; i++) {
      assertTrue(address.nextDelay(NEVER).isPresent(), "round " + i);
      address.recordAnnouncement(NOW, "eth0");
    }

    assertEquals(NEVER, address.nextDelay(NEVER));
    Optional<Duration> minute = Optional.of(Duration.ofSeconds(60));
    assertEquals(minute, address.nextDelay(minute));
    address.restartInitialRounds();
    assertEquals(Optional.of(Duration.ZERO), address.nextDelay(NEVER));
  }

  @Test
  void conflictingHostIsReportedOnce() {
    address.recordAnnouncement(NOW, "eth0");

    assertTrue(address.recordConflict("02:00:5e:00:53:01"));
    assertFalse(address.recordConflict("02:00:5e:00:53:01"));
    assertEquals("02:00:5e:00:53:01 also answers for it", statusReason());
    assertFalse(address.recordConflict(""));
    assertEquals(VipStatus.ANNOUNCED, address.currentStatus().state());
  }

  @Test
  void announcementThatCannotBeSentIsRepeatedUntilItWorks() {
    for (int i = 0; i < 20; i++) {
      address.recordSendFailure("Too many open files");
    }

    assertEquals(VipStatus.NOT_ANNOUNCED, address.currentStatus().state());
    assertEquals(Optional.of(Duration.ofSeconds(1)), address.nextDelay(NEVER));
  }
}
