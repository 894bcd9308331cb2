package heartbeat4j.daemon;

import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.protocol.assessment.HostProblems;
import heartbeat4j.protocol.model.status.HostProblem;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.step.Event;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Passes this host's most severe problem to the core, which reports it to the peers. */
final class HostProblemRelay {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final DaemonContext context;
  private final DaemonComponents components;
  private Event.HostExamined relayed = Event.HostExamined.HEALTHY;

  HostProblemRelay(DaemonContext context, DaemonComponents components) {
    this.context = context;
    this.components = components;
  }

  void schedule() {
    context
        .eventLoop()
        .schedule(
            INTERVAL,
            engine -> {
              relayWorstProblem(engine);
              schedule();
            });
  }

  /** On the loop's thread. */
  void relayWorstProblem(Engine engine) {
    // Each node reports its pending fencing operations itself.
    List<StatusProblem> problems =
        HostProblems.of(
            context.configuration().self().text(),
            components.helperStatusRows(List.of(), engine),
            components.director().summary(),
            components.vipManager().statusRows(engine),
            components.health().notifyStatuses());
    Optional<HostProblem> worst =
        problems.stream().max(Comparator.comparing(StatusProblem::severity)).map(HostProblem::of);
    var result =
        new Event.HostExamined(
            worst, components.auxiliaryServices().takeoverCheck().groupsAtRisk());
    if (!result.equals(relayed)) {
      relayed = result;
      engine.onHostExamined(context.now(), result);
    }
  }
}
