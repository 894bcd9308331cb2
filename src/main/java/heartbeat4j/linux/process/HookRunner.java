package heartbeat4j.linux.process;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the rc.d hook scripts for status changes and for messages without a built-in handler, one at
 * a time and in message order. Their exit codes have no effect.
 */
public final class HookRunner {
  /** The queue capacity; further messages are refused with a reason. */
  static final int WAITING_MAX = 256;

  private final Path directory;
  private final Path harc;
  private final ScriptRunner runner;
  private final Duration timeout;
  private final Consumer<Report> reports;
  private final BlockingQueue<Call> queue;
  // Negative, so that the IDs do not collide with those of resource jobs.
  private long lastJob;

  private record Call(
      String type,
      Path script,
      Map<String, String> environment,
      CompletableFuture<ScriptResult> completion) {}

  /** The result of one hook run, for the log. */
  public record Report(String type, Path script, ScriptResult result) {}

  /** The result of a request to run a hook. */
  public sealed interface Answer {
    /** The script will run; the stage completes when it has ended. */
    record Queued(Path script, CompletionStage<ScriptResult> completion) implements Answer {}

    /** rc.d has no entry of that name; the usual case. */
    record NoHandler() implements Answer {}

    /**
     * The script exists but will not run.
     *
     * @param reason cause and remedy
     */
    record Refused(String reason) implements Answer {}
  }

  /**
   * Creates a runner for the hooks in one directory.
   *
   * @param directory usually /etc/ha.d/rc.d
   * @param harc usually /etc/ha.d/harc; it need not exist
   * @param timeout the timeout of each run
   * @param reports called after each run, on the hook thread
   */
  public HookRunner(
      Path directory, Path harc, ScriptRunner runner, Duration timeout, Consumer<Report> reports) {
    this(directory, harc, runner, timeout, reports, WAITING_MAX);
  }

  HookRunner(
      Path directory,
      Path harc,
      ScriptRunner runner,
      Duration timeout,
      Consumer<Report> reports,
      int waitingMax) {
    this.directory = directory;
    this.harc = harc;
    this.runner = runner;
    this.timeout = timeout;
    this.reports = reports;
    this.queue = new ArrayBlockingQueue<>(waitingMax);
    Threads.start("rc.d", Threads.restarting(this::runQueuedHooks));
  }

  /** Queues a run of {@code rc.d/type}, with the type in lower case, if that script exists. */
  public Answer queueHook(String type, Supplier<Map<String, String>> environment) {
    String name = type.toLowerCase(Locale.ROOT);
    // The type comes from the network and must not escape the directory.
    if (name.isEmpty() || name.startsWith(".") || name.contains("/") || name.contains("\0")) {
      return new Answer.NoHandler();
    }
    Path script = ByteText.resolve(directory, name);
    if (!Files.exists(script)) {
      return new Answer.NoHandler();
    }
    if (!Files.isRegularFile(script) || !Files.isExecutable(script)) {
      return new Answer.Refused(script + " is not executable; run: chmod +x " + script);
    }
    CompletableFuture<ScriptResult> completion = new CompletableFuture<>();
    if (!queue.offer(new Call(name, script, Map.copyOf(environment.get()), completion))) {
      return new Answer.Refused(
          script
              + " not run: "
              + queue.size()
              + " hooks are already queued; check "
              + directory
              + " for a slow script");
    }
    return new Answer.Queued(script, completion.minimalCompletionStage());
  }

  private void runQueuedHooks() {
    try {
      while (true) {
        run(queue.take());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs the hook through harc, if present, which logs it and redirects its output. */
  private void run(Call call) throws InterruptedException {
    lastJob--;
    runner.run(
        new JobId(lastJob),
        Files.isExecutable(harc) ? harc : call.script(),
        List.of(call.type()),
        call.environment(),
        timeout,
        call.completion()::complete);
    try {
      reports.accept(new Report(call.type(), call.script(), call.completion().get()));
    } catch (ExecutionException e) {
      throw new IllegalStateException("a result is never exceptional", e);
    }
  }
}
