package heartbeat4j.linux;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Creates all processes of the product, and runs helper programs with a timeout and bounded output.
 * A process that the host refuses is an {@link IOException}, whichever resource is missing.
 */
public final class HelperProcess {
  /**
   * More output, or a longer line for {@link #forEachLine}, fails the run once the program has
   * ended. Further errors are discarded, because they only explain the exit code.
   */
  static final int OUTPUT_BYTES_MAX = 1 << 20;

  /** The pipes are polled, because a blocking read has no timeout and would need a thread. */
  private static final Duration POLL = Duration.ofMillis(10);

  private final ProcessBuilder builder;
  private Optional<Duration> idleMax = Optional.empty();
  private Optional<byte[]> input = Optional.empty();
  private Optional<Consumer<String>> lineConsumer = Optional.empty();

  /** How a program has ended. Each character of its output stands for one byte. */
  public record Result(int exitCode, String output, String errors) {
    public boolean succeeded() {
      return exitCode == 0;
    }

    /** The output, decoded as UTF-8. */
    public String text() {
      return new String(output.getBytes(ISO_8859_1), UTF_8);
    }
  }

  /** Creates a process with the JDK or with commons-exec. */
  public interface Launch {
    Process start() throws IOException;
  }

  private HelperProcess(List<String> command) {
    builder = new ProcessBuilder(command);
  }

  /** Words from a configuration file must pass through {@link ByteText#toCommand} first. */
  public static HelperProcess of(List<String> command) {
    return new HelperProcess(command);
  }

  public static HelperProcess of(String... command) {
    return of(List.of(command));
  }

  /** Adds variables to the environment of this process. */
  public HelperProcess withEnvironment(Map<String, String> variables) {
    builder.environment().putAll(variables);
    return this;
  }

  /** Without this, {@link #run} gives the program empty input. */
  public HelperProcess withInput(byte[] bytes) {
    input = Optional.of(bytes.clone());
    return this;
  }

  /** Makes {@link #run} fail after such a period in which the program has used no CPU time. */
  public HelperProcess withIdleLimit(Duration period) {
    idleMax = Optional.of(period);
    return this;
  }

  public HelperProcess withErrorsInOutput() {
    builder.redirectErrorStream(true);
    return this;
  }

  /** Connects both output streams to /dev/null, which the program's children may keep using. */
  public HelperProcess withoutOutput() {
    builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
    return this;
  }

  /** Makes {@link #run} pass on the lines of the output instead of keeping them. */
  public HelperProcess forEachLine(Consumer<String> consumer) {
    lineConsumer = Optional.of(consumer);
    return this;
  }

  /**
   * Runs the program until it exits.
   *
   * @throws IOException if it cannot be run, prints too much, or was killed at the timeout or on an
   *     interrupt
   */
  public Result run(Duration timeout) throws IOException {
    Process process = start();
    return awaitResult(process, process.getInputStream(), timeout);
  }

  /** The output as UTF-8; empty if the program fails, times out or cannot be run. */
  public Optional<String> query(Duration timeout) {
    try {
      return Optional.of(run(timeout)).filter(Result::succeeded).map(Result::text);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /**
   * As {@link #run}, for a program that may leave others running. Its output and errors go to a
   * file, because a closed pipe would kill those with SIGPIPE.
   */
  public Result runLeavingDaemons(Duration timeout) throws IOException {
    Path file = Files.createTempFile("heartbeat", ".out");
    try (InputStream output = Files.newInputStream(file)) {
      builder.redirectErrorStream(true).redirectOutput(file.toFile());
      return awaitResult(start(), output, timeout);
    } finally {
      Files.delete(file);
    }
  }

  /** Runs the program on this process's terminal, without a timeout; returns its exit code. */
  public int runInteractively() throws IOException, InterruptedException {
    builder.inheritIO();
    return start().waitFor();
  }

  /** Starts a program without input for a caller that reads its output until the timeout. */
  public Process start(Duration timeout) throws IOException {
    Process process = start();
    process.getOutputStream().close();
    Threads.runAfter(timeout, () -> kill(process));
    return process;
  }

  /** Starts a long-lived program; the caller uses its pipes and ends it. */
  public Process start() throws IOException {
    return start(builder::start);
  }

  public static Process start(Launch launch) throws IOException {
    try {
      return launch.start();
    } catch (OutOfMemoryError e) {
      LostChild.killNewest();
      throw new IOException("cannot create a thread that waits for the process", e);
    }
  }

  /** {@link Process#destroyForcibly} would also close the input, and wait for its writer. */
  public static void kill(Process process) {
    process.toHandle().destroyForcibly();
  }

  private Result awaitResult(Process process, InputStream output, Duration timeout)
      throws IOException {
    long start = System.nanoTime();
    String program = builder.command().getFirst().replaceFirst(".*/", "");
    StringBuilder text = new StringBuilder();
    StringBuilder errors = new StringBuilder();
    try {
      sendInput(process);
      boolean exited = false;
      boolean busy = false;
      long sampledAt = start;
      long cpuNanos = -1;
      while (!exited || busy) {
        if (System.nanoTime() - start >= timeout.toNanos() && process.isAlive()) {
          throw new IOException(program + " timed out after " + timeout.toSeconds() + " s");
        }
        if (idleMax.isPresent() && System.nanoTime() - sampledAt >= idleMax.get().toNanos()) {
          long before = cpuNanos;
          cpuNanos = cpuNanosOf(process);
          sampledAt = System.nanoTime();
          if (cpuNanos == before && process.isAlive()) {
            throw new IOException(
                "a program has made no progress for %d s".formatted(idleMax.get().toSeconds()));
          }
        }
        exited = process.waitFor(busy ? Duration.ZERO : POLL);
        busy = readAvailable(output, text, lineConsumer);
        busy |= readAvailable(process.getErrorStream(), errors, Optional.empty());
      }
      if (text.length() > OUTPUT_BYTES_MAX) {
        throw new IOException(program + " printed more than " + (OUTPUT_BYTES_MAX >> 20) + " MiB");
      }
      lineConsumer.filter(_ -> !text.isEmpty()).ifPresent(it -> it.accept(text.toString()));
      return new Result(process.exitValue(), text.toString(), errors.toString());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + program);
    } finally {
      kill(process);
    }
  }

  private static long cpuNanosOf(Process process) {
    return Stream.concat(Stream.of(process.toHandle()), process.descendants())
        .mapToLong(it -> it.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
        .sum();
  }

  private void sendInput(Process process) throws IOException {
    if (input.isEmpty()) {
      process.getOutputStream().close();
      return;
    }
    // A write to a full pipe has no timeout.
    Threads.start(
        "process input",
        () -> {
          try (OutputStream pipe = process.getOutputStream()) {
            pipe.write(input.orElseThrow());
          } catch (IOException _) {
            // The program has ended early; its exit code and errors say why.
          }
        });
  }

  /** Returns whether there was anything to read and keep. A text beyond the limit stays so. */
  private static boolean readAvailable(
      InputStream stream, StringBuilder text, Optional<Consumer<String>> lines) throws IOException {
    boolean kept = false;
    for (byte next : stream.readNBytes(Math.min(stream.available(), OUTPUT_BYTES_MAX))) {
      if (text.length() > OUTPUT_BYTES_MAX) {
        break;
      }
      kept = true;
      if (next == '\n' && lines.isPresent()) {
        lines.get().accept(text.toString());
        text.setLength(0);
      } else {
        text.append((char) (next & 0xff));
      }
    }
    return kept;
  }
}
