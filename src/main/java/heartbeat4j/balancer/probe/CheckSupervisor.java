package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.runtime.DirectorLog;
import heartbeat4j.balancer.runtime.SerialWorker;
import heartbeat4j.protocol.model.Durations;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs network health checks in a child process, so that nothing a real server sends can harm the
 * daemon. A process that dies or hangs is restarted and its checks are repeated, not failed.
 *
 * <p>Checks that were running during two failures move to a second process, where fewer run
 * together after each further failure. A check that exhausts the memory on its own fails, and stays
 * there until it ends normally.
 */
public final class CheckSupervisor implements AutoCloseable {
  /** Time is counted in ticks, so that a stall of the daemon is not blamed on the process. */
  private static final Duration TICK = Duration.ofSeconds(1);

  /** A process that sends nothing for this long is killed. */
  private static final int SILENT_TICKS_MAX = 10;

  private static final int START_TICKS_MAX = 60;

  /** The first restart is immediate; then the delay doubles up to this. */
  private static final int DELAY_TICKS_MAX = 8;

  /** The failure count is reset when a process has run this long. */
  private static final int STABLE_TICKS = 60;

  /** After this many consecutive failures, only every tenth is logged. */
  private static final int LOGGED_FAILURES = 10;

  /** The concurrency limit, indexed by the process failures that a check was involved in. */
  private static final List<Integer> CONCURRENCY_MAX =
      List.of(ProbeRunner.THREADS_MAX, ProbeRunner.THREADS_MAX, 64, 8, 1);

  private static final int ISOLATED = 2;
  private static final int ALONE = CONCURRENCY_MAX.size() - 1;

  private record Job(long id, ServerCheck check, Consumer<CheckResult> callback, int failures) {}

  private final Supplier<List<String>> command;
  private final DirectorLog log;
  private final Duration tick;

  /** Owns all state. */
  private final SerialWorker worker = new SerialWorker("check-supervisor");

  private final Lane shared = new Lane("health check process");
  private final Lane isolated = new Lane("health check process for suspect servers");
  private final Set<ServerCheck> outOfMemoryChecks = new HashSet<>();
  private long lastId = CheckProtocol.ALIVE;
  private boolean closed;

  public CheckSupervisor(DirectorLog log) {
    this(CheckProcess::launchCommand, log, TICK);
  }

  CheckSupervisor(Supplier<List<String>> command, DirectorLog log, Duration tick) {
    this.command = command;
    this.log = log;
    this.tick = tick;
  }

  /**
   * Returns at once. The first check starts the process.
   *
   * @param callback receives one result, on another thread; none while no process can run
   */
  public void submitCheck(ServerCheck check, Consumer<CheckResult> callback) {
    worker.execute(() -> {
      if (lastId == CheckProtocol.ALIVE) {
        worker.scheduleRepeating(tick, () -> List.of(shared, isolated).forEach(Lane::tick));
      }
      enqueue(new Job(++lastId, check, callback, outOfMemoryChecks.contains(check) ? ALONE : 0));
      dispatchWaitingChecks();
    });
  }

  private void enqueue(Job job) {
    (job.failures() < ISOLATED ? shared : isolated).waiting.add(job);
  }

  private void dispatchWaitingChecks() {
    shared.dispatchWaitingChecks();
    isolated.dispatchWaitingChecks();
  }

  /** Why no checks run; may be called on any thread. */
  public Optional<String> processFailure() {
    return shared.problem;
  }

  @Override
  public void close() {
    worker.execute(() -> {
      closed = true;
      shared.stopProcess();
      isolated.stopProcess();
    });
    worker.shutDown(Duration.ofSeconds(1));
  }

  /** One process, and the checks that run in it or wait for it. */
  private final class Lane implements CheckProcess.Listener {
    private final String name;

    /** At most one job for each check in the schedule. */
    private final Queue<Job> waiting =
        new PriorityQueue<>(Comparator.comparingInt(Job::failures).thenComparingLong(Job::id));

