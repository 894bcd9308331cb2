package heartbeat4j.balancer.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.runtime.SerialWorker;
import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.threads.Threads;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The daemon's end of one health check process. No method waits for that process. */
final class CheckProcess {
  /** The exit code of {@code -XX:+ExitOnOutOfMemoryError}. */
  private static final int OUT_OF_MEMORY = 3;

  /** How long a process may take to exit after closing its output; then it is killed. */
  private static final Duration EXIT_MAX = Duration.ofSeconds(2);

  /** The amount of standard error kept for the log; the rest is discarded. */
  private static final int ERROR_BYTES_MAX = 2000;

  /** Called on a thread that reads from the process. */
  interface Listener {
    void onResult(long id, CheckResult result);

    /** Called when the process has exited; no further calls follow. */
    void onExit(String reason, boolean outOfMemory);
  }

  private final Process process;
  private final DataOutputStream requests;
  private final SerialWorker writer = new SerialWorker("check-requests");
  private final Thread errorReader;

  private volatile String errors = "";
  private volatile String killReason = "";
  private volatile boolean ready;
  private volatile boolean active;

  CheckProcess(List<String> command, Listener listener) throws IOException {
    // Otherwise glibc reserves memory for eight arenas per CPU.
    process = HelperProcess.of(command).withEnvironment(Map.of("MALLOC_ARENA_MAX", "2")).start();
    requests = new DataOutputStream(process.getOutputStream());
    errorReader = Threads.start("check-errors", this::readStandardError);
    Threads.start("check-answers", () -> readResultsUntilExit(listener));
  }

  /**
   * The daemon's own JVM and class path, with every kind of memory bounded. The kernel resets
   * realtime priority and memory locks in a child, but not the protection from the OOM killer.
   */
  static List<String> launchCommand() {
    return List.of(
        "/bin/sh",
        "-c",
        "{ echo \"$0\" >/proc/self/oom_score_adj; } 2>/dev/null; exec \"$@\"",
        Integer.getInteger("heartbeat.child.oom", 0).toString(),
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xms12m",
        "-Xmn6m",
        "-Xmx256m",
        "-Xss256k",
        "-XX:MaxDirectMemorySize=128m",
        "-XX:MaxMetaspaceSize=96m",
        "-XX:ReservedCodeCacheSize=24m",
        "-XX:+ExitOnOutOfMemoryError",
        "-XX:+UseSerialGC",
        "-XX:-ShrinkHeapInSteps",
        "-XX:TieredStopAtLevel=1",
        "-XX:-UsePerfData",
        // With reserved pages, a stack overflow costs several times the size of the stack.
        "-XX:StackReservedPages=0",
        // A crash report or core dump could hold passwords, and a crash may recur.
        "-XX:+SuppressFatalErrorMessage",
        "-XX:-CreateCoredumpOnCrash",
        "-XX:+DisplayVMOutputToStderr",
        "-Xlog:disable",
        "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
        "-Dslf4j.internal.verbosity=ERROR",
        "-cp",
        resolveClassPath(System.getProperty("java.class.path")),
        // The entry point that the jar of an earlier or later release has too.
        "heartbeat4j.director.probe.HealthCheckMain",
        // After a downgrade, the process of 4.5.0 needs this to speak the same protocol.
        "--causes");
  }

  /** If an upgrade has removed one of the daemon's jars, the jars now installed are used. */
  static String resolveClassPath(String daemon) {
    List<Path> entries = Stream.of(daemon.split(":")).map(Path::of).toList();
    if (entries.stream().allMatch(Files::exists)) {
      return daemon;
    }
    return entries.stream()
        .map(it -> it.toString().endsWith(".jar") ? it.resolveSibling("*") : it)
        .map(Path::toString)
        .distinct()
        .collect(Collectors.joining(":"));
  }

  void sendCheck(long id, ServerCheck check) {
    writer.execute(() -> {
      try {
        requests.writeLong(id);
        CheckProtocol.write(requests, check);
        requests.flush();
      } catch (IOException _) {
        // The process has ended, which the reader reports.
      }
    });
  }

  /** Whether the process has started up and can run checks. */
  boolean isReady() {
    return ready;
  }

  /** Whether it has sent anything since the last call. */
  boolean getAndClearActivity() {
    boolean wasActive = active;
    active = false;
    return wasActive;
  }

  void kill(String reason) {
    killReason = reason;
    HelperProcess.kill(process);
  }

  private void readResultsUntilExit(Listener listener) {
    try (DataInputStream in = new DataInputStream(process.getInputStream())) {
      if (in.readInt() != CheckProtocol.GREETING) {
        throw new IOException("version mismatch with the daemon; run ha restart");
      }
      ready = true;
      while (true) {
        active = true;
        long id = in.readLong();
        if (id != CheckProtocol.ALIVE) {
          listener.onResult(id, CheckProtocol.readResult(in));
        }
      }
    } catch (EOFException _) {
      // It has exited.
    } catch (IOException e) {
      kill(ProbeRunner.describeFailure(e));
    }
    writer.shutDown(Duration.ZERO);
    try {
      if (!process.waitFor(EXIT_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
        kill("closed its output without exiting");
      }
      int code = process.waitFor();
      Threads.join(errorReader, EXIT_MAX);
      listener.onExit(exitReason(code), code == OUT_OF_MEMORY);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private String exitReason(int code) {
    if (!killReason.isEmpty()) {
      return killReason;
    }
    if (code == OUT_OF_MEMORY) {
      return "out of memory";
    }
    return code > 128
        ? "killed by signal " + (code - 128)
        : "exit code " + code + (errors.isEmpty() ? "" : ": " + errors);
  }

  private void readStandardError() {
    try (InputStream in = process.getErrorStream()) {
      errors = CheckResult.sanitize(new String(in.readNBytes(ERROR_BYTES_MAX), UTF_8).strip());
      in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException _) {
      // The exit code is reported without it.
    }
  }
}
