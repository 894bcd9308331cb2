package heartbeat4j.daemon.health;

import heartbeat4j.config.model.Probe;
import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.process.OperatorCommands;
import heartbeat4j.linux.process.OperatorCommands.Command;
import heartbeat4j.linux.process.ProgramCount;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.resource.ScriptResult;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Runs one health check once and returns its result. May take as long as its probe allows. */
@FunctionalInterface
interface HealthProbe {
  /**
   * The result of one run.
   *
   * @param detail a description for operators; may be empty
   * @param known false if the check could not run, which says nothing about what it tests
   */
  record Result(boolean healthy, String detail, boolean known) {
    Result(boolean healthy, String detail) {
      this(healthy, detail, /* known= */ true);
    }

    static Result unknown(String detail) {
      return new Result(/* healthy= */ false, detail, /* known= */ false);
    }
  }

  Result run() throws InterruptedException;

  /** Runs the operator's command; exit code 0 is healthy. */
  static HealthProbe forScript(
      OperatorCommands commands, Probe.Script probe, Supplier<Map<String, String>> environment) {
    Command command = new Command(probe.command(), probe.user());
    // Follows the last result, so that only the first of a series of failures is logged.
    AtomicBoolean failing = new AtomicBoolean();
    return () -> {
      ScriptResult result = commands.run(command, List.of(), environment.get(), probe.timeout());
      if (!failing.getAndSet(!result.succeeded())) {
        result.errorNotices(ScriptText.markArguments(probe.command())).forEach(Log::write);
      }
      return new Result(
          result.succeeded(),
          OperatorCommands.describeResult(result),
          !OperatorCommands.couldNotRun(result));
    };
  }

  /** Counts the processes of one name; healthy if at least the configured number run. */
  static HealthProbe forProcessCount(Probe.Program probe) {
    ProgramCount count = new ProgramCount(probe.name());
    return () -> {
      try {
        int running = count.countLiveProcesses(probe.quorum());
        return running >= probe.quorum()
            ? new Result(true, probe.name() + " is running")
            : new Result(false, describeMissingProcesses(probe, running));
      } catch (IOException e) {
        return Result.unknown("cannot list processes: " + e.getMessage());
      }
    };
  }

  private static String describeMissingProcesses(Probe.Program probe, int running) {
    return running == 0
        ? "no process " + probe.name() + " is running"
        : "only %d of %d %s processes are running".formatted(running, probe.quorum(), probe.name());
  }

  /** Reads a file; healthy if it is missing, empty or contains 0. */
  static HealthProbe forTrackedFile(Probe.File probe) {
    Path file = ByteText.toPath(probe.path());
    return () -> {
      if (Files.exists(file) && !Files.isRegularFile(file)) {
        // Reading a pipe would wait for a writer.
        return new Result(false, file + " is not a regular file");
      }
      try (InputStream stream = Files.newInputStream(file)) {
        return evaluateFileContent(
            file, new String(stream.readNBytes(TEXT_MAX), StandardCharsets.UTF_8));
      } catch (NoSuchFileException e) {
        return new Result(true, file + " does not exist");
      } catch (IOException e) {
        return new Result(false, file + " cannot be read: " + e.getMessage());
      }
    };
  }

  /** The number of bytes read from a tracked file; the rest is ignored. */
  int TEXT_MAX = 100;

  private static Result evaluateFileContent(Path file, String text) {
    String line = text.lines().findFirst().orElse("").strip();
    boolean healthy = text.isBlank() || text.strip().equals("0");
    return new Result(healthy, text.isBlank() ? file + " is empty" : file + " contains " + line);
  }
}
