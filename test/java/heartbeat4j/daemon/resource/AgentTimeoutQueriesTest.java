package heartbeat4j.daemon.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import heartbeat4j.config.model.OcfAgent;
import heartbeat4j.protocol.model.resource.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AgentTimeoutQueriesTest {
  private static final OcfAgent AGENT = new OcfAgent(Optional.empty(), "mysql");
  private static final Optional<Map<String, Duration>> ADVERTISED =
      Optional.of(Map.of("stop", Duration.ofMinutes(2)));
  private static final Duration NEVER = Duration.ofDays(1);

  private final BlockingQueue<Runnable> eventLoop = new LinkedBlockingQueue<>();
  private final List<String> events = new ArrayList<>();
  private volatile CompletableFuture<Optional<Map<String, Duration>>> answer =
      new CompletableFuture<>();
  private long nanos;

  @Test
  void onlyTheCallsBeforeTheFirstAnswerWait() throws InterruptedException {
    AgentTimeoutQueries queries = queries(NEVER);
    call(queries, Verb.STATUS);
    call(queries, Verb.START);
    assertEquals(List.of(), events);

    answerWith(ADVERTISED);
    nanos += AgentTimeoutQueries.REFRESH_INTERVAL.toNanos();
    call(queries, Verb.STOP);
    answerWith(ADVERTISED);

    assertEquals(List.of("[stop]", "status", "start", "stop", "[stop]"), events);
  }

  @Test
  void aQueryThatHangsDelaysCallsOnceAndItsLateAnswerCounts() throws InterruptedException {
    AgentTimeoutQueries queries = queries(Duration.ofMillis(1));
    call(queries, Verb.STATUS);

    runNextEvent();
    nanos += AgentTimeoutQueries.REFRESH_INTERVAL.toNanos();
    call(queries, Verb.STOP);
    answerWith(ADVERTISED);

    assertEquals(List.of("status", "stop", "[stop]"), events);
  }

  @Test
  void aLaterStopWaitsForAnotherQueryIfTheFirstHasFailed() throws InterruptedException {
    AgentTimeoutQueries queries = queries(NEVER);
    call(queries, Verb.START);
    answerWith(Optional.of(Map.of()));

    nanos += AgentTimeoutQueries.REFRESH_INTERVAL.toNanos();
    call(queries, Verb.STOP);
    answerWith(ADVERTISED);

    assertEquals(List.of("[]", "start", "[stop]", "stop"), events);
  }

  @Test
  void anAgentThatIsInstalledLaterIsQueriedBeforeItsFirstCall() throws InterruptedException {
    AgentTimeoutQueries queries = queries(NEVER);
    call(queries, Verb.STATUS);
    answerWith(Optional.empty());

    call(queries, Verb.START);
    answerWith(ADVERTISED);

    assertEquals(List.of("status", "[stop]", "start"), events);
  }

  private AgentTimeoutQueries queries(Duration waitMax) {
    return new AgentTimeoutQueries(
        _ -> answer.join(),
        (_, timeouts) -> events.add(timeouts.keySet().toString()),
        eventLoop::add,
        () -> nanos,
        waitMax);
  }

  private void call(AgentTimeoutQueries queries, Verb verb) {
    queries.whenQueried(AGENT, verb, () -> events.add(verb.word()));
  }

  private void answerWith(Optional<Map<String, Duration>> timeouts) throws InterruptedException {
    answer.complete(timeouts);
    runNextEvent();
    answer = new CompletableFuture<>();
  }

  private void runNextEvent() throws InterruptedException {
    Runnable event = eventLoop.poll(1, TimeUnit.MINUTES);
    assertNotNull(event);
    event.run();
  }
}
