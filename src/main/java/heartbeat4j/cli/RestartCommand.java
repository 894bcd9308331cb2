package heartbeat4j.cli;

import heartbeat4j.cli.common.ExitCode;
import heartbeat4j.cli.common.HaLog;
import heartbeat4j.cli.common.OperatorRequest;
import heartbeat4j.cli.common.RequestSender;
import heartbeat4j.control.ControlClient;
import heartbeat4j.control.ControlRequest;
import heartbeat4j.control.RuntimePaths;
import heartbeat4j.daemon.Daemon;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;

/** {@code ha restart}: replaces the daemon process while its resources keep running. */
@Command(
        name = "restart",
        mixinStandardHelpOptions = true,
        description = {
            "Restart the daemon without stopping or moving its resources.",
            "The other nodes wait for it instead of taking over. If one of them cannot wait, the"
                    + " restart is refused."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            " 0:success",
            " 1:refused, or the daemon failed to start again",
            " 2:invalid arguments",
            "12:the daemon did not respond within 30 s"
        })
final class RestartCommand implements Callable<Integer> {
    /** The daemon reports a refusal within half of this time. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Option(
            names = "--within",
            paramLabel = "TIME",
            description = "How long the other nodes wait (default: ${DEFAULT-VALUE}).")
    private String withinText = ControlRequest.Restart.SECONDS + "s";

    @Option(
            names = "--stop",
            description = {
                "Stop the daemon only; the caller starts it again.",
                "If the restart is refused, stop as heartbeat -k does: the groups fail over."
            })
    private boolean stopOnly;

    @Option(
            names = "--unit",
            paramLabel = "NAME",
            description = {
                "Like --stop, for ExecStop= of the named systemd unit. Resources keep running only"
                        + " if systemd is restarting the unit."
            })
    private String unit = "";

    @Spec private CommandSpec spec;

    private PrintWriter err;
    private int within;

    @Override
    public Integer call() throws InterruptedException {
        err = spec.commandLine().getErr();
        int least = ControlRequest.Restart.SECONDS_MIN;
        int most = ControlRequest.Restart.SECONDS_MAX;
        within = (int) OperatorRequest.seconds(withinText).orElse(0);
        if (within < least || most < within) {
            printError("--within %s: expected %d to %d seconds".formatted(withinText, least, most));
            return ExitCode.USAGE.number();
        }
        OptionalLong pid = Daemon.running(paths(), Heartbeat.class.getName());
        ExitCode code = unit.isEmpty() && !stopOnly ? restart(pid) : stop(pid);
        err.flush();
        return code.number();
    }

    private static RuntimePaths paths() {
        return RuntimePaths.of(System.getenv());
    }

    private void printError(String line) {
        err.println("ha: " + line);
        err.flush();
    }

    private ExitCode restart(OptionalLong pid) throws InterruptedException {
        if (pid.isPresent()) {
            if (SystemdUnit.runs(pid.getAsLong())) {
                return restartUnit();
            }
            ExitCode left = requestRestart(pid.getAsLong());
            if (left != ExitCode.OK) {
                return left;
            }
        }
        Path home = Path.of(System.getProperty("heartbeat.home", "/usr"));
        return run(List.of(home.resolve("bin/heartbeat").toString()));
    }

    /** The unit's ExecStop announces the restart, and gets a --within through a file. */
    private ExitCode restartUnit() throws InterruptedException {
        try {
            if (within == ControlRequest.Restart.SECONDS) {
                Files.deleteIfExists(withinFile());
            } else {
                Files.writeString(withinFile(), within + "s");
            }
            ExitCode code = run(List.of("systemctl", "restart", SystemdUnit.NAME));
            Files.deleteIfExists(withinFile());
            return code;
        } catch (IOException e) {
            printError("cannot write " + withinFile() + "; run it as root (sudo)");
            return ExitCode.FAILURE;
        }
    }

    private static Path withinFile() {
        return paths().controlSocket().resolveSibling("restart-within");
    }

    /** Consumes the file of {@link #restartUnit}; without one, the option applies. */
    private int requestedWithin() {
        try {
            String requested = Files.readString(withinFile());
            Files.delete(withinFile());
            return Math.clamp(
                    OperatorRequest.seconds(requested).orElse(within),
                    ControlRequest.Restart.SECONDS_MIN,
                    ControlRequest.Restart.SECONDS_MAX);
        } catch (IOException e) {
            return within;
        }
    }

    private ExitCode stop(OptionalLong pid) throws InterruptedException {
        if (!unit.isEmpty()) {
            within = requestedWithin();
        }
        if (pid.isEmpty()) {
            return ExitCode.OK;
        }
        boolean mayStay = unit.isEmpty() || SystemdUnit.restarts(unit);
        if (mayStay && requestRestart(pid.getAsLong()) == ExitCode.OK) {
            return ExitCode.OK;
        }
        if (mayStay) {
            printError("its groups move to another node");
        }
        return DaemonStopper.stop(pid.getAsLong(), new HaLog("ha", System.err));
    }

    /** Requests the restart and blocks until the daemon has exited. */
    private ExitCode requestRestart(long pid) {
        ControlRequest request = new ControlRequest.Restart(within);
        return RequestSender.handle(
                ControlClient.ask(paths().controlSocket(), request, TIMEOUT),
                _ -> DaemonStopper.await(pid),
                this::printError);
    }

    private ExitCode run(List<String> command) throws InterruptedException {
        try {
            int code = new ProcessBuilder(command).inheritIO().start().waitFor();
            return code == 0 ? ExitCode.OK : ExitCode.FAILURE;
        } catch (IOException e) {
            printError("cannot start the daemon again: " + e.getMessage());
            return ExitCode.FAILURE;
        }
    }
}
