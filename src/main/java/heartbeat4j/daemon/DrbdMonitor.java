package heartbeat4j.daemon;

import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.daemon.storage.DrbdStates;
import heartbeat4j.daemon.storage.DrbdTools;
import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.resource.DrbdState;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.StatusDocument.Helper;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.step.Event;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Passes the state of DRBD to the core and the status, and outdates disks. Its thread starts when
 * haresources first has a {@code drbddisk}.
 */
final class DrbdMonitor {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final DaemonContext context;
  private final DrbdTools tools = new DrbdTools(Path.of("/proc/drbd"), Duration.ofSeconds(10));
  private final Set<String> toOutdate = new ConcurrentSkipListSet<>();
  private volatile Map<String, Set<GroupName>> names = Map.of();
  private volatile List<Helper> rows = List.of();
  private boolean started;

  DrbdMonitor(DaemonContext context) {
    this.context = context;
  }

  /** At the start, and after each reload. */
  void onConfigurationChanged() {
    names = DrbdStates.findNames(context.configuration().policy());
    if (!started && !names.isEmpty() && context.options().manageResources()) {
      started = true;
      Threads.start("drbd", Threads.restarting(this::run));
    }
  }

  /** Waits for the next sample, because DRBD may have reconnected since the last. */
  void outdate(String resource) {
    toOutdate.add(resource);
  }

  private void run() {
    try {
      List<DrbdState> reported = List.of();
      while (true) {
        List<DrbdState> states = sample();
        // The core must know that a disconnection lasts.
        if (!states.equals(reported) || states.stream().anyMatch(DrbdState::mayMissWrites)) {
          reported = states;
          var event = new Event.DrbdSampled(states);
          context.eventLoop().post(engine -> engine.onDrbdSampled(context.now(), event));
        }
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private List<DrbdState> sample() throws InterruptedException {
    try {
      List<DrbdState> states = DrbdStates.parse(names.isEmpty() ? "" : tools.listStates(), names);
      rows = states.stream().map(DrbdMonitor::toRow).toList();
      for (DrbdState state : states) {
        if (toOutdate.remove(state.name()) && state.mayMissWrites()) {
          runOutdate(state.name());
        }
      }
      return states;
    } catch (IOException e) {
      toOutdate.clear();
      String reason = e.getMessage();
      rows = List.of(Helper.failed(Code.DRBD_UNKNOWN, "DRBD", HelperStatus.INCONCLUSIVE, reason));
      return List.of();
    }
  }

  private void runOutdate(String resource) throws InterruptedException {
    try {
      tools.run("drbdadm", "outdate", resource);
    } catch (IOException e) {
      Log.write(new Notice(Notice.Level.ERROR, e.getMessage(), ""), "failures of drbdadm");
    }
  }

  private static Helper toRow(DrbdState state) {
    String name = "DRBD resource " + state.name();
    return state.isRedundant()
        ? Helper.healthy(name, HelperStatus.READY, state.describe())
        : Helper.failed(Code.DRBD_DEGRADED, name, HelperStatus.AT_RISK, state.describe());
  }

  List<Helper> statusRows() {
    return rows;
  }
}
