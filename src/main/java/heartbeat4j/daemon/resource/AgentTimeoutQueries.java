package heartbeat4j.daemon.resource;

import heartbeat4j.config.model.OcfAgent;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.resource.Verb;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Reads the timeouts that OCF agents advertise, on threads of their own. Calls wait for an agent's
 * first query; later queries run in the background. Used on the event loop's thread.
 */
final class AgentTimeoutQueries {
  /** A call after this long repeats the query, because an update may have changed the agent. */
  static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);

  /** After this long, calls proceed without an answer. */
  static final Duration WAIT_MAX = Duration.ofSeconds(10);

  /** The state of the queries of one agent. */
  private static final class Queries {
    private final Deque<Runnable> waiting = new ArrayDeque<>();

    /** Set when the query that calls wait for has ended or has taken too long. */
    private boolean settled;

    /** Set for good when the agent has advertised a timeout. */
    private boolean answered;

    /** Set while a thread runs, so that a stalled disk blocks only one for each agent. */
    private boolean running;

    private long beganNanos;
  }

  private final Function<OcfAgent, Optional<Map<String, Duration>>> query;
  private final BiConsumer<OcfAgent, Map<String, Duration>> answers;
  private final Executor eventLoop;
  private final LongSupplier nanoTime;
  private final Duration waitMax;
  private final Map<OcfAgent, Queries> byAgent = new HashMap<>();

  /**
   * Creates an instance that has queried nothing.
   *
   * @param query may block; its result is absent if the agent is not installed, and an empty map if
   *     it has no valid metadata
   * @param answers called on the event loop, before the waiting calls proceed
   */
  AgentTimeoutQueries(
      Function<OcfAgent, Optional<Map<String, Duration>>> query,
      BiConsumer<OcfAgent, Map<String, Duration>> answers,
      Executor eventLoop,
      LongSupplier nanoTime,
      Duration waitMax) {
    this.query = query;
    this.answers = answers;
    this.eventLoop = eventLoop;
    this.nanoTime = nanoTime;
    this.waitMax = waitMax;
  }

  /** Runs the call on the event loop, immediately unless it has to wait for a query. */
  void whenQueried(OcfAgent agent, Verb verb, Runnable call) {
    boolean first = !byAgent.containsKey(agent);
    Queries queries = byAgent.computeIfAbsent(agent, _ -> new Queries());
    boolean stale = nanoTime.getAsLong() - queries.beganNanos >= REFRESH_INTERVAL.toNanos();
    if (first || (stale && !queries.running)) {
      // With too little time, an agent kills its service. That is worth another wait.
      queries.settled &= queries.answered || verb != Verb.STOP;
      begin(agent, queries);
    }
    if (queries.settled) {
      call.run();
    } else {
      queries.waiting.add(call);
    }
  }

  private void begin(OcfAgent agent, Queries queries) {
    queries.beganNanos = nanoTime.getAsLong();
    queries.running = Threads.tryStart("meta-data", () -> runQuery(agent, queries)).isPresent();
    if (!queries.running) {
      settle(queries);
    } else if (!queries.settled) {
      Threads.runAfter(waitMax, () -> eventLoop.execute(() -> settle(queries)));
    }
  }

  private void runQuery(OcfAgent agent, Queries queries) {
    Optional<Map<String, Duration>> timeouts = query.apply(agent);
    eventLoop.execute(() -> {
      queries.running = false;
      queries.answered |= !timeouts.orElse(Map.of()).isEmpty();
      timeouts.ifPresent(it -> answers.accept(agent, it));
      if (timeouts.isEmpty()) {
        // The first call after its installation waits again.
        byAgent.remove(agent);
      }
      settle(queries);
    });
  }

  private static void settle(Queries queries) {
    queries.settled = true;
    while (!queries.waiting.isEmpty()) {
      queries.waiting.removeFirst().run();
    }
  }
}
