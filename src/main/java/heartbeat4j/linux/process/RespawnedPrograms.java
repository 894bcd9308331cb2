package heartbeat4j.linux.process;

import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.ScriptText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Keeps the programs of all respawn and failfast directives running. They start in file order and
 * stop in reverse order.
 */
public final class RespawnedPrograms implements AutoCloseable {
  /** The time between SIGTERM and SIGKILL. Heartbeat 3.0.6 waits forever. */
  public static final Duration STOP_GRACE = Duration.ofSeconds(10);

  /** The total timeout of {@link #close}, however many programs there are. */
  private static final Duration CLOSE_MAX = Duration.ofMinutes(5);

  private final Path directory;
  private final Context context;
  // A single thread preserves the order; its tasks are few and bounded by the lines of ha.cf.
  private final ExecutorService executor = Threads.serial("respawn");
  private final ConcurrentLinkedQueue<RespawnedProgram> programs = new ConcurrentLinkedQueue<>();
  private final List<ScriptRunner.ReapedOrphan> reapedOrphans;
  private long lastRecord;

  /**
   * A respawn or failfast directive.
   *
   * @param command for {@code sh -c "exec ..."}
   */
  public record Line(String user, String command, boolean failfast) {
    /** The command for messages, which withhold its arguments from users other than root. */
    public String markedCommand() {
      return ScriptText.markArguments(command);
    }
  }

  /** The state of one program. */
  public sealed interface State {
    record Running(long pid, int restarts) implements State {}

    /** The program is about to be started. */
    record Waiting(String reason) implements State {}

    /** The host has refused the start, or does not know the user; the start is retried. */
    record NotRun(String reason) implements State {}

    /** The program has finished normally or was stopped. */
    record Over(String reason) implements State {}

    /** The program has failed and will not be restarted. */
    record GivenUp(String reason) implements State {}
  }

  /** A directive and the state of its program. */
  public record View(Line line, State state) {}

  /** The context that all programs share. */
  record Context(
      Path workingDirectory,
      Duration stopGrace,
      AtomicBoolean stopping,
      BiConsumer<Notice.Level, String> log,
      Consumer<String> rebooter) {
    void log(Notice.Level level, String text) {
      log.accept(level, text);
    }

    boolean isShuttingDown() {
      return stopping.get();
    }

    void reboot(String reason) {
      rebooter.accept(reason);
    }
  }

  /**
   * Creates the supervisor, after terminating the programs that a killed daemon left running.
   *
   * @param directory holds the run records; directly below the runtime directory
   * @param log called on any thread
   * @param rebooter reboots this host immediately, given the reason
   */
  public RespawnedPrograms(
      Path directory,
      Path workingDirectory,
      BiConsumer<Notice.Level, String> log,
      Consumer<String> rebooter) {
    this(directory, workingDirectory, STOP_GRACE, log, rebooter);
  }

  RespawnedPrograms(
      Path directory,
      Path workingDirectory,
      Duration stopGrace,
      BiConsumer<Notice.Level, String> log,
      Consumer<String> rebooter) {
    this.directory = ScriptRunner.createAndResolveDirectory(directory.toAbsolutePath());
    this.context = new Context(workingDirectory, stopGrace, new AtomicBoolean(), log, rebooter);
    this.reapedOrphans =
        OrphanScriptReaper.reap(this.directory, ScriptRunner.KILL_GRACE, new UnkillableCommands())
            .stream()
            .map(ScriptRunner.ReapedOrphan::withMarkedArguments)
            .toList();
  }

  /** Returns the programs that a previous daemon left running. */
  public List<ScriptRunner.ReapedOrphan> reapedOrphans() {
    return reapedOrphans;
  }

  /**
   * Sets the programs to keep running, and returns immediately. Those already running continue;
   * those that have exited are started again.
   */
  public void configure(List<Line> lines, Map<String, String> environment) {
    executor.execute(() -> reconcile(List.copyOf(lines), Map.copyOf(environment)));
  }

  private void reconcile(List<Line> lines, Map<String, String> environment) {
    List<Line> missing = new ArrayList<>(lines);
    List<RespawnedProgram> surplus = new ArrayList<>();
    for (RespawnedProgram program : programs) {
      if (!program.isSupervised() || !missing.remove(program.line())) {
        surplus.add(program);
      }
    }
    try {
      stopInReverseOrder(surplus);
      for (Line line : missing) {
        if (!context.isShuttingDown()) {
          start(line, environment);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void start(Line line, Map<String, String> environment) throws InterruptedException {
    Path record = directory.resolve(++lastRecord + RunRecord.SUFFIX);
    RespawnedProgram program = new RespawnedProgram(line, context, record, environment);
    programs.add(program);
    program.start();
  }

  /** Stops the programs in reverse order. */
  private void stopInReverseOrder(List<RespawnedProgram> toStop) throws InterruptedException {
    for (RespawnedProgram program : toStop.reversed()) {
      program.stopAndAwaitExit();
      programs.remove(program);
    }
  }

  /** Marks the start of shutdown: an exit no longer causes a restart or a reboot. */
  public void beginShutdown() {
    context.stopping().set(true);
  }

  public List<View> programStates() {
    return programs.stream().map(p -> new View(p.line(), p.state())).toList();
  }

  /** Stops all programs and waits until they have exited. */
  @Override
  public void close() {
    if (executor.isShutdown()) {
      return;
    }
    beginShutdown();
    executor.execute(() -> reconcile(List.of(), Map.of()));
    executor.shutdown();
    try {
      if (!executor.awaitTermination(CLOSE_MAX.toSeconds(), TimeUnit.SECONDS)) {
        context.log(
            Notice.Level.ERROR,
            "Timed out stopping respawn programs: "
                + programs.stream().map(it -> it.line().markedCommand()).toList());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
