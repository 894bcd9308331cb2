package heartbeat4j.balancer.nft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Feeds the check with conntrack events for the servers with the marks 1 and 2. */
class PassiveHealthCheckTest {
  private final List<String> dead = new ArrayList<>();
  private final PassiveHealthCheck check =
      new PassiveHealthCheck((mark, reason) -> dead.add(mark + ": " + reason));
  private Moment now = new Moment(0);
  private int id;

  private void advance(int millis) {
    now = now.plus(Duration.ofMillis(millis));
    check.checkTimeouts(now);
  }

  private int openConnection(int mark) {
    check.onConntrackEvent(now, mark, ++id, false, false);
    return id;
  }

  private void refuseConnection(int mark) {
    check.onConntrackEvent(now, mark, openConnection(mark), false, true);
  }

  private void answerConnection(int mark, int delayMillis) {
    int connection = openConnection(mark);
    advance(delayMillis);
    check.onConntrackEvent(now, mark, connection, true, false);
  }

  @Test
  void threeConsecutiveRefusalsMarkTheServerDead() {
    refuseConnection(1);
    refuseConnection(2);
    refuseConnection(1);
    assertEquals(List.of(), dead);

    refuseConnection(1);

    assertEquals(List.of("1: 3 consecutive client connections were refused"), dead);
  }

  @Test
  void oneAnsweredConnectionResetsTheFailureCount() {
    refuseConnection(1);
    refuseConnection(1);
    answerConnection(1, 1);
    refuseConnection(1);
    refuseConnection(1);

    assertEquals(List.of(), dead);
  }

  @Test
  void threeConsecutiveTimeoutsMarkTheServerDead() {
    for (int i = 0; i < 50; i++) {
      answerConnection(1, 1);
    }
    openConnection(1);
    openConnection(1);
    openConnection(1);
    advance(49);
    assertEquals(List.of(), dead);

    advance(1);

    assertEquals(List.of("1: 3 consecutive client connections timed out"), dead);
  }

  @Test
  void timeoutGrowsWithTheRoundTripTime() {
    answerConnection(1, 150);
    openConnection(1);
    openConnection(1);
    openConnection(1);

    advance(700);
    assertEquals(List.of(), dead);

    advance(300);
    assertEquals(1, dead.size());
  }

  @Test
  void eventsOfOldConnectionsDoNotCountAsReplies() {
    answerConnection(1, 1);
    openConnection(1);
    openConnection(1);
    openConnection(1);
    check.onConntrackEvent(now, 1, 1, true, false);
    check.onConntrackEvent(now, 1, 1000, true, true);

    advance(1000);

    assertEquals(1, dead.size());
  }

  @Test
  void closedOldConnectionsDoNotCountAsRefusals() {
    for (int i = 0; i < 9; i++) {
      check.onConntrackEvent(now, 1, 1000 + i, false, true);
      check.onConntrackEvent(now, 1, 2000 + i, true, true);
    }
    assertEquals(List.of(), dead);
  }
}
