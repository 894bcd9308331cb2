package heartbeat4j.daemon.fencing;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.HostShortage;
import heartbeat4j.linux.Outcome;
import heartbeat4j.protocol.model.ScriptText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Reboots this machine at once: no script is stopped, no disk is synced. */
public final class Reboot {
  /** With -f twice: every init system understands the first, and systemd needs both. */
  private static final String DEFAULT = "/sbin/reboot -n -f -f";

  /** An immediate reset, which calls no driver. */
  private static final String EMERGENCY_RESET = "echo b >/proc/sysrq-trigger";

  /** A command that takes longer is killed, and then repeated. */
  private static final Duration TIMEOUT = Duration.ofMinutes(30);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

  /** Higher exit codes stand for a signal, as from the OOM killer. */
  private static final int SIGNAL_BASE = 128;

  private final String command;

  /**
   * Reboots by a command of the operator's choice.
   *
   * @param command for {@code sh -c}; empty for the default
   */
  public Reboot(String command) {
    this.command = command.isEmpty() ? DEFAULT : command;
  }

  /**
   * The reboot for a host whose watchdog is a BMC. In an ordinary reboot, ipmi_watchdog first waits
   * for the BMC, and the resources keep running if that has failed. The operator's command stays.
   */
  public Reboot bypassingDrivers() {
    return command.equals(DEFAULT) ? new Reboot(EMERGENCY_RESET + "; " + DEFAULT) : this;
  }

  public String command() {
    return command;
  }

  /**
   * Blocks until the command exits; a return means that the host has not rebooted yet. While the
   * host cannot run the command, it is repeated without limit, because data may depend on it.
   *
   * @param onFirstRefusal gets the cause, for the log
   */
  public Outcome rebootNow(String reason, Consumer<String> onFirstRefusal) {
    for (boolean first = true; ; first = false) {
      try {
        return runCommand(reason);
      } catch (IOException e) {
        String cause = "%s cannot be run: %s".formatted(command, e.getMessage());
        if (first) {
          onFirstRefusal.accept(cause);
        }
        try {
          Thread.sleep(RETRY_INTERVAL);
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          return new Outcome.Failed(cause);
        }
      }
    }
  }

  private Outcome runCommand(String reason) throws IOException {
    // The reason may contain secrets, and command lines are public.
    String input = ScriptText.reveal(reason).replace('\n', ' ') + "\n";
    List<String> line =
        List.of(
            "/usr/bin/env",
            "-i",
            "PATH=/usr/sbin:/usr/bin:/sbin:/bin",
            "/bin/sh",
            "-c",
            "read -r HA_REASON; export HA_REASON; cd /; " + command + " >/dev/null 2>&1");
    HostShortage shortage = HostShortage.watch();
    int code =
        HelperProcess.of(ByteText.toCommand(line))
            .withInput(ByteText.toBytes(input))
            .run(TIMEOUT)
            .exitCode();
    if (code == 0) {
      return new Outcome.Done();
    }
    if (code > SIGNAL_BASE || shortage.hasOccurred()) {
      throw new IOException("it was killed or short of resources (exit code " + code + ")");
    }
    return new Outcome.Failed("%s exited with code %d".formatted(command, code));
  }
}
