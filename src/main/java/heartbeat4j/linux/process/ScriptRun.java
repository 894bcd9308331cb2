package heartbeat4j.linux.process;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.DurableFile;
import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.HostShortage;
import heartbeat4j.linux.Libc;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.StatusText;
import heartbeat4j.protocol.model.resource.Verb;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One attempt to run a script, from its start to its result. The script leads its own session, so
 * that it and its children can be signalled as one group.
 *
 * <pre>
 *   launching --shell exists--> running --exit--------------------------> result
 *      |                           |                                        ^
 *      |                           +--limit or kill--> TERM --grace--> KILL-+
 *      +--the host refuses or hangs--> not run
 * </pre>
 */
final class ScriptRun {
  /** If its files and its shell take longer to create, the script is not run. */
  private static final Duration LAUNCH_MAX = Duration.ofSeconds(5);

  /** Between TERM and KILL of an aborted call; short, because a peer is about to take over. */
  private static final Duration ABORT_GRACE = Duration.ofMillis(200);

  private static final Duration KILL_POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration OUTPUT_POLL_INTERVAL = Duration.ofMillis(250);
  static final int KILLED_EXIT_CODE = 128 + Libc.SIGKILL;

  // $1 is the record, $2 and $3 are the output files, the rest is the command.
  private static final String PROLOGUE =
      "r=$1 o=$2 e=$3; shift 3; " + RunRecord.SHELL + "exec </dev/null >>\"$o\" 2>>\"$e\"; ";

  // The user must own the files, because a script may reopen its output (>/dev/stderr).
  private static final String HAND_OVER_OUTPUT =
      "chown \"$u\" \"$o\" \"$e\" || { " + ProcessLauncher.SETUP_DONE + "exit 1; }; ";

  private static final String PROGRAM_PREFIX = "(?m)^(/[^:\\n]*|[^\\s:]+): ((line )?\\d+: )?";

  /**
   * What dash, bash, timeout(1) and the dynamic linker print when the host refuses them a process
   * or a file. If only a subshell has failed, the script continues and may exit with 0.
   */
  private static final Pattern SHORTAGE_MESSAGE =
      Pattern.compile(
          PROGRAM_PREFIX
              + "(Cannot fork|Pipe call failed|.*: Too many open files.*"
              + "|(fork|fork system call failed"
              + "|pipe error|cannot make \\w+ for \\w+ substitution"
              + "|error while loading shared libraries: .*)"
              + ": (Resource temporarily unavailable|Cannot allocate memory"
              + "|Error 2[34]))$");

  /** How dash exits when it cannot fork or open a file. In LSB, it means "stopped". */
  private static final int SHELL_ERROR = 2;

  /** From here on, exit codes come from timeout(1), a shell, the dynamic linker or a signal. */
  private static final int FIRST_RESERVED_CODE = 125;

  /** The shell bash repeats a refused fork for 15 s, which may exceed the timeout. */
  private static final Pattern RETRY_MESSAGE = Pattern.compile(PROGRAM_PREFIX + "fork: retry: .*");

  /**
   * The settings that all runs of a runner share.
   *
   * @param launches bounds the threads that hang in the creation of a process or file
   */
  record Settings(
      Path workingDirectory,
      Duration killGrace,
      UnkillableCommands unkillable,
      OutputFileCleaner cleaner,
      Semaphore launches) {}

  private final ScriptJob job;
  private final Settings settings;
  private final Path record;
  private final OutputFile output;
  private final OutputFile errors;

  ScriptRun(ScriptJob job, Settings settings, Path directory, String name) {
    this.job = job;
    this.settings = settings;
    this.record = directory.resolve(name + RunRecord.SUFFIX);
    Optional<Path> log = job.debugLog();
    // The output of status is a result, and is not logged.
    this.output =
        new OutputFile(
            directory.resolve(name + ".out"), log.filter(_ -> !job.hasVerb(Verb.STATUS)));
    this.errors = new OutputFile(directory.resolve(name + ".err"), log);
  }

  static ScriptResult refusedResult(String reason) {
    return new ScriptResult(ScriptResult.NOT_EXECUTED, false, "", reason);
  }

