package heartbeat4j.cli;

import heartbeat4j.control.Call;
import heartbeat4j.control.Commands;
import heartbeat4j.control.ControlRequest;
import heartbeat4j.control.ControlResult;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Runs commands within the daemon: the same code as in a process of their own, without the start of
 * a Java. What only the command line library can read stays with the caller.
 */
final class DaemonCommands implements Commands {
    /** For one more, its caller has to start a Java: the daemon has other things to do. */
    static final int AT_ONCE_MAX = 3;

    /**
     * A longer status, of some hundred groups, the caller lays out: the daemon has little memory.
     */
    static final int STATUS_CHARS_MAX = 256 * 1024;

    private final Semaphore places = new Semaphore(AT_ONCE_MAX);

    @Override
    public Optional<List<String>> run(Call call, Daemon daemon) {
        if (!places.tryAcquire()) {
            return Optional.empty();
        }
        try {
            Transcript said = new Transcript();
            return run(call, daemon, said).map(said::ended);
        } finally {
            places.release();
        }
    }

    private static Optional<ExitCode> run(Call call, Daemon daemon, Transcript said) {
        if (call.arguments().contains(HandOver.WAIT)) {
            // Its output must appear step by step.
            return Optional.empty();
        }
        HandOver handOver = new HandOver(call.program(), daemon, said.out, said.err);
        return switch (call.name()) {
            case "cl_status" -> {
                HaLog log = new HaLog("cl_status", daemon.caller().pid(), call::date, said.err);
                ClStatus command = new ClStatus(daemon::signOn, said.out, log);
                yield Optional.of(command.answer(call.arguments()));
            }
            case "hb_standby" -> {
                String date = call.dated() ? call.date() : "";
                yield Optional.of(HbStandby.run(handOver, call.arguments(), date));
            }
            case "hb_takeover" -> Optional.of(HbTakeover.run(handOver, call.arguments()));
            case "ha" -> {
                PrintWriter out = Transcript.writer(said.out);
                PrintWriter err = Transcript.writer(said.err);
                yield ha(call, daemon, out, err);
            }
            default -> Optional.empty();
        };
    }

    private static Optional<ExitCode> ha(
            Call call, Daemon daemon, PrintWriter out, PrintWriter err) {
        if (call.arguments().isEmpty()) {
            return Optional.empty();
        }
        String name = call.arguments().getFirst();
        List<String> words = call.arguments().subList(1, call.arguments().size());
        if (!name.equals("status")) {
            return order(name, words).map(order -> DaemonOrder.give(order, daemon, out, err));
        }
        Optional<PlainWords> given = PlainWords.read(words, 0, "--json");
        Optional<ControlResult> status = given.flatMap(_ -> status(daemon));
        return status.map(
                it ->
                        StatusQuestion.show(
                                _ -> it, out, err, given.get().has("--json"), call.coloured()));
    }

    /** Empty when it is too long. */
    private static Optional<ControlResult> status(Daemon daemon) {
        ControlResult result = daemon.ask(new ControlRequest.Status());
        boolean large =
                result instanceof ControlResult.Answered(List<String> lines)
                        && lines.stream().mapToInt(String::length).sum() > STATUS_CHARS_MAX;
        return large ? Optional.empty() : Optional.of(result);
    }

    /** Empty for what is no order, or not in plain words. */
    private static Optional<Order> order(String name, List<String> words) {
        return switch (name) {
            case "move" ->
                    PlainWords.read(words, 2, "--until=", "--reason=")
                            .map(
                                    given ->
                                            Order.move(
                                                    given.operand(0),
                                                    given.operand(1),
                                                    given.value("--until"),
                                                    given.value("--reason")));
            case "clear" -> PlainWords.read(words, 1).map(given -> Order.clear(given.operand(0)));
            // Not --dry-run: the device may take longer than the launcher waits for this answer.
            case "fence" ->
                    PlainWords.read(words, 1, "--yes")
                            .map(given -> Order.fence(given.operand(0), false, given.has("--yes")));
            case "fence-confirm" ->
                    PlainWords.read(words, 1).map(given -> Order.confirmFence(given.operand(0)));
            default -> Optional.empty();
        };
    }
}
