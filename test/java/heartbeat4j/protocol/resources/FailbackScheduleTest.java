package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.after;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.policy.HealthRules;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FailbackScheduleTest {
  private static final HealthRules AT_NIGHT =
      new HealthRules(List.of(), List.of(), seconds(0), Optional.of("02:00 and 04:00"));
  private static final HealthRules AFTER_A_MINUTE =
      new HealthRules(List.of(), List.of(), seconds(60), Optional.empty());

  @Test
  void failbackIsImmediateWithoutADelay() {
    FailbackSchedule schedule = new FailbackSchedule(HealthRules.NONE);

    assertEquals(Optional.empty(), schedule.deferralReason(START, ALICE, START));
  }

  @Test
  void nodeMustBeHealthyForTheWholeDelay() {
    FailbackSchedule schedule = new FailbackSchedule(AFTER_A_MINUTE);

    assertEquals(
        Optional.of("failback is delayed for another 18 s, until alice has been healthy for 1 min"),
        schedule.deferralReason(after(seconds(42)), ALICE, START));
    assertEquals(after(seconds(60)), schedule.wakeAt(after(seconds(42)), START));
    assertEquals(Optional.empty(), schedule.deferralReason(after(seconds(60)), ALICE, START));
  }

  @Test
  void failbackWindowIsClosedUntilReportedOpen() {
    FailbackSchedule schedule = new FailbackSchedule(AT_NIGHT);
    assertEquals(
        Optional.of("failback is allowed only between 02:00 and 04:00"),
        schedule.deferralReason(START, ALICE, START));

    schedule.setWindowOpen(true);

    assertEquals(Optional.empty(), schedule.deferralReason(START, ALICE, START));
  }
}
