package heartbeat4j.linux.process;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Notice;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/**
 * Keeps the program of a respawn or failfast directive running, as its user and in its own process
 * group, until {@link #stopAndAwaitExit} is called.
 *
 * <pre>
 * running --exit--> pause --> running ...        --code 100--> done
 *    |                                           --too fast--> given up
 *    +--end()--------> TERM, grace, KILL         --failfast--> the host reboots
 * </pre>
 *
 * <p>A start that the host refuses, or whose user is unknown, is retried and is not an exit.
 */
final class RespawnedProgram {
  private static final Duration START_MAX = Duration.ofSeconds(5);
  private static final Duration SETUP_POLL_INTERVAL = Duration.ofMillis(10);
  private static final Duration STOP_POLL_INTERVAL = Duration.ofMillis(200);

  /** An account can be unknown for hours, and each attempt may query a directory server. */
  private static final Duration LATER_RETRY_INTERVAL = Duration.ofSeconds(5);

  // $1 is the record, $2 the user, $3 the command, $4 the daemon's runtime directory.
  private static final String PROLOGUE =
      "r=$1 u=$2 c=$3 d=$4; set -- \"$c\"; "
          + RunRecord.SHELL
          + "exec </dev/null >/dev/null; set --; ";

  private static final Pattern DOPD = Pattern.compile("/dopd(\\s|$)");

  // dopd cannot create the directory of its socket, and systemd resets the owner of one that
  // tmpfiles.d has made. "-h": the parent may belong to hacluster, so no link is followed.
  private static final String DOPD_PROLOGUE =
      "export HA_RUN_DIR=\"$d\";"
          + " { mkdir -m 750 \"$d/dopd\"; chown -h \"$u:\" \"$d/dopd\"; } 2>/dev/null; ";

  private final RespawnedPrograms.Line line;
  private final RespawnedPrograms.Context context;
  private final Path record;
  private final Map<String, String> environment;
  private final RespawnRule rule;
  private final CountDownLatch stopRequest = new CountDownLatch(1);
  private final CountDownLatch finished = new CountDownLatch(1);
  private final AtomicReference<RespawnedPrograms.State> state =
      new AtomicReference<>(new RespawnedPrograms.State.Waiting(""));
  private long startedAt;
  private int restarts;

  RespawnedProgram(
      RespawnedPrograms.Line line,
      RespawnedPrograms.Context context,
      Path record,
      Map<String, String> environment) {
    this.line = line;
    this.context = context;
    this.record = record;
    this.environment = environment;
    this.rule = new RespawnRule(line.failfast());
  }

  RespawnedPrograms.Line line() {
    return line;
  }

  RespawnedPrograms.State state() {
    return state.get();
  }

  /** Returns whether the program is running or will be restarted. */
  boolean isSupervised() {
    return finished.getCount() > 0;
  }

  /** Returns when the program is running or has failed to start. */
  void start() throws InterruptedException {
    CountDownLatch firstAttempt = new CountDownLatch(1);
    Threads.start("respawn " + line.markedCommand(), () -> supervise(firstAttempt));
    var _ = firstAttempt.await(START_MAX.toSeconds(), TimeUnit.SECONDS);
  }

