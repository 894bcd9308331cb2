package heartbeat4j.cli;

import heartbeat4j.cli.Goals.Goal;
import heartbeat4j.control.Asked;
import heartbeat4j.control.ControlClient;
import heartbeat4j.control.RuntimePaths;
import heartbeat4j.control.StatusDocument;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** {@code --wait} and {@code --timeout}, for the commands that start, stop or move groups. */
final class WaitOptions {
    @Option(names = "--wait", description = "Show each step, and exit with the result.")
    private boolean wait;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "Stop waiting after this time (default: 15m). Implies --wait.")
    private String timeout = "";

    /**
     * Gives the command to this machine's daemon, and waits if the options say so.
     *
     * @param accepted follows an accepted command, before the wait; returns its exit code
     */
    int give(
            CommandSpec spec,
            Order order,
            Function<StatusDocument, Goal> goal,
            BiFunction<Progress, PrintWriter, ExitCode> accepted) {
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        Asked daemon = ControlClient.at(RuntimePaths.of(System.getenv()).controlSocket());
        OptionalLong seconds =
                timeout.isEmpty()
                        ? OptionalLong.of(Progress.TIMEOUT.toSeconds())
                        : Order.seconds(timeout);
        Order checked = seconds.isEmpty() ? Order.noTime(timeout) : order;
        Progress progress = new Progress(daemon, out::println, why -> err.println("ha: " + why));
        Supplier<ExitCode> command =
                () -> {
                    ExitCode code = DaemonOrder.give(checked, daemon, out, err);
                    return code == ExitCode.OK ? accepted.apply(progress, err) : code;
                };
        boolean waits = (wait || !timeout.isEmpty()) && checked instanceof Order.Sound;
        return (waits
                        ? progress.run(command, goal, Duration.ofSeconds(seconds.getAsLong()))
                        : command.get())
                .number();
    }
}
