package heartbeat4j.daemon.fencing;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.linux.process.ScriptRunner;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.step.FenceId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs the programs of one kind of fence device, and maps their jobs to fencing attempts. */
final class FenceRunner {
  /** One run of a program; its result comes exactly once, on another thread. */
  record Call(
      JobId job,
      Map<String, String> environment,
      Duration limit,
      Consumer<ScriptResult> whenDone) {}

  private final ScriptRunner runner;
  private final Path directory;
  private final Map<FenceId, JobId> runningJobs = new ConcurrentHashMap<>();
  private final AtomicLong lastJob = new AtomicLong();

  FenceRunner(Path workingDirectory, Path directory) {
    this.runner = new ScriptRunner(workingDirectory, directory);
    this.directory = directory;
  }

  /** Allocates a job that cannot be cancelled individually. */
  JobId nextJobId() {
    return new JobId(lastJob.incrementAndGet());
  }

  /**
   * Allocates a job that represents the attempt until the callback from {@link #withAttemptCleanup}
   * has run.
   */
  JobId beginAttempt(FenceId attempt) {
    JobId job = nextJobId();
    runningJobs.put(attempt, job);
    return job;
  }

  /** Wraps the callback so that the attempt is forgotten before its result is delivered. */
  <R> Consumer<R> withAttemptCleanup(FenceId attempt, Consumer<R> whenDone) {
    return result -> {
      runningJobs.remove(attempt);
      whenDone.accept(result);
    };
  }

  /** Cancels a running attempt; its result is still delivered. */
  void cancel(FenceId attempt) {
    JobId job = runningJobs.get(attempt);
    if (job != null) {
      runner.kill(job);
    }
  }

  void cancelAll() {
    runner.killAllAndWait();
  }

  void run(Call call, Path program, List<String> arguments) {
    runner.run(call.job, program, arguments, call.environment, call.limit, call.whenDone);
  }

  /**
   * Passes a secret in a file that exists only during the run, since command lines are public.
   *
   * @param arguments from the path of that file
   * @param onNotRun gets the reason in place of a result if the file cannot be written
   */
  void runWithSecretFile(
      Call call,
      String secret,
      Path program,
      Function<Path, List<String>> arguments,
      Consumer<String> onNotRun) {
    Path file = directory.resolve("parameters." + call.job.number());
    try {
      writePrivateFile(file, secret);
    } catch (IOException e) {
      Threads.runAfter(
          Duration.ZERO, () -> onNotRun.accept(DurableFile.describeFailure(directory, e)));
      return;
    }
    Consumer<ScriptResult> cleanUp = _ -> deleteQuietly(file);
    run(
        new Call(call.job, call.environment, call.limit, cleanUp.andThen(call.whenDone)),
        program,
        arguments.apply(file));
  }

  /** The file is readable by its owner alone from its first byte. */
  private static void writePrivateFile(Path file, String text) throws IOException {
    Files.deleteIfExists(file);
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(file, text, StandardCharsets.ISO_8859_1, StandardOpenOption.WRITE);
  }

  static void deleteQuietly(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException _) {
      // It stays readable by its owner alone, and a later job replaces it.
    }
  }
}