  private void supervise(CountDownLatch firstAttempt) {
    try {
      boolean restart = true;
      while (restart) {
        restart = runOnce(firstAttempt);
        firstAttempt.countDown();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      firstAttempt.countDown();
      RunRecord.delete(record);
      finished.countDown();
    }
  }

  /** Returns true when the program is to be started again now. */
  private boolean runOnce(CountDownLatch firstAttempt) throws InterruptedException {
    Process process;
    try {
      process = launch();
    } catch (IOException e) {
      return onNotRun(e.getMessage());
    }
    while (!ProcessLauncher.isSetupDone(process) && !process.waitFor(SETUP_POLL_INTERVAL)) {
      if (isStopRequested()) {
        return terminateProcessGroup(process);
      }
    }
    if (!ProcessLauncher.isSetupDone(process)) {
      return onNotRun(ProcessLauncher.setupFailure(process).orElseThrow());
    }
    onStarted(process);
    firstAttempt.countDown();
    while (!process.waitFor(STOP_POLL_INTERVAL)) {
      if (isStopRequested()) {
        return terminateProcessGroup(process);
      }
    }
    return onExit(process.exitValue(), describeExit(process.exitValue()));
  }

  private Process launch() throws IOException {
    String prologue = DOPD.matcher(line.command()).find() ? PROLOGUE + DOPD_PROLOGUE : PROLOGUE;
    String runDirectory = ByteText.of(record.getParent().getParent());
    Process shell = ProcessLauncher.startShell(context.workingDirectory());
    ProcessLauncher.execute(
        shell,
        prologue + UserCommand.shellCodeWithSwitchInSetup(line.user()),
        List.of(ByteText.of(record), line.user(), line.command(), runDirectory),
        environment);
    return shell;
  }

  private void onStarted(Process shell) {
    startedAt = System.nanoTime();
    state.set(new RespawnedPrograms.State.Running(shell.pid(), restarts));
    context.log(
        Notice.Level.INFO,
        "Starting \"%s\" as user %s (pid %d)"
            .formatted(line.markedCommand(), line.user(), shell.pid()));
  }

  private boolean onNotRun(String reason) throws InterruptedException {
    if (context.isShuttingDown()) {
      return markFinished("it could not be started");
    }
    var notRun = new RespawnedPrograms.State.NotRun("it was not run: " + reason);
    boolean repeated = state.getAndSet(notRun).equals(notRun);
    if (!repeated) {
      context.log(
          Notice.Level.WARN,
          "Program \"%s\" was not run (%s); retrying".formatted(line.markedCommand(), reason));
    }
    return pauseUnlessStopped(repeated ? LATER_RETRY_INTERVAL : ScriptRunner.RETRY_INTERVAL);
  }

  private boolean isStopRequested() {
    return stopRequest.getCount() == 0;
  }

  private static String describeExit(int code) {
    return code > 128 ? "was killed by signal " + (code - 128) : "exited with code " + code;
  }

  private boolean onExit(int code, String exitDescription) throws InterruptedException {
    String description =
        "Program \"%s\" (%s) %s".formatted(line.markedCommand(), line.user(), exitDescription);
    if (isStopRequested() || context.isShuttingDown()) {
      context.log(Notice.Level.INFO, description);
      return markFinished("it " + exitDescription + " while being stopped");
    }
    Duration uptime = Duration.ofNanos(System.nanoTime() - startedAt);
    return switch (rule.onExit(code, uptime)) {
      case RespawnRule.Verdict.Restart(Duration pause) -> {
        context.log(Notice.Level.WARN, description);
        context.log(Notice.Level.INFO, "Respawning client \"" + line.markedCommand() + "\":");
        yield awaitRestartDelay(pause, "it " + exitDescription);
      }
      case RespawnRule.Verdict.Done _ -> {
        context.log(
            Notice.Level.INFO, description + ": not restarting it, as requested by that code");
        yield markFinished("it requested no restart (exit code 100)");
      }
      case RespawnRule.Verdict.GiveUp(String reason) -> {
        context.log(Notice.Level.ERROR, description + "; not restarting it, " + reason);
        state.set(new RespawnedPrograms.State.GivenUp(reason + "; it " + exitDescription));
        yield false;
      }
      case RespawnRule.Verdict.Reboot _ -> {
        context.log(
            Notice.Level.CRIT, description + "; rebooting because it is configured as failfast");
        state.set(new RespawnedPrograms.State.GivenUp("it " + exitDescription + ": rebooting"));
        context.reboot(description);
        yield false;
      }
    };
  }

  private boolean markFinished(String reason) {
    state.set(new RespawnedPrograms.State.Over(reason));
    return false;
  }

  /** Waits before a restart; returns false if a stop is requested meanwhile. */
  private boolean awaitRestartDelay(Duration pause, String reason) throws InterruptedException {
    restarts++;
    if (pause.isZero()) {
      return true;
    }
    state.set(new RespawnedPrograms.State.Waiting(reason));
    return pauseUnlessStopped(pause);
  }

  private boolean pauseUnlessStopped(Duration pause) throws InterruptedException {
    return !stopRequest.await(pause.toNanos(), TimeUnit.NANOSECONDS)
        || markFinished("heartbeat stopped it");
  }

  private boolean terminateProcessGroup(Process leader) throws InterruptedException {
    context.log(Notice.Level.INFO, "killing %s process group".formatted(line.markedCommand()));
    if (!ProcessGroup.terminate(leader, context.stopGrace())) {
      context.log(
          Notice.Level.ERROR,
          "\"%s\" (pid %d) survived SIGKILL (check ps for state D, I/O wait)"
              .formatted(line.markedCommand(), leader.pid()));
    }
    return markFinished("heartbeat stopped it");
  }

  /** Stops the program if it is running, and waits until it has exited. */
  void stopAndAwaitExit() throws InterruptedException {
    stopRequest.countDown();
    finished.await();
  }
}
