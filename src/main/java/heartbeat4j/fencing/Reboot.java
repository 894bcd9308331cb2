package heartbeat4j.fencing;

import heartbeat4j.core.ScriptText;
import heartbeat4j.host.Outcome;
import heartbeat4j.host.process.ProcessLauncher;

import org.apache.commons.exec.CommandLine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Reboots this machine at once: no script is stopped, no disk is synced. */
public final class Reboot {
    /** With -f twice: every init system understands the first, and systemd needs both. */
    private static final String DEFAULT = "/sbin/reboot -n -f -f";

    private final String command;

    /**
     * Reboots by a command of the operator's choice.
     *
     * @param command for {@code sh -c}; empty for the default
     */
    public Reboot(String command) {
        this.command = command.isEmpty() ? DEFAULT : command;
    }

    public String command() {
        return command;
    }

    /** Blocks until the command exits; a return means that the host has not rebooted yet. */
    public Outcome rebootNow(String reason) {
        try {
            CommandLine line = new CommandLine("/bin/sh");
            line.addArguments(new String[] {"-c", command + " >/dev/null 2>&1"}, false);
            int code =
                    ProcessLauncher.run(
                            line,
                            Path.of("/"),
                            Map.of(
                                    "PATH",
                                    "/usr/sbin:/usr/bin:/sbin:/bin",
                                    "HA_REASON",
                                    ScriptText.reveal(reason)),
                            new CompletableFuture<>());
            return code == 0
                    ? new Outcome.Done()
                    : new Outcome.Failed("%s exited with code %d".formatted(command, code));
        } catch (IOException e) {
            return new Outcome.Failed("%s cannot be run: %s".formatted(command, e.getMessage()));
        }
    }
}
