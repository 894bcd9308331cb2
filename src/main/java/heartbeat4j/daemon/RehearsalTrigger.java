package heartbeat4j.daemon;

import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.engine.EngineConfig;
import heartbeat4j.daemon.engine.TakeoverRehearsal;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.threads.Threads;

/**
 * Starts a {@link TakeoverRehearsal} once, when this node first comes to rest without a group. An
 * owner must not risk a stall from the additional garbage collections.
 */
final class RehearsalTrigger {
  private final DaemonContext context;
  private boolean wasSteady;
  private boolean started;

  RehearsalTrigger(DaemonContext context) {
    this.context = context;
  }

  /** On the loop's thread, in each iteration. */
  void startIfDue(Engine engine) {
    boolean cameToRest = engine.isSteady() && !wasSteady;
    wasSteady = engine.isSteady();
    EngineConfig config = engine.config();
    if (cameToRest
        && !started
        && TakeoverRehearsal.isWorthwhile(config.policy())
        && engine.groupPlacements().stream()
            .noneMatch(it -> it.owners().contains(config.policy().self()))) {
      started =
          Threads.tryStart(
              context
                  .prioritizedThreads("rehearsal")
                  .newThread(() -> TakeoverRehearsal.run(config)));
    }
  }
}
