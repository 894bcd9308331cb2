package heartbeat4j.fencing;

import heartbeat4j.core.ScriptText;
import heartbeat4j.host.ByteText;
import heartbeat4j.host.HelperProcess;
import heartbeat4j.host.Outcome;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Reboots this machine at once: no script is stopped, no disk is synced. */
public final class Reboot {
    /** With -f twice: every init system understands the first, and systemd needs both. */
    private static final String DEFAULT = "/sbin/reboot -n -f -f";

    /** A command that takes longer is killed, and the reboot has failed. */
    private static final Duration TIMEOUT = Duration.ofMinutes(30);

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
            List<String> line =
                    List.of(
                            "/usr/bin/env",
                            "-i",
                            "PATH=/usr/sbin:/usr/bin:/sbin:/bin",
                            "HA_REASON=" + ScriptText.reveal(reason),
                            "/bin/sh",
                            "-c",
                            "cd /; " + command + " >/dev/null 2>&1");
            int code = HelperProcess.of(ByteText.toCommand(line)).run(TIMEOUT).exitCode();
            return code == 0
                    ? new Outcome.Done()
                    : new Outcome.Failed("%s exited with code %d".formatted(command, code));
        } catch (IOException e) {
            return new Outcome.Failed("%s cannot be run: %s".formatted(command, e.getMessage()));
        }
    }
}
