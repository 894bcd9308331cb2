package heartbeat4j.protocol.model.policy;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScriptLimitsTest {
  private static final List<Group> GROUPS =
      List.of(Fixture.group(ALICE, "disk", "db"), Fixture.group(ALICE, "a", "b", "c", "d"));

  private static Duration shutdown(int generalMinutes, ResourceTimeout... timeouts) {
    Duration general = Duration.ofMinutes(generalMinutes);
    return new ScriptLimits(general, general, general, 1, general, List.of(timeouts))
        .shutdownTimeIfAboveDefault(GROUPS);
  }

  private static ResourceTimeout timeout(String resource, Verb verb, int minutes) {
    return new ResourceTimeout(Resource.parse(resource), verb, Duration.ofMinutes(minutes));
  }

  @Test
  void limitsUpToTheDefaultDoNotExtendAShutdown() {
    assertEquals(Duration.ZERO, shutdown(5));
    assertEquals(Duration.ZERO, shutdown(2, timeout("db", Verb.STOP, 5)));
  }

  @Test
  void aShutdownMayTakeOneStartAndAllStopsOfTheSlowestGroup() {
    assertEquals(
        Duration.ofMinutes(20 + 40 + 5),
        shutdown(
            5,
            timeout("disk", Verb.START, 20),
            timeout("db", Verb.STOP, 40),
            timeout("a", Verb.STOP, 6)));
    assertEquals(Duration.ofMinutes(10 + 4 * 10), shutdown(10));
  }
}
