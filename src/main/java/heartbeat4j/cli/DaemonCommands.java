package heartbeat4j.cli;

import heartbeat4j.cli.common.ExitCode;
import heartbeat4j.cli.common.HaLog;
import heartbeat4j.cli.common.OperatorRequest;
import heartbeat4j.cli.common.RequestSender;
import heartbeat4j.cli.common.SimpleArguments;
import heartbeat4j.cli.status.StatusOptions;
import heartbeat4j.cli.status.StatusQuery;
import heartbeat4j.control.CommandInvocation;
import heartbeat4j.control.ControlRequest;
import heartbeat4j.control.ControlResult;
import heartbeat4j.control.clientapi.InProcessCommands;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Runs commands inside the daemon, with the same code as in a separate process but without the cost
 * of starting a JVM. Command lines that need picocli are left to the caller.
 */
final class DaemonCommands implements InProcessCommands {
    /** Limits the load on the daemon; further callers start their own JVM. */
    static final int CONCURRENT_MAX = 3;

    /**
     * A longer status (several hundred groups) is formatted by the caller, because the daemon's
     * heap is small.
     */
    static final int STATUS_CHARS_MAX = 256 * 1024;

    private final Semaphore slots = new Semaphore(CONCURRENT_MAX);

    @Override
    public Optional<List<String>> run(CommandInvocation call, Daemon daemon) {
        if (!slots.tryAcquire()) {
            return Optional.empty();
        }
        try {
            CapturedOutput output = new CapturedOutput();
            return run(call, daemon, output).map(output::result);
        } finally {
            slots.release();
        }
    }

    private static Optional<ExitCode> run(
            CommandInvocation call, Daemon daemon, CapturedOutput output) {
        if (call.arguments().contains(HandOverCommand.WAIT)) {
            // Its output must appear step by step.
            return Optional.empty();
        }
        HandOverCommand handOver =
                new HandOverCommand(call.program(), daemon, output.out, output.err);
        return switch (call.name()) {
            case "cl_status" -> {
                HaLog log = new HaLog("cl_status", daemon.caller().pid(), call::date, output.err);
                ClStatus command = new ClStatus(daemon::signOn, output.out, log);
                yield Optional.of(command.answer(call.arguments()));
            }
            case "hb_standby" -> {
                String date = call.dated() ? call.date() : "";
                yield Optional.of(HbStandby.run(handOver, call.arguments(), date));
            }
            case "hb_takeover" -> Optional.of(HbTakeover.run(handOver, call.arguments()));
            case "ha" -> {
                PrintWriter out = CapturedOutput.writer(output.out);
                PrintWriter err = CapturedOutput.writer(output.err);
                yield ha(call, daemon, out, err);
            }
            default -> Optional.empty();
        };
    }

    private static Optional<ExitCode> ha(
            CommandInvocation call, Daemon daemon, PrintWriter out, PrintWriter err) {
        if (call.arguments().isEmpty()) {
            return Optional.empty();
        }
        String name = call.arguments().getFirst();
        List<String> words = call.arguments().subList(1, call.arguments().size());
        if (!name.equals("status")) {
            return request(name, words)
                    .map(request -> RequestSender.send(request, daemon, out, err));
        }
        return StatusOptions.parse(words, call.coloured())
                .flatMap(
                        options ->
                                status(daemon)
                                        .map(it -> StatusQuery.show(_ -> it, out, err, options)));
    }

    /** Empty if the status exceeds {@link #STATUS_CHARS_MAX}. */
    private static Optional<ControlResult> status(Daemon daemon) {
        ControlResult result = daemon.ask(new ControlRequest.Status());
        boolean large =
                result instanceof ControlResult.Answered(List<String> lines)
                        && lines.stream().mapToInt(String::length).sum() > STATUS_CHARS_MAX;
        return large ? Optional.empty() : Optional.of(result);
    }

    /** Empty for other subcommands, and for arguments that need picocli. */
    private static Optional<OperatorRequest> request(String name, List<String> words) {
        return switch (name) {
            case "move" ->
                    SimpleArguments.read(words, 2, "--until=", "--reason=")
                            .map(
                                    given ->
                                            OperatorRequest.move(
                                                    given.operand(0),
                                                    given.operand(1),
                                                    given.value("--until"),
                                                    given.value("--reason")));
            case "clear" ->
                    SimpleArguments.read(words, 1)
                            .map(given -> OperatorRequest.clear(given.operand(0)));
            // Not --dry-run: the device may take longer than the launcher waits for this answer.
            case "fence" ->
                    SimpleArguments.read(words, 1, "--yes")
                            .map(
                                    given ->
                                            OperatorRequest.fence(
                                                    given.operand(0), false, given.has("--yes")));
            case "fence-confirm" ->
                    SimpleArguments.read(words, 1)
                            .map(given -> OperatorRequest.confirmFence(given.operand(0)));
            default -> Optional.empty();
        };
    }
}
