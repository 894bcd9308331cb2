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
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;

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
    /** The daemon reports a refusal within half of this time. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** How often a refused restart of the unit is tried again, until systemd's stop timeout. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    @Option(
            names = "--within",
            paramLabel = "TIME",
            description = "How long the other nodes wait (default: ${DEFAULT-VALUE}).")
    private String withinText = ControlRequest.Restart.SECONDS + "s";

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

    @Spec private CommandSpec spec;

    private PrintWriter err;
    private int within;
    private String lastRefusal = "";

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
            Optional<String> obstacle = RestartVerdict.query(paths()).obstacle();
            if (obstacle.isPresent()) {
                printError("refused: " + obstacle.get());
                return ExitCode.FAILURE;
            }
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
        if (unit.isEmpty()) {
            return stopForRestart(pid.getAsLong()).orElse(ExitCode.FAILURE);
        }
        // systemd terminates the daemon as soon as ExecStop ends, so a refusal can only wait.
        while (SystemdUnit.restarts(unit)) {
            Optional<ExitCode> code = stopForRestart(pid.getAsLong());
            if (code.isPresent()) {
                return code.get();
            }
            Thread.sleep(RETRY_INTERVAL);
        }
        return shutDown(pid.getAsLong());
    }

    /** Ends the daemon, by a shutdown if necessary; empty if that would cause an outage. */
    private Optional<ExitCode> stopForRestart(long pid) {
        RestartVerdict verdict = RestartVerdict.query(paths());
        if (verdict.obstacle().isEmpty()) {
            if (requestRestart(pid) == ExitCode.OK) {
                return Optional.of(ExitCode.OK);
            }
            // The cause of the refusal may be new, such as the death of a peer.
            verdict = RestartVerdict.query(paths());
        }
        if (verdict.obstacle().isEmpty() && !verdict.lastOwner()) {
            printError("its groups move to another node");
            return Optional.of(shutDown(pid));
        }
        String why = verdict.obstacle().orElse("no other node could take the groups of this one");
        if (!why.equals(lastRefusal)) {
            lastRefusal = why;
            printError("refused: " + why);
            printError(
                    unit.isEmpty()
                            ? "the daemon keeps running; to stop it anyway, run: heartbeat -k"
                            : "the restart waits; to stop anyway, run: systemctl stop " + unit);
        }
        return Optional.empty();
    }

    private static ExitCode shutDown(long pid) {
        return DaemonStopper.stop(pid, new HaLog("ha", System.err));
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