  /**
   * Blocks until the run has finished. This thread writes no file, so a stalled disk delays neither
   * the result nor the timeout.
   *
   * @param stillRunning called periodically while the script is still running
   */
  ScriptResult runToCompletion(Runnable stillRunning) throws InterruptedException {
    Optional<String> refusal = settings.unkillable().runRefusalReason(job.withoutVerb());
    if (refusal.isPresent()) {
      return refusedResult(refusal.get());
    }
    Process shell;
    try {
      shell = awaitShell();
    } catch (IOException e) {
      return ScriptResult.notRun(e.getMessage());
    }
    try {
      HostShortage shortage = HostShortage.watch();
      Map<String, String> environment = job.environment().get();
      if (job.isKillRequested()) {
        HelperProcess.kill(shell);
        return ScriptResult.notRun("killed on request");
      }
      ProcessLauncher.execute(shell, shellCode(), shellArguments(), environment);
      return awaitResult(shell, shortage, stillRunning);
    } catch (RuntimeException e) {
      // Without a result, its group would wait forever. As after a timeout, nothing is known.
      var _ = killProcessGroup(shell);
      return new ScriptResult(KILLED_EXIT_CODE, /* timedOut= */ true, "", "killed: " + e);
    } finally {
      releaseOutputFiles();
    }
  }

  /** May block on a stalled disk, so it is called after the result has been delivered. */
  void deleteRecord() {
    RunRecord.delete(record);
  }

  private Process awaitShell() throws IOException, InterruptedException {
    if (!settings.launches().tryAcquire()) {
      throw new IOException("the creation of earlier scripts hangs");
    }
    CompletableFuture<Process> shell = new CompletableFuture<>();
    if (Threads.tryStart("script " + job.id().number(), () -> launch(shell)).isEmpty()) {
      settings.launches().release();
      throw new IOException(ScriptRunner.NO_THREAD);
    }
    try {
      return shell.orTimeout(LAUNCH_MAX.toNanos(), TimeUnit.NANOSECONDS).get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause
          ? cause
          : new IOException("the creation of its process or its output files hangs", e);
    }
  }

  private void launch(CompletableFuture<Process> result) {
    try {
      createOutputFiles();
      Process shell = ProcessLauncher.startShell(settings.workingDirectory());
      if (!result.complete(shell)) {
        HelperProcess.kill(shell);
        releaseOutputFiles();
      }
    } catch (IOException e) {
      releaseOutputFiles();
      result.completeExceptionally(e);
    } finally {
      settings.launches().release();
    }
  }

  private void createOutputFiles() throws IOException {
    try {
      ScriptRunner.createDirectory(record.getParent());
      output.create();
      errors.create();
    } catch (IOException e) {
      throw new IOException(DurableFile.describeFailure(record.getParent(), e), e);
    }
  }

  private void releaseOutputFiles() {
    for (OutputFile file : List.of(output, errors)) {
      file.close();
      settings.cleaner().add(file);
    }
  }

  private String shellCode() {
    if (job.user().isEmpty()) {
      return PROLOGUE + ProcessLauncher.SETUP_DONE + "exec \"$@\"";
    }
    String user = job.user().get();
    return PROLOGUE
        + "u=$1 c=$2; shift 2; "
        + (UserCommand.isDaemonUser(user) ? "" : HAND_OVER_OUTPUT)
        + UserCommand.shellCode(user);
  }

  private List<String> shellArguments() {
    List<String> arguments = new ArrayList<>();
    arguments.add(ByteText.of(record));
    arguments.add(ByteText.of(output.file()));
    arguments.add(ByteText.of(errors.file()));
    job.user().ifPresent(arguments::add);
    arguments.add(job.command());
    arguments.addAll(job.arguments());
    return arguments;
  }

  private ScriptResult awaitResult(Process shell, HostShortage shortage, Runnable stillRunning)
      throws InterruptedException {
    long start = System.nanoTime();
    long polledAt = start;
    while (!shell.waitFor(KILL_POLL_INTERVAL)) {
      long now = System.nanoTime();
      if (job.isKillRequested()) {
        return killedResult(killProcessGroup(shell), false, "killed on request");
      }
      if (now - start >= job.timeout().toNanos()) {
        String reason = "killed: timed out after " + formatSecondsOrMillis(job.timeout());
        copyNewOutput();
        Optional<String> refusal = findMessage(RETRY_MESSAGE).filter(it -> isLocal(it, shortage));
        boolean dead = killProcessGroup(shell);
        return dead && refusal.isPresent()
            ? ScriptResult.notRun(ScriptText.mark(refusal.get()))
            : killedResult(dead, true, reason);
      }
      if (now - polledAt >= OUTPUT_POLL_INTERVAL.toNanos()) {
        polledAt = now;
        copyNewOutput();
        stillRunning.run();
      }
    }
    copyNewOutput();
    int code = shell.exitValue() & 0xff;
    Optional<String> refusal =
        ProcessLauncher.setupFailure(shell).or(() -> findRefusal(code, shortage));
    if (refusal.isEmpty()) {
      return exitResult(code);
    }
    // A part of the script, such as the left side of a pipe, must not run beside the retry.
    return killProcessGroup(shell)
        ? ScriptResult.notRun(refusal.get())
        : killedResult(false, false, "killed: " + refusal.get());
  }

