package heartbeat4j.balancer.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With {@code checktype = N}, a connect check never puts a failed server back in service. */
class AlternatingCheckTest {
  private static final String FILE =
      """
      virtual = 192.0.2.100:80
          real = 198.51.100.7:80 masq
          checktype = 2
      """;

  /** A result is + or -; a check is F for full or c for connect. */
  @ParameterizedTest
  @CsvSource({"+++++++, FccFccF", "---++++, FFFFccF", "+--++++, FcFFccF", "+++-+++, FccFFcc"})
  void fullCheckComesFirstAndAfterEveryFailure(String results, String expected) {
    CheckSchedule schedule = new CheckSchedule();
    Moment now = new Moment(0);
    schedule.configure(now, ServerHealthTrackerTest.file(FILE));
    StringBuilder checks = new StringBuilder();

    for (int i = 0; i < results.length(); i++) {
      now = now.plus(Duration.ofHours(1));
      ServerCheck due = schedule.takeDueChecks(now).getFirst();
      checks.append(schedule.nextCheckToRun(due) instanceof ServerCheck.Connect ? 'c' : 'F');
      schedule.onCheckFinished(due, new CheckResult(results.charAt(i) == '+', "", Duration.ZERO));
    }

    assertEquals(expected, checks.toString());
  }
}
