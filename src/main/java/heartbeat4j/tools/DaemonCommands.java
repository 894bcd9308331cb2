package heartbeat4j.tools;

import heartbeat4j.daemon.control.CommandInvocation;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.clientapi.InProcessCommands;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.HaLog;
import heartbeat4j.tools.status.StatusOptions;
import heartbeat4j.tools.status.StatusQuery;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Runs {@code ha status} and Heartbeat's commands inside the daemon, with the same code as in a
 * separate process but without the cost of starting a JVM. All other commands, and command lines
 * that need picocli, are left to the caller.
 */
final class DaemonCommands implements InProcessCommands {
  /** Limits the load on the daemon; further callers start their own JVM. */
  static final int CONCURRENT_MAX = 3;

  /**
   * A longer status (several hundred groups) is formatted by the caller, because the daemon's heap
   * is small.
   */
  static final int STATUS_CHARS_MAX = 256 * 1024;

  private final Semaphore slots = new Semaphore(CONCURRENT_MAX);

  @Override
  public Optional<List<String>> run(CommandInvocation invocation, Daemon daemon) {
    if (!slots.tryAcquire()) {
      return Optional.empty();
    }
    try {
      CapturedOutput output = new CapturedOutput();
      return run(invocation, daemon, output).map(output::closeAndCollect);
    } finally {
      slots.release();
    }
  }

  private static Optional<ExitCode> run(
      CommandInvocation invocation, Daemon daemon, CapturedOutput output) {
    if (invocation.arguments().contains(HandOverCommand.WAIT)) {
      // With --wait the output must appear step by step, but here it is returned only at the
      // end.
      return Optional.empty();
    }
    HandOverCommand handOver =
        new HandOverCommand(invocation.program(), daemon, output.out, output.err);
    return switch (invocation.name()) {
      case "cl_status" -> {
        HaLog log = new HaLog("cl_status", daemon.caller().pid(), invocation::date, output.err);
        ClStatus command = new ClStatus(daemon::signOn, output.out, log);
        yield Optional.of(command.runWithoutTimeout(invocation.arguments()));
      }
      case "hb_standby" -> {
        String date = invocation.timestamped() ? invocation.date() : "";
        yield Optional.of(HbStandby.run(handOver, invocation.arguments(), date));
      }
      case "hb_takeover" -> Optional.of(HbTakeover.run(handOver, invocation.arguments()));
      case "ha" -> {
        PrintWriter out = CapturedOutput.autoFlushingWriter(output.out);
        PrintWriter err = CapturedOutput.autoFlushingWriter(output.err);
        yield runHaStatus(invocation, daemon, out, err);
      }
      default -> Optional.empty();
    };
  }

  private static Optional<ExitCode> runHaStatus(
      CommandInvocation invocation, Daemon daemon, PrintWriter out, PrintWriter err) {
    List<String> arguments = invocation.arguments();
    if (arguments.isEmpty() || !arguments.getFirst().equals("status")) {
      return Optional.empty();
    }
    return StatusOptions.parse(arguments.subList(1, arguments.size()), invocation.coloured())
        .flatMap(options ->
            queryStatusUnlessTooLarge(daemon)
                .map(it -> StatusQuery.show(_ -> it, out, err, options)));
  }

  /** Empty if the status exceeds {@link #STATUS_CHARS_MAX}. */
  private static Optional<ControlResult> queryStatusUnlessTooLarge(Daemon daemon) {
    ControlResult result = daemon.send(new ControlRequest.Status());
    boolean large =
        result instanceof ControlResult.Answered(List<String> lines)
            && lines.stream().mapToInt(String::length).sum() > STATUS_CHARS_MAX;
    return large ? Optional.empty() : Optional.of(result);
  }
}
