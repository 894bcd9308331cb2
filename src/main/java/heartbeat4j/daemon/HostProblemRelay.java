package heartbeat4j.daemon;

import static java.util.concurrent.TimeUnit.SECONDS;

import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.assessment.HostProblems;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.HostProblem;
import heartbeat4j.protocol.model.status.StatusDocument.Helper;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.step.Event;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/** Passes this host's most severe problem, for the peers, and its held disks to the core. */
final class HostProblemRelay {
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final long SEARCH_SECONDS = 2;

  private final DaemonContext context;
  private final DaemonComponents components;
  private final ScheduledExecutorService searcher =
      Threads.scheduler(Threads.factory("disk holders"));
  private Event.HostExamined relayed = Event.HostExamined.HEALTHY;
  private volatile Map<GroupName, Helper> heldDisks = Map.of();

  HostProblemRelay(DaemonContext context, DaemonComponents components) {
    this.context = context;
    this.components = components;
  }

  void start() {
    schedule();
    var _ = searcher.scheduleWithFixedDelay(this::searchHolders, 0, SEARCH_SECONDS, SECONDS);
  }

  /** Lets a command see a holder that has just appeared. A search that hangs refuses nothing. */
  void awaitSearch() {
    var search = CompletableFuture.runAsync(this::searchHolders, searcher);
    search.completeOnTimeout(null, SEARCH_SECONDS, SECONDS).exceptionally(_ -> null).join();
  }

  private void searchHolders() {
    Path scripts = context.options().paths().configuration().resolve("resource.d");
    Map<GroupName, Helper> found =
        components.storageGuard().findLastingHolds(context.configuration().policy(), scripts);
    if (!found.equals(heldDisks)) {
      heldDisks = found;
      context.eventLoop().post(this::relayWorstProblem);
    }
  }

  List<Helper> statusRows() {
    return heldDisks.values().stream().distinct().toList();
  }

  private void schedule() {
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
            worst,
            components.auxiliaryServices().takeoverCheck().groupsAtRisk(),
            heldDisks.keySet());
    if (!result.equals(relayed)) {
      relayed = result;
      engine.onHostExamined(context.now(), result);
    }
  }
}
