package heartbeat4j.tools;

import heartbeat4j.daemon.Daemon;
import heartbeat4j.daemon.config.LoadedFiles;
import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.HaLog;
import heartbeat4j.tools.common.OperatorRequest;
import heartbeat4j.tools.common.RequestSender;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ha restart}: replaces the daemon process while its resources keep running. */
@Command(
    name = "restart",
    mixinStandardHelpOptions = true,
    description = {
      "Restart the daemon without stopping or moving its resources.",
      "The other nodes wait for it instead of taking over. The restart is refused if one of"
          + " them cannot wait, or if it would interrupt a group."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:success",
      " 1:refused, or the daemon failed to start again",
      " 2:invalid arguments",
      "12:the daemon did not respond within 30 s"
    })
final class RestartCommand implements Callable<Integer> {
  /** How often a refused restart of the unit is tried again, until systemd's stop timeout. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

  @Option(
      names = "--within",
      paramLabel = "TIME",
      description = "How long the other nodes wait (default: ${DEFAULT-VALUE}).")
  private String withinText = ControlRequest.Restart.SECONDS_DEFAULT + "s";

  @Option(
      names = "--stop",
      description = {
        "Stop the daemon only; the caller starts it again.",
        "If resources cannot keep running but can fail over, stop as heartbeat -k does."
      })
  private boolean stopOnly;

  @Option(
      names = "--unit",
      paramLabel = "NAME",
      description = {
        "Like --stop, for ExecStop= of the named systemd unit. Resources keep running only"
            + " if systemd is restarting the unit; a refused restart then waits."
      })
  private String unit = "";

  @Parameters(hidden = true)
  private String[] operands = {};

  @Spec private CommandSpec spec;

  private PrintWriter err;
  private int withinSeconds;
  private String lastRefusal = "";

  @Override
  public Integer call() throws InterruptedException {
    err = spec.commandLine().getErr();
    if (operands.length > 0) {
      printError(
          ("restart is for the daemon; to restart a service of %1$s, run ha maintenance %1$s,"
                  + " restart it on its node, and run ha maintenance --off %1$s")
              .formatted(operands[0]));
      return ExitCode.USAGE.number();
    }
    int secondsMin = ControlRequest.Restart.SECONDS_MIN;
    int secondsMax = ControlRequest.Restart.SECONDS_MAX;
    withinSeconds = (int) OperatorRequest.parseSeconds(withinText).orElse(0);
    if (withinSeconds < secondsMin || secondsMax < withinSeconds) {
      printError(
          "--within %s: expected %d to %d seconds".formatted(withinText, secondsMin, secondsMax));
      return ExitCode.USAGE.number();
    }
    OptionalLong pid = Daemon.runningPid(runtimePaths(), Heartbeat.MAIN_CLASS);
    ExitCode code = unit.isEmpty() && !stopOnly ? restart(pid) : stopWithoutStarting(pid);
    err.flush();
    return code.number();
  }

  private static RuntimePaths runtimePaths() {
    return RuntimePaths.of(System.getenv());
  }

  private void printError(String line) {
    err.println("ha: " + line);
    err.flush();
  }

  private ExitCode restart(OptionalLong pid) throws InterruptedException {
    if (pid.isPresent()) {
      Optional<String> obstacle = RestartVerdict.query(runtimePaths()).obstacle();
      if (obstacle.isPresent()) {
        printError("refused: " + obstacle.get());
        return ExitCode.FAILURE;
      }
      warnOfEdits();
      if (SystemdUnit.isMainProcess(pid.getAsLong())) {
        return restartUnit();
      }
      return replaceDaemon(pid.getAsLong());
    }
    return startDaemon();
  }

  /** A signal must not end this command between the exit of one daemon and the next start. */
  private ExitCode replaceDaemon(long pid) throws InterruptedException {
    CompletableFuture<Void> finished = new CompletableFuture<>();
    // The JVM runs this hook on INT, TERM and HUP, and exits only when it has ended.
    Runnable awaitFinish =
        () -> {
          if (!finished.isDone()) {
            printError("finishing the restart first, so that a daemon runs afterwards");
          }
          finished.join();
        };
    Runtime.getRuntime().addShutdownHook(Threads.unstarted("finish restart", awaitFinish));
    try {
      ExitCode stopCode = requestRestartAndAwaitExit(pid);
      return stopCode == ExitCode.OK ? startDaemon() : stopCode;
    } finally {
      finished.complete(null);
    }
  }

  private ExitCode startDaemon() throws InterruptedException {
    Path home = Path.of(System.getProperty("heartbeat.home", "/usr"));
    // In its own session, which a Ctrl-C or a hangup of the terminal does not reach.
    return runStartCommand(List.of("setsid", home.resolve("bin/heartbeat").toString()));
  }

  /** A daemon can only start with the files on disk. */
  private void warnOfEdits() {
    Path directory = runtimePaths().configuration();
    Path copies = new LoadedFiles(directory, runtimePaths().state()).directory();
    for (String name : LoadedFiles.NAMES) {
      try {
        if (Files.mismatch(directory.resolve(name), copies.resolve(name)) >= 0) {
          printError(
              ("warning: the new daemon loads the edited %s on this node only; run"
                      + " ha apply to load it on all nodes")
                  .formatted(name));
        }
      } catch (IOException _) {
        // The daemon could not write its copy, so an edit cannot be detected.
      }
    }
  }