  /** Why the exit code means nothing; empty if it is the script's result. */
  private Optional<String> findRefusal(int code, HostShortage shortage) {
    // Unlike a resource script, a fence or notify command may do harm if it runs twice.
    if (code == 0 && Stream.of(Verb.values()).noneMatch(job::hasVerb)) {
      return Optional.empty();
    }
    Optional<String> message = findMessage(SHORTAGE_MESSAGE);
    if (message.isPresent()) {
      return message.filter(it -> isLocal(it, shortage)).map(ScriptText::mark);
    }
    // A redirection also discards the shell's own message.
    boolean suspect =
        code == SHELL_ERROR
            || code >= FIRST_RESERVED_CODE
            || (code != 0 && job.hasVerb(Verb.STATUS));
    return suspect && shortage.hasOccurred()
        ? Optional.of("exit code " + code + " while the host was short of resources")
        : Optional.empty();
  }

  /** Through ssh or docker exec, a script also relays the messages of other hosts. */
  private boolean isLocal(String message, HostShortage shortage) {
    boolean fromOwnShell = job.user().isEmpty() && message.startsWith(job.command() + ": ");
    return fromOwnShell || shortage.hasOccurred();
  }

  private void copyNewOutput() {
    output.copyNewOutput();
    errors.copyNewOutput();
  }

  private Optional<String> findMessage(Pattern pattern) {
    return Stream.of(errors, output)
        .flatMap(file -> Stream.concat(file.excerpt().stream(), Stream.of(file.tail())))
        .flatMap(text -> pattern.matcher(text).results())
        .map(MatchResult::group)
        .map(ScriptText::stripTerminalControls)
        .findFirst();
  }

  private static String formatSecondsOrMillis(Duration duration) {
    return duration.toMillis() % 1000 == 0
        ? duration.toSeconds() + " s"
        : duration.toMillis() + " ms";
  }

  private ScriptResult exitResult(int code) {
    String errorLine = errors.lastLine();
    if (errorLine.isEmpty() && code != 0) {
      errorLine = lastOutputLine();
    }
    return new ScriptResult(
        code,
        false,
        output.tail(),
        errorLine,
        lastOutputLine(),
        code == 0 ? List.of() : errorOutput());
  }

  /** An old journal entry must not appear as the reason for a status. */
  private String lastOutputLine() {
    return job.hasVerb(Verb.STATUS)
        ? OutputFile.lastLineOf(StatusText.statePart(output.tail()))
        : output.lastLine();
  }

  /** Many init scripts print errors to standard output; for status, that is the result. */
  private List<String> errorOutput() {
    List<String> lines = errors.excerpt();
    return lines.isEmpty() && !job.hasVerb(Verb.STATUS) ? output.excerpt() : lines;
  }

  private ScriptResult killedResult(boolean dead, boolean timedOut, String reason) {
    copyNewOutput();
    String last = errors.lastLine();
    String errorLine =
        reason
            + (dead ? "" : ", but it survived SIGKILL (check ps for state D, I/O wait)")
            + (last.isEmpty() ? "" : "; last error output: " + last);
    return new ScriptResult(
        KILLED_EXIT_CODE,
        timedOut,
        output.tail(),
        errorLine,
        output.lastLine(),
        timedOut ? errorOutput() : List.of());
  }

  private boolean killProcessGroup(Process leader) throws InterruptedException {
    Duration grace = job.isAborted() ? ABORT_GRACE : settings.killGrace();
    if (job.user().isEmpty() && !job.hasVerb(Verb.START)) {
      return ProcessGroup.terminate(leader, grace);
    }
    // A start that survives KILL, such as a mount in disk wait, may still take effect. Until
    // it is gone, no stop or status may report the resource as stopped.
    List<Long> survivors = ProcessGroup.terminateWithDescendants(leader, grace);
    settings.unkillable().recordSurvivors(job.withoutVerb(), survivors);
    return survivors.isEmpty();
  }
}
