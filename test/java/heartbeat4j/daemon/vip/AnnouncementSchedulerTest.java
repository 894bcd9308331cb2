package heartbeat4j.daemon.vip;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.VipStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class AnnouncementSchedulerTest {
  /** No host has this address, so an attempt to announce it fails without sending anything. */
  private static final AddressResource ABSENT =
      AddressResource.of(Resource.parse("203.0.113.77/32/absent0")).orElseThrow();

  private final AtomicBoolean heartbeatIsRecent = new AtomicBoolean();
  private final Semaphore roundsBegun = new Semaphore(0);

  @Test
  @Timeout(60)
  void postponedAnnouncementFollowsTheNextHeartbeatWithoutDelay() throws InterruptedException {
    try (AnnouncementScheduler scheduler = schedulerWithStoppedClock()) {
      scheduler.startAnnouncing(List.of(ABSENT));
      awaitRound(scheduler);
      assertFalse(hasTried(scheduler));

      heartbeatIsRecent.set(true);
      scheduler.onHeartbeatSent();
      awaitRound(scheduler);

      assertTrue(hasTried(scheduler));
    }
  }

  private AnnouncementScheduler schedulerWithStoppedClock() {
    return new AnnouncementScheduler(
        new AnnouncementScheduler.Inputs(
            () -> new Moment(0),
            () -> {
              roundsBegun.release();
              return heartbeatIsRecent.get();
            },
            Optional::empty,
            List::of,
            _ -> false,
            _ -> {},
            (_, _) -> {}),
        Thread.ofPlatform().daemon().factory());
  }

  private void awaitRound(AnnouncementScheduler scheduler) throws InterruptedException {
    roundsBegun.acquire();
    CountDownLatch ended = new CountDownLatch(1);
    scheduler.stopAnnouncing(List.of(), ended::countDown);
    ended.await();
  }

  private static boolean hasTried(AnnouncementScheduler scheduler) {
    return scheduler.statusOf(ABSENT).orElseThrow().state() == VipStatus.NOT_ANNOUNCED;
  }
}
