package heartbeat4j.live.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The checker of the black-box test accepts handovers and nothing else. */
class WriteLogTest {
  private static WriteLog read(String... records) {
    WriteLog log = new WriteLog();
    for (String record : records) {
      log.append(record + " 0.5\n");
    }
    return log;
  }

  @Test
  void aFailoverAFailbackAndARestartInPlaceAreValid() {
    WriteLog log = read("alice a 0", "alice a 1", "bob a 0", "alice b 0", "alice c 0");

    assertEquals(List.of(), log.violations());
    assertEquals(2, log.handovers());
  }

  @Test
  void oneForeignRecordWithinASessionIsAViolation() {
    assertEquals(
        List.of("record 3 \"alice a 1 0.5\" continues a session after another host has written"),
        read("alice a 0", "bob b 0", "alice a 1", "alice a 2").violations());
  }

  @Test
  void aNewSessionOfTheSameHostDoesNotHideTheOldOne() {
    assertEquals(1, read("alice a 0", "bob b 0", "alice c 0", "alice a 1").violations().size());
  }

  @Test
  void lostRepeatedAndMalformedRecordsAreViolations() {
    assertEquals(1, read("alice a 1").violations().size());
    assertEquals(1, read("alice a 0", "alice a 2").violations().size());
    assertEquals(1, read("alice a 0", "alice a 0").violations().size());
    assertEquals(1, read("alice a bob b 0").violations().size());
  }

  @Test
  void aRecordCountsOnceItIsComplete() {
    WriteLog log = new WriteLog();

    log.append("alice a 0 0.5\nali");
    assertEquals(1, log.records());
    log.append("ce a 1 0.6\n");

    assertEquals(2, log.records());
    assertEquals(List.of(), log.violations());
  }
}
