package heartbeat4j.live.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs an external program and waits for it to exit. */
public final class Shell {
  /** Longer than any script under test may take; then the program is killed and the test fails. */
  private static final Duration RUN_MAX = Duration.ofMinutes(5);

  private Shell() {}

  /** The program's exit code, and its merged standard output and standard error. */
  public record Output(List<String> command, int exit, String text) {
    public Output mustSucceed() {
      if (exit != 0) {
        throw new AssertionError(command + " ended with " + exit + ":\n" + text);
      }
      return this;
    }

    public String line() {
      return text.strip();
    }
  }

  public static Output run(List<String> command) {
    return run(Map.of(), command);
  }

  public static Output run(Map<String, String> environment, List<String> command) {
    return run(environment, command, RUN_MAX);
  }

  /** Runs the program with no other environment variables than these. */
  static Output runWithOnly(Map<String, String> environment, List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().clear();
    builder.environment().putAll(environment);
    return complete(builder, RUN_MAX);
  }

  public static Output run(Map<String, String> environment, List<String> command, Duration limit) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    return complete(builder, limit);
  }

  private static Output complete(ProcessBuilder builder, Duration limit) {
    List<String> command = builder.command();
    try {
      // A file, not a pipe: a background child may keep the output open.
      Path file = Files.createTempFile("lab", ".out");
      try {
        builder.redirectErrorStream(true).redirectOutput(file.toFile());
        builder.redirectInput(Path.of("/dev/null").toFile());
        int exit = await(builder.start(), command, limit);
        return new Output(command, exit, Files.readString(file, StandardCharsets.ISO_8859_1));
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int await(Process process, List<String> command, Duration limit) {
    try {
      if (!process.waitFor(limit.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new AssertionError(command + " did not end within " + limit);
      }
      return process.exitValue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for " + command, e);
    }
  }
}