  /**
   * Restarts the daemon through systemd. The unit's ExecStop command announces the restart, and
   * reads a non-default --within from a file.
   */
  private ExitCode restartUnit() throws InterruptedException {
    try {
      if (withinSeconds == ControlRequest.Restart.SECONDS_DEFAULT) {
        Files.deleteIfExists(restartDeadlineFile());
      } else {
        Files.writeString(restartDeadlineFile(), withinSeconds + "s");
      }
      ExitCode code = runStartCommand(List.of("systemctl", "restart", SystemdUnit.NAME));
      Files.deleteIfExists(restartDeadlineFile());
      return code;
    } catch (IOException e) {
      printError("cannot write " + restartDeadlineFile() + "; run it as root (sudo)");
      return ExitCode.FAILURE;
    }
  }

  private static Path restartDeadlineFile() {
    return runtimePaths().controlSocket().resolveSibling("restart-within");
  }

  /**
   * Reads and deletes the file that {@link #restartUnit} wrote. Without that file, returns the
   * value of --within.
   */
  private int consumeRestartDeadlineFile() {
    try {
      String requested = Files.readString(restartDeadlineFile());
      Files.delete(restartDeadlineFile());
      return Math.clamp(
          OperatorRequest.parseSeconds(requested).orElse(withinSeconds),
          ControlRequest.Restart.SECONDS_MIN,
          ControlRequest.Restart.SECONDS_MAX);
    } catch (IOException e) {
      return withinSeconds;
    }
  }

  private ExitCode stopWithoutStarting(OptionalLong pid) throws InterruptedException {
    if (!unit.isEmpty()) {
      withinSeconds = consumeRestartDeadlineFile();
    }
    if (pid.isEmpty()) {
      return ExitCode.OK;
    }
    if (unit.isEmpty()) {
      return stopForRestart(pid.getAsLong()).orElse(ExitCode.FAILURE);
    }
    try (var _ = WaitingStartJobs.releaseFor(unit)) {
      return stopUnit(pid.getAsLong());
    }
  }

  private ExitCode stopUnit(long pid) throws InterruptedException {
    // systemd terminates the daemon as soon as ExecStop ends, so a refused restart cannot be
    // cancelled. Retry it for as long as the restart job exists.
    while (SystemdUnit.isRestarting(unit)) {
      Optional<ExitCode> code = stopForRestart(pid);
      if (code.isPresent()) {
        return code.get();
      }
      Thread.sleep(RETRY_INTERVAL);
    }
    return shutDownDaemon(pid);
  }

  /** Ends the daemon, by a shutdown if necessary; empty if that would cause an outage. */
  private Optional<ExitCode> stopForRestart(long pid) throws InterruptedException {
    RestartVerdict verdict = RestartVerdict.query(runtimePaths());
    if (verdict.obstacle().isEmpty()) {
      if (requestRestartAndAwaitExit(pid) == ExitCode.OK) {
        return Optional.of(ExitCode.OK);
      }
      // The cause of the refusal may be new, such as the death of a peer.
      verdict = RestartVerdict.query(runtimePaths());
    }
    if (verdict.obstacle().isEmpty() && !verdict.lastOwner()) {
      printError("its groups move to another node");
      return Optional.of(shutDownDaemon(pid));
    }
    String reason = verdict.obstacle().orElse("no other node could take the groups of this one");
    if (!reason.equals(lastRefusal)) {
      lastRefusal = reason;
      printError("refused: " + reason);
      printError(
          unit.isEmpty()
              ? "the daemon keeps running; to stop it anyway, run: heartbeat -k"
              : "the restart waits; to stop anyway, run: systemctl stop " + unit);
    }
    return Optional.empty();
  }

  private static ExitCode shutDownDaemon(long pid) {
    return DaemonStopper.stop(pid, new HaLog("ha", System.err));
  }

  /** Requests the restart and blocks until the daemon has exited. */
  private ExitCode requestRestartAndAwaitExit(long pid) throws InterruptedException {
    ControlRequest request = new ControlRequest.Restart(withinSeconds);
    long deadline = System.nanoTime() + request.timeout().toNanos();
    ControlResult result = ControlClient.send(runtimePaths().controlSocket(), request);
    // The answer may have been lost while the restart continues.
    boolean undecided =
        result instanceof ControlResult.Failed || result instanceof ControlResult.Hung;
    if (undecided && DaemonStopper.exitsBefore(pid, deadline)) {
      return ExitCode.OK;
    }
    return RequestSender.handleResult(result, _ -> DaemonStopper.awaitExit(pid), this::printError);
  }

  private ExitCode runStartCommand(List<String> command) throws InterruptedException {
    try {
      int code = HelperProcess.of(command).runInteractively();
      return code == 0 ? ExitCode.OK : ExitCode.FAILURE;
    } catch (IOException e) {
      printError("cannot start the daemon again: " + e.getMessage());
      return ExitCode.FAILURE;
    }
  }
}