    private final Map<Long, Job> running = new HashMap<>();
    private Optional<CheckProcess> process = Optional.empty();
    private volatile Optional<String> problem = Optional.empty();
    private int concurrencyMax;
    private boolean stopping;
    private int failures;
    private int delayTicks;
    private int silentTicks;
    private int ageTicks;

    Lane(String name) {
      this.name = name;
    }

    void dispatchWaitingChecks() {
      if (closed || stopping || delayTicks > 0 || waiting.isEmpty()) {
        return;
      }
      if (process.isEmpty()) {
        startProcess();
      }
      if (running.isEmpty()) {
        concurrencyMax = ProbeRunner.THREADS_MAX;
      }
      while (process.isPresent() && !waiting.isEmpty()) {
        int limit = Math.min(concurrencyMax, CONCURRENCY_MAX.get(waiting.element().failures()));
        if (running.size() >= limit) {
          return;
        }
        concurrencyMax = limit;
        Job job = waiting.remove();
        running.put(job.id(), job);
        process.get().sendCheck(job.id(), job.check());
      }
    }

    private void startProcess() {
      silentTicks = 0;
      ageTicks = 0;
      try {
        process = Optional.of(new CheckProcess(command.get(), this));
      } catch (IOException e) {
        recordProcessFailure(ProbeRunner.describeFailure(e));
      }
    }

    void stopProcess() {
      stopping = process.isPresent();
      process.ifPresent(it -> it.kill("stopped"));
    }

    void tick() {
      delayTicks = Math.max(0, delayTicks - 1);
      process.ifPresent(this::monitorProcess);
      dispatchWaitingChecks();
    }

    private void monitorProcess(CheckProcess child) {
      silentTicks = child.getAndClearActivity() ? 0 : silentTicks + 1;
      int limit = child.isReady() ? SILENT_TICKS_MAX : START_TICKS_MAX;
      if (silentTicks >= limit) {
        child.kill("no response for " + Durations.multiply(tick, limit).toSeconds() + " s");
      } else if (this == isolated && running.isEmpty() && waiting.isEmpty()) {
        failures = 0;
        stopProcess();
      } else if (++ageTicks == STABLE_TICKS) {
        failures = 0;
      }
      if (child.isReady() && silentTicks == 0) {
        problem = Optional.empty();
      }
    }

    @Override
    public void onResult(long id, CheckResult result) {
      worker.execute(() -> {
        problem = Optional.empty();
        Job job = running.remove(id);
        if (job != null) {
          outOfMemoryChecks.remove(job.check());
          job.callback().accept(result);
        }
        dispatchWaitingChecks();
      });
    }

    @Override
    public void onExit(String reason, boolean outOfMemory) {
      worker.execute(() -> {
        boolean wasReady = process.orElseThrow().isReady();
        process = Optional.empty();
        running.values().forEach(job -> retryOrFail(job, wasReady, outOfMemory));
        running.clear();
        if (!stopping) {
          recordProcessFailure(reason);
        }
        stopping = false;
        CheckSupervisor.this.dispatchWaitingChecks();
      });
    }

    private void retryOrFail(Job job, boolean wasReady, boolean outOfMemory) {
      if (wasReady && outOfMemory && job.failures() == ALONE) {
        outOfMemoryChecks.add(job.check());
        String reason = "the response exhausts the memory of the health check process";
        job.callback().accept(new CheckResult(false, reason, Duration.ZERO));
      } else {
        int count = Math.min(ALONE, job.failures() + (wasReady ? 1 : 0));
        enqueue(new Job(++lastId, job.check(), job.callback(), count));
      }
    }

    private void recordProcessFailure(String reason) {
      delayTicks = Math.min(DELAY_TICKS_MAX, (1 << Math.min(failures, 10)) / 2);
      failures++;
      String text =
          "the %s has failed (%s); servers keep their state while it restarts"
              .formatted(name, reason);
      problem = Optional.of(text);
      if (failures <= LOGGED_FAILURES || failures % LOGGED_FAILURES == 0) {
        log.warn(failures == 1 ? text : text + " (" + failures + " failures in a row)");
      }
    }
  }
}
