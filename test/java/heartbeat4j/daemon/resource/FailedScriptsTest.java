package heartbeat4j.daemon.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailedScriptsTest {
  private static final Moment NOW = new Moment(0);

  private final List<String> log = new ArrayList<>();
  private final FailedScripts failures = new FailedScripts(it -> log.add(it.line()));

  private void recordResult(String resource, Verb verb, int code, String... output) {
    failures.recordResult(
        NOW,
        new Action.RunScript(
            new JobId(1),
            new GroupName("g"),
            Resource.parse(resource),
            verb,
            Duration.ofMinutes(1)),
        new ScriptResult(code, false, "", "", "", List.of(output)));
  }

  @Test
  void outputIsKeptUntilTheSameActionSucceeds() {
    recordResult("web", Verb.START, 1, "cause");
    recordResult("web", Verb.STOP, 0);
    recordResult("web", Verb.STATUS, 3, "no pid file");
    assertEquals(
        List.of("g\tstart of web failed 0 s ago with this output:", "g\t  cause"),
        failures.describeFailures(NOW));

    recordResult("web", Verb.START, 0);
    assertEquals(List.of(), failures.describeFailures(NOW));
  }

  @Test
  void outputOfRepeatedFailuresIsLoggedOnce() {
    for (int i = 0; i < 3; i++) {
      recordResult("web", Verb.STOP, 1, "busy");
      recordResult("web", Verb.STATUS, 4, "attempt " + i);
    }

    assertEquals(
        List.of("Output from stop of web: busy", "Output from status of web: attempt 0"), log);
  }

  @Test
  void oldestFailureIsEvictedAtTheLimit() {
    for (int i = 0; i <= FailedScripts.FAILURES_MAX; i++) {
      recordResult("web::" + i, Verb.START, 1, "cause " + i);
    }

    assertEquals("g\t  cause 1", failures.describeFailures(NOW).get(1));
  }
}
